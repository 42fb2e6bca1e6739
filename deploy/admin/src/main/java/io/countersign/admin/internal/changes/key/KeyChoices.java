package io.countersign.admin.internal.changes.key;

import io.countersign.admin.internal.changes.policy.LimitChange;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.assessment.internal.facts.DefaultLock;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that a user chose for new keys, and the defaults for the rest. Where people approve,
 * a key signs one group of formats, they compare each file, and their cards lock its shares. Each
 * weaker setting must be typed.
 *
 * @param permit rules as they were typed
 * @param bounds the format and the comparison as they were typed
 */
public record KeyChoices(
    Optional<String> unlock, List<String> permit, Map<Bound, String> bounds, boolean unattended) {
  /** The choices for a key with which programs sign. */
  public static final KeyChoices UNATTENDED =
      new KeyChoices(Optional.empty(), List.of(), Map.of(), true);

  /** Stands for a group of formats, and asks for a key that signs any bytes. */
  private static final String ANY_FORMAT = "any";

  /**
   * The settings to record for one key.
   *
   * @param unlock empty to record none
   */
  record Settings(KeyOutline key, AccessPolicy.Limits limits, Optional<String> unlock) {
    boolean locks() {
      return unlock.filter(mode -> !mode.equals(Custody.Storage.FILE)).isPresent();
    }
  }

  /** Returns true if anything but the unlock mode was chosen. */
  public boolean hasUseOptions() {
    return unattended || !permit.isEmpty() || !bounds.isEmpty();
  }

  /** Returns the options that make these choices. */
  public List<String> options() {
    List<String> words = new ArrayList<>();
    bounds.forEach((bound, value) ->
        words.addAll(List.of(bound == Bound.FORMAT ? "--as" : "--compare", value)));
    permit.forEach(rule -> words.addAll(List.of("--permit", rule)));
    unlock.ifPresent(mode -> words.addAll(List.of("--unlock", mode)));
    if (unattended) {
      words.add("--unattended");
    }
    return words;
  }

  /**
   * Returns the settings of keys that are new to the ring.
   *
   * @throws io.countersign.admin.AdminException if a choice is missing or unfit
   */
  List<Settings> ofNew(Ring ring, List<KeyOutline> keys) {
    return keys.stream()
        .map(key -> {
          Map<Bound, String> chosen = boundsOf(key, keys);
          return key.takesDefaults()
              ? new Settings(
                  key,
                  limits(ring, key, withDefaults(ring, key, chosen)),
                  chosenUnlock().or(() -> Optional.of(defaultUnlock(key))))
              : new Settings(key, limits(ring, key, chosen), unlock);
        })
        .toList();
  }

  /**
   * Returns the settings of keys that an earlier run has added. They get no default, since a stored
   * key keeps its settings.
   */
  List<Settings> ofAdded(Ring ring, List<KeyOutline> keys) {
    for (KeyOutline key : keys) {
      requireStoredLimits(ring, key, boundsOf(key, keys));
      String stored = ring.policy().custody().unlock(key.name());
      if (chosenUnlock().filter(mode -> !mode.equals(stored)).isPresent()) {
        throw Names.refused(
            "key %s exists, with unlock = %s: change that with 'countersign key settings %1$s --unlock %s'"
                .formatted(key.name(), stored, chosenUnlock().orElseThrow()));
      }
    }
    return keys.stream()
        .map(key -> new Settings(key, limits(ring, key, boundsOf(key, keys)), Optional.empty()))
        .toList();
  }

  /** Refuses choices that contradict the format or the comparison of a stored key. */
  private void requireStoredLimits(Ring ring, KeyOutline key, Map<Bound, String> chosen) {
    Optional<FileLimits> stored = FileLimits.of(ring.policy().limits(key.name()));
    if (stored.isEmpty()) {
      return;
    }
    boolean isOther =
        isTyped(Bound.FORMAT, ANY_FORMAT)
            || !FileLimits.of(limits(ring, key, chosen)).equals(stored)
            || (unattended
                && !chosen.containsKey(Bound.COMPARE)
                && stored.get().compare() == FileLimits.Compare.ALWAYS);
    if (isOther) {
      throw Names.refused(
          "key %s exists, with format = %s and compare = %s: choose another name, or change it with 'countersign key limits %1$s'"
              .formatted(key.name(), stored.get().group().label(), stored.get().compare().label()));
    }
  }

  private boolean isUnattended() {
    return unattended || isTyped(Bound.COMPARE, FileLimits.Compare.OPTIONAL.label());
  }

  private boolean isTyped(Bound bound, String value) {
    return value.equalsIgnoreCase(bounds.getOrDefault(bound, "").strip());
  }

  private Optional<String> chosenUnlock() {
    return unlock.or(() -> Optional.of(Custody.Storage.FILE).filter(any -> isUnattended()));
  }

  private static String defaultUnlock(KeyOutline key) {
    Optional<String> obstacle = DefaultLock.obstacle(key.devices());
    if (obstacle.isPresent()) {
      throw Names.mistake(
          "approvers' cards do not lock key %s by default, because %s: change its approvers, or choose with --unlock. With 'file', copies of %d devices' disks are the key; with 'request', lost cards can lose it for good"
              .formatted(key.name(), obstacle.get(), key.threshold()));
    }
    return Custody.Storage.REQUEST;
  }

  /** Among several keys, a format and a comparison are meant for those that sign files. */
  private Map<Bound, String> boundsOf(KeyOutline key, List<KeyOutline> all) {
    Map<Bound, String> chosen = new HashMap<>(bounds);
    if (filePurposes(key).isEmpty() && all.stream().anyMatch(one -> !filePurposes(one).isEmpty())) {
      chosen.clear();
    }
    if (isTyped(Bound.FORMAT, ANY_FORMAT)) {
      chosen.remove(Bound.FORMAT);
    }
    return chosen;
  }

  private static List<String> filePurposes(KeyOutline key) {
    return Rebuilders.PURPOSES.stream().filter(key.purposes()::contains).toList();
  }

  private Map<Bound, String> withDefaults(Ring ring, KeyOutline key, Map<Bound, String> chosen) {
    if (filePurposes(key).isEmpty() || isTyped(Bound.FORMAT, ANY_FORMAT)) {
      return chosen;
    }
    Map<Bound, String> all = new HashMap<>(chosen);
    all.computeIfAbsent(Bound.FORMAT, missing -> formatOfPurpose(ring, key));
    all.putIfAbsent(
        Bound.COMPARE,
        (isUnattended() ? FileLimits.Compare.DIGESTS : RecommendedRing.COMPARE).label());
    return all;
  }

  /** The purposes cms and jws each name a group of formats. */
  private static String formatOfPurpose(Ring ring, KeyOutline key) {
    List<String> purposes = filePurposes(key);
    if (purposes.size() == 1 && !purposes.contains(Purposes.DOCUMENT)) {
      return purposes.getFirst();
    }
    throw Names.mistake(
        "key %s needs one group of formats, or a signature that people approve in one could pass in another: %sgive --as with one of %s, or --purpose for a key that signs no files. '--as any' makes a key that signs any bytes, which nobody need compare"
            .formatted(
                key.name(),
                Feature.KEY_FORMATS.in(ring.formatVersion())
                    ? ""
                    : "run 'countersign ring upgrade', then ",
                Names.listed(Stream.of(FormatGroup.values()).map(FormatGroup::label).toList())));
  }

  private AccessPolicy.Limits limits(Ring ring, KeyOutline key, Map<Bound, String> all) {
    return LimitChange.of(permit, List.of(), all, List.of())
        .changed(ring, key.name(), key.purposes());
  }
}
