package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.access.PolicyForm;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Checks a record's {@link AccessPolicy}: its {@link PolicyForm}, its limits, and that each
 * enrolment is that of the registered card. Failures use the check code {@code ring-record}.
 */
final class PolicyRules {
  private PolicyRules() {}

  /**
   * @param approvers the people to check; the others passed in the record before
   */
  static void check(RingView ring, Set<String> approvers) {
    List<AccessPolicy.Person> people =
        ring.policy.people().stream().filter(person -> approvers.contains(person.name())).toList();
    List<EvidenceException> problems =
        PolicyForm.problems(ring.policy, people, scope(ring, approvers));
    if (!problems.isEmpty()) {
      throw problems.get(0);
    }
    require(
        Feature.REBUILDERS.in(ring.formatVersion) || !Rebuilders.areIn(ring.policy),
        "a rule with 'rebuilt' needs records of version 5: run 'countersign ring upgrade' first");
    require(
        Feature.KEY_FORMATS.in(ring.formatVersion) || !FileLimits.areIn(ring.policy),
        FileLimits.NEEDS_UPGRADE);
    Map<String, List<String>> purposes =
        ring.policy.limits().stream()
            .map(AccessPolicy.Limits::name)
            .distinct()
            .map(ring.keys::get)
            .filter(Objects::nonNull)
            .collect(Collectors.toMap(Ring.KeySet::name, key -> key.record().purposes().names()));
    List<String> ofLimits = LimitTerms.problems(ring.policy, purposes);
    require(ofLimits.isEmpty(), String.join("; ", ofLimits));
    // The other names have the enrolment and the card that passed in the record before.
    for (String name : ring.changed) {
      Optional.ofNullable(ring.enrolments.get(name)).ifPresent(card -> enrolment(ring, name, card));
    }
  }

  private static PolicyForm.Scope scope(RingView ring, Set<String> approvers) {
    Set<String> named = new HashSet<>(approvers);
    ring.policy.machines().forEach(machine -> named.add(machine.name()));
    ring.policy.requesters().forEach(requester -> named.add(requester.person()));
    return new PolicyForm.Scope(
        named.stream()
            .map(ring.agents::get)
            .filter(Objects::nonNull)
            .collect(Collectors.toMap(Ring.Agent::name, Ring.Agent::revoked)),
        ring.parties.values().stream()
            .filter(party -> party.role().submitsRequests())
            .map(Ring.Party::name)
            .collect(Collectors.toSet()),
        Lazy.map(() ->
            ring.keys.values().stream()
                .collect(
                    Collectors.toMap(
                        Ring.KeySet::name,
                        key ->
                            key.record().devices().stream()
                                .map(KeyRecord.Device::name)
                                .toList()))));
  }

  private static void enrolment(RingView ring, String name, EnrolledCard card) {
    String enrolled = card.enrolment().name();
    require(
        enrolled.equals(name), () -> "the enrolment given for " + name + " is that of " + enrolled);
    Ring.Agent agent = ring.agents.get(name);
    require(
        agent != null && card.serial().equals(agent.serial()),
        () -> "the enrolment of " + name + " is for another card than the one registered");
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail);
    }
  }

  private static void require(boolean holds, Supplier<String> detail) {
    if (!holds) {
      require(false, detail.get());
    }
  }
}
