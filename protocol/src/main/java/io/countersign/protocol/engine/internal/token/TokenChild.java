package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.CryptokiException;
import io.countersign.protocol.engine.internal.CryptokiSession;
import io.countersign.protocol.engine.internal.SecretProcess;
import io.countersign.protocol.internal.text.Printable;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.ProviderException;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The main class of the child process that {@link TokenProcess} starts for each call of a PKCS#11
 * token, because a token's library can hang or crash its caller. It finds or generates a key, or
 * decrypts a file. The request comes on standard input, and the answer goes to standard output.
 */
final class TokenChild {
  /** Precedes the answer, since a library may print to standard output too. */
  static final String ANSWER = "\0countersign-token\0";

  /**
   * The zeros after the answer, more than a pipe holds. They overwrite the secret in the buffers of
   * the parent's stream, which the parent cannot reach.
   */
  private static final int FILLER_BYTES = 128 * 1024;

  private static final long CKO_PUBLIC_KEY = 2;
  private static final long CKO_PRIVATE_KEY = 3;
  private static final long CKR_PIN_INCORRECT = 0xa0;
  private static final long CKR_PIN_LEN_RANGE = 0xa2;
  private static final long CKR_PIN_EXPIRED = 0xa3;
  private static final long CKR_PIN_LOCKED = 0xa4;
  private static final int BITS = 3072;
  private static final int MIN_BITS = 2048;

  /** A request, with its time limit in seconds. */
  enum Task {
    FIND(30),
    FIND_OR_GENERATE(180),
    OPEN(30);

    final int seconds;

    Task(int seconds) {
      this.seconds = seconds;
    }
  }

  private final Task task;
  private final Path module;
  private final String object;
  private final String recorded;
  private final String refusedBy;
  private final Map<String, String> selector = new TreeMap<>();
  private final byte[] pin;

  /** The file to open, or else the ids of the recorded keys, separated by spaces. */
  private final byte[] input;

  private String description = "";
  private boolean made;
  private long code;

  /** A failure to read a key's numbers, after which the key's absence is not proved. */
  private @Nullable CryptokiException unread;

  TokenChild(DataInputStream in) throws IOException {
    task = Task.valueOf(in.readUTF());
    module = Path.of(in.readUTF());
    object = in.readUTF();
    recorded = in.readUTF();
    refusedBy = in.readUTF();
    for (int left = in.readInt(); left > 0; left--) {
      selector.put(in.readUTF(), in.readUTF());
    }
    pin = in.readNBytes(in.readInt());
    input = in.readNBytes(in.readInt());
  }

  public static void main(String[] arguments) throws IOException {
    TokenChild child = new TokenChild(new DataInputStream(System.in));
    // The parent may be killed while the library hangs.
    CompletableFuture.delayedExecutor(2L * child.task.seconds, TimeUnit.SECONDS)
        .execute(() -> Runtime.getRuntime().halt(1));
    var _ = SecretProcess.protect();
    child.answer(new FileOutputStream(FileDescriptor.out));
    Runtime.getRuntime().halt(0);
  }

