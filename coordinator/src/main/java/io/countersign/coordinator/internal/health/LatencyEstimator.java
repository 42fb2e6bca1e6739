package io.countersign.coordinator.internal.health;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How long devices usually take to answer, as requests before found out: the mean and the mean
 * deviation of their times, smoothed as a sender's timer is (RFC 6298, 2). From it follows when a
 * device is so slow that a request does better without it, and how many requests may do that: a
 * ring that is slow as a whole must not get more to do. Times are those of the {@code
 * MonotonicClock}. Immutable.
 *
 * @param usual what is known of each kind of answer
 * @param avoided devices that others are taken before, and until when
 * @param credit how many requests may do without a slow device now
 */
public record LatencyEstimator(Map<Kind, Pace> usual, Map<String, Instant> avoided, double credit) {
  public static final LatencyEstimator UNKNOWN = new LatencyEstimator(Map.of(), Map.of(), 1);

  /** Fewer answers say nothing about the next. */
  public static final int ENOUGH = 8;

  /** Who is slower by less than this is not slow. */
  public static final Duration LEAST = Duration.ofMillis(300);

  /** For so long a device that was slow is taken only where there is no other. */
  static final Duration AVOIDED = Duration.ofSeconds(5);

  /** So long one is that is always much slower than the others; then it is tried again. */
  static final Duration LAGGING = Duration.ofMinutes(1);

  /** As many times the usual time of the others is much slower. */
  private static final int TIMES_OTHERS = 4;

  private static final double CREDIT_MOST = 4;

  /** A signature takes some six answers: one request in ten or so may begin again. */
  private static final double CREDIT_PER_ANSWER = 1.0 / 64;

  private static final int DEVIATIONS = 4;
  private static final int TIMES = 2;
  private static final double MEAN_GAIN = 1.0 / 8;
  private static final double DEVIATION_GAIN = 1.0 / 4;

  public LatencyEstimator {
    usual = Map.copyOf(usual);
    avoided = Map.copyOf(avoided);
  }

  /**
   * What takes a device a time of its own.
   *
   * @param phase of an attempt, such as {@code Voting}
   */
  public record Kind(String device, String key, String phase) {
    /** Whether it is the same of another device. */
    private boolean isAlike(Kind other) {
      return !device.equals(other.device) && key.equals(other.key) && phase.equals(other.phase);
    }
  }

  /** The mean of so many answers, and their mean deviation from it, in milliseconds. */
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
   * What one request saw of a device.
   *
   * @param took how long it waited
   * @param late whether it waits no longer, if others are ready
   */
  public record Sample(Kind kind, Duration took, boolean late, Instant at) {}

  /** After which a device is much slower than it usually is; empty while that is not known. */
  public Optional<Duration> slowThreshold(Kind kind) {
    Pace pace = usual.get(kind);
    if (pace == null || pace.answers() < ENOUGH) {
      return Optional.empty();
    }
    long millis = Math.round(TIMES * (pace.mean() + DEVIATIONS * pace.deviation()));
    return Optional.of(millis < LEAST.toMillis() ? LEAST : Duration.ofMillis(millis));
  }

  /** Whether one more request may do without a device because it is slow. */
  public boolean mayHedge() {
    return credit >= 1;
  }

  /** Whether others are to be taken before this device. */
  public boolean isAvoided(String device, Instant now) {
    Instant until = avoided.get(device);
    return until != null && now.isBefore(until);
  }

  /** The same with what a request saw. */
  public LatencyEstimator with(List<Sample> seen) {
    Map<Kind, Pace> known = new HashMap<>(usual);
    Map<String, Instant> slow = new HashMap<>(avoided);
    double left = credit;
    for (Sample one : seen) {
      if (one.late()) {
        slow.put(one.kind().device(), one.at().plus(AVOIDED));
        left -= 1;
      } else {
        double millis = one.took().toNanos() / 1e6;
        Pace before = known.get(one.kind());
        Pace pace = before == null ? new Pace(1, millis, millis / 2) : before.with(millis);
        known.put(one.kind(), pace);
        if (pace.answers() >= ENOUGH
            && pace.mean() > LEAST.toMillis()
            && pace.mean() > muchFor(one.kind(), known)) {
          slow.put(one.kind().device(), one.at().plus(LAGGING));
          known.remove(one.kind()); // Then it begins anew.
        }
        left = Math.min(CREDIT_MOST, left + CREDIT_PER_ANSWER);
      }
    }
    return new LatencyEstimator(known, slow, left);
  }

  /**
   * How many milliseconds are much for an answer, by what most other devices take: whoever answers
   * just before each deadline must not slow every request.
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
