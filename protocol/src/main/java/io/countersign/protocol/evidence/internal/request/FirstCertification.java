package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognizes a key's first OpenPGP self-certification by rebuilding its bytes. A requester chooses
 * only the user ID and, for RSA, the key's date, which an imported key takes from its certificate.
 * The encoding is spelled out (RFC 9580, section 5.2.4), because devices load no OpenPGP library.
 */
public final class FirstCertification {
  /** The start of its request's name. */
  public static final String NAME = "OpenPGP key certification of ";

  private static final int MAX_USER_ID_BYTES = 255;

  /** In a hashed key, the prefix, the length and the version come first. */
  private static final int TIME_OFFSET = 4;

  /** The curve's identifier, the length of a point, and its prefix. */
  private static final String BEFORE_POINT = "092b06010401da470f01" + "0107" + "40";

  /** The identifiers of the public-key algorithm and of the hash function. */
  private static final Map<SignatureAlgorithm, String> ALGORITHMS =
      Map.of(
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "0108",
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384, "0109",
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512, "010a",
          SignatureAlgorithm.ED25519, "160a");

  private static final int TRAILER_BYTES = 49;

  private FirstCertification() {}

  public static boolean isUserId(String text) {
    return !text.isBlank()
        && text.getBytes(StandardCharsets.UTF_8).length <= MAX_USER_ID_BYTES
        && text.codePoints().noneMatch(point -> Name.isControl(point) || point == 0xfffd);
  }

  /** Returns the hashed packets, if the request is named as its key's certification and is one. */
  public static Optional<Octets> behind(Ring ring, SigningRequest request, Octets content) {
    return ring.key(request.key())
        .filter(key -> request.name().startsWith(NAME))
        .flatMap(key -> behind(key.verificationKey(), ring.added(key), request, content));
  }

  /** As the other overload, for a key that was added to its ring at that time. */
  public static Optional<Octets> behind(
      PublicKey key, Instant added, SigningRequest request, Octets content) {
    String algorithms = ALGORITHMS.get(request.algorithm());
    if (algorithms == null) {
      return Optional.empty();
    }
    return switch (KeyType.of(key)) {
      case RSA -> ofRsa((RSAPublicKey) key, algorithms, content);
      case ED25519 -> {
        // The key signs only a hash, so the name holds the user ID, with '?' for each slash.
        String userId =
            request.name().substring(request.name().indexOf(':') + 1).replaceFirst("^ ", "");
        String material = material(key);
        yield Stream.of(userId, userId.replace('?', '/'))
            .filter(FirstCertification::isUserId)
            .map(text -> packets(material, (int) added.getEpochSecond(), algorithms, text))
            .filter(all -> hash("SHA-512", all).equals(content))
            .findFirst();
      }
    };
  }

  private static Optional<Octets> ofRsa(RSAPublicKey key, String algorithms, Octets content) {
    String material = material(key);
    int fixed = packets(material, 0, algorithms, "").length();
    if (content.length() <= fixed) {
      return Optional.empty();
    }
    int created = content.asBuffer().getInt(TIME_OFFSET);
    String userId =
        new String(
            content.toByteArray(),
            fixed - TRAILER_BYTES,
            content.length() - fixed,
            StandardCharsets.UTF_8);
    return Optional.of(userId)
        .filter(FirstCertification::isUserId)
        .map(text -> packets(material, created, algorithms, text))
        .filter(content::equals);
  }

  /**
   * @param material the key's algorithm and numbers, in hex
   */
  private static Octets packets(String material, int created, String algorithms, String userId) {
    String key = hashed(material, created);
    Octets text = Octets.of(userId.getBytes(StandardCharsets.UTF_8));
    return Octets.ofHex(
        String.join(
            "",
            key,
            "b4%08x%s".formatted(text.length(), text.hex()),
            "0413" + algorithms + "0025", // A positive certification, with these subpackets:
            "0502%08x".formatted(created), // the time,
            "162104" + hash("SHA-1", Octets.ofHex(key)).hex(), // the issuer's fingerprint,
            "021b03", // the uses certify and sign,
            "04150a0908", // and the preferred hash functions.
            "04ff0000002b"));
  }

  /** Returns the version 4 fingerprint of a key with this date. */
  public static Octets fingerprint(PublicKey key, Instant created) {
    return hash("SHA-1", Octets.ofHex(hashed(material(key), (int) created.getEpochSecond())));
  }

  /** Returns a key's packet as signatures hash it, with this date in epoch seconds. */
  public static Octets hashedKey(PublicKey key, int created) {
    return Octets.ofHex(hashed(material(key), created));
  }

  private static String hashed(String material, int created) {
    return "99%04x04%08x%s".formatted(5 + material.length() / 2, created, material);
  }

  private static String material(PublicKey key) {
    return switch (KeyType.of(key)) {
      case RSA ->
          "01"
              + integer(((RSAPublicKey) key).getModulus())
              + integer(((RSAPublicKey) key).getPublicExponent());
      case ED25519 -> "16" + BEFORE_POINT + Octets.of(Ed25519Keys.raw(key)).hex();
    };
  }

  private static String integer(BigInteger value) {
    String digits = value.toString(16);
    return "%04x%s%s".formatted(value.bitLength(), "0".repeat(digits.length() % 2), digits);
  }

  private static Octets hash(String function, Octets bytes) {
    try {
      return Octets.of(MessageDigest.getInstance(function).digest(bytes.toByteArray()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + function, e);
    }
  }
}