  void answer(OutputStream parent) throws IOException {
    String problem = "";
    byte[] result;
    try {
      result = call();
    } catch (TokenException e) {
      problem = e.problem().name();
      result = e.detail().getBytes(StandardCharsets.UTF_8);
    }
    try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(parent))) {
      out.writeBytes(ANSWER);
      out.writeUTF(problem);
      out.writeUTF(description);
      out.writeBoolean(made);
      out.writeLong(code);
      out.writeInt(result.length);
      out.write(result);
      out.write(new byte[FILLER_BYTES]);
    }
  }

  private byte[] call() throws TokenException {
    if (!Files.isReadable(module)) {
      throw new TokenException(
          TokenProblem.ABSENT, "PKCS#11 library " + module + " is missing or unreadable");
    }
    try {
      Cryptoki library = Cryptoki.of(module);
      try {
        return withToken(library, select(library.tokens()));
      } finally {
        library.end();
      }
    } catch (ProviderException e) {
      throw explain(e, "the token failed (%s)");
    }
  }

  private Cryptoki.Token select(List<Cryptoki.Token> present) throws TokenException {
    List<Cryptoki.Token> matching = present.stream().filter(one -> one.matches(selector)).toList();
    if (matching.size() > 1) {
      // A token that came later with the same label must not lock the node out.
      List<Cryptoki.Token> known =
          matching.stream().filter(one -> describe(one).equals(recorded)).toList();
      if (known.size() == 1) {
        return known.get(0);
      }
      throw new TokenException(
          TokenProblem.FAILED,
          "several tokens match " + selector + ", so the URI needs token= or serial=");
    }
    if (matching.isEmpty()) {
      throw new TokenException(
          TokenProblem.ABSENT,
          "%s finds no token with %s%s"
              .formatted(
                  module,
                  selector,
                  present.isEmpty()
                      ? ""
                      : ", only " + present.stream().map(Cryptoki.Token::label).toList()));
    }
    return matching.get(0);
  }

  private static String describe(Cryptoki.Token token) {
    return Printable.of(
        "%s %s, %s, %s"
            .formatted(token.manufacturer(), token.model(), token.label(), token.serial()));
  }

  private byte[] withToken(Cryptoki library, Cryptoki.Token token) throws TokenException {
    description = describe(token);
    requireTries(token);
    if (description.equals(refusedBy)) {
      throw new CryptokiException(CKR_PIN_INCORRECT);
    }
    try (CryptokiSession session = library.openPreferring(token, task == Task.FIND_OR_GENERATE)) {
      try {
        session.loginWithStored(pin);
      } catch (CryptokiException e) {
        // Tokens give the same codes for a PIN of the wrong length and for a broken connection.
        throw explain(
            e.isAboutPin() || e.isRemoval() || library.allowsPinLength(token, pin.length)
                ? e
                : new CryptokiException(CKR_PIN_LEN_RANGE),
            "the login failed (%s), so either the PIN is wrong or the token cannot be reached");
      }
      try {
        return task == Task.OPEN ? open(session) : findKey(session);
      } finally {
        session.logout();
      }
    }
  }

  /** Refuses to use a PIN's last try. */
  static void requireTries(Cryptoki.Token token) throws TokenException {
    if (token.isLocked() || token.isFinalTry()) {
      throw new TokenException(
          TokenProblem.LOCKED,
          token.isLocked() ? "the token is locked" : "one more wrong PIN would lock the token");
    }
  }

  private byte[] findKey(CryptokiSession session) throws TokenException {
    List<Long> keys = labelled(session, CKO_PRIVATE_KEY);
    if (keys.isEmpty() && task == Task.FIND_OR_GENERATE) {
      keys = generate(session);
    }
    if (keys.isEmpty()) {
      throw missing();
    }
    long key = keys.size() == 1 ? keys.get(0) : recordedAmong(session, keys);
    if (session.canLeave(key)) {
      throw unfit("can be exported");
    }
    return publicKey(session, key)
        .orElseThrow(() -> unlessUnread(unfit("is no RSA key of 2048 bits or more")));
  }

  /** A key that came later with the same label must not lock the node out. */
  private long recordedAmong(CryptokiSession session, List<Long> keys) throws TokenException {
    for (String id : new String(input, StandardCharsets.US_ASCII).split(" ", -1)) {
      for (long key : keys) {
        if (hasId(session, key, id)) {
          return key;
        }
      }
    }
    throw unlessUnread(
        new TokenException(
            TokenProblem.FAILED,
            "several keys have the label '%s', so add id= to the URI, or name another with object="
                .formatted(object)));
  }

  private boolean hasId(CryptokiSession session, long key, String id) {
    return publicKey(session, key).map(TokenKey::idOf).equals(Optional.of(id));
  }

  /** Makes the key. A call that failed may have made it, so a search precedes each further try. */
  private List<Long> generate(CryptokiSession session) throws TokenException {
    if (selector.containsKey("id")) {
      throw new TokenException(TokenProblem.FAILED, "no key has the URI's id= and object=");
    }
    String cause = "";
    // Many TPMs have only the shorter length, but one failure does not show that.
    for (int bits : List.of(BITS, BITS, MIN_BITS)) {
      try {
        session.generateRsa(object, bits);
        made = true;
      } catch (CryptokiException e) {
        cause = String.valueOf(e.getMessage());
      }
      List<Long> keys = labelled(session, CKO_PRIVATE_KEY);
      if (!keys.isEmpty()) {
        made = true;
        return keys;
      }
      if (made) {
        cause = "its new key has another label";
        break;
      }
    }
    made = false;
    throw new TokenException(
        TokenProblem.FAILED,
        "the token did not make key '%s' (%s). If it cannot, add ;object=LABEL to the URI for an RSA key from the vendor's tool"
            .formatted(object, cause));
  }

  /** Returns the wrapping key, followed by the content. */
  private byte[] open(CryptokiSession session) throws TokenException {
    try {
      Envelope envelope = new Envelope(input);
      for (long handle : labelled(session, CKO_PRIVATE_KEY)) {
        if (hasId(session, handle, envelope.keyId())) {
          byte[] key =
              Arrays.copyOf(
                  session.decryptOaep(handle, envelope.usesSha1(), envelope.wrappedKey()),
                  Envelope.KEY_BYTES);
          byte[] content = envelope.open(key);
          return ByteBuffer.allocate(key.length + content.length).put(key).put(content).array();
        }
      }
    } catch (IOException e) {
      throw new TokenException(TokenProblem.FAILED, "the token's result does not open the file");
    }
    throw unlessUnread(missing());
  }

  /** Also looks at the public key's object, since a private key need not show its exponent. */
  private Optional<byte[]> publicKey(CryptokiSession session, long key) {
    return numbers(session, key)
        .or(() -> publicObject(session, key).flatMap(shown -> numbers(session, shown)))
        .filter(numbers -> numbers.getModulus().bitLength() >= MIN_BITS)
        .map(TokenChild::encoded);
  }

  /** Returns the object of a private key's public half. Of several, their modulus decides. */
  private Optional<Long> publicObject(CryptokiSession session, long key) {
    List<Long> all = labelled(session, CKO_PUBLIC_KEY);
    BigInteger modulus = all.size() > 1 ? session.modulus(key) : BigInteger.ZERO;
    return all.stream()
        .filter(one -> modulus.signum() == 0 || session.modulus(one).equals(modulus))
        .findFirst();
  }

  private Optional<RSAPublicKeySpec> numbers(CryptokiSession session, long key) {
    try {
      return session.rsaNumbers(key);
    } catch (CryptokiException e) {
      unread = e;
      return Optional.empty();
    }
  }

  private TokenException unlessUnread(TokenException verdict) {
    return unread == null ? verdict : explain(unread, "the token did not show its key (%s)");
  }

  private static byte[] encoded(RSAPublicKeySpec numbers) {
    try {
      return KeyFactory.getInstance("RSA").generatePublic(numbers).getEncoded();
    } catch (GeneralSecurityException e) {
      throw new ProviderException("its public key is malformed", e);
    }
  }

  private List<Long> labelled(CryptokiSession session, long type) {
    Map<Long, Object> wanted = new HashMap<>(Map.of(CryptokiSession.CKA_CLASS, type));
    if (!object.isEmpty()) {
      wanted.put(CryptokiSession.CKA_LABEL, object.getBytes(StandardCharsets.UTF_8));
    }
    if (selector.containsKey("id")) {
      wanted.put(CryptokiSession.CKA_ID, HexFormat.of().parseHex(selector.get("id")));
    }
    return session.find(wanted);
  }

  private TokenException missing() {
    return new TokenException(
        TokenProblem.REPLACED,
        "the token lacks the node's key '" + object + "', so it was wiped or replaced");
  }

  private TokenException unfit(String why) {
    return new TokenException(
        TokenProblem.FAILED,
        "key '%s' %s, so object= in the URI must name another".formatted(object, why));
  }

  /**
   * @param otherwise the format for a code that is about neither the PIN nor the token's presence
   */
  private TokenException explain(ProviderException failure, String otherwise) {
    boolean absent = description.isEmpty();
    if (failure instanceof CryptokiException e) {
      code = e.code();
      absent |= e.isRemoval();
      if (code == CKR_PIN_LOCKED) {
        return new TokenException(TokenProblem.LOCKED, "the token is locked");
      }
      if (e.isAboutPin()) {
        return new TokenException(
            TokenProblem.WRONG_PIN,
            code == CKR_PIN_EXPIRED
                ? "the token refused an expired PIN"
                : "the token refused the PIN");
      }
    }
    return absent
        ? new TokenException(
            TokenProblem.ABSENT, module + " reaches no token (" + failure.getMessage() + ")")
        : new TokenException(TokenProblem.FAILED, otherwise.formatted(failure.getMessage()));
  }
}
