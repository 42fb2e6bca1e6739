package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * The supported signature schemes: those of RFC 8017, and Ed25519. PSS uses MGF1 with the same
 * hash, a salt exactly as long as the hash, and trailer 0xbc.
 */
public enum SignatureAlgorithm {
  RSASSA_PKCS1_V1_5_SHA256("RSASSA-PKCS1-v1_5-SHA256", "SHA-256", 32, false),
  RSASSA_PKCS1_V1_5_SHA384("RSASSA-PKCS1-v1_5-SHA384", "SHA-384", 48, false),
  RSASSA_PKCS1_V1_5_SHA512("RSASSA-PKCS1-v1_5-SHA512", "SHA-512", 64, false),
  RSASSA_PSS_SHA256("RSASSA-PSS-SHA256", "SHA-256", 32, true),
  RSASSA_PSS_SHA384("RSASSA-PSS-SHA384", "SHA-384", 48, true),
  RSASSA_PSS_SHA512("RSASSA-PSS-SHA512", "SHA-512", 64, true),

  /**
   * Pure Ed25519 (RFC 8032). It signs the message itself; the SHA-512 only names that in a request.
   */
  ED25519("Ed25519", "SHA-512", 64, false);

  private final String label;
  private final String hashAlgorithm;
  private final int digestLength;
  private final boolean pss;

  SignatureAlgorithm(String label, String hashAlgorithm, int digestLength, boolean pss) {
    this.label = label;
    this.hashAlgorithm = hashAlgorithm;
    this.digestLength = digestLength;
    this.pss = pss;
  }

  /** Returns the name used in session headers and key metadata. */
  public String label() {
    return label;
  }

  /**
   * The algorithm of a label.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static SignatureAlgorithm fromLabel(String label) {
    for (SignatureAlgorithm algorithm : values()) {
      if (algorithm.label.equals(label)) {
        return algorithm;
      }
    }
    throw new IllegalArgumentException("unknown signature algorithm " + label);
  }

  /** The hash function's name as {@link java.security.MessageDigest} knows it. */
  public String hashAlgorithm() {
    return hashAlgorithm;
  }

  /** Returns the length of the hash in bytes. */
  public int digestLength() {
    return digestLength;
  }

  /** Returns true for RSASSA-PSS. */
  public boolean isPss() {
    return pss;
  }

  /** Returns the length of the salt in bytes: that of the hash for PSS, 0 for PKCS#1 v1.5. */
  public int saltLength() {
    return pss ? digestLength : 0;
  }

  /**
   * Pads a document hash for a modulus. Each device does this itself and never accepts an encoded
   * message from another party.
   *
   * @param dochash {@link #digestLength()} bytes
   * @param salt {@link #saltLength()} bytes
   * @param modulus N
   * @throws CheckFailed {@code header:document} if the hash has the wrong length, {@code
   *     salt:length}, {@code salt:forbidden}, or {@code representative} if the result is not a unit
   *     modulo N (which would reveal a factor)
   * @throws IllegalArgumentException if the modulus is too short for the algorithm
   */
  public EncodedMessage encode(Octets dochash, Octets salt, BigInteger modulus) {
    if (this == ED25519) {
      throw new CheckFailed("header:alg", "Ed25519 is no RSA algorithm");
    }
    if (dochash.length() != digestLength) {
      throw new CheckFailed(
          "header:document",
          "%s needs a hash of %d bytes, got %d".formatted(label, digestLength, dochash.length()));
    }
    if (pss && salt.length() != saltLength()) {
      throw new CheckFailed(
          "salt:length", "need %d bytes, got %d".formatted(saltLength(), salt.length()));
    }
    if (!pss && salt.length() != 0) {
      throw new CheckFailed("salt:forbidden", "PKCS1 takes no salt, got " + salt.length());
    }
    byte[] hash = dochash.toByteArray();
    byte[] em =
        pss
            ? Emsa.pss(this, hash, salt.toByteArray(), modulus.bitLength() - 1)
            : Emsa.pkcs1(this, hash, (modulus.bitLength() + 7) / 8);
    return new EncodedMessage(this, dochash, salt, modulus, Octets.of(em));
  }
}
