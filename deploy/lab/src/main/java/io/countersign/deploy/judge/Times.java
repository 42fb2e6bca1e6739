package io.countersign.deploy.judge;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Percentiles of durations in milliseconds; all 0 if there are no samples. */
public record Times(int n, long median, long p90, long p99, long most) {
  static Times of(Collection<Long> values) {
    List<Long> sorted = values.stream().sorted().toList();
    if (sorted.isEmpty()) {
      return new Times(0, 0, 0, 0, 0);
    }
    return new Times(
        sorted.size(),
        rank(sorted, 50),
        rank(sorted, 90),
        rank(sorted, 99),
        sorted.get(sorted.size() - 1));
  }

  /** Returns a percentile by the nearest-rank method. */
  private static long rank(List<Long> sorted, int percent) {
    return sorted.get((sorted.size() * percent + 99) / 100 - 1);
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "median %.1f s, p90 %.1f s, p99 %.1f s, most %.1f s (%d)",
        median / 1e3,
        p90 / 1e3,
        p99 / 1e3,
        most / 1e3,
        n);
  }
}
