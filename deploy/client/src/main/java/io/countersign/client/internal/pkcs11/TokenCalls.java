package io.countersign.client.internal.pkcs11;

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Answers the calls of one connection, which has its own sessions. Not safe for concurrent use. */
final class TokenCalls implements AutoCloseable {
  static final int MAX_SESSIONS = 64;
  static final long SLOT = 1;
  static final String HANDSHAKE = "PRIVATE-GNOME-KEYRING-PKCS11-PROTOCOL-V-1";

  private static final int ERROR_CALL = 0;
  private static final long CKF_RW_SESSION = 0x2;
  private static final long CKF_SERIAL_SESSION = 0x4;
  private static final long CKU_SO = 0;
  private static final long CKS_RO_PUBLIC_SESSION = 0;
  private static final long CKS_RW_PUBLIC_SESSION = 2;

  private final Token token;
  private final Consumer<String> operator;
  private final Map<Long, TokenSession> sessions = new HashMap<>();
  private long lastSession;
  private boolean initialized;
  private boolean loggedIn;

  TokenCalls(Token token, Consumer<String> operator) {
    this.token = token;
    this.operator = operator;
  }

  /**
   * Returns the response to a request.
   *
   * @throws ProtocolException if the request is malformed
   */
  byte[] answer(byte[] request) throws ProtocolException {
    RpcReader in = new RpcReader(request);
    int id = in.uint32();
    String signature = new String(in.string(), StandardCharsets.US_ASCII);
    try {
      Call call =
          Call.of(id).orElseThrow(() -> new TokenException(ReturnValue.FUNCTION_NOT_SUPPORTED));
      if (!signature.equals(call.request)) {
        throw new ProtocolException("call " + id + " has the wrong type signature");
      }
      if (!initialized && call != Call.INITIALIZE) {
        throw new TokenException(ReturnValue.CRYPTOKI_NOT_INITIALIZED);
      }
      RpcWriter out = RpcWriter.message(call.id, call.response);
      run(call, in, out);
      return out.toByteArray();
    } catch (TokenException e) {
      e.explanation().ifPresent(why -> operator.accept("not signed: " + why));
      return RpcWriter.message(ERROR_CALL, "u").ulong(e.value().code).toByteArray();
    }
  }

  private void run(Call call, RpcReader in, RpcWriter out)
      throws ProtocolException, TokenException {
    switch (call) {
      case INITIALIZE -> initialize(in);
      case FINALIZE -> {
        close();
        initialized = false;
      }
      case GET_INFO -> TokenInfo.library(out);
      case GET_SLOT_LIST -> {
        in.oneByte(); // Whether only slots with a token are wanted.
        out.ulongs(List.of(SLOT), in.capacity());
      }
      case GET_SLOT_INFO -> {
        requireSlot(in);
        TokenInfo.slot(out);
      }
      case GET_TOKEN_INFO -> {
        requireSlot(in);
        TokenInfo.token(out, MAX_SESSIONS);
      }
      case GET_MECHANISM_LIST -> {
        requireSlot(in);
        out.ulongs(token.mechanisms(), in.capacity());
      }
      case GET_MECHANISM_INFO -> {
        requireSlot(in);
        TokenInfo.mechanism(
            Mechanism.of(in.ulong())
                .orElseThrow(() -> new TokenException(ReturnValue.MECHANISM_INVALID)),
            out);
      }
      case OPEN_SESSION -> out.ulong(openSession(in));
      case CLOSE_SESSION -> closeSession(in.ulong());
      case CLOSE_ALL_SESSIONS -> {
        requireSlot(in);
        close();
      }
      case GET_SESSION_INFO -> describe(session(in.ulong()), out);
      case LOGIN -> login(in);
      case LOGOUT -> {
        session(in.ulong());
        loggedIn = false;
      }
      case GET_ATTRIBUTE_VALUE -> {
        session(in.ulong());
        TokenObject object =
            token
                .object(in.ulong())
                .orElseThrow(() -> new TokenException(ReturnValue.OBJECT_HANDLE_INVALID));
        Templates.answer(object, in, out);
      }
      case FIND_OBJECTS_INIT -> session(in.ulong()).beginSearch(Templates.search(in));
      case FIND_OBJECTS -> {
        List<Long> found = session(in.ulong()).nextFound(in.capacity());
        out.ulongs(found, found.size());
      }
      case FIND_OBJECTS_FINAL -> session(in.ulong()).endSearch();
      case SIGN_INIT -> beginSigning(in);
      case SIGN_UPDATE -> {
        TokenSession session = session(in.ulong());
        byte[] part = in.array();
        in.end();
        session.update(part);
      }
      case SIGN, SIGN_FINAL -> {
        TokenSession session = session(in.ulong());
        byte[] lastPart = call == Call.SIGN ? in.array() : new byte[0];
        int capacity = in.capacity();
        in.end();
        session.sign(lastPart, capacity, out);
      }
    }
  }

  private void initialize(RpcReader in) throws ProtocolException {
    if (!new String(in.array(), StandardCharsets.US_ASCII).equals(HANDSHAKE)) {
      throw new ProtocolException("the handshake is not p11-kit's");
    }
    initialized = true;
  }

  private static void requireSlot(RpcReader in) throws ProtocolException, TokenException {
    if (in.ulong() != SLOT) {
      throw new TokenException(ReturnValue.SLOT_ID_INVALID);
    }
  }

  private long openSession(RpcReader in) throws ProtocolException, TokenException {
    requireSlot(in);
    boolean readWrite = (in.ulong() & CKF_RW_SESSION) != 0;
    if (sessions.size() == MAX_SESSIONS) {
      throw new TokenException(ReturnValue.SESSION_COUNT);
    }
    lastSession++;
    sessions.put(lastSession, new TokenSession(token, readWrite));
    return lastSession;
  }

  private void closeSession(long handle) throws TokenException {
    session(handle).endSigning();
    sessions.remove(handle);
    if (sessions.isEmpty()) {
      loggedIn = false;
    }
  }

  private TokenSession session(long handle) throws TokenException {
    TokenSession session = sessions.get(handle);
    if (session == null) {
      throw new TokenException(ReturnValue.SESSION_HANDLE_INVALID);
    }
    return session;
  }

  private void describe(TokenSession session, RpcWriter out) {
    long state = session.isReadWrite() ? CKS_RW_PUBLIC_SESSION : CKS_RO_PUBLIC_SESSION;
    // The state of a logged-in user is the one after the public state.
    out.ulong(SLOT).ulong(loggedIn ? state + 1 : state);
    out.ulong(CKF_SERIAL_SESSION | (session.isReadWrite() ? CKF_RW_SESSION : 0)).ulong(0);
  }

  /** Accepts any PIN, for tools that insist on one. Access to the socket is what admits a tool. */
  private void login(RpcReader in) throws ProtocolException, TokenException {
    session(in.ulong());
    if (in.ulong() == CKU_SO) {
      throw new TokenException(ReturnValue.USER_TYPE_INVALID);
    }
    loggedIn = true;
  }

  private void beginSigning(RpcReader in) throws ProtocolException, TokenException {
    TokenSession session = session(in.ulong());
    long mechanism = Integer.toUnsignedLong(in.uint32());
    // The parameter has no length of its own: it is everything up to the key's handle.
    byte[] parameter = in.bytes(in.remaining() - Long.BYTES);
    session.beginSigning(in.ulong(), mechanism, parameter);
  }

  /** Closes all sessions. */
  @Override
  public void close() {
    sessions.values().forEach(TokenSession::endSigning);
    sessions.clear();
    loggedIn = false;
  }
}
