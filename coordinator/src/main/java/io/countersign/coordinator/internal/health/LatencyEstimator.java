package io.countersign.coordinator.internal.health;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable estimate of device reply times: their smoothed mean and mean deviation, as for TCP's
 * retransmission timer (RFC 6298, section 2). It decides when a device is slow enough for a request
 * to hedge with other devices. A credit limits hedging, so that a ring that is slow as a whole gets
 * no extra work. It also tells when a machine agent is slow. Times are on the monotonic clock.
 *
 * @param usual the estimate for each kind of reply
 * @param latest the latest reply of each kind from a device
 * @param avoided slow devices, with the time until which others are preferred
 * @param credit number of requests that may hedge now
 */
public record LatencyEstimator(
    Map<Kind, Pace> usual, Map<Kind, Sample> latest, Map<String, Instant> avoided, double credit) {
  public static final LatencyEstimator UNKNOWN =
      new LatencyEstimator(Map.of(), Map.of(), Map.of(), 1);

  /** Samples needed before an estimate is used. */
  public static final int ENOUGH = 8;

  /** A reply faster than this never counts as slow. */
  public static final Duration LEAST = Duration.ofMillis(300);

  /** Time for which other devices are preferred after one slow reply. */
  static final Duration AVOIDED = Duration.ofSeconds(5);

  /**
   * Time for which other devices are preferred to one that is consistently slower than its peers.
   */
  static final Duration LAGGING = Duration.ofMinutes(1);

  /** A device lags if its mean exceeds the median of its peers by this factor. */
  private static final int TIMES_OTHERS = 4;

  private static final double CREDIT_MOST = 4;

  /** A signature takes about six replies, so about one request in ten may hedge. */
  private static final double CREDIT_PER_ANSWER = 1.0 / 64;

  /**
   * TCP resends a lost packet after one round trip and about this long. Waiting for that is quicker
   * than a new attempt.
   */
  private static final int RESEND_MILLIS = 250;

  private static final int DEVIATIONS = 4;
  private static final int TIMES = 2;
  private static final double MEAN_GAIN = 1.0 / 8;
  private static final double DEVIATION_GAIN = 1.0 / 4;

  public LatencyEstimator {
    usual = Map.copyOf(usual);
    latest = Map.copyOf(latest);
    avoided = Map.copyOf(avoided);
  }

  /**
   * The key of an estimate: reply times differ by device, key and phase.
   *
   * @param phase the attempt's phase, such as {@code Voting}
   */
  public record Kind(String device, String key, String phase) {
    private static final String APPROVING = "Approving";

    /** Returns the kind of a machine agent's approvals, which is the same for all keys. */
    public static Kind ofAgent(String agent) {
      return new Kind(agent, "", APPROVING);
    }

    /** Returns true for the same key and phase on a different device. */
    private boolean isAlike(Kind other) {
      return !device.equals(other.device) && key.equals(other.key) && phase.equals(other.phase);
    }
  }

  /**
   * Smoothed mean and mean deviation in milliseconds, with the number of samples up to {@link
   * #ENOUGH}.
   */
  record Pace(int answers, double mean, double deviation) {
    private Pace with(double millis) {
      double off = Math.abs(mean - millis);
      return new Pace(
          Math.min(answers + 1, ENOUGH),
          mean + MEAN_GAIN * (millis - mean),
          deviation + DEVIATION_GAIN * (off - deviation));
    }
  }

  /**
   * One observed reply time.
   *
   * @param took how long the request waited
   * @param late true if the reply is still missing and the request starts to hedge
   */
  public record Sample(Kind kind, Duration took, boolean late, Instant at) {
    public boolean isDeviceReply() {
      return !late && !kind.phase().equals(Kind.APPROVING);
    }

    /**
     * Returns true if this reply's message was ahead of one that was asked at the given time.
     * Messages overtake each other, so a third of the reply's time is tolerated.
     */
    private boolean wasAheadOf(Instant asked) {
      return !at.minus(took).isAfter(asked.plus(took.dividedBy(3)));
    }
  }

  /**
   * Returns when a device last answered a message that was ahead of one asked at this time, or that
   * time itself. Replies to later messages do not count: they show that this one is lost or
   * ignored.
   */
  public Instant queueMoved(String device, Instant asked) {
    Instant moved = asked;
    for (Sample reply : latest.values()) {
      if (reply.kind().device().equals(device)
          && reply.at().isAfter(moved)
          && reply.wasAheadOf(asked)) {
        moved = reply.at();
      }
    }
    return moved;
  }

  /**
   * Returns the time after which a reply is unusually slow, or empty if there are too few samples.
   */
  public Optional<Duration> slowThreshold(Kind kind) {
    Pace pace = usual.get(kind);
    if (pace == null || pace.answers() < ENOUGH) {
      return Optional.empty();
    }
    double usually = TIMES * (pace.mean() + DEVIATIONS * pace.deviation());
    long millis = Math.round(Math.max(usually, TIMES * pace.mean() + RESEND_MILLIS));
    return Optional.of(millis < LEAST.toMillis() ? LEAST : Duration.ofMillis(millis));
  }

  /** Returns true if there is credit for one more request to hedge. */
  public boolean mayHedge() {
    return credit >= 1;
  }

  /** Returns true if other devices are currently preferred to this one. */
  public boolean isAvoided(String device, Instant now) {
    Instant until = avoided.get(device);
    return until != null && now.isBefore(until);
  }

  /** Returns the estimate updated with new samples. */
  public LatencyEstimator with(List<Sample> seen) {
    Map<Kind, Pace> known = new HashMap<>(usual);
    Map<String, Instant> slow = new HashMap<>(avoided);
    Map<Kind, Sample> replies = new HashMap<>(latest);
    double left = credit;
    for (Sample one : seen) {
      if (one.late()) {
        slow.put(one.kind().device(), one.at().plus(AVOIDED));
        left -= 1;
      } else {
        boolean ofDevice = one.isDeviceReply();
        double millis = one.took().toNanos() / 1e6;
        Pace before = known.get(one.kind());
        Pace pace = before == null ? new Pace(1, millis, millis / 2) : before.with(millis);
        known.put(one.kind(), pace);
        if (pace.answers() >= ENOUGH
            && pace.mean() > LEAST.toMillis()
            && pace.mean() > muchFor(one.kind(), known)) {
          if (ofDevice) {
            slow.put(one.kind().device(), one.at().plus(LAGGING));
          }
          known.remove(one.kind()); // Measure it afresh afterwards.
        }
        if (ofDevice) {
          replies.put(one.kind(), one);
          left = Math.min(CREDIT_MOST, left + CREDIT_PER_ANSWER);
        }
      }
    }
    return new LatencyEstimator(known, replies, slow, left);
  }

  /**
   * Returns the mean, in milliseconds, above which a device lags behind its peers. A device that
   * always replies just before the deadline must not slow down every request.
   */
  private static double muchFor(Kind kind, Map<Kind, Pace> known) {
    double[] others =
        known.entrySet().stream()
            .filter(other -> other.getKey().isAlike(kind) && other.getValue().answers() >= ENOUGH)
            .mapToDouble(other -> other.getValue().mean())
            .sorted()
            .toArray();
    return others.length == 0 ? Double.MAX_VALUE : TIMES_OTHERS * others[others.length / 2];
  }
}
