package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * An authenticated heartbeat from one source to one device.
 *
 * @param source name of the sending party
 * @param kind the authentication method
 * @param life 16 bytes that identify one incarnation of the source
 * @param counter higher than in any earlier heartbeat from this source to this device
 * @param epoch {@link #BY_RECORD} if the source's record names builds, else {@link #EPOCH}
 * @param issued epoch milliseconds by the source's clock
 * @param software SHA-256 of the software that the source expects the device to run
 */
public record Beat(
    String source, Kind kind, Octets life, long counter, long epoch, long issued, Octets software) {
  /**
   * The epoch of a heartbeat while the record names no build. Older devices compare it with the
   * latest epoch of their keys, which is 0 in every ring that they can run in.
   */
  public static final long EPOCH = 0;

  /**
   * The epoch of a heartbeat whose software the source's record names. It tells a device with an
   * older record that a mismatch is no reason to erase.
   */
  public static final long BY_RECORD = -1;

  /** Maximum difference between the wall clock and the first heartbeat of an incarnation. */
  private static final Duration FIRST = Duration.ofSeconds(60);

  /** The authentication method of a heartbeat. */
  public enum Kind {
    /** Encrypted to the device and signed with the source's identity key. */
    SIGNED(1),
    /** Carries the next value of a pseudo-random sequence that both source and device derive. */
    SEQUENCE(2);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** Returns the kind byte of a datagram. */
    public int code() {
      return code;
    }
  }

  /**
   * Requires {@link #isOfSameTime}. This rejects heartbeats that an attacker recorded while the
   * device was off. If either clock is wrong, an operator must fix it first.
   *
   * @throws BeatRefused {@code beat:time}
   */
  void requireSameTime(Reading now) throws BeatRefused {
    if (!isOfSameTime(now)) {
      throw new BeatRefused(
          "beat:time",
          source
              + " and this device differ by "
              + Durations.approximate(age(now).abs())
              + ": one of their clocks is wrong");
    }
  }

  /** Returns true if the heartbeat was issued within a minute of the wall clock. */
  boolean isOfSameTime(Reading now) {
    return age(now).abs().compareTo(FIRST) <= 0;
  }

  /** Returns the age by the wall clock, negative if the source's clock is ahead. */
  Duration age(Reading now) {
    return Duration.between(Instant.ofEpochMilli(issued), now.wall());
  }
}
