package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The difference between two configurations as plain changes, followed by their consequences. It
 * covers everything but a record's number, time and predecessor. It does not check that the change
 * is allowed.
 */
public record ConfigurationDiff(List<Change> changes) {
  /** The line for a difference that no field shows. */
  static final String REWRITTEN = "reorder or re-encode entries, without changing what they say";

  private static final int MOST_FORMER_VALUES = 3;

  private record Edit(String name, String from, String to) {}

  public ConfigurationDiff {
    changes = List.copyOf(changes);
  }

  public static ConfigurationDiff between(Configuration before, Configuration after) {
    List<Change> changes = new ArrayList<>();
    Map<String, Map<String, Map<String, String>>> old = Entries.of(before, after);
    Entries.of(after, before)
        .forEach(
            (kind, entries) -> compare(kind, old.getOrDefault(kind, Map.of()), entries, changes));
    if (changes.isEmpty() && !content(before).equals(content(after))) {
      changes.add(new Change("change", "ring", List.of(), REWRITTEN, List.of()));
    }
    changes.addAll(Consequences.between(before, after));
    changes.addAll(CustodyNotes.between(before, after));
    changes.addAll(ServiceNotes.between(before, after));
    return new ConfigurationDiff(RepeatedChanges.merged(changes));
  }

  /** Puts an upgrade first, if a record of version {@code to} is one. */
  public ConfigurationDiff withVersion(int from, int to) {
    if (!Versions.isUpgrade(from, to)) {
      return this;
    }
    List<String> effects = new ArrayList<>();
    if (!Feature.SURVIVAL_PROOFS.in(from)) {
      effects.add("an administrator's card can propose a change");
      effects.add("before a removal, those who remain must show that they suffice");
    }
    if (Feature.SEEN_STATEMENTS.in(to)) {
      effects.add("an approval states what its approver saw");
      effects.add("a key can be limited to formats, and can demand comparison");
    }
    if (!Feature.CONTINUITY_KEYS.in(from)) {
      effects.add("a refresh outdates stolen copies of devices");
      effects.add("a person can request in the console as any requester that is linked to them");
    }
    String text =
        "upgrade the ring for good, so that releases before %s cannot use it"
            .formatted(Feature.SEEN_STATEMENTS.in(to) ? "0.6.0" : "0.5.0");
    List<Change> all = new ArrayList<>(changes);
    all.add(0, new Change("change", "ring", List.of(), text, effects));
    return new ConfigurationDiff(all);
  }

  /** Returns the changes as lines of text; none if the configurations say the same. */
  public List<String> lines() {
    return changes.stream().flatMap(change -> change.lines().stream()).toList();
  }

  private static List<Object> content(Configuration of) {
    return List.of(
        of.record().parties(),
        of.record().agents(),
        of.record().keys(),
        of.record().guards(),
        of.policy());
  }

  private static void compare(
      String kind,
      Map<String, Map<String, String>> before,
      Map<String, Map<String, String>> after,
      List<Change> changes) {
    Map<String, List<Edit>> byField = new LinkedHashMap<>();
    after.forEach((name, fields) -> {
      Map<String, String> old = before.get(name);
      if (old == null) {
        changes.add(whole("add", kind, name, fields));
        return;
      }
      if (fields.equals(old)) {
        return;
      }
      Set<String> labels = new LinkedHashSet<>(fields.keySet());
      labels.addAll(old.keySet());
      for (String label : labels) {
        Edit edit =
            new Edit(
                name,
                old.getOrDefault(label, Entries.NONE),
                fields.getOrDefault(label, Entries.NONE));
        if (!edit.from().equals(edit.to())) {
          byField.computeIfAbsent(label, _ -> new ArrayList<>()).add(edit);
        }
      }
    });
    byField.forEach((label, edits) -> changes.add(grouped(kind, label, edits)));
    before.forEach((name, fields) -> {
      if (!after.containsKey(name)) {
        changes.add(whole("remove", kind, name, fields));
      }
    });
  }

  private static Change whole(String action, String kind, String name, Map<String, String> fields) {
    return new Change(
        action,
        kind,
        List.of(name),
        action + " " + Entries.noun(kind) + " " + name,
        details(fields));
  }

  /** Returns a line for each field. Fields of one series share a line if they have one value. */
  private static List<String> details(Map<String, String> fields) {
    Map<List<String>, List<String>> names = new LinkedHashMap<>();
    fields.forEach((label, value) -> {
      String start = Entries.SERIES.stream().filter(label::startsWith).findAny().orElse(label);
      names
          .computeIfAbsent(List.of(start, value), _ -> new ArrayList<>())
          .add(label.substring(start.length()));
    });
    return names.entrySet().stream()
        .map(line ->
            line.getKey().get(0) + String.join(", ", line.getValue()) + ": " + line.getKey().get(1))
        .toList();
  }

  /** Describes the edits of one field in one line, or in one line for each new value. */
  private static Change grouped(String kind, String label, List<Edit> edits) {
    List<String> names = edits.stream().map(Edit::name).toList();
    String who = Entries.noun(kind) + " " + String.join(", ", names);
    Map<String, List<Edit>> byValue =
        edits.stream()
            .collect(Collectors.groupingBy(Edit::to, LinkedHashMap::new, Collectors.toList()));
    if (byValue.keySet().equals(Set.of(Entries.YES))
        && (label.equals(Entries.REVOKED) || label.equals(Entries.DELETED))) {
      return label.equals(Entries.REVOKED)
          ? new Change("revoke", kind, names, "revoke " + who, List.of())
          : new Change("delete", kind, names, "delete " + who + " for good", List.of());
    }
    if (label.equals(Entries.LEAVING) && byValue.size() == 1) {
      String text =
          byValue.containsKey(Entries.YES)
              ? "plan the departure of %s"
              : "end the planned departure of %s";
      return new Change("change", kind, names, text.formatted(who), List.of());
    }
    String head = "change " + label + " of " + who;
    if (byValue.size() == 1) {
      return new Change("change", kind, names, head + ": " + transition(edits), List.of(), label);
    }
    List<String> details =
        byValue.values().stream()
            .map(same -> String.join(", ", distinct(same, Edit::name)) + ": " + transition(same))
            .toList();
    return new Change("change", kind, names, head, details, label);
  }

  private static String transition(List<Edit> sameValue) {
    List<String> former = distinct(sameValue, Edit::from).stream().sorted().toList();
    String from =
        former.size() <= MOST_FORMER_VALUES
            ? String.join(" or ", former)
            : "%d values, from %s to %s"
                .formatted(former.size(), former.get(0), former.get(former.size() - 1));
    return sameValue.get(0).to() + " (was " + from + ")";
  }

  private static List<String> distinct(List<Edit> edits, Function<Edit, String> part) {
    return edits.stream().map(part).distinct().toList();
  }
}
