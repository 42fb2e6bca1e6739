package io.countersign.deploy.bench.internal;

import io.countersign.deploy.bench.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** Repeated measurements of one quantity, for each build. */
final class Samples {
  private final String unit;
  private final Map<Build, List<Double>> values = new HashMap<>();

  Samples(String unit) {
    this.unit = unit;
  }

  void add(Build build, double value) {
    values.computeIfAbsent(build, _ -> new ArrayList<>()).add(value);
  }

  /** Returns the ratio of the two builds' medians. The note is appended to the row's detail. */
  Row row(Goal goal, String name, Build own, Build other, String note) {
    return goal.row(
        name + " / " + other.label(), median(own) / median(other), describe(own, other) + note);
  }

  Spread spread(Build build) {
    return Spread.of(of(build), Double::doubleValue);
  }

  double median(Build build) {
    return spread(build).median();
  }

  /** Describes both builds, and the ratios of their first measurements, their second, and so on. */
  String describe(Build own, Build other) {
    String both = describe(own) + "; " + describe(other);
    List<Double> ratios =
        IntStream.range(0, Math.min(of(own).size(), of(other).size()))
            .mapToObj(i -> of(own).get(i) / of(other).get(i))
            .filter(Double::isFinite)
            .toList();
    if (ratios.size() < 2) {
      return both;
    }
    Spread pairs = Spread.of(ratios, Double::doubleValue);
    return String.format(
        Locale.ROOT, "%s; ratios of pairs from %.2f to %.2f", both, pairs.least(), pairs.most());
  }

  private String describe(Build build) {
    Spread spread = spread(build);
    return String.format(
        Locale.ROOT, "%s %.2f %s, %s", build.label(), spread.median(), unit, spread.range());
  }

  private List<Double> of(Build build) {
    return values.getOrDefault(build, List.of());
  }
}
