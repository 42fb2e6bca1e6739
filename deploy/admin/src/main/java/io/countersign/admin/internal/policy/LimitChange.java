package io.countersign.admin.internal.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.Bound;
import io.countersign.protocol.evidence.internal.LimitTerms;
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
          LimitTerms.normalized(permit),
          LimitTerms.normalized(exclude),
          bounds,
          clear.stream().flatMap(label -> labels(label.strip()).stream()).toList());
    } catch (IllegalArgumentException e) {
      throw Names.mistake(String.valueOf(e.getMessage()));
    }
  }

  private static List<String> labels(String typed) {
    if (typed.equals("all")) {
      // Without it, machines would approve all that the ACME server asks, so it must be named.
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

  public RingChange of(Ring ring, String name) {
    Ring.KeySet key = Names.key(ring, name);
    AccessPolicy.Limits old = ring.policy().limits(key.name());
    Map<String, Integer> numbers = new HashMap<>(old.bounds());
    cleared.forEach(numbers::remove);
    numbers.putAll(bounds);
    AccessPolicy.Limits next =
        new AccessPolicy.Limits(
            key.name(),
            rules(LimitTerms.PERMIT, old.permitted(), permitted),
            rules(LimitTerms.EXCLUDE, old.excluded(), excluded),
            numbers);
    Optional<String> problem =
        next.isEmpty()
            ? Optional.empty()
            : LimitTerms.problem(next, key.record().purposes().names());
    if (problem.isPresent()) {
      throw Names.refused(problem.get());
    }
    return RingChange.of(ring).policy(policy -> policy.with(next));
  }

  private List<String> rules(String label, List<String> old, List<String> given) {
    return given.isEmpty() && !cleared.contains(label) ? old : given;
  }
}
