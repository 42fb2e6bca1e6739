package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.security.SecureRandom;

/**
 * Exponentiation and proofs with one device's share, used by {@link PartialSigner} and {@link
 * SerialSigner}.
 *
 * <p>Secrets: the share, inside its engine. Timing: the engine's; the caller decides whether a base
 * is blinded.
 */
final class ShareExponentiation {
  private final PublicRecord record;
  private final KeyShare share;
  private final SecretArithmetic engine;
  private final ValueGroup group;
  private final BaseBlinding blinding;

  /**
   * Binds a share to its key's public data.
   *
   * @throws CheckFailed {@code share:key} if the share belongs to another key
   */
  ShareExponentiation(
      PublicRecord record, KeyShare share, SecretArithmetic engine, SecureRandom random) {
    share.checkKey(record);
    this.record = record;
    this.share = share;
    this.engine = engine;
    this.group = record.group(engine.publicPower());
    this.blinding = new BaseBlinding(group, random);
  }

  ValueGroup group() {
    return group;
  }

  int device() {
    return share.device();
  }

  /** Returns the base that this key's devices raise to their shares for a message. */
  BigInteger base(EncodedMessage em) {
    return record.base(em, group);
  }

  BigInteger raise(BigInteger base, int row, boolean blinded) {
    return raise(base, row, BigInteger.ZERO, blinded);
  }

  /**
   * Returns {@code base^(a + offset)} in the group, where a is the share for the row. Every partial
   * signature and hop is computed here.
   */
  BigInteger raise(BigInteger base, int row, BigInteger offset, boolean blinded) {
    SecretInteger a = share.secret(record.phf().index(row));
    if (!blinded) {
      return group.reduce(a.powPlus(base, offset, group.modulus()));
    }
    BigInteger ofOffset = share.powersOfV.computeIfAbsent(offset, o -> group.pow(record.v(), o));
    BigInteger vs = group.multiply(record.verificationValue(row, device()), ofOffset);
    return blinding.pow(base, a, offset, record.v(), vs);
  }

  /** Returns a verified proof that {@code y = base^a}. */
  ProofOfCorrectness prove(SessionHeader header, int hop, BigInteger base, BigInteger y) {
    return CorrectnessStatement.ofSession(group, record, header, device(), hop, base, y)
        .prove(share.secret(record.phf().index(header.row())), share.nonces(record, engine));
  }
}
