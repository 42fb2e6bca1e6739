package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * A strict verifier of RSA signatures (RFC 8017, 8.1.2 and 8.2.2). The length must be exact and s
 * in range. PKCS#1 v1.5 padding is compared as a whole and never parsed, and a PSS salt must be
 * exactly as long as the hash.
 */
public final class SignatureVerifier {
  private SignatureVerifier() {}

  /**
   * Returns true if the signature is valid.
   *
   * @param modulus N
   * @param publicExponent e
   * @param dochash hash of the document with the algorithm's hash function
   * @param signature invalid unless it has exactly as many bytes as N
   * @throws IllegalArgumentException if the hash has the wrong length, or the modulus is too short
   *     for the algorithm
   */
  public static boolean verify(
      BigInteger modulus,
      BigInteger publicExponent,
      SignatureAlgorithm algorithm,
      Octets dochash,
      Octets signature) {
    return verify(ModularPower.JAVA, modulus, publicExponent, algorithm, dochash, signature);
  }

  /** Verifies a signature with a faster exponentiation. */
  public static boolean verify(
      ModularPower power,
      BigInteger modulus,
      BigInteger publicExponent,
      SignatureAlgorithm algorithm,
      Octets dochash,
      Octets signature) {
    if (dochash.length() != algorithm.digestLength()) {
      throw new IllegalArgumentException(
          "%s needs a hash of %d bytes, got %d"
              .formatted(algorithm.label(), algorithm.digestLength(), dochash.length()));
    }
    int k = (modulus.bitLength() + 7) / 8;
    BigInteger s = BigEndian.decode(signature.toByteArray());
    if (algorithm == SignatureAlgorithm.ED25519
        || signature.length() != k
        || s.compareTo(modulus) >= 0) {
      return false;
    }
    BigInteger m = power.pow(s, publicExponent, modulus);
    byte[] hash = dochash.toByteArray();
    if (!algorithm.isPss()) {
      return m.equals(BigEndian.decode(Emsa.pkcs1(algorithm, hash, k)));
    }
    int emBits = modulus.bitLength() - 1;
    int emLength = (emBits + 7) / 8;
    return m.bitLength() <= 8 * emLength
        && Emsa.pssVerify(algorithm, hash, BigEndian.encode(m, emLength), emBits);
  }
}
