package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A trial of a new sharing of family {@code plain}, whose public checks can miss a factor of small
 * order. Every row takes the e-th root of a challenge that is hashed from the key id to the full
 * length of N. The challenge has no RSA padding, so the root is not a signature of any document.
 *
 * <p>Secrets: the share, inside its engine. Timing: the engine's. Thread-safe.
 */
public final class TrialSignature {
  private static final int SURPLUS_BYTES = 16;

  private final PublicRecord record;
  private final SecretArithmetic engine;
  private final ValueGroup group;
  private final Octets context;
  private final BigInteger base;

  /**
   * Derives the challenge.
   *
   * @param record checked public data for which {@link #isNeeded} holds
   */
  public TrialSignature(PublicRecord record, SecretArithmetic engine) {
    if (!isNeeded(record.family())) {
      throw new IllegalArgumentException("family " + record.family().label() + " needs no trial");
    }
    this.record = record;
    this.engine = engine;
    this.group = record.group(engine.publicPower());
    this.context = new Enc().text("countersign/trial").octets(record.keyId().octets()).sha256();
    byte[] hash =
        Mgf1.mask("SHA-256", context.toByteArray(), record.modulusOctets() + SURPLUS_BYTES);
    this.base = group.square(BigEndian.decode(hash));
  }

  /** Returns true if a new sharing of this family must pass a trial before it is committed. */
  public static boolean isNeeded(Family family) {
    return !family.robust();
  }

  /**
   * Returns a device's answer: for each row, the challenge raised to its share and a proof of that.
   *
   * @throws CheckFailed {@code share:key} for a share of another sharing
   */
  public Octets answer(KeyShare share, SecureRandom random) {
    ShareExponentiation power = new ShareExponentiation(record, share, engine, random);
    ByteBuffer answer = ByteBuffer.allocate(answerBytes());
    for (int row = 0; row < share.size(); row++) {
      BigInteger y = power.raise(base, row, !engine.constantTime());
      ProofOfCorrectness proof = statement(row, share.device(), y).prove(share.secret(row), engine);
      answer.put(record.encodeElement(y).asBuffer()).put(proof.encode(record).asBuffer());
    }
    return Octets.of(answer.array());
  }

  /** Returns the exact length of an answer. */
  public int answerBytes() {
    return record.phf().size() * rowBytes();
  }

  /**
   * Checks every row in which the answering devices have all t colours. They cannot sign with any
   * other row.
   *
   * @param answers by device index: those of all devices that hold a new share, at least t
   * @throws CheckFailed {@code reshare:trial}, which blames a device of the new sharing if its
   *     answer is malformed or its proof fails
   */
  public void check(Map<Integer, Octets> answers) {
    SortedMap<Integer, Octets> sorted = new TreeMap<>(answers);
    Threshold threshold = record.threshold();
    if (sorted.size() < threshold.t()
        || sorted.firstKey() < 1
        || sorted.lastKey() > threshold.n()) {
      throw failed("need answers of " + threshold + " devices, got " + sorted.keySet(), 0);
    }
    sorted.forEach((device, answer) -> {
      if (answer.length() != answerBytes()) {
        throw failed("need " + answerBytes() + " bytes, got " + answer.length(), device);
      }
    });
    for (int row = 0; row < record.phf().size(); row++) {
      if (!signs(row, sorted)) {
        for (Map.Entry<Integer, Octets> answer : sorted.entrySet()) {
          checkProof(row, answer.getKey(), answer.getValue());
        }
        throw failed("row " + row + " does not sign although every proof holds", 0);
      }
    }
  }

  private boolean signs(int row, Map<Integer, Octets> answers) {
    Map<Integer, BigInteger> colours = new HashMap<>();
    for (Map.Entry<Integer, Octets> answer : answers.entrySet()) {
      BigInteger y = value(row, answer.getValue());
      BigInteger other = colours.put(record.phf().colour(row, answer.getKey()), y);
      if (!group.contains(y) || (other != null && !other.equals(y))) {
        return false;
      }
    }
    if (colours.size() < record.threshold().t()) {
      return true;
    }
    BigInteger root =
        colours.values().stream().reduce(group.pow(base, record.pub().get(row)), group::multiply);
    return group.pow(root, BigInteger.valueOf(record.publicExponent())).equals(base);
  }

  private void checkProof(int row, int device, Octets answer) {
    int k = record.modulusOctets();
    try {
      BigInteger y = value(row, answer);
      group.check("partial", y);
      Octets proof = Octets.of(slice(answer, row * rowBytes() + k, rowBytes() - k));
      statement(row, device, y).verify(ProofOfCorrectness.decode(record, proof));
    } catch (CheckFailed wrong) {
      throw failed("the answer for row " + row + " fails " + wrong.check(), device);
    }
  }

  private CorrectnessStatement statement(int row, int device, BigInteger y) {
    return new CorrectnessStatement(
        group,
        record.keyId(),
        context,
        List.of(device, row, record.phf().colour(row, device), PartialSigner.PARALLEL_HOP),
        record.shareBits(),
        record.v(),
        record.verificationValue(row, device),
        group.proven(base),
        group.proven(y));
  }

  private BigInteger value(int row, Octets answer) {
    return BigEndian.decode(slice(answer, row * rowBytes(), record.modulusOctets()));
  }

  private int rowBytes() {
    return record.modulusOctets()
        + ProofOfCorrectness.CHALLENGE_OCTETS
        + ProofOfCorrectness.responseOctets(record.shareBits());
  }

  private static byte[] slice(Octets from, int offset, int length) {
    byte[] bytes = new byte[length];
    from.asBuffer().get(offset, bytes);
    return bytes;
  }

  private static CheckFailed failed(String why, int device) {
    return new CheckFailed("reshare:trial", why, device);
  }
}
