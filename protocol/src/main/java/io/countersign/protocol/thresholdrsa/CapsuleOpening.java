package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * Opens a {@link Capsule} with the shares of a newly dealt key of family {@code add}. Each holder
 * contributes {@code y = |C^2|^a} with a proof of correctness, and t contributions give r. The key
 * must never sign, because its holders raise numbers that others chose.
 *
 * <p>Secrets: contributions and r, which pass through BigIntegers.
 */
public final class CapsuleOpening {
  private final PublicRecord record;
  private final SecretArithmetic engine;
  private final ValueGroup group;
  private final BigInteger capsule;
  private final BigInteger base;

  /**
   * One holder's contribution for one row.
   *
   * @param y as long as the modulus
   * @param proof c || z
   */
  public record Part(Octets y, Octets proof) {
    @Override
    public String toString() {
      return "Part[redacted]";
    }
  }

  /**
   * Verifies the capsule, so that no share is ever applied to an unproven one.
   *
   * @throws CheckFailed {@code capsule:key} for another kind of sharing, {@code capsule:proof}
   */
  public CapsuleOpening(
      PublicRecord record, Capsule capsule, Octets label, SecretArithmetic engine) {
    if (record.family() != Family.ADD || record.epoch() != 0) {
      throw new CheckFailed("capsule:key", "need a sharing of family add at epoch 0");
    }
    capsule.verify(record.modulus(), label);
    this.record = record;
    this.engine = engine;
    this.group = record.group(engine.publicPower());
    this.capsule = capsule.number();
    this.base = group.square(this.capsule);
  }

  /**
   * Returns a holder's contribution for every row.
   *
   * @param context the hash that binds the proofs to one request
   */
  public List<Part> parts(KeyShare share, Octets context) {
    share.checkKey(record);
    List<Part> parts = new ArrayList<>();
    for (int row = 0; row < share.size(); row++) {
      BigInteger y = group.reduce(share.secret(row).pow(base, record.modulus()));
      ProofOfCorrectness proof =
          statement(share.device(), row, context, y).prove(share.secret(row), engine);
      parts.add(new Part(record.encodeElement(y), proof.encode(record)));
    }
    return parts;
  }

  /**
   * Verifies one contribution.
   *
   * @param holder index from 1
   * @throws CheckFailed {@code partial:*} or {@code proof:*}
   */
  public void verify(int holder, int row, Octets context, Part part) {
    statement(holder, row, context, y(part))
        .verify(ProofOfCorrectness.decode(record, part.proof()));
  }

  /**
   * Combines the contributions of t holders for a row that separates them.
   *
   * @return r, as long as the modulus; the caller wipes it
   * @throws CheckFailed {@code capsule:root} if they do not give r
   */
  public byte[] root(List<Part> parts) {
    BigInteger e = BigInteger.valueOf(record.publicExponent());
    BigInteger w = parts.stream().map(this::y).reduce(BigInteger.ONE, group::multiply);
    BigInteger candidate = RsaRoot.of(e, BigInteger.ONE).candidate(group, w, capsule);
    for (BigInteger root : List.of(candidate, record.modulus().subtract(candidate))) {
      if (group.rawPow(root, e).equals(capsule)) {
        return BigEndian.encode(root, record.modulusOctets());
      }
    }
    throw new CheckFailed("capsule:root", "the contributions do not open the capsule");
  }

  private BigInteger y(Part part) {
    return record.decodeElement("partial:length", part.y());
  }

  private CorrectnessStatement statement(int holder, int row, Octets context, BigInteger y) {
    return new CorrectnessStatement(
        group,
        record.keyId(),
        context,
        List.of(holder, row, record.phf().colour(row, holder), 0),
        record.shareBits(),
        record.v(),
        record.verificationValue(row, holder),
        base,
        y);
  }
}
