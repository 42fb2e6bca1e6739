package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.evidence.internal.SshNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Parses and prints a key's limits: the names, lifetimes and formats that it may sign. */
public final class LimitText {
  private LimitText() {}

  /**
   * Returns name rules as records hold them.
   *
   * @throws IllegalArgumentException if one is malformed
   */
  public static List<String> normalized(List<String> typed) {
    return typed.stream()
        .map(rule -> FileLimits.rule(rule).orElseGet(() -> NameRule.parse(rule).text()))
        .distinct()
        .toList();
  }

  /** Returns the limits that are set, as text by label. */
  public static Map<String, String> described(AccessPolicy.Limits limits) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put(LimitTerms.PERMIT, quoted(limits.permitted()));
    fields.put(LimitTerms.EXCLUDE, quoted(limits.excluded()));
    fields.values().removeIf(String::isEmpty);
    Stream.of(Bound.values())
        .forEach(bound ->
            bound.in(limits).ifPresent(value -> fields.put(bound.label(), bound.text(value))));
    return fields;
  }

  /** Quotes the rules that are free text, so that one cannot pass for several. */
  private static String quoted(List<String> rules) {
    return String.join(
        ", ",
        rules.stream()
            .map(rule ->
                rule.startsWith(NameRule.SUBJECT)
                    ? '"' + rule.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                    : shown(rule))
            .toList());
  }

  private static String shown(String rule) {
    int value = rule.indexOf(':') + 1;
    return rule.startsWith("ssh-")
        ? rule.substring(0, value) + SshNames.unescaped(rule.substring(value))
        : rule;
  }
}
