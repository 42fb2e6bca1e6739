package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Warns the approvers of a configuration change if it lets the custodians of backups gather enough
 * shares of a key to sign outside the ring. A "copy" is a backup or a standby of one device. Its
 * custodians are the people whose cards decrypt it, and a set number of them must cooperate.
 *
 * <p>An instance stands for the copies that hold one generation of one key's shares. The result is
 * only displayed: no record's validity depends on it.
 */
final class CopyAccess {
  private final Custody custody;
  private final String key;
  private final int threshold;

  /** The copies with shares of one generation. Shares of different generations do not combine. */
  private final List<Custody.Copy> copies;

  private CopyAccess(Custody custody, String key, int threshold, List<Custody.Copy> copies) {
    this.custody = custody;
    this.key = key;
    this.threshold = threshold;
    this.copies = copies;
  }

  /**
   * Returns notes if a change gives custodians more shares of a key, or lowers its threshold or
   * unlocks it.
   */
  static List<Change> between(Configuration before, Configuration after, KeyRecord key) {
    Custody custodyBefore = before.policy().custody();
    List<CopyAccess> accessBefore =
        before.key(key.name()).map(last -> generations(custodyBefore, last)).orElse(List.of());
    List<Change> notes = new ArrayList<>();
    for (CopyAccess next : generations(after.policy().custody(), key)) {
      if (accessBefore.stream().noneMatch(next::givesNoMoreThan)) {
        // The difference itself lists the custodians of a copy that it adds.
        List<String> earlier =
            next.copies.stream()
                .filter(custodyBefore.copies()::contains)
                .map(CopyAccess::line)
                .toList();
        if (!earlier.isEmpty()) {
          notes.add(
              next.note("these existing copies then hold a share of key " + key.name(), earlier));
        }
        next.warning().ifPresent(notes::add);
      }
    }
    return notes.stream().distinct().toList();
  }

  /** Returns the copies that hold a key's present shares. */
  static List<Custody.Copy> present(Custody custody, KeyRecord key) {
    return custody.copies().stream()
        .filter(copy ->
            RenewingBackups.follows(copy)
                ? key.quorums().containsKey(copy.party())
                : copy.keyIds().stream().anyMatch(key.families()::containsValue))
        .toList();
  }

  /** Returns the access to the present shares, and to those that a pending resharing will make. */
  private static List<CopyAccess> generations(Custody custody, KeyRecord key) {
    CopyAccess now = new CopyAccess(custody, key.name(), key.threshold(), present(custody, key));
    Custody.Reshare order = custody.reshare(key.name()).orElse(null);
    if (order == null) {
      return List.of(now);
    }
    List<Custody.Copy> following =
        custody.copies().stream()
            .filter(copy -> RenewingBackups.follows(copy) && order.holder(copy.party()).isPresent())
            .toList();
    return List.of(now, new CopyAccess(custody, key.name(), order.threshold(), following));
  }

  /** Returns true if this has no lower threshold, no further copy and no further unlocked copy. */
  private boolean givesNoMoreThan(CopyAccess other) {
    return threshold >= other.threshold
        && other.copies.containsAll(copies)
        && other.unlocked().containsAll(unlocked());
  }

  /**
   * Returns the copies whose shares can be used without approvers' cards. A copy that is renewed
   * follows the key's present mode, while any other keeps the locks that it was made with.
   */
  private List<Custody.Copy> unlocked() {
    return copies.stream()
        .filter(copy ->
            RenewingBackups.follows(copy)
                ? !custody.isLocked(key)
                : copy.locks().stream().noneMatch(lock -> lock.key().equals(key)))
        .toList();
  }

  private Optional<Change> warning() {
    return warning(unlocked(), "they could sign outside the ring, with no approval and no log")
        .or(() ->
            warning(
                copies,
                "with the cards that unlock those shares, they could sign outside the ring"));
  }

  /**
   * Returns a warning if the custodians of these copies can together reach the key's threshold. It
   * names a group that is enough, and in which everybody is needed.
   */
  private Optional<Change> warning(List<Custody.Copy> candidates, String effect) {
    Set<String> group =
        candidates.stream()
            .flatMap(copy -> copy.custodians().stream())
            .map(this::holderName)
            .collect(Collectors.toCollection(TreeSet::new));
    if (sharesOpenedBy(candidates, group) < threshold) {
      return Optional.empty();
    }
    // Drop everybody who is not needed, starting with the custodians of the fewest copies.
    List<String> order = new ArrayList<>(group);
    order.sort(
        Comparator.comparingLong(name ->
            candidates.stream().filter(copy -> cardsHeldBy(copy, Set.of(name)) > 0).count()));
    for (String name : order) {
      group.remove(name);
      if (sharesOpenedBy(candidates, group) < threshold) {
        group.add(name);
      }
    }
    return Optional.of(
        note(
            "WARNING: custodians can then gather the %d shares that key %s needs"
                .formatted(threshold, key),
            List.of("with the copies, these are enough: " + String.join(", ", group), effect)));
  }

  /** Counts the devices of which a group of custodians can decrypt a copy. */
  private long sharesOpenedBy(List<Custody.Copy> candidates, Set<String> group) {
    return candidates.stream()
        .filter(copy -> cardsHeldBy(copy, group) >= copy.need())
        .map(Custody.Copy::party)
        .distinct()
        .count();
  }

  private long cardsHeldBy(Custody.Copy copy, Set<String> group) {
    return copy.custodians().stream().filter(listed -> group.contains(holderName(listed))).count();
  }

  /** Returns the first name under which a custodian's card is listed, since it may have several. */
  private String holderName(Custody.Custodian custodian) {
    return custody.copies().stream()
        .flatMap(copy -> copy.custodians().stream())
        .filter(listed -> listed.agreement().equalsIgnoreCase(custodian.agreement()))
        .findFirst()
        .orElse(custodian)
        .name();
  }

  private static String line(Custody.Copy copy) {
    return "%s of %s: opened by %d of %s"
        .formatted(
            CopyLoss.noun(copy.kind()),
            copy.party(),
            copy.need(),
            copy.custodians().stream()
                .map(Custody.Custodian::name)
                .collect(Collectors.joining(", ")));
  }

  private Change note(String text, List<String> details) {
    return new Change("consequence", "key", List.of(key), text, details);
  }
}
