package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;

/**
 * A cheating device's output: any base raised to any share, with a proof that is valid for exactly
 * that pair.
 *
 * @param y {@code base^share} in the key's group
 */
public record StrayValue(BigInteger y, ProofOfCorrectness proof) {

  /**
   * Computes the value and its proof.
   *
   * @param of the public data that the share belongs to
   * @param header the attempt that the proof names
   * @param hop position in a chain; 0 in parallel mode
   */
  public static StrayValue of(
      PublicRecord of,
      KeyShare share,
      SecretArithmetic engine,
      SessionHeader header,
      int hop,
      BigInteger base) {
    ValueGroup group = of.group(ModularPower.JAVA);
    SecretInteger secret = share.secret(header.row());
    BigInteger y = group.reduce(secret.pow(base, of.modulus()));
    CorrectnessStatement statement =
        CorrectnessStatement.ofSession(group, of, header, share.device(), hop, base, y);
    return new StrayValue(y, statement.prove(secret, engine));
  }
}
