package io.countersign.admin.internal.changes.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.internal.access.SmallestSets;
import io.countersign.sheets.internal.changes.HourlyBound;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The rights of a ring's members, without revoked members and deleted keys. */
public record Overview(
    String ring,
    long record,
    List<ApproverRow> approvers,
    List<AccessPolicy.Requester> requesters,
    List<KeyRow> keys,
    List<AccessPolicy.LocalClass> classes,
    List<AccessPolicy.Manufacturer> manufacturers,
    List<ServiceRow> services,
    List<Services.Domain> domains,
    List<Services.Engine> engines,
    List<Services.Export> exports) {

  /** A node of the crypto service, with the ring keys that it may use. */
  public record ServiceRow(String name, String domain, String address, List<String> keys) {}

  /**
   * An approver.
   *
   * @param keys by device
   * @param heldAt the nodes that hold a person's key
   * @param servedBy the node whose web console serves a person's key, or empty
   * @param byRules true for a machine that approves only what its rules allow
   * @param hourlyBounds by key that its rules limit, what the whole ring allows, as a sentence
   */
  public record ApproverRow(
      String name,
      String kind,
      String title,
      String localClass,
      String node,
      List<String> heldAt,
      String servedBy,
      String expires,
      Map<String, List<String>> keys,
      boolean byRules,
      List<MachineRule> rules,
      Map<String, String> hourlyBounds) {}

  /**
   * A key.
   *
   * @param quorums approvals needed, by device
   * @param smallestSets who could sign alone, as a sentence
   */
  public record KeyRow(
      String name,
      int threshold,
      Map<String, Integer> quorums,
      boolean selfApproval,
      boolean veto,
      boolean chained,
      boolean ownerConsent,
      String unlock,
      String smallestSets,
      AccessPolicy.Limits limits) {}

  public static Overview of(Ring ring) {
    return new Overview(
        ring.name(),
        ring.sequence(),
        ring.record().cards().keySet().stream().map(name -> approver(ring, name)).toList(),
        ring.inForce(Role.REQUESTER).stream()
            .map(party -> PolicyChanges.rightsOf(ring, party.name()))
            .toList(),
        ring.keys().stream().filter(key -> !key.deleted()).map(key -> key(ring, key)).toList(),
        ring.policy().classes(),
        ring.policy().manufacturers(),
        ring.inForce(Role.SERVICE).stream().map(party -> service(ring, party)).toList(),
        ring.services().domains(),
        ring.services().engines().stream().filter(engine -> !engine.removed()).toList(),
        ring.services().exports());
  }

  private static ServiceRow service(Ring ring, Ring.Party party) {
    return new ServiceRow(
        party.name(),
        ring.services().domainOf(party.name()).orElseThrow().name(),
        party.address(),
        PolicyChanges.rightsOf(ring, party.name()).keys());
  }

  private static ApproverRow approver(Ring ring, String name) {
    Ring.Agent agent = ring.agent(name).orElseThrow();
    Optional<AccessPolicy.Person> person = ring.policy().person(name);
    Optional<AccessPolicy.Machine> machine = ring.policy().machine(name);
    Map<String, List<String>> keys = new LinkedHashMap<>();
    ring.registrations(name)
        .forEach(at -> keys.put(at.device(), Names.heldBy(ring, at.device(), at.keys())));
    keys.values().removeIf(List::isEmpty);
    List<MachineRule> rules = machine.map(AccessPolicy.Machine::rules).orElse(List.of());
    Map<String, String> bounds = new TreeMap<>();
    for (Ring.KeySet key : ring.keys()) {
      if (rules.stream().anyMatch(rule -> rule.perHour() > 0 && rule.allowsKey(key.name()))
          && keys.values().stream().anyMatch(some -> some.contains(key.name()))) {
        HourlyBound.of(ring.configuration(), key.record())
            .ifPresent(bound -> bounds.put(key.name(), bound.text()));
      }
    }
    return new ApproverRow(
        name,
        ring.policy().kind(name).label(),
        person.map(AccessPolicy.Person::title).orElse(""),
        person.map(AccessPolicy.Person::agentClass).orElse(""),
        agent.node(),
        ring.policy().delegations().nodesOf(name),
        ring.policy().delegations().servedBy(name).orElse(""),
        Instant.ofEpochSecond(agent.notAfter()).toString(),
        keys,
        machine.isPresent(),
        rules,
        bounds);
  }

  private static KeyRow key(Ring ring, Ring.KeySet key) {
    AccessPolicy.Key settings = ring.settings(key.name());
    Map<String, Integer> quorums = new TreeMap<>();
    key.record()
        .quorums()
        .keySet()
        .forEach(device -> quorums.put(device, ring.quorum(key, device)));
    return new KeyRow(
        key.name(),
        key.record().threshold(),
        quorums,
        settings.selfApproval(),
        settings.veto(),
        settings.chained(),
        settings.ownerConsent(),
        ring.policy().custody().unlock(key.name()),
        SmallestSets.of(ring, key.name()).text(),
        ring.policy().limits(key.name()));
  }

  /** Returns the part about one approver or requester. */
  public Overview only(String name) {
    return new Overview(
        ring,
        record,
        approvers.stream().filter(row -> row.name().equals(name)).toList(),
        requesters.stream().filter(row -> row.name().equals(name)).toList(),
        List.of(),
        List.of(),
        List.of(),
        services.stream().filter(row -> row.name().equals(name)).toList(),
        List.of(),
        List.of(),
        List.of());
  }

  public Overview onlyKey(String name) {
    return new Overview(
        ring,
        record,
        List.of(),
        List.of(),
        keys.stream().filter(row -> row.name().equals(name)).toList(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }
}
