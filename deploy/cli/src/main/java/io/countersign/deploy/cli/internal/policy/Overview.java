package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.policy.Names;
import io.countersign.admin.internal.policy.PolicyChanges;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.review.internal.HourlyBound;
import io.countersign.deploy.review.internal.SafeText;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.evidence.internal.LimitTerms;
import io.countersign.protocol.evidence.internal.SmallestSets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The rights of a ring's members, as text or JSON, without revoked members and deleted keys. */
record Overview(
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
  record ServiceRow(String name, String domain, String address, List<String> keys) {}

  /**
   * An approver.
   *
   * @param keys by device
   * @param heldAt the nodes that hold a person's key
   * @param servedBy the node whose web console serves a person's key, or empty
   * @param byRules true for a machine that approves only what its rules allow
   * @param hourlyBounds by key that its rules limit, what the whole ring allows, as a sentence
   */
  record ApproverRow(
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
  record KeyRow(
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

  static Overview of(Ring ring) {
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
  Overview only(String name) {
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

  Overview onlyKey(String name) {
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

  void print(boolean json) {
    if (json) {
      Console.json(this);
    } else {
      lines().forEach(line -> Console.print(SafeText.line(line)));
    }
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>(List.of("ring %s, record %d".formatted(ring, record)));
    approvers.forEach(row -> lines.addAll(lines(row)));
    for (AccessPolicy.Requester row : requesters) {
      lines.add(
          "requester %s%s: keys %s"
              .formatted(
                  row.name(), part(", controlled by ", row.person()), Names.listed(row.keys())));
    }
    keys.forEach(row -> lines.addAll(lines(row)));
    for (AccessPolicy.LocalClass row : classes) {
      lines.add(
          "class %s: managed by %d people of %s; keys %s"
              .formatted(row.name(), row.quorum(), row.device(), Names.listed(row.keys())));
    }
    for (AccessPolicy.Manufacturer row : manufacturers) {
      lines.add(
          "manufacturer %s: cards %s; devices %s"
              .formatted(row.name(), models(row.cards()), models(row.devices())));
    }
    lines.addAll(serviceLines());
    return lines;
  }

  private List<String> serviceLines() {
    List<String> lines = new ArrayList<>();
    for (Services.Domain row : domains) {
      lines.add(
          "domain %s: %s; unwrap key %s; %s"
              .formatted(
                  row.name(),
                  row.test() ? "test" : "live",
                  row.unwrapKey(),
                  row.policyHash().isEmpty()
                      ? "no policy"
                      : "policy " + row.policySerial() + ", SHA-256 " + row.policyHash()));
    }
    for (ServiceRow row : services) {
      lines.add(
          "service %s of domain %s, at %s: keys %s"
              .formatted(row.name(), row.domain(), row.address(), Names.listed(row.keys())));
    }
    for (Services.Engine row : engines) {
      lines.add(
          "engine %s of domain %s: %s, fingerprint %s"
              .formatted(row.name(), row.domain(), row.kind(), row.fingerprint()));
    }
    for (Services.Export row : exports) {
      lines.add(
          "export of %s, version %d, from domain %s: until %s"
              .formatted(
                  row.label(), row.version(), row.domain(), Instant.ofEpochSecond(row.until())));
    }
    return lines;
  }

  private static List<String> lines(ApproverRow row) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s%s%s%s, card until %s"
            .formatted(
                row.kind(),
                row.name(),
                part(", ", row.title()),
                part(", class ", row.localClass()),
                part(" on ", row.node())
                    + part(", key held at ", String.join(" and ", row.heldAt()))
                    + part(", in the web console of ", row.servedBy()),
                row.expires()));
    row.keys().forEach((device, keys) -> lines.add("  at " + device + ": " + Names.listed(keys)));
    if (!row.node().isEmpty() && row.rules().isEmpty()) {
      lines.add(
          row.byRules() ? "  approves nothing" : "  has no rules in the record: its node decides");
    }
    for (MachineRule rule : row.rules()) {
      lines.add(
          "  rule: requesters %s; keys %s; purposes %s; names %s%s"
              .formatted(
                  anyOr(rule.requesters()),
                  rule.keys().isEmpty() ? "any but swa" : Names.listed(rule.keys()),
                  rule.purposes().isEmpty()
                      ? "any but " + Names.listed(rule.excludedByDefault())
                      : Names.listed(rule.purposes()),
                  anyOr(rule.names()),
                  rule.perHour() == 0 ? "" : "; " + rule.perHour() + " per hour"));
    }
    row.hourlyBounds().forEach((key, bound) -> lines.add("  for key " + key + ", " + bound));
    return lines;
  }

  private static List<String> lines(KeyRow row) {
    List<String> quorums = new ArrayList<>();
    row.quorums().forEach((device, quorum) -> quorums.add(quorum + " at " + device));
    List<String> lines =
        new ArrayList<>(
            List.of(
                "key %s: %d of %d devices; approvals needed: %s"
                    .formatted(row.name(), row.threshold(), quorums.size(), Names.listed(quorums)),
                "  self-approval %s, veto %s, chained %s, owner-consent %s, unlock %s"
                    .formatted(
                        onOff(row.selfApproval()),
                        onOff(row.veto()),
                        onOff(row.chained()),
                        onOff(row.ownerConsent()),
                        row.unlock()),
                "  " + row.smallestSets()));
    LimitTerms.described(row.limits())
        .forEach((label, value) -> lines.add("  limit " + label + ": " + value));
    return lines;
  }

  private static String models(List<AccessPolicy.Model> models) {
    return Names.listed(
        models.stream().map(model -> model.name() + part(" to ", model.standard())).toList());
  }

  private static String part(String prefix, String value) {
    return value.isEmpty() ? "" : prefix + value;
  }

  private static String anyOr(List<String> values) {
    return values.isEmpty() ? "any" : Names.listed(values);
  }

  private static String onOff(boolean setting) {
    return setting ? "on" : "off";
  }
}
