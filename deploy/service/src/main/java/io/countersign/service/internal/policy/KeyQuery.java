package io.countersign.service.internal.policy;

import io.countersign.service.internal.ServiceException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A search for labels by attributes. A label has those of each rule that uses it, so they cannot
 * disagree with the policy.
 *
 * @param attributes all of them must hold for one rule
 */
public record KeyQuery(Map<String, String> attributes) {
  private static final List<String> NAMES =
      List.of("user", "group", "function", "base-function", "from", "to", "type");

  public KeyQuery {
    attributes = Map.copyOf(attributes);
    attributes.forEach((name, value) -> {
      requireOneOf(NAMES, name);
      if (name.equals("function")) {
        requireOneOf(Words.all(Operation.values()), value);
      } else if (name.equals("base-function")) {
        requireOneOf(Words.all(Mechanism.Kind.values()), value);
      }
    });
  }

  private static void requireOneOf(List<String> known, String word) {
    if (!known.contains(word)) {
      throw ServiceException.badRequest(
          Words.quoted(word) + " is unknown: use one of " + String.join(", ", known));
    }
  }

  /** Returns the test of a label's name. Without attributes, every label passes. */
  public Predicate<String> in(Policy policy) {
    Set<String> found =
        policy.rules().stream()
            .filter(this::matches)
            .flatMap(rule -> rule.decision().sides().stream())
            .flatMap(side -> side.labels().stream())
            .map(Label::name)
            .collect(Collectors.toSet());
    return label -> attributes.isEmpty() || found.contains(label);
  }

  private boolean matches(Rule rule) {
    Sentence sentence = rule.sentence();
    return has("user", rule.who().names())
        && has("group", rule.who().groups())
        && has("function", List.of(sentence.op().toString()))
        && has("base-function", sentence.op().kind().map(Words::of).stream().toList())
        && has("from", List.of(sentence.from()))
        && has("to", List.of(sentence.to()))
        && has("type", List.of(sentence.type()));
  }

  private boolean has(String name, Collection<String> values) {
    return !attributes.containsKey(name) || values.contains(attributes.get(name));
  }
}
