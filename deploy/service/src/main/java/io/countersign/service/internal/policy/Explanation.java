package io.countersign.service.internal.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reasons for a decision. They reveal the policy, so they are not for its callers.
 *
 * @param line the line of the rule that allows the call; 0 if it is denied
 * @param reasons the terms of an allowed call, or the rules that come closest to a denied one
 */
public record Explanation(boolean allowed, int line, List<String> reasons) {
  private static final int MOST_SHOWN = 10;

  public static Explanation of(Policy policy, Caller caller, Sentence sentence) {
    return policy
        .find(caller, sentence)
        .map(decision -> new Explanation(true, decision.line(), terms(decision)))
        .orElseGet(() -> new Explanation(false, 0, nearMisses(policy, caller, sentence)));
  }

  private static List<String> terms(Decision decision) {
    DataType type = decision.type();
    List<String> terms = new ArrayList<>();
    terms.add("data: %s, %d to %d bytes".formatted(type.form(), type.minSize(), type.maxSize()));
    decision.incoming().ifPresent(side -> terms.add("accepts: " + describe(side, side.managed())));
    decision.outgoing().ifPresent(side -> terms.add("produces: " + describe(side, false)));
    if (decision.requiresContext()) {
      terms.add("requires: a context");
    }
    return terms;
  }

  private static String describe(Protection side, boolean withFormer) {
    String keys =
        side.ringKey() || !withFormer
            ? "%s %s (%s)"
                .formatted(side.ringKey() ? "ring key" : "label", side.key(), side.mechanism())
            : side.labels().stream().map(Explanation::describe).collect(Collectors.joining(" or "));
    return "%s data from %s to %s, under %s"
        .formatted(side.managed() ? "managed" : "unmanaged", side.from(), side.to(), keys);
  }

  private static String describe(Label label) {
    return Stream.concat(Stream.of(label.mechanism()), label.formerMechanisms().stream().sorted())
        .map(Mechanism::toString)
        .collect(Collectors.joining(", ", "label " + label.name() + " (", ")"));
  }

  private static List<String> nearMisses(Policy policy, Caller caller, Sentence asked) {
    List<String> near =
        policy.rules().stream()
            .flatMap(rule ->
                soleDifference(rule, caller, asked)
                    .map(text -> "line " + rule.decision().line() + " " + text)
                    .stream())
            .limit(MOST_SHOWN)
            .toList();
    if (!near.isEmpty()) {
      return near;
    }
    return List.of(
        policy.rulesOf(caller).isEmpty()
            ? "no rule names this caller or one of its groups"
            : "every rule differs from this call in more than one word");
  }

  private static Optional<String> soleDifference(Rule rule, Caller caller, Sentence asked) {
    Sentence own = rule.sentence();
    if (!rule.who().contains(caller)) {
      return own.equals(asked) ? Optional.of("is only for " + names(rule.who())) : Optional.empty();
    }
    if (own.equals(new Sentence(asked.op(), asked.to(), asked.from(), asked.type()))) {
      return Optional.of("allows only the opposite direction: " + own);
    }
    long different =
        Stream.of(
                own.op() == asked.op(),
                own.from().equals(asked.from()),
                own.to().equals(asked.to()),
                own.type().equals(asked.type()))
            .filter(same -> !same)
            .count();
    return different == 1 ? Optional.of("lets this caller " + own) : Optional.empty();
  }

  private static String names(Callers who) {
    TreeSet<String> all = new TreeSet<>(who.names());
    who.groups().forEach(group -> all.add("group:" + group));
    String first = all.stream().limit(MOST_SHOWN).collect(Collectors.joining(", "));
    return all.isEmpty()
        ? "an empty group"
        : first + (all.size() > MOST_SHOWN ? " and others" : "");
  }
}
