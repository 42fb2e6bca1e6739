package io.countersign.protocol.evidence;

import static java.util.stream.Collectors.joining;

import io.countersign.protocol.evidence.internal.form.CardSignature;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;

/**
 * A compact JWS (RFC 7515), parsed strictly: the header has exactly {@code alg}, {@code typ} and
 * {@code kid}, and for some types a {@link CardSignature}. The text and payload are kept byte for
 * byte.
 *
 * @param text the compact serialization
 * @param algorithm {@code ES256} (devices, coordinators, requesters), {@code RS256} (cards, an RSA
 *     admin key) or {@code EdDSA} (an Ed25519 admin key)
 * @param type the {@code typ}, such as {@code countersign-request+jws}
 * @param keyId the signer's serial: 32 hex digits
 * @param payload the signed payload
 */
public record Jws(String text, String algorithm, String type, String keyId, Octets payload) {
  /** Maximum length of any compact JWS, sized for a configuration record with several keys. */
  public static final int MAX_CHARS = 8 * 1024 * 1024;

  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();

  private static final Set<String> ALGORITHMS = Set.of("ES256", "RS256");

  /**
   * Extra algorithms for a {@link KeyRevision} or {@link OwnerConsent}, which is signed by a key
   * that may allow only one of these.
   */
  private static final Set<String> KEY_ALGORITHMS =
      Set.of("RS384", "RS512", "PS256", "PS384", "PS512", "EdDSA");

  /** Headers up to this length are cached. That covers all of ours, one per signer and type. */
  private static final int USUAL_HEADER = 256;

  private static final Memo<String, Header> HEADERS = new Memo<>(509, Jws::header);

  /** The only permitted header parameters, which excludes {@code crit} and embedded keys. */
  private record Header(String alg, String kid, String typ) {}

  /**
   * A signing function. It returns 64 bytes, r || s, for ES256, and a modulus-sized value for
   * RS256.
   */
  @FunctionalInterface
  public interface Signer {
    byte[] sign(byte[] octets);
  }

  /** A signature verification function. */
  @FunctionalInterface
  public interface Verifier {
    boolean verify(byte[] octets, byte[] signature);
  }

  /**
   * A JWS that has no signature yet.
   *
   * @param input the signing input (RFC 7515, section 5.1)
   */
  public record Unsigned(
      String input, String algorithm, String type, String keyId, Octets payload) {
    /** Returns the bytes to sign. */
    public byte[] octets() {
      return input.getBytes(StandardCharsets.US_ASCII);
    }

    /** Attaches a signature without verifying it. */
    public Jws with(byte[] signature) {
      return new Jws(
          input + "." + BASE64.encodeToString(signature), algorithm, type, keyId, payload);
    }
  }

  /** Creates an unsigned JWS over exactly this payload. */
  public static Unsigned unsigned(String algorithm, String type, String keyId, byte[] payload) {
    String input =
        BASE64.encodeToString(Json.write(new Header(algorithm, keyId, type)))
            + "."
            + BASE64.encodeToString(payload);
    return new Unsigned(input, algorithm, type, keyId, Octets.of(payload));
  }

  /** Creates and signs a JWS over exactly this payload. */
  public static Jws sign(
      String algorithm, String type, String keyId, byte[] payload, Signer signer) {
    Unsigned unsigned = unsigned(algorithm, type, keyId, payload);
    if (signer instanceof CardSignature.Signer both) {
      unsigned = both.addTo(unsigned);
    }
    return unsigned.with(signer.sign(unsigned.octets()));
  }

  /**
   * Parses without verifying the signature; call {@link #verify} next.
   *
   * @throws EvidenceException check {@code jws} if the text is too long or not such a JWS, {@code
   *     jws:type} if the type is another
   */
  public static Jws parse(String text, String expectedType, int maxChars) {
    return parse(text, Set.of(expectedType), maxChars);
  }

