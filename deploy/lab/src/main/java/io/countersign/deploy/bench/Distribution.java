package io.countersign.deploy.bench;

import java.util.Collection;
import java.util.List;

/**
 * Summary statistics of durations in milliseconds; all 0 if there are no samples.
 *
 * @param n the number of samples
 * @param p99Millis the 99th percentile
 */
public record Distribution(
    int n, long minMillis, long medianMillis, long p99Millis, long maxMillis) {

  /** Summarizes values given in any order. */
  public static Distribution of(Collection<Long> values) {
    List<Long> sorted = values.stream().sorted().toList();
    if (sorted.isEmpty()) {
      return new Distribution(0, 0, 0, 0, 0);
    }
    return new Distribution(
        sorted.size(),
        sorted.get(0),
        rank(sorted, 50),
        rank(sorted, 99),
        sorted.get(sorted.size() - 1));
  }

  /** Returns a percentile by the nearest-rank method. */
  private static long rank(List<Long> sorted, int percent) {
    return sorted.get((sorted.size() * percent + 99) / 100 - 1);
  }
}
