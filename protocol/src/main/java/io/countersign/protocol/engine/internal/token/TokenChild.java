package io.countersign.protocol.engine.internal.token;

import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.CryptokiSession;
import io.countersign.protocol.engine.internal.SecretProcess;
import io.countersign.protocol.internal.text.Printable;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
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
  private final String refusedBy;
  private final Map<String, String> selector = new TreeMap<>();
  private final byte[] pin;
  private final byte[] file;
  private String description = "";

  private TokenChild(DataInputStream in) throws IOException {
    task = Task.valueOf(in.readUTF());
    module = Path.of(in.readUTF());
    object = in.readUTF();
    refusedBy = in.readUTF();
    for (int left = in.readInt(); left > 0; left--) {
      selector.put(in.readUTF(), in.readUTF());
    }
    pin = in.readNBytes(in.readInt());
    file = in.readNBytes(in.readInt());
  }

  public static void main(String[] arguments) throws IOException {
    TokenChild child = new TokenChild(new DataInputStream(System.in));
    // The parent may be killed while the library hangs.
    CompletableFuture.delayedExecutor(2L * child.task.seconds, TimeUnit.SECONDS)
        .execute(() -> Runtime.getRuntime().halt(1));
    List<String> unused = SecretProcess.protect();
    String problem = "";
    byte[] result;
    try {
      result = child.call();
    } catch (TokenException e) {
      problem = e.problem().name();
      result = e.detail().getBytes(StandardCharsets.UTF_8);
    }
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)))) {
      out.writeBytes(ANSWER);
      out.writeUTF(problem);
      out.writeUTF(child.description);
      out.writeInt(result.length);
      out.write(result);
      out.write(new byte[FILLER_BYTES]);
    }
    Runtime.getRuntime().halt(0);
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
      throw explain(String.valueOf(e.getMessage()));
    }
  }

  private Cryptoki.Token select(List<Cryptoki.Token> present) throws TokenException {
    List<Cryptoki.Token> matching = present.stream().filter(one -> one.matches(selector)).toList();
    if (matching.size() > 1) {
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

  private byte[] withToken(Cryptoki library, Cryptoki.Token token) throws TokenException {
    description =
        Printable.of(
            "%s %s, %s, %s"
                .formatted(token.manufacturer(), token.model(), token.label(), token.serial()));
    requireTries(token);
    if (description.equals(refusedBy)) {
      throw explain("CKR_PIN_INCORRECT");
    }
    try (CryptokiSession session =
        task == Task.FIND_OR_GENERATE ? library.openForWriting(token) : library.open(token)) {
      session.login(pin);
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
    if (task == Task.FIND_OR_GENERATE && labelled(session, CKO_PRIVATE_KEY).isEmpty()) {
      if (selector.containsKey("id")) {
        throw new TokenException(TokenProblem.FAILED, "no key has the URI's id= and object=");
      }
      try {
        session.generateRsa(object, Envelope.random(TokenKey.ID_BYTES), BITS);
      } catch (ProviderException tooLongForManyTpms) {
        session.generateRsa(object, Envelope.random(TokenKey.ID_BYTES), MIN_BITS);
      }
    }
    List<Long> keys = labelled(session, CKO_PRIVATE_KEY);
    if (keys.isEmpty()) {
      throw missing();
    }
    if (keys.size() > 1) {
      throw unfit("is there twice");
    }
    if (session.canLeave(keys.get(0))) {
      throw unfit("can be exported");
    }
    return publicKey(session, keys.get(0))
        .orElseThrow(() -> unfit("is no RSA key of 2048 bits or more"));
  }

  /** Returns the wrapping key, followed by the content. */
  private byte[] open(CryptokiSession session) throws TokenException {
    try {
      Envelope envelope = new Envelope(file);
      for (long handle : labelled(session, CKO_PRIVATE_KEY)) {
        if (publicKey(session, handle).map(TokenKey::idOf).equals(Optional.of(envelope.keyId()))) {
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
    throw missing();
  }

  /** Also looks at the public key's object, since a private key need not show its exponent. */
  private Optional<byte[]> publicKey(CryptokiSession session, long key) {
    return session
        .rsaNumbers(key)
        .or(
            () ->
                labelled(session, CKO_PUBLIC_KEY).stream().findFirst().flatMap(session::rsaNumbers))
        .filter(numbers -> numbers.getModulus().bitLength() >= MIN_BITS)
        .map(TokenChild::encoded);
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

  private TokenException explain(String code) {
    if (code.equals("CKR_PIN_LOCKED")) {
      return new TokenException(TokenProblem.LOCKED, "the token is locked");
    }
    if (code.startsWith("CKR_PIN_")) {
      return new TokenException(
          TokenProblem.WRONG_PIN,
          code.equals("CKR_PIN_EXPIRED")
              ? "the token refused an expired PIN"
              : "the token refused the PIN");
    }
    if (description.isEmpty() || code.matches(".*(REMOVED|NOT_PRESENT|HANDLE_INVALID)")) {
      return new TokenException(TokenProblem.ABSENT, module + " reaches no token (" + code + ")");
    }
    return new TokenException(TokenProblem.FAILED, "the token failed (" + code + ")");
  }
}
