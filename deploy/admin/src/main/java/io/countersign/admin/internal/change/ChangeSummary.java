package io.countersign.admin.internal.change;

import io.countersign.deploy.review.internal.ConfigurationDiff;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.CustodyEffects;
import io.countersign.protocol.evidence.internal.Roster;
import io.countersign.protocol.evidence.internal.SmallestSets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The summary that an administrator reads before a change is requested. */
final class ChangeSummary {
  private ChangeSummary() {}

  /** Returns the difference, then who could sign alone with each key that the change affects. */
  static List<String> lines(Configuration before, Configuration after) {
    return lines(before, after, UnaryOperator.identity());
  }

  /** As above, with a difference that the command has shortened. */
  static List<String> lines(
      Configuration before, Configuration after, UnaryOperator<ConfigurationDiff> shortened) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Record %s of ring %s will:".formatted(after.record().sequence(), after.record().ring()));
    shortened
        .apply(ConfigurationDiff.between(before, after))
        .lines()
        .forEach(line -> lines.add("  " + line));
    Configuration committed = committed(after);
    List<String> keys = affected(committed(before), committed);
    if (!keys.isEmpty()) {
      lines.add("Afterwards:");
      keys.forEach(
          key -> lines.add("  key " + key + ": " + SmallestSets.of(committed, key).text()));
    }
    return lines;
  }

  /** Returns a configuration as it will be once its resharings are done. */
  private static Configuration committed(Configuration content) {
    Configuration result = content;
    for (Custody.Reshare order : content.policy().custody().reshares()) {
      result = CustodyEffects.projected(result, order);
    }
    return result;
  }

  private static List<String> affected(Configuration before, Configuration after) {
    List<KeyRecord> keys = after.keyRecords();
    return IntStream.range(0, keys.size())
        .filter(i -> !after.record().keys().get(i).deleted())
        .mapToObj(i -> keys.get(i).name())
        .filter(key -> !access(before, key).equals(access(after, key)))
        .toList();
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
