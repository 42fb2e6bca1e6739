package io.countersign.admin.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.changes.LockCards;
import io.countersign.sheets.internal.changes.Loss;
import java.util.List;

/**
 * The effect of a change of cards on locked shares. A lock keeps its cards until it is next opened,
 * and only cards in force can open it, so a change can lose a key whose new quorum looks complete.
 */
final class LockChanges {
  private LockChanges() {}

  /** Returns the next step, if the cards or quorum of a locked key change. */
  static List<String> reminders(Configuration before, Configuration after, List<Loss> losses) {
    List<String> keys =
        changed(before, after).stream()
            .map(KeyRecord::name)
            .filter(key ->
                losses.stream().noneMatch(loss -> loss.losesKey() && loss.keys().contains(key)))
            .toList();
    if (keys.isEmpty()) {
      return List.of();
    }
    return List.of(
        "The locks of %s stay with the earlier cards until they are next opened. Until then, one more lost card can lose a key. So have people approve the unlock request that this command prints, or run 'countersign key unlock %s'."
            .formatted(KeyNames.of(keys), keys.size() == 1 ? keys.get(0) : "KEY"));
  }

  static List<KeyRecord> changed(Configuration before, Configuration after) {
    return after.keyRecords().stream()
        .filter(key ->
            before.policy().custody().isLocked(key.name()) && before.key(key.name()).isPresent())
        .filter(key ->
            !LockCards.of(before, key.name())
                .entrySet()
                .containsAll(LockCards.of(after, key.name()).entrySet()))
        .toList();
  }
}
