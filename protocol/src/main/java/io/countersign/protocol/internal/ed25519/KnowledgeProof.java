package io.countersign.protocol.internal.ed25519;

import java.math.BigInteger;
import java.util.Arrays;

/**
 * The statement of Schnorr's proof that a device knows the scalar of a point. Without a context it
 * is the proof of the Zcash Foundation's key generation.
 */
public final class KnowledgeProof {
  private final int device;
  private final Point point;
  private final byte[] context;

  public KnowledgeProof(int device, Point point, byte[] context) {
    this.device = device;
    this.point = point;
    this.context = context.clone();
  }

  public BigInteger challenge(byte[] commitment) {
    return Scalars.hash(
        Scalars.domain("dkg"),
        SigningPackage.identifier(device),
        point.encode(),
        commitment,
        context);
  }

  /**
   * @param proof the commitment and the response
   */
  public boolean holds(byte[] proof) {
    if (proof.length != Point.BYTES + Scalars.BYTES) {
      return false;
    }
    byte[] commitment = Arrays.copyOf(proof, Point.BYTES);
    BigInteger z = Scalars.number(Arrays.copyOfRange(proof, Point.BYTES, proof.length));
    return z.compareTo(Scalars.ORDER) < 0
        && Arrays.equals(
            Point.BASE.times(z).minus(point.times(challenge(commitment))).encode(), commitment);
  }
}
