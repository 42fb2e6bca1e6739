package io.countersign.protocol.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.time.internal.Durations;
import java.time.Duration;
import java.time.Instant;

/**
 * One authentic beat of one source for one device.
 *
 * @param source name of the party that sent it
 * @param kind how it was authenticated
 * @param life 16 octets that name one run of the source
 * @param counter greater than that of every beat the source ever sent to this device
 * @param epoch {@link #EPOCH}; devices ignore it
 * @param issued milliseconds since 1970 by the source's clock
 * @param software SHA-256 of the software that the source believes the device runs
 */
public record Beat(
    String source, Kind kind, Octets life, long counter, long epoch, long issued, Octets software) {
  /**
   * The epoch of every beat. Older devices compare it with the latest epoch of their keys, which is
   * 0 in every ring that they can run in.
   */
  public static final long EPOCH = 0;

  /** How far the first beat of a source's life may be from the wall clock. */
  private static final Duration FIRST = Duration.ofSeconds(60);

  /** How a beat is authenticated. */
  public enum Kind {
    /** Encrypted to the device and signed with the source's identity key. */
    SIGNED(1),
    /** The next value of a pseudo-random sequence that source and device derive alike. */
    SEQUENCE(2);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    /** The octet in a datagram. */
    public int code() {
      return code;
    }

    /** The word in node.conf: {@code signed} or {@code sequence}. */
    public String label() {
      return this == SIGNED ? "signed" : "sequence";
    }
  }

  /**
   * What was recorded while the device was off, or comes of a source with another time, says
   * nothing of it; a clock of ours that is wrong has to be mended first.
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

  /** Returns whether the beat was issued within a minute of the wall clock. */
  boolean isOfSameTime(Reading now) {
    return age(now).abs().compareTo(FIRST) <= 0;
  }

  /** How old it is by the wall clock; negative if its source's clock is ahead. */
  Duration age(Reading now) {
    return Duration.between(Instant.ofEpochMilli(issued), now.wall());
  }
}
