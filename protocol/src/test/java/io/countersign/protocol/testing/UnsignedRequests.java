package io.countersign.protocol.testing;

import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;

/** Makes requests for the key {@code main}, for tests of rules that check no signature. */
public final class UnsignedRequests {
  public static final SignatureAlgorithm RSA = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  private UnsignedRequests() {}

  /** Returns a request to sign an enclosed document with RSA. */
  public static SigningRequest document(String name, Octets content) {
    return enclosing("document", name, RSA, content);
  }

  public static SigningRequest enclosing(
      String purpose, String name, SignatureAlgorithm algorithm, Octets content) {
    return of(purpose, name, algorithm, content, SigningRequest.FORM_CONTENT);
  }

  /** Returns a request to sign a document with RSA, of which only the digest is sent. */
  public static SigningRequest byDigest(String name, Octets content) {
    return of("document", name, RSA, content, SigningRequest.FORM_DIGEST);
  }

  /** Returns a subject named {@code app}, with an invented size and hash. */
  public static FileSubject subject(String format, Map<String, String> parameters) {
    return new FileSubject("app", 1, "0".repeat(64), format, parameters);
  }

  public static Octets hash(SignatureAlgorithm algorithm, Octets content) {
    try {
      return Octets.of(
          MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(content.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-2", e);
    }
  }

  private static SigningRequest of(
      String purpose, String name, SignatureAlgorithm algorithm, Octets content, String form) {
    return new SigningRequest(
        SigningRequest.VERSION,
        TestRing.MAIN,
        purpose,
        algorithm.label(),
        SigningRequest.MODE_ANY,
        hash(algorithm, content).hex(),
        content.length(),
        name,
        form,
        TestRing.REQUESTER,
        1,
        2,
        "0".repeat(32));
  }
}
