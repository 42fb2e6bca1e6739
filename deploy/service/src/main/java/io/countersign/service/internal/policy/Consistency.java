package io.countersign.service.internal.policy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks the rules of a policy against each other. */
public final class Consistency {
  /** Data of one type that travels in one direction, under one kind of mechanism. */
  private record Flow(String from, String to, String type, Mechanism.Kind kind) {}

  private record Use(int line, Flow flow, Protection protection) {
    static Use of(Rule rule, Protection side) {
      Flow flow = new Flow(side.from(), side.to(), rule.sentence().type(), side.mechanism().kind());
      return new Use(rule.decision().line(), flow, side);
    }
  }

  private Consistency() {}

  static void check(List<Rule> rules, Findings findings) {
    Map<Sentence, Decision> terms = new HashMap<>();
    Map<String, Use> firstUses = new HashMap<>();
    for (Rule rule : rules) {
      Decision own = rule.decision();
      Decision first = terms.computeIfAbsent(rule.sentence(), sentence -> own);
      if (!first.incoming().equals(own.incoming())
          || !first.outgoing().equals(own.outgoing())
          || first.requiresContext() != own.requiresContext()) {
        findings.add(
            own.line(),
            "line %d allows '%s' on other terms: give both the same, or use another type"
                .formatted(first.line(), rule.sentence()));
      }
      for (Protection side : own.sides()) {
        Use use = Use.of(rule, side);
        List<String> keys =
            side.ringKey()
                ? List.of("ring key " + side.key())
                : side.labels().stream().map(label -> "label " + label.name()).toList();
        for (String key : keys) {
          checkSharing(key, firstUses.computeIfAbsent(key, _ -> use), use, findings);
        }
      }
    }
  }

  /**
   * Unmanaged data states no direction or type, so only its key keeps it apart from other data. A
   * caller who may sign unmanaged data could also forge managed data of the same key.
   */
  private static void checkSharing(String key, Use first, Use use, Findings findings) {
    boolean managed = first.protection().managed();
    if (managed != use.protection().managed() || (!managed && !first.flow().equals(use.flow()))) {
      findings.add(
          use.line(),
          "%s is also used on line %d: unmanaged data needs a key of its own for each direction and type"
              .formatted(key, first.line()));
    }
  }

  /** Returns the things in a valid policy that are probably mistakes. */
  public static List<String> warnings(Policy policy) {
    Map<Flow, List<Use>> readers = readers(policy);
    Set<String> unused = new TreeSet<>(policy.labels().keySet());
    Set<Integer> warned = new HashSet<>();
    List<String> warnings = new ArrayList<>();
    for (Rule rule : policy.rules()) {
      rule.decision().sides().forEach(side -> side.labels().forEach(l -> unused.remove(l.name())));
      rule.decision()
          .outgoing()
          .map(side -> Use.of(rule, side))
          .filter(made -> isUnreadable(made, readers.getOrDefault(made.flow(), List.of())))
          .filter(made -> warned.add(made.line()))
          .ifPresent(made ->
              warnings.add(
                  "line %d: no rule accepts the output of '%s'"
                      .formatted(made.line(), rule.sentence())));
    }
    unused.forEach(label -> warnings.add("no rule uses label " + label));
    return warnings;
  }

  /** Returns a warning for each kind of data that one policy produced and its successor refuses. */
  public static List<String> losses(Policy before, Policy after) {
    Map<Flow, List<Use>> earlier = readers(before);
    Map<Flow, List<Use>> later = readers(after);
    return before.rules().stream()
        .flatMap(rule -> rule.decision().outgoing().map(side -> Use.of(rule, side)).stream())
        .filter(made -> isAccepted(made, earlier.getOrDefault(made.flow(), List.of())))
        .filter(made -> !isAccepted(made, later.getOrDefault(made.flow(), List.of())))
        .map(made ->
            "existing %s data from %s to %s under %s (%s) will be refused: to keep it, see former-mechanisms and former-labels"
                .formatted(
                    made.flow().type(),
                    made.flow().from(),
                    made.flow().to(),
                    made.protection().key(),
                    made.protection().mechanism()))
        .distinct()
        .toList();
  }

  /** Returns a warning for each label of which a policy stops using keys that it has. */
  public static List<String> retirements(Policy before, Policy after) {
    List<String> warnings = new ArrayList<>();
    for (Label label : after.labels().values()) {
      Label was = before.labels().get(label.name());
      if (was != null && label.minVersion() > was.minVersion()) {
        warnings.add(
            "existing data under versions of %s below %d will be refused: to keep it, rewrap it first"
                .formatted(label.name(), label.minVersion()));
      }
      if (was != null
          && label.retiredRoots() != was.retiredRoots()
          && label.retiredRoots() != RetiredRoots.ALL
          && was.retiredRoots() != RetiredRoots.NONE) {
        warnings.add(
            "existing data of %s that needs a retired root key may be refused: to keep it, rewrap it first"
                .formatted(label.name()));
      }
    }
    return warnings;
  }

  /** Leaves out rewrap, which accepts its own output but lets nobody read it. */
  private static Map<Flow, List<Use>> readers(Policy policy) {
    return policy.rules().stream()
        .filter(rule -> rule.sentence().op() != Operation.REWRAP)
        .flatMap(rule -> rule.decision().incoming().map(side -> Use.of(rule, side)).stream())
        .collect(Collectors.groupingBy(Use::flow));
  }

  /**
   * Without a rule for its flow, data may still be read elsewhere, with a public or exported key.
   */
  private static boolean isUnreadable(Use made, List<Use> readers) {
    Protection output = made.protection();
    if (readers.isEmpty()) {
      return made.flow().kind() != Mechanism.Kind.SIGNATURE
          && !output.label().exportable()
          && !output.label().importable();
    }
    return !isAccepted(made, readers);
  }

  private static boolean isAccepted(Use made, List<Use> readers) {
    Protection output = made.protection();
    return readers.stream()
        .map(Use::protection)
        .anyMatch(input ->
            input.managed() == output.managed()
                && input.ringKey() == output.ringKey()
                && input.accepts(output.key(), output.mechanism())
                && (input.managed() || input.mechanism() == output.mechanism()));
  }
}
