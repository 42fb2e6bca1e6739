package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * A document hash padded for one modulus: the encoded message EM of RFC 8017 and its integer value
 * x, with {@code 0 < x < N} and x coprime to N. Devices do not exponentiate x itself but {@link
 * PublicRecord#base}. Only {@link SignatureAlgorithm#encode} creates instances. Not secret.
 */
public final class EncodedMessage {
  private final SignatureAlgorithm algorithm;
  private final Octets dochash;
  private final Octets salt;
  private final BigInteger modulus;
  private final Octets em;
  private final BigInteger x;

  EncodedMessage(
      SignatureAlgorithm algorithm, Octets dochash, Octets salt, BigInteger modulus, Octets em) {
    this.algorithm = algorithm;
    this.dochash = dochash;
    this.salt = salt;
    this.modulus = modulus;
    this.em = em;
    this.x = BigEndian.decode(em.toByteArray());
    if (x.signum() <= 0 || x.compareTo(modulus) >= 0 || Jacobi.symbol(x, modulus) == 0) {
      throw new CheckFailed("representative", "the encoded message is not a unit modulo N");
    }
  }

  /** Returns the algorithm whose padding was applied. */
  public SignatureAlgorithm algorithm() {
    return algorithm;
  }

  /** The document's hash. */
  public Octets dochash() {
    return dochash;
  }

  /** The salt; empty for PKCS1. */
  public Octets salt() {
    return salt;
  }

  /** The modulus N. */
  public BigInteger modulus() {
    return modulus;
  }

  /** Returns the bytes of EM. */
  public Octets octets() {
    return em;
  }

  /** Returns EM as an integer, the message representative: {@code 0 < x < N}. */
  public BigInteger x() {
    return x;
  }

  @Override
  public String toString() {
    return "EncodedMessage[" + algorithm.label() + ", " + dochash + "]";
  }
}
