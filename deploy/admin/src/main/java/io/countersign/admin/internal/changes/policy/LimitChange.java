package io.countersign.admin.internal.changes.policy;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A change of a key's limits: first some are cleared, then some are set.
 *
 * @param cleared labels of limits
 */
public record LimitChange(
    List<String> permitted,
    List<String> excluded,
    Map<String, Integer> bounds,
    List<String> cleared) {
  private static final List<String> LABELS =
      Stream.concat(
              Stream.of(LimitTerms.PERMIT, LimitTerms.EXCLUDE),
              Stream.of(Bound.values()).map(Bound::label))
          .toList();

  /** Reads a change as it was typed. */
  public static LimitChange of(
      List<String> permit, List<String> exclude, Map<Bound, String> typed, List<String> clear) {
    try {
      Map<String, Integer> bounds = new HashMap<>();
      typed.forEach((bound, text) -> bounds.put(bound.label(), bound.parse(text)));
      return new LimitChange(
          LimitText.normalized(permit),
          LimitText.normalized(exclude),
          bounds,
          clear.stream().flatMap(label -> labels(label.strip()).stream()).toList());
    } catch (IllegalArgumentException e) {
      throw Names.mistake(String.valueOf(e.getMessage()));
    }
  }

  private static List<String> labels(String typed) {
    if (typed.equals("all")) {
      // Without it, the ACME server can issue nothing, so it must be named.
      return LABELS.stream().filter(label -> !label.equals(Bound.ACME.label())).toList();
    }
    String label = typed.equals(Bound.NO_CA_TEXT) ? Bound.MAX_PATH_LENGTH.label() : typed;
    if (!LABELS.contains(label)) {
      throw Names.mistake(
          "there is no limit '%s': clear all, or %s"
              .formatted(Name.printable(typed), Names.listed(LABELS)));
    }
    return List.of(label);
  }

  public boolean isEmpty() {
    return permitted.isEmpty() && excluded.isEmpty() && bounds.isEmpty() && cleared.isEmpty();
  }

  /** Makes the change to a key of the updater's ring. */
  public ChangeResult apply(RingUpdater updater, String name)
      throws IOException, InterruptedException {
    return updater.apply(
        present -> of(present, name), List.of(), "the limits of key " + name + " are as asked");
  }

  public RingChange of(Ring ring, String name) {
    AccessPolicy.Limits next = changed(ring, name);
    return RingChange.of(ring).policy(policy -> policy.with(next));
  }

  private AccessPolicy.Limits changed(Ring ring, String name) {
    Ring.KeySet key = Names.key(ring, name);
    return changed(ring, key.name(), key.record().purposes());
  }

  /** Returns the limits that a key gets, which need not exist yet. Refuses unfit ones. */
  public AccessPolicy.Limits changed(Ring ring, String key, Purposes purposes) {
    AccessPolicy.Limits old = ring.policy().limits(key);
    Map<String, Integer> numbers = new HashMap<>(old.bounds());
    cleared.forEach(numbers::remove);
    numbers.putAll(bounds);
    AccessPolicy.Limits next =
        new AccessPolicy.Limits(
            key,
            rules(LimitTerms.PERMIT, old.permitted(), permitted),
            rules(LimitTerms.EXCLUDE, old.excluded(), excluded),
            numbers);
    Optional<String> problem =
        next.isEmpty() ? Optional.empty() : LimitTerms.problem(next, purposes.names());
    if (problem.isPresent()) {
      throw Names.refused(problem.get());
    }
    if (FileLimits.areIn(next) && !Feature.KEY_FORMATS.in(ring.formatVersion())) {
      throw Names.refused(FileLimits.NEEDS_UPGRADE);
    }
    return next;
  }

  private List<String> rules(String label, List<String> old, List<String> given) {
    return given.isEmpty() && !cleared.contains(label) ? old : given;
  }
}
