package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.List;
import java.util.function.Function;

/**
 * The statement of a Chaum-Pedersen proof as in Shoup 2000: {@code v_s = v^a} and {@code y = h^a}
 * for the same share a. It is bound to key, session, device, row, colour and hop. A statement is
 * public; only proving uses the share.
 *
 * <p>Timing: verification handles only public values; proving has the timing of the engine's {@link
 * SecretInteger}.
 *
 * @param group the signed quadratic residues, or the units modulo N, where h and y must be squares
 * @param keyId the id of the key's public data
 * @param context the header hash H, or {@link DealChain#context} for the dealer's proofs
 * @param label device, row, colour and hop, in this order
 * @param shareBits B, such that {@code 0 <= a < 2^B}
 * @param v the verification base
 * @param vs the share's verification value
 * @param h the base that was raised to the share
 * @param y the result
 */
record CorrectnessStatement(
    ValueGroup group,
    KeyId keyId,
    Octets context,
    List<Integer> label,
    int shareBits,
    BigInteger v,
    BigInteger vs,
    BigInteger h,
    BigInteger y) {

  /** The prover's commitments {@code T1 = v^r} and {@code T2 = h^r}. */
  record Commitments(BigInteger t1, BigInteger t2) {}

  /**
   * Returns the statement about one device's value in one session. Parallel mode counts as hop 0.
   * The caller must check that the value is in the group, since its square always is.
   */
  static CorrectnessStatement ofSession(
      ValueGroup group,
      PublicRecord record,
      SessionHeader header,
      int device,
      int hop,
      BigInteger h,
      BigInteger y) {
    int row = header.row();
    return new CorrectnessStatement(
        group,
        header.keyId(),
        header.hash().octets(),
        List.of(device, row, record.phf().colour(row, device), hop),
        record.shareBits(),
        record.v(),
        record.verificationValue(row, device),
        group.proven(h),
        group.proven(y));
  }

  /**
   * Verifies a proof. To make invalid input cheap to reject, it checks that h and y are in the
   * group before any exponentiation, and their range before their Jacobi symbol.
   *
   * @throws CheckFailed {@code base:range}, {@code base:jacobi}, {@code partial:range}, {@code
   *     partial:jacobi}, {@code proof:range}, {@code proof:challenge}
   */
  void verify(ProofOfCorrectness proof) {
    group.check("base", h);
    group.check("partial", y);
    proof.checkRange(shareBits);
    Commitments t = commitments(proof);
    // A proof for any other context, value or share yields a different challenge.
    if (!challenge(encoding(), t).equals(proof.c())) {
      throw new CheckFailed("proof:challenge", "the challenge is not that of the statement");
    }
  }

  /**
   * Recomputes {@code T1 = v^z v_s^-c} and {@code T2 = h^z y^-c}. The bases v and v_s are fixed for
   * a key.
   */
  Commitments commitments(ProofOfCorrectness proof) {
    BigInteger minusC = proof.c().negate();
    return new Commitments(
        group.multiply(group.powFixed(v, proof.z()), group.powFixed(vs, minusC)),
        group.product(h, proof.z(), y, minusC));
  }

  /**
   * Creates a proof and verifies it before returning it, as a defence against computation faults.
   *
   * @param share the secret exponent a
   * @throws CheckFailed {@code proof:own} if the new proof does not verify
   */
  ProofOfCorrectness prove(SecretInteger share, SecretArithmetic engine) {
    return verified(
        make(share, octets -> NoncePool.fresh(v, group, engine, share, octets, shareBits)));
  }

  /** Like {@link #prove(SecretInteger, SecretArithmetic)}, but takes the nonce from a pool. */
  ProofOfCorrectness prove(SecretInteger share, NoncePool nonces) {
    return verified(make(share, octets -> nonces.draw(share, octets)));
  }

  /** Creates a proof, which must not be handed out until it has been verified. */
  ProofOfCorrectness make(SecretInteger share, Function<byte[], NoncePool.Drawn> nonces) {
    int responseBits = shareBits + ProofOfCorrectness.SLACK_BITS;
    Enc encoding = encoding();
    byte[] octets = encoding.toOctets().toByteArray();
    while (true) {
      try (NoncePool.Drawn nonce = nonces.apply(octets)) {
        BigInteger t2 = group.reduce(nonce.r().pow(h, group.modulus()));
        BigInteger c = challenge(encoding, new Commitments(nonce.t1(), t2));
        BigInteger z = share.multiplyAdd(c, nonce.r());
        if (z.bitLength() <= responseBits) {
          return new ProofOfCorrectness(c, z);
        }
      }
    }
  }

  private ProofOfCorrectness verified(ProofOfCorrectness proof) {
    try {
      verify(proof);
    } catch (CheckFailed failed) {
      throw new CheckFailed("proof:own", "this device computed wrongly: " + failed.check());
    }
    return proof;
  }

  /** {@code c = OS2IP(SHA-256(Enc("trsa1/dleq", ..., T1, T2)))}. */
  private BigInteger challenge(Enc statement, Commitments t) {
    int k = octetsOfModulus();
    Octets hash = statement.copy().element(t.t1(), k).element(t.t2(), k).sha256();
    return BigEndian.decode(hash.toByteArray());
  }

  private Enc encoding() {
    int k = octetsOfModulus();
    Enc enc = new Enc().text("trsa1/dleq").octets(keyId.octets()).octets(context);
    label.forEach(enc::number);
    return enc.element(group.modulus(), k).element(v, k).element(vs, k).element(h, k).element(y, k);
  }

  private int octetsOfModulus() {
    return (group.modulus().bitLength() + 7) / 8;
  }
}
