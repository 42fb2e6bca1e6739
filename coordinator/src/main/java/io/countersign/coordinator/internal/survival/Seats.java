package io.countersign.coordinator.internal.survival;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.Roster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A view of one key in one configuration: its devices, their quorums and their usable approvers.
 * {@link Survival} compares the views before and after a change.
 */
final class Seats {
  private final Configuration content;
  private final KeyRecord key;
  private final Roster roster;
  private final boolean ownerConsent;
  private final List<String> devices;
  private final List<RingRecord.AgentEntry> able;
  private final Map<String, String> userKeys = new HashMap<>();

  Seats(Ring ring, Configuration content, String name) {
    this.ownerConsent =
        content.policy().key(name).orElseGet(() -> ring.settings(name)).ownerConsent();
    this.content = content;
    this.key = content.key(name).orElseThrow();
    this.roster = Roster.of(content);
    this.devices = roster.devices(key);
    this.able = roster.able(name);
    Set<String> nodes =
        roster.parties(Role.AGENTS).stream()
            .map(RingRecord.PartyEntry::name)
            .collect(Collectors.toSet());
    for (RingRecord.AgentEntry agent : content.record().agents()) {
      // A held or served card is lost once none of its nodes remains.
      List<String> keepers = content.policy().delegations().trustedBy(agent.name());
      if (!agent.revoked() && (keepers.isEmpty() || keepers.stream().anyMatch(nodes::contains))) {
        userKeys.put(agent.name(), agent.userKey());
      }
    }
  }

  List<String> devices() {
    return devices;
  }

  int threshold() {
    return key.threshold();
  }

  int quorum(String device) {
    return content.quorum(key, device);
  }

  /** Returns true if nobody can add approvers without a quorum of the present ones. */
  boolean isSelfGoverned() {
    return key.name().equals(RingRecord.SWA) || ownerConsent;
  }

  boolean isLocked() {
    return content.policy().custody().isLocked(key.name());
  }

  List<String> approvers(String device) {
    return able.stream()
        .filter(agent -> agent.device().equals(device))
        .map(RingRecord.AgentEntry::name)
        .filter(userKeys::containsKey)
        .toList();
  }

  /** Returns true if an approver has the same signature key and agreement key in both. */
  boolean hasSameCard(Seats other, String name) {
    String own = enrolment(name);
    String theirs = other.enrolment(name);
    return userKeys.getOrDefault(name, "").equals(other.userKeys.get(name))
        && (own.equals(theirs) || agreement(own).equals(agreement(theirs)));
  }

  private String enrolment(String name) {
    AccessPolicy policy = content.policy();
    return policy
        .person(name)
        .map(AccessPolicy.Person::enrolment)
        .or(() -> policy.machine(name).map(AccessPolicy.Machine::enrolment))
        .orElse("");
  }

  private static String agreement(String enrolment) {
    return enrolment.isEmpty() ? "" : Enrolment.verified(enrolment).agreementKey();
  }

  /**
   * Returns true if each approver and role holder at a device is there later, with the same card.
   */
  boolean staysIn(Seats later, String device) {
    Set<String> then = later.everyone(device);
    return everyone(device).stream()
        .allMatch(name -> then.contains(name) && hasSameCard(later, name));
  }

  private Set<String> everyone(String device) {
    List<String> names = approvers(device);
    return Stream.concat(names.stream(), people(names)).collect(Collectors.toSet());
  }

  /** Returns the approvers, with each role replaced by its holders. */
  Stream<String> people(List<String> approvers) {
    return approvers.stream()
        .flatMap(name -> role(name).map(Delegations.Role::holders).orElse(List.of(name)).stream())
        .filter(userKeys::containsKey);
  }

  /** Returns how many of the approvers count together, if only some cards can be used. */
  int count(List<String> approvers, Predicate<String> usable) {
    return roster.distinct(
        approvers.stream().filter(name -> role(name).isPresent() || usable.test(name)).toList(),
        holder -> userKeys.containsKey(holder.name()) && usable.test(holder.name()));
  }

  private Optional<Delegations.Role> role(String name) {
    return content.policy().delegations().role(name);
  }
}
