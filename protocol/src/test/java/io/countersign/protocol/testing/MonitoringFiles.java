package io.countersign.protocol.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Compares the shipped alert rules and dashboard with the metrics that a node exposes. */
public final class MonitoringFiles {
  /** The start of the names of a crypto service's metrics. */
  public static final String SERVICE = "countersign_service_";

  private static final String FOLDER = "deploy/docs/monitoring";
  private static final String SERIES = "(countersign_\\w+)(?:\\{([^}]*)})?";
  private static final String LABEL = "(\\w+)(?:=~?|![=~])\\\\?\"";

  /** Labels outside a selector: in groupings, in annotations and in legends. */
  private static final String USED =
      "\\b(?:by|on|without|ignoring) \\(([^)]*)\\)|\\$labels\\.(\\w+)|\\{\\{(\\w+)}}"
          + "|label_values\\(.*, (\\w+)\\)";

  /** Labels that the example scrape configuration adds. */
  private static final Set<String> OF_TARGETS = Set.of("job", "instance", "cluster");

  private MonitoringFiles() {}

  /**
   * Returns the metrics and labels that the files name and the scrape lacks.
   *
   * @param judged selects the metrics that this kind of node must expose
   */
  public static Set<String> missingFrom(String scrape, Predicate<String> judged)
      throws IOException {
    Map<String, Set<String>> exposed = new HashMap<>();
    for (MatchResult sample : all("(?m)^" + SERIES + " ", scrape)) {
      exposed
          .computeIfAbsent(sample.group(1), name -> new HashSet<>(OF_TARGETS))
          .addAll(labels(sample));
    }
    Set<String> missing = new TreeSet<>();
    for (String query : queries()) {
      List<MatchResult> selectors = all(SERIES, query);
      Set<String> available = new HashSet<>(OF_TARGETS);
      for (MatchResult selector : selectors) {
        String name = selector.group(1);
        Set<String> has = exposed.getOrDefault(name, Set.of());
        available.addAll(has);
        if (judged.test(name)) {
          if (has.isEmpty()) {
            missing.add(name);
          }
          labels(selector).stream()
              .filter(label -> !has.isEmpty() && !has.contains(label))
              .forEach(label -> missing.add(label + " of " + name));
        }
      }
      if (!query.contains("ALERTS{")
          && selectors.stream().allMatch(selector -> judged.test(selector.group(1)))) {
        used(query).stream()
            .filter(label -> !available.contains(label))
            .forEach(label -> missing.add(label + " in " + query.strip()));
      }
    }
    return missing;
  }

  /** Returns each rule with its annotations, and each query with its legend. */
  private static List<String> queries() throws IOException {
    Path root = Path.of("").toAbsolutePath();
    while (!Files.isDirectory(root.resolve(FOLDER))) {
      root = root.getParent();
      if (root == null) {
        throw new IOException("run this test inside the repository");
      }
    }
    Path folder = root.resolve(FOLDER);
    List<String> queries = new ArrayList<>();
    queries.addAll(List.of(Files.readString(folder.resolve("alerts.yml")).split("- alert:", -1)));
    queries.addAll(
        List.of(Files.readString(folder.resolve("dashboard.json")).split("\"(expr|query)\":", -1)));
    return queries;
  }

  private static List<String> labels(MatchResult series) {
    String inside = series.group(2) == null ? "" : series.group(2);
    return all(LABEL, inside).stream().map(label -> label.group(1)).toList();
  }

  private static List<String> used(String query) {
    List<String> labels = new ArrayList<>();
    for (MatchResult use : all(USED, query)) {
      for (int i = 1; i <= use.groupCount(); i++) {
        if (use.group(i) != null) {
          all("\\w+", use.group(i)).forEach(label -> labels.add(label.group()));
        }
      }
    }
    return labels;
  }

  private static List<MatchResult> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().toList();
  }
}
