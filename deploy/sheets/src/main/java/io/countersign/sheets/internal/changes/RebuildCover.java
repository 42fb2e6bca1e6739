package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.List;
import java.util.Optional;

/**
 * Describes for approvers how many sites must rebuild a file before a key signs it, or who could
 * approve it without any build.
 */
public final class RebuildCover {
  private RebuildCover() {}

  /** Returns that description; empty if the key has no rebuilder. */
  public static Optional<String> of(Configuration content, String name) {
    Roster roster = Roster.of(content);
    List<RingRecord.AgentEntry> able = roster.able(name);
    List<RingRecord.AgentEntry> others =
        able.stream()
            .filter(one -> !Rebuilders.isRebuilder(content.policy(), one.name(), name))
            .toList();
    if (others.size() == able.size() || content.key(name).isEmpty()) {
      return Optional.empty();
    }
    KeyRecord key = content.key(name).orElseThrow();
    long needed =
        key.threshold()
            - roster.devices(key).stream()
                .filter(device -> roster.at(device, others) >= content.quorum(key, device))
                .count();
    return Optional.of(
        needed > 0
            ? "key %s signs a file only if it was rebuilt for %d of its devices"
                .formatted(name, needed)
            : "key %s can sign without any build, approved by %s"
                .formatted(
                    name,
                    String.join(
                        ", ",
                        others.stream().map(RingRecord.AgentEntry::name).distinct().toList())));
  }

  /** Returns the sentence that holds after a change, if it is new. */
  static Optional<String> between(Configuration before, Configuration after, String key) {
    Optional<String> next = of(after, key);
    return next.equals(of(before, key))
        ? Optional.empty()
        : Optional.of(
            next.orElse("key " + key + " has no rebuilders, and signs without any build"));
  }
}
