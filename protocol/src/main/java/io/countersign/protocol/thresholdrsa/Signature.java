package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A verified signature. The only way to obtain an instance is to pass verification under the public
 * key (I4). For RSA, its bytes are those that the undivided key would have produced.
 */
public final class Signature {
  private final SignatureAlgorithm algorithm;
  private final Octets octets;

  private Signature(SignatureAlgorithm algorithm, Octets octets) {
    this.algorithm = algorithm;
    this.octets = octets;
  }

  /**
   * Returns a signature if {@code 0 < s < N} and {@code s^e mod N} equals x in full.
   *
   * @param group a group with the message's modulus
   */
  static Optional<Signature> ifVerifies(
      EncodedMessage em, BigInteger e, BigInteger s, ValueGroup group) {
    BigInteger modulus = em.modulus();
    if (s.signum() <= 0 || s.compareTo(modulus) >= 0 || !group.rawPow(s, e).equals(em.x())) {
      return Optional.empty();
    }
    int k = (modulus.bitLength() + 7) / 8;
    return Optional.of(new Signature(em.algorithm(), Octets.of(BigEndian.encode(s, k))));
  }

  /** Returns an Ed25519 signature if it passes the verifier. */
  static Optional<Signature> ifVerifies(byte[] octets, Predicate<byte[]> verifier) {
    return Optional.of(octets)
        .filter(verifier)
        .map(valid -> new Signature(SignatureAlgorithm.ED25519, Octets.of(valid)));
  }

  /** Returns the signature, as long as the modulus (RFC 8017) or of 64 bytes. */
  public Octets octets() {
    return octets;
  }

  @Override
  public String toString() {
    return "Signature[" + algorithm.label() + ", " + octets + "]";
  }
}
