package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.sheets.internal.KeyNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Says how few could sign alone, for the keys for which a change alters that. */
public final class SoleSigners {
  private SoleSigners() {}

  /**
   * Returns one line for the keys that have the same sets: at once, then after their resharings.
   */
  public static List<String> lines(Configuration before, Configuration after) {
    List<String> lines = lines("Afterwards", before, after, key -> true);
    List<String> ordered =
        Resharings.added(before, after).stream().map(Custody.Reshare::key).toList();
    if (!ordered.isEmpty()) {
      lines.addAll(lines("After the resharing", after, Resharings.done(after), ordered::contains));
    }
    return lines;
  }

  private static List<String> lines(
      String when, Configuration before, Configuration after, Predicate<String> wanted) {
    Map<String, List<String>> keysByText = new LinkedHashMap<>();
    for (RingRecord.KeyEntry entry : after.record().keys()) {
      String key = entry.metadata().name();
      if (entry.deleted() || !wanted.test(key) || access(before, key).equals(access(after, key))) {
        continue;
      }
      SmallestSets was = SmallestSets.of(before, key);
      SmallestSets is = SmallestSets.of(after, key);
      if (!is.isAsSmallAs(was) && !(is.exact() && is.equals(was))) {
        keysByText.computeIfAbsent(is.textWithExamples(), _ -> new ArrayList<>()).add(key);
      }
    }
    List<String> lines = new ArrayList<>();
    keysByText.forEach(
        (text, keys) -> lines.add("%s, for %s: %s".formatted(when, KeyNames.of(keys), text)));
    return lines;
  }

  /** Returns all that decides who can sign with a key. */
  private static List<Object> access(Configuration content, String key) {
    return List.of(
        content.keyRecords().stream().filter(record -> record.name().equals(key)).toList(),
        content.record().agents().stream().filter(agent -> agent.keys().contains(key)).toList(),
        content.record().parties().stream().filter(RingRecord.PartyEntry::revoked).toList(),
        actors(content, key),
        content.policy().key(key),
        content.policy().machines(),
        content.policy().requesters().stream()
            .filter(entry -> entry.keys().contains(key))
            .toList());
  }

  /** Returns the holders and nodes that could act for each approver of a key. */
  private static List<?> actors(Configuration content, String key) {
    Roster roster = Roster.of(content);
    Delegations all = content.policy().delegations();
    return roster.entitled(key).stream()
        .map(RingRecord.AgentEntry::name)
        .distinct()
        .map(name -> List.of(all.trustedBy(name), all.role(name).map(roster::holders)))
        .toList();
  }
}
