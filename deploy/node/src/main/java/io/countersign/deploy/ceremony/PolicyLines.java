package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.internal.limits.LimitText;
import io.countersign.protocol.internal.policy.RuleText;
import io.countersign.sheets.internal.changes.HourlyBound;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Describes a planned access policy for the people who review it. A valid plan has no control
 * characters.
 */
final class PolicyLines {
  private PolicyLines() {}

  /** Returns one line for each person, rule of a machine, requester, class and limit. */
  static List<String> of(AccessPolicy policy) {
    List<String> lines = new ArrayList<>();
    for (AccessPolicy.Person person : policy.people()) {
      lines.add(
          "person "
              + person.name()
              + after(", ", person.title())
              + after(", in class ", person.agentClass()));
    }
    for (AccessPolicy.Machine machine : policy.machines()) {
      machine
          .rules()
          .forEach(rule -> lines.add("machine " + machine.name() + " approves " + rule(rule)));
    }
    for (AccessPolicy.Requester one : policy.requesters()) {
      lines.add(
          "requester "
              + one.name()
              + " may ask for "
              + list(one.keys(), "no key")
              + after("; controlled by ", one.person()));
    }
    for (AccessPolicy.LocalClass one : policy.classes()) {
      lines.add(
          "class %s for %s: %d people of %s add and revoke its members"
              .formatted(one.name(), list(one.keys(), "no key"), one.quorum(), one.device()));
    }
    for (Custody.Storage one : policy.custody().keys()) {
      if (policy.custody().isLocked(one.name())) {
        lines.add(
            "key %s has unlock = %s: from a device's first start, only its approvers' cards open its share"
                .formatted(one.name(), one.unlock()));
      }
    }
    for (AccessPolicy.Limits one : policy.limits()) {
      LimitText.described(one)
          .forEach((label, value) ->
              lines.add("limit of key %s: %s %s".formatted(one.name(), label, value)));
    }
    return lines;
  }

  /** Returns what the hourly limits of a key's machines allow together, if they have any. */
  static Optional<String> hourlyBound(Plan plan, PlanKey key, AccessPolicy policy) {
    List<HourlyBound.Seat> seats =
        plan.agents().stream()
            .filter(agent -> agent.keys().contains(key.name()))
            .map(agent -> new HourlyBound.Seat(agent.name(), agent.device()))
            .toList();
    return HourlyBound.of(policy, key.name(), key.threshold(), key.quorums(), seats)
        .map(HourlyBound::text);
  }

  static String settings(AccessPolicy.Key key) {
    return (key.veto() ? "one refusal is a veto" : "no veto")
        + (key.selfApproval() ? "; people count for their own requests" : "")
        + (key.chained() ? "; approvals are chained" : "")
        + (key.ownerConsent() ? "; its owners must consent to wider access" : "");
  }

  private static String rule(MachineRule rule) {
    return "%s, for %s, from %s, named %s%s"
            .formatted(
                list(
                    RuleText.purposes(rule),
                    "ANY PURPOSE but " + String.join("/", rule.excludedByDefault())),
                list(rule.keys(), "ANY KEY but swa"),
                list(rule.requesters(), "ANY REQUESTER"),
                list(rule.names(), "anything"),
                rule.perHour() == 0 ? "" : ", " + rule.perHour() + " per hour")
        + RuleText.build(rule);
  }

  private static String list(List<String> names, String ifEmpty) {
    return names.isEmpty() ? ifEmpty : String.join(", ", names);
  }

  private static String after(String prefix, String text) {
    return text.isEmpty() ? "" : prefix + text;
  }
}
