package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/**
 * Computes a device's hop in serial mode. It never hands out a power of an unchecked input: a
 * middle hop verifies every earlier proof starting from u, and the last hop hands out its result y
 * only if {@code y^e = u} (the release check).
 *
 * <p>It does not verify identity signatures, approvals or votes. The device's core does that before
 * calling it (I2).
 *
 * <p>Secrets: the device's share, inside its engine. Timing: the engine's; bases are blinded at the
 * last hop, and at every hop if the engine is not constant-time. Thread-safe.
 */
public final class SerialSigner {
  private final PublicRecord record;
  private final HeaderCheck headerCheck;
  private final ShareExponentiation share;
  private final boolean blinding;

  /**
   * Creates a signer.
   *
   * @param record checked public data of family {@code mult}
   * @param share the device's share of that key
   * @param engine the engine that holds the share
   * @param random for blinding
   * @throws CheckFailed {@code share:key} if the share belongs to another key
   */
  public SerialSigner(
      PublicRecord record, KeyShare share, SecretArithmetic engine, SecureRandom random) {
    this.record = record;
    this.headerCheck = new HeaderCheck(record);
    this.share = new ShareExponentiation(record, share, engine, random);
    this.blinding = !engine.constantTime();
  }

  /**
   * Computes this device's hop, at position {@code earlierHops.size() + 1}. It carries a proof
   * unless it is one of the last two, which the release check covers.
   *
   * @param earlierHops the earlier hops in order, with identity signatures verified by the caller
   * @throws CheckFailed {@code header:*}, {@code hop:devices}, {@code hop:input}, {@code
   *     hop:no-proof}, {@code hop:range}, {@code hop:jacobi}, {@code proof:*}, or {@code
   *     hop:release}, which names a culprit if the earlier proofs identify one
   */
  public Hop hop(SessionHeader header, EncodedMessage em, List<Hop> earlierHops) {
    HopChain chain = open(header, em, earlierHops);
    int position = chain.size() + 1;
    return position < record.threshold().t()
        ? middleHop(header, chain, position)
        : lastHop(header, chain, position);
  }

  /**
   * Proves a hop other than the last, so that blame can be assigned after a failed release check.
   *
   * @param earlierHops the same as were passed to {@link #hop}
   * @throws CheckFailed as {@link #hop}
   */
  public ProofOfCorrectness prove(SessionHeader header, EncodedMessage em, List<Hop> earlierHops) {
    HopChain chain = open(header, em, earlierHops);
    return share.prove(header, chain.size() + 1, chain.output(), raiseProven(header, chain));
  }

  /**
   * Precomputes most of the verification of the first hop's proof. It uses only public values, and
   * no result depends on whether it was called.
   */
  public void expect(EncodedMessage em) {
    share.group().expect(share.base(em));
  }

  private HopChain open(SessionHeader header, EncodedMessage em, List<Hop> earlierHops) {
    headerCheck.checkSigner(header, share.device());
    headerCheck.checkMessage(header, em);
    HopChain chain = new HopChain(share.group(), record, header, em, earlierHops);
    chain.checkNext(share.device());
    chain.checkMembership();
    return chain;
  }

  private Hop middleHop(SessionHeader header, HopChain chain, int position) {
    BigInteger yIn = chain.output();
    BigInteger y = raiseProven(header, chain);
    Optional<ProofOfCorrectness> proof =
        Hop.needsProof(position, record.threshold())
            ? Optional.of(share.prove(header, position, yIn, y))
            : Optional.empty();
    return new Hop(position, share.device(), yIn, y, proof);
  }

  private BigInteger raiseProven(SessionHeader header, HopChain chain) {
    chain.checkProofs(); // Without this the device is an oracle for b -> b^a.
    return share.raise(chain.output(), header.row(), blinding);
  }

  private Hop lastHop(SessionHeader header, HopChain chain, int position) {
    BigInteger yIn = chain.output();
    // Always blind: other devices chose this base, and it is not yet verified.
    BigInteger y = share.raise(yIn, header.row(), true);
    // Release check: b -> b^(ae) permutes the group, so only the correct yIn passes.
    BigInteger e = BigInteger.valueOf(record.publicExponent());
    if (!share.group().pow(y, e).equals(chain.base())) {
      throw failedLastHop(chain);
    }
    return new Hop(position, share.device(), yIn, y, Optional.empty());
  }

  private static CheckFailed failedLastHop(HopChain chain) {
    List<Culprit> culprits = chain.blame().culprits();
    String detail = "y_t^e differs from u; the earlier proofs name " + culprits;
    return culprits.isEmpty()
        ? new CheckFailed("hop:release", detail)
        : new CheckFailed("hop:release", detail, culprits.get(0).device());
  }
}