  /** Like {@link #parse(String, String, int)}, accepting any of several types. */
  public static Jws parse(String text, Set<String> expectedTypes, int maxChars) {
    if (text.length() > maxChars) {
      throw new EvidenceException("jws", text.length() + " characters, at most " + maxChars);
    }
    String[] parts = text.split("\\.", -1);
    if (parts.length != 3) {
      throw new EvidenceException("jws", "not a compact JWS");
    }
    Header header = parts[0].length() <= USUAL_HEADER ? HEADERS.of(parts[0]) : header(parts[0]);
    boolean byRingKey =
        (header.typ().equals(KeyRecord.TYPE) || header.typ().equals(OwnerConsent.TYPE))
            && KEY_ALGORITHMS.contains(header.alg());
    boolean byAdminKey = header.typ().equals(RingRecord.TYPE) && header.alg().equals("EdDSA");
    if (!ALGORITHMS.contains(header.alg()) && !byRingKey && !byAdminKey) {
      throw new EvidenceException(
          "jws", "algorithm '" + Name.printable(header.alg()) + "', want ES256 or RS256");
    }
    if (!expectedTypes.contains(header.typ())) {
      throw new EvidenceException(
          "jws:type",
          "got '%s', want '%s'"
              .formatted(
                  Name.printable(header.typ()),
                  expectedTypes.stream().sorted().collect(joining("' or '"))));
    }
    decode(parts[2]);
    return new Jws(text, header.alg(), header.typ(), header.kid(), Octets.of(decode(parts[1])));
  }

  private static Header header(String part) {
    if (CardSignature.isIn(part)) {
      CardSignature.Header read = CardSignature.Header.read(decode(part));
      return new Header(read.alg(), read.kid(), read.typ());
    }
    return Json.read("jws", decode(part), Header.class);
  }

  /**
   * Decodes canonical base64url only, so that one signed object cannot have two texts and thus two
   * ids.
   */
  private static byte[] decode(String part) {
    try {
      byte[] octets = Base64.getUrlDecoder().decode(part);
      // Only the last group can have several encodings.
      int whole = octets.length / 3;
      byte[] last = Arrays.copyOfRange(octets, 3 * whole, octets.length);
      if (BASE64.encodeToString(last).equals(part.substring(4 * whole))) {
        return octets;
      }
    } catch (IllegalArgumentException e) {
      throw new EvidenceException("jws", "not base64url");
    }
    throw new EvidenceException("jws", "base64url is not canonical");
  }

  /**
   * Verifies the signature.
   *
   * @param expectedAlgorithm the algorithm of the signer's registered key
   * @param check the check name to report on failure
   * @throws EvidenceException if the algorithm, key id or signature is wrong
   */
  public void verify(String expectedAlgorithm, String expectedKeyId, Verifier key, String check) {
    if (!algorithm.equals(expectedAlgorithm)) {
      throw new EvidenceException(
          check, "algorithm '" + Name.printable(algorithm) + "', want " + expectedAlgorithm);
    }
    if (!keyId.equals(expectedKeyId)) {
      throw new EvidenceException(
          check, "signed with key '" + Name.printable(keyId) + "', want " + expectedKeyId);
    }
    int dot = text.lastIndexOf('.');
    byte[] signature = Base64.getUrlDecoder().decode(text.substring(dot + 1));
    if (!key.verify(text.substring(0, dot).getBytes(StandardCharsets.US_ASCII), signature)) {
      throw new EvidenceException(
          check, "the signature of key " + expectedKeyId + " does not verify");
    }
  }

  /** Returns the SHA-256 of the payload, which is the id of a request or record. */
  public Octets payloadSha256() {
    return payload.sha256();
  }

  /** Returns the SHA-256 of the whole text, including the signature. */
  public Octets textSha256() {
    return Octets.of(text.getBytes(StandardCharsets.US_ASCII)).sha256();
  }

  @Override
  public String toString() {
    return "Jws[" + type + " by " + keyId + "]";
  }
}
