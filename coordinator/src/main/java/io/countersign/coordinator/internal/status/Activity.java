package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.RequestView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Throughput and latency over time, since the coordinator started, in bounded memory. Latencies
 * keep two significant digits. Thread-safe.
 */
public final class Activity {
  private final InstantSource clock;
  private final long since;
  private final Map<Step, NavigableMap<Long, Bucket>> buckets = new EnumMap<>(Step.class);

  /** The resolution of a series, and its greatest length. */
  public enum Step {
    MINUTE(60, 180),
    HOUR(3600, 168);

    private final int seconds;
    private final int points;

    Step(int seconds, int points) {
      this.seconds = seconds;
      this.points = points;
    }

    /** Returns the step of this many seconds. */
    public static Optional<Step> of(String seconds) {
      return Arrays.stream(values())
          .filter(step -> Integer.toString(step.seconds).equals(seconds))
          .findFirst();
    }

    private long floor(long time) {
      return time - Math.floorMod(time, (long) seconds);
    }
  }

  /**
   * The JSON of {@code GET /v1/overview/activity}.
   *
   * @param since when counting began, in seconds since 1970
   * @param points oldest first, without gaps
   */
  public record Series(long since, int step, List<Point> points) {}

  /**
   * The requests of one step.
   *
   * @param time its start, in seconds since 1970
   * @param p50 median milliseconds from acceptance to signature; 0 if none was signed
   */
  public record Point(
      long time, long accepted, long signed, long refused, long expired, long p50, long p95) {}

  private static final class Bucket {
    private final Map<String, Long> ended = new HashMap<>();
    private final NavigableMap<Long, Long> latencies = new TreeMap<>();
    private long accepted;

    Point at(long time) {
      long signed = latencies.values().stream().mapToLong(Long::longValue).sum();
      return new Point(
          time,
          accepted,
          signed,
          ended.getOrDefault(RequestView.REFUSED, 0L),
          ended.getOrDefault(RequestView.EXPIRED, 0L),
          percentile(50, signed),
          percentile(95, signed));
    }

    private long percentile(int percent, long signed) {
      long reached = 0;
      for (Map.Entry<Long, Long> latency : latencies.entrySet()) {
        reached += latency.getValue();
        if (reached * 100 >= signed * percent) {
          return latency.getKey();
        }
      }
      return 0;
    }
  }

  public Activity(InstantSource clock) {
    this.clock = clock;
    this.since = clock.instant().getEpochSecond();
  }

  void accepted() {
    count(bucket -> bucket.accepted++);
  }

  void signed(Duration took) {
    long millis = Math.max(0, took.toMillis());
    long unit = 1;
    while (millis / unit >= 100) {
      unit *= 10;
    }
    long rounded = (millis + unit / 2) / unit * unit;
    count(bucket -> bucket.latencies.merge(rounded, 1L, Long::sum));
  }

  /** Counts a request that ended in this state without a signature. */
  void unsigned(String state) {
    count(bucket -> bucket.ended.merge(state, 1L, Long::sum));
  }

  private synchronized void count(Consumer<Bucket> change) {
    long now = clock.instant().getEpochSecond();
    for (Step step : Step.values()) {
      NavigableMap<Long, Bucket> kept = bucketsOf(step);
      change.accept(kept.computeIfAbsent(step.floor(now), time -> new Bucket()));
      if (kept.size() > step.points) {
        kept.pollFirstEntry();
      }
    }
  }

  /** Returns the latest points, up to the one that is still being counted. */
  public synchronized Series series(Step step) {
    long last = step.floor(clock.instant().getEpochSecond());
    long first = Math.max(step.floor(since), last - (step.points - 1L) * step.seconds);
    List<Point> points = new ArrayList<>();
    for (long time = Math.min(first, last); time <= last; time += step.seconds) {
      points.add(bucketsOf(step).getOrDefault(time, new Bucket()).at(time));
    }
    return new Series(since, step.seconds, List.copyOf(points));
  }

  private NavigableMap<Long, Bucket> bucketsOf(Step step) {
    return buckets.computeIfAbsent(step, _ -> new TreeMap<>());
  }
}
