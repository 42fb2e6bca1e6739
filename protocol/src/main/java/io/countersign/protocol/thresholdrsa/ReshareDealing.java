package io.countersign.protocol.thresholdrsa;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The public part of one source's dealing in a resharing. It is unverified until {@link
 * Resharing#check} passes.
 *
 * @param source the dealer's index in the old sharing
 * @param remainders for each new row, the source's weighted share minus its random parts
 * @param commitments for each new row, v raised to each of the t random parts or coefficients
 */
public record ReshareDealing(
    int source, List<BigInteger> remainders, List<List<BigInteger>> commitments) {
  /** Copies the lists. */
  public ReshareDealing {
    remainders = List.copyOf(remainders);
    commitments = commitments.stream().map(List::copyOf).toList();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws CheckFailed {@code reshare:length}, blaming the source
   */
  public static ReshareDealing decode(ResharePlan plan, int source, Octets encoded) {
    if (encoded.length() != plan.dealingBytes()) {
      throw new CheckFailed(
          "reshare:length",
          "a dealing has %d bytes, got %d".formatted(plan.dealingBytes(), encoded.length()),
          source);
    }
    ByteBuffer from = encoded.asBuffer();
    int length = plan.remainderBytes();
    List<BigInteger> remainders = new ArrayList<>();
    List<List<BigInteger>> commitments = new ArrayList<>();
    while (from.hasRemaining()) {
      remainders.add(read(from, length).subtract(offset(length)));
      List<BigInteger> row = new ArrayList<>();
      while (row.size() < plan.threshold().t()) {
        row.add(read(from, plan.old().modulusOctets()));
      }
      commitments.add(row);
    }
    return new ReshareDealing(source, remainders, commitments);
  }

  /**
   * Encodes the dealing in {@link ResharePlan#dealingBytes} bytes. Each row has its remainder, with
   * half of its range added so that it is not negative, and then its commitments.
   */
  public Octets encode(ResharePlan plan) {
    ByteBuffer to = ByteBuffer.allocate(plan.dealingBytes());
    int length = plan.remainderBytes();
    for (int row = 0; row < remainders.size(); row++) {
      to.put(BigEndian.encode(remainders.get(row).add(offset(length)), length));
      for (BigInteger commitment : commitments.get(row)) {
        to.put(BigEndian.encode(commitment, plan.old().modulusOctets()));
      }
    }
    return Octets.of(to.array());
  }

  private static BigInteger offset(int length) {
    return BigInteger.ONE.shiftLeft(Byte.SIZE * length - 1);
  }

  private static BigInteger read(ByteBuffer from, int length) {
    byte[] bytes = new byte[length];
    from.get(bytes);
    return BigEndian.decode(bytes);
  }

  @Override
  public String toString() {
    return "ReshareDealing[source " + source + ", " + remainders.size() + " rows]";
  }
}
