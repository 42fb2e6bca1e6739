package io.countersign.assessment.internal;

import io.countersign.protocol.evidence.Ring;
import java.util.Collection;
import java.util.stream.Collectors;

/** Words the names in findings and steps, so that lists stay short in a large ring. */
public final class Wording {
  private static final int SHOWN = 5;

  private Wording() {}

  /** Returns a node's role and name, as the subject of a finding. */
  public static String subject(Ring.Party party) {
    String kind =
        switch (party.role()) {
          case HEARTBEAT -> "heartbeat source";
          case AGENTS -> "approvers' node";
          case SERVICE -> "crypto service";
          default -> party.role().label();
        };
    return kind + " " + party.name();
  }

  /** Returns {@code key a} or {@code keys a, b}. */
  public static String of(String noun, Collection<String> names) {
    return noun + (names.size() == 1 ? " " : "s ") + list(names);
  }

  public static String keys(Collection<Ring.KeySet> keys) {
    return of("key", keys.stream().map(Ring.KeySet::name).toList());
  }

  /** Returns a detail in parentheses after a space, or nothing if it is empty. */
  public static String aside(String detail) {
    return detail.isEmpty() ? "" : " (" + detail + ")";
  }

  public static String list(Collection<String> names) {
    String first = names.stream().limit(SHOWN).collect(Collectors.joining(", "));
    return names.size() > SHOWN ? first + " and " + (names.size() - SHOWN) + " more" : first;
  }
}
