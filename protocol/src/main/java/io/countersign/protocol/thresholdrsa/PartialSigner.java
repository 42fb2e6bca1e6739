package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;

/**
 * Computes a device's partial signatures in parallel mode and, only after a failure, their proofs.
 * It never raises a number that someone else chose to its share: the base comes from the encoded
 * message, which must match the header.
 *
 * <p>It does not check approvals or votes. The device's core does that before calling it (I2).
 *
 * <p>Secrets: the device's share, inside its engine. Timing: the engine's; bases are blinded if the
 * engine is not constant-time. Thread-safe.
 */
public final class PartialSigner {
  /** Parallel signing counts as hop 0 in proofs. */
  static final int PARALLEL_HOP = 0;

  private final PublicRecord record;
  private final HeaderCheck headerCheck;
  private final ShareExponentiation share;
  private final boolean blinding;

  /**
   * Creates a signer, which blinds its bases if the engine is not constant-time.
   *
   * @param record checked public data of a family for parallel mode
   * @param share the device's share of that key
   * @param engine the engine that holds the share
   * @param random for blinding
   * @throws CheckFailed {@code share:key} if the share belongs to another key
   */
  public PartialSigner(
      PublicRecord record, KeyShare share, SecretArithmetic engine, SecureRandom random) {
    this.record = record;
    this.headerCheck = new HeaderCheck(record);
    this.share = new ShareExponentiation(record, share, engine, random);
    this.blinding = !engine.constantTime();
  }

  /**
   * Returns {@code y = u^a} in the key's group, or {@code (u^Delta)^a} for a polynomial. The result
   * is deterministic.
   *
   * @throws CheckFailed {@code header:*} if the header does not match the key, the device or the
   *     encoded message
   */
  public PartialSignature partial(SessionHeader header, EncodedMessage em) {
    return partial(header, em, /* offsets= */ false);
  }

  /**
   * Returns the partial signature, optionally with the device's public offset added to a. Its proof
   * is the same either way.
   *
   * @param offsets as {@code KeyEpochs.usesOffsets} says; all signers and the combiner must agree
   */
  public PartialSignature partial(SessionHeader header, EncodedMessage em, boolean offsets) {
    open(header, em);
    BigInteger offset =
        offsets ? ShareOffsets.of(record, header.row(), share.device()) : BigInteger.ZERO;
    return new PartialSignature(
        share.device(), share.raise(share.base(em), header.row(), offset, blinding));
  }

  /**
   * Proves that the partial signature for this header and message is correct, and verifies the
   * proof before returning it.
   *
   * @throws CheckFailed {@code header:*} as {@link #partial}; {@code proof:own} after a computation
   *     fault
   */
  public ProofOfCorrectness prove(SessionHeader header, EncodedMessage em) {
    BigInteger y = partial(header, em).y();
    return share.prove(header, PARALLEL_HOP, share.base(em), y);
  }

  private void open(SessionHeader header, EncodedMessage em) {
    headerCheck.checkSigner(header, share.device());
    headerCheck.checkMessage(header, em);
  }
}
