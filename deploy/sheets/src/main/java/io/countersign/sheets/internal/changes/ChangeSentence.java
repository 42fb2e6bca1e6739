package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.SafeText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The changes of a record in one sentence, which counts those that it has no room for. */
public final class ChangeSentence {
  private static final int MOST_CHANGES = 3;
  private static final int MOST_LOSSES = 3;
  private static final int LONGEST = 90;
  private static final String ROLE = "role: ";

  private ChangeSentence() {}

  /** Leads with grave losses, and ends with the others. */
  static String of(Configuration before, Configuration after, List<Change> all, List<Loss> losses) {
    List<String> parts =
        new ArrayList<>(
            losses.stream().filter(Loss::isGrave).limit(MOST_LOSSES).map(Loss::phrase).toList());
    CustodyPhrases custody = new CustodyPhrases(before, after, all);
    parts.addAll(custody.phrases());
    List<Change> rest =
        custody.rest().stream()
            .filter(one -> !one.action().equals("consequence"))
            .filter(one -> !parts.contains(one.text()) && !isRightToNewKey(one, before))
            .toList();
    if (parts.isEmpty() || !rest.isEmpty()) {
      parts.add(of(rest));
    }
    String lesser =
        losses.stream()
            .filter(loss -> !loss.isGrave())
            .map(Loss::phrase)
            .collect(Collectors.joining(" and "));
    return String.join("; ", parts) + (lesser.isEmpty() ? "" : "; this " + lesser);
  }

  public static String of(List<Change> changes) {
    if (changes.isEmpty()) {
      return "change nothing";
    }
    // Changes of one sort share a phrase, so that many additions cannot crowd out a revocation.
    Map<String, List<String>> names = new LinkedHashMap<>();
    changes.forEach(
        one -> names.computeIfAbsent(verb(one), _ -> new ArrayList<>()).addAll(one.names()));
    Change first = changes.get(0);
    if (changes.size() == 1
        && first.action().equals("change")
        && first.text().length() <= LONGEST) {
      return first.text();
    }
    int more = names.size() - MOST_CHANGES;
    return names.entrySet().stream()
            .sorted(Comparator.comparing(one -> one.getKey().startsWith("change")))
            .limit(MOST_CHANGES)
            .map(one -> one.getKey() + " " + Headline.some(one.getValue(), one.getValue().size()))
            .map(phrase ->
                SafeText.line(phrase.replaceAll("\\b([0-9a-f]{12})[0-9a-f]{52}\\b", "$1"), LONGEST))
            .collect(Collectors.joining("; "))
        + (more > 0 ? "; and " + Plural.count(more, "more change") : "");
  }

  /** A new key's approvers are part of its addition. */
  private static boolean isRightToNewKey(Change change, Configuration before) {
    return change.field().startsWith(Entries.RIGHT)
        && before.record().keys().stream()
            .noneMatch(key -> change.field().equals(Entries.RIGHT + key.metadata().name()));
  }

  /** Returns the words that precede a change's names. */
  private static String verb(Change change) {
    if (change.action().equals("revoke")) {
      return "revoke";
    }
    if (change.action().equals("change")) {
      String entry = " of " + Entries.noun(change.kind());
      int at = change.text().indexOf(entry + " " + String.join(", ", change.names()));
      return at < 0 ? change.text() : change.text().substring(0, at) + entry;
    }
    return change.action()
        + " "
        + change.details().stream()
            .filter(line -> line.startsWith(ROLE))
            .map(line -> line.substring(ROLE.length()))
            .findFirst()
            .orElse(Entries.noun(change.kind()));
  }
}
