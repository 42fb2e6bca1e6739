package io.countersign.protocol.thresholdrsa;

import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.PolynomialCommitment;
import io.countersign.protocol.internal.ed25519.Scalars;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The form of a {@link PublicRecord} for {@link Family#FROST}. The public key takes the place of N,
 * the public shares are the verification values, and the other numbers are constants.
 */
final class FrostRecords {
  private FrostRecords() {}

  static PublicRecord of(Threshold threshold, int epoch, PolynomialCommitment polynomial) {
    List<BigInteger> shares =
        IntStream.rangeClosed(1, threshold.n()).mapToObj(i -> polynomial.at(i).number()).toList();
    return of(threshold, epoch, polynomial.constant(), shares);
  }

  static PublicRecord of(Threshold threshold, int epoch, Point key, List<BigInteger> shares) {
    PublicRecord record =
        new PublicRecord(
            Family.FROST,
            key.number(),
            0,
            threshold,
            epoch,
            BigInteger.ONE,
            BigInteger.ONE,
            Scalars.BITS,
            Scalars.BITS,
            BigInteger.ZERO,
            List.of(shares),
            new TrivialHashFamily(threshold),
            List.of(BigInteger.ZERO),
            Optional.empty());
    check(record);
    return record;
  }

  static void checkSizes(PublicRecord record) {
    RecordCheck.requireNoChain(record);
    RecordCheck.require(
        record.publicExponent() == 0
            && record.epoch() >= 0
            && record.sigma().equals(BigInteger.ONE)
            && record.delta().equals(BigInteger.ONE)
            && record.shareBits() == Scalars.BITS
            && record.dBits() == Scalars.BITS
            && record.v().signum() == 0
            && record.pub().equals(List.of(BigInteger.ZERO))
            && record.phf().equals(new TrivialHashFamily(record.threshold())),
        "the constants are not those of family frost");
    RecordCheck.require(
        record.verificationValues().size() == 1
            && record.verificationValues().get(0).size() == record.threshold().n()
            && values(record)
                .allMatch(
                    value -> value.signum() >= 0 && value.bitLength() <= record.modulusBits()),
        "need a public share of 32 bytes for each device");
  }

  /** Checks that any t shares make the key, and no fewer do. */
  static void check(PublicRecord record) {
    try {
      RecordCheck.require(
          PolynomialCommitment.haveDegree(
              values(record).map(Point::decode).toList(), record.threshold().t() - 1),
          "the public shares do not fit the key and its threshold");
    } catch (IllegalArgumentException e) {
      throw new CheckFailed("record", "the key or a public share is outside of its group");
    }
  }

  private static Stream<BigInteger> values(PublicRecord record) {
    return Stream.concat(Stream.of(record.modulus()), record.verificationValues().get(0).stream());
  }

  static byte[] key(PublicRecord record) {
    return BigEndian.encode(record.modulus(), Point.BYTES);
  }

  static Point publicShare(PublicRecord record, int device) {
    return Point.decode(record.verificationValue(0, device));
  }
}
