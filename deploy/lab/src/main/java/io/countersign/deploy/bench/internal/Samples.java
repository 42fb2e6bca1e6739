package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Repeated measurements of one quantity, for each build. */
final class Samples {
  private final String unit;
  private final Map<Build, List<Double>> values = new HashMap<>();

  Samples(String unit) {
    this.unit = unit;
  }

  void add(Build build, double value) {
    values.computeIfAbsent(build, unused -> new ArrayList<>()).add(value);
  }

  /** Returns the ratio of the two builds' medians. The note is appended to the row's detail. */
  Row row(Goal goal, String name, Build own, Build other, String note) {
    return goal.row(
        name + " / " + other.label(),
        median(own) / median(other),
        describe(own) + "; " + describe(other) + note);
  }

  double median(Build build) {
    List<Double> sorted = of(build).stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
  }

  double least(Build build) {
    return Collections.min(of(build));
  }

  private String describe(Build build) {
    return String.format(
        Locale.ROOT,
        "%s %.2f %s, median of %d from %.2f to %.2f",
        build.label(),
        median(build),
        unit,
        of(build).size(),
        least(build),
        Collections.max(of(build)));
  }

  private List<Double> of(Build build) {
    return values.getOrDefault(build, List.of());
  }
}
