package io.countersign.protocol.evidence.internal.limits;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.NameRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Validates and compares the limits of a key. */
public final class LimitTerms {
  public static final String PERMIT = "permit";
  public static final String EXCLUDE = "exclude";

  private static final int MAX_RULES = 256;
  private static final int MAX_RULE = 400;

  private LimitTerms() {}

  /**
   * Returns the first problem of each entry of a policy that has one.
   *
   * @param purposes the purposes of each of the ring's keys, by name
   */
  public static List<String> problems(AccessPolicy policy, Map<String, List<String>> purposes) {
    List<String> problems = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (AccessPolicy.Limits limits : policy.limits()) {
      List<String> its = purposes.get(limits.name());
      if (its == null || !seen.add(limits.name())) {
        problems.add(
            "the policy limits the key '%s', which is unknown or listed twice"
                .formatted(Name.printable(limits.name())));
      } else {
        problem(limits, its).ifPresent(problems::add);
      }
    }
    return problems;
  }

  /** Returns why a key of these purposes cannot have these limits, if it cannot. */
  public static Optional<String> problem(AccessPolicy.Limits limits, List<String> purposes) {
    String key = limits.name();
    try {
      requireSizes(limits);
      if (FileLimits.areIn(limits)) {
        FileLimits.requireForm(limits, purposes);
        return Optional.empty();
      }
      requireNames(limits);
      AcmeLimits.requireForm(limits, purposes);
    } catch (IllegalArgumentException e) {
      return Optional.of("the limits of key " + key + ": " + e.getMessage());
    }
    if (purposes.contains(Purposes.ADMIN)) {
      return Optional.of("the admin key takes no limits");
    }
    if (!purposes.contains("ssh")
        && Stream.concat(limits.permitted().stream(), limits.excluded().stream())
            .anyMatch(rule -> rule.startsWith("ssh-"))) {
      return Optional.of("key " + key + " lacks the purpose ssh: leave out the rules for OpenSSH");
    }
    String both =
        "key %s cannot have both %s and the purpose %s, under which it would sign the same bytes"
            + " unchecked: use two keys, or give up one of the two";
    if (purposes.contains(Purposes.DOCUMENT)) {
      return Optional.of(both.formatted(key, "limits", Purposes.DOCUMENT));
    }
    if (purposes.contains("cms") && Bound.TIME_TOLERANCE.in(limits).isPresent()) {
      return Optional.of(both.formatted(key, "a time-tolerance", "cms"));
    }
    return Optional.empty();
  }

  private static void requireSizes(AccessPolicy.Limits limits) {
    require(!limits.isEmpty(), "there are none, so the entry must be left out");
    require(
        Math.max(limits.permitted().size(), limits.excluded().size()) <= MAX_RULES,
        "a list has more than " + MAX_RULES + " name rules");
    limits
        .bounds()
        .forEach((label, value) -> {
          Optional<Bound> bound = Bound.labelled(label);
          require(bound.isPresent(), "'" + Name.printable(label) + "' is not a limit");
          bound.orElseThrow().require(value);
        });
  }

  private static void requireNames(AccessPolicy.Limits limits) {
    for (List<String> rules : List.of(limits.permitted(), limits.excluded())) {
      for (String rule : rules) {
        require(rule.length() <= MAX_RULE, "a name rule has more than " + MAX_RULE + " characters");
        require(
            rule.codePoints().noneMatch(Name::isControl)
                && NameRule.parse(rule).text().equals(rule),
            "the name rule '" + Name.printable(rule) + "' is not in its normal form");
      }
    }
    require(
        hasPrincipal(limits.permitted()) || !hasPrincipal(limits.excluded()),
        "a upn: rule is excluded, but none is permitted: add one, or drop the exclusion");
    require(
        limits.permitted().stream().noneMatch(rule -> rule.startsWith(NameRule.SSH_OPTION)),
        "an ssh-option: rule can only exclude");
  }

  static void require(boolean holds, String detail) {
    if (!holds) {
      throw new IllegalArgumentException(detail);
    }
  }

  /** Returns one clause for each limit that allows more than before. Unclear cases count. */
  public static List<String> relaxed(AccessPolicy.Limits was, AccessPolicy.Limits is) {
    if (FileLimits.areIn(was)) {
      return FileLimits.relaxed(was, is);
    }
    List<String> reasons = new ArrayList<>();
    if (!was.isEmpty() && is.isEmpty()) {
      return List.of("its limits are removed");
    }
    // Under exclusions alone, every user principal name was refused.
    boolean logon =
        was.permitted().isEmpty() && !was.excluded().isEmpty() && hasPrincipal(is.permitted());
    if (logon || permitsMore(was.permitted(), is.permitted())) {
      reasons.add("more names are permitted");
    }
    if (!is.excluded().containsAll(was.excluded())) {
      reasons.add("fewer names are excluded");
    }
    for (Bound bound : Bound.values()) {
      if (bound.isRelaxed(was, is)) {
        reasons.add("the limit " + bound.label() + " is relaxed");
      }
    }
    return List.copyOf(reasons);
  }

  private static boolean permitsMore(List<String> before, List<String> after) {
    if (before.isEmpty() || before.equals(after)) {
      return false;
    }
    try {
      List<NameRule> was = before.stream().map(NameRule::parse).toList();
      List<NameRule> is = after.stream().map(NameRule::parse).toList();
      // Without a rule for subjects, every subject is permitted.
      return is.isEmpty()
          || (hasSubject(was) && !hasSubject(is))
          || !is.stream().allMatch(rule -> was.stream().anyMatch(old -> old.covers(rule)));
    } catch (IllegalArgumentException malformed) {
      return true;
    }
  }

  /** Tells whether a policy has upn: or url: rules, which release 0.2.0 cannot read. */
  public static boolean needVersion4(AccessPolicy policy) {
    return policy.limits().stream()
        .anyMatch(limits -> hasPrincipal(limits.permitted()) || CaUrls.of(limits).isPresent());
  }

  private static boolean hasPrincipal(List<String> rules) {
    return rules.stream().anyMatch(rule -> rule.startsWith(NameRule.UPN + ":"));
  }

  private static boolean hasSubject(List<NameRule> rules) {
    return rules.stream().anyMatch(NameRule.Subject.class::isInstance);
  }
}
