package io.countersign.admin.internal.changes.policy;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Builds changes of the access policy. A change is empty if the ring already has its result. */
public final class PolicyChanges {
  private PolicyChanges() {}

  /** The settings of a key to change. An empty one stays as it is. */
  public record Settings(
      Optional<Boolean> selfApproval,
      Optional<Boolean> veto,
      Optional<Boolean> chained,
      Optional<Boolean> ownerConsent) {
    public boolean isEmpty() {
      return selfApproval.isEmpty()
          && veto.isEmpty()
          && chained.isEmpty()
          && ownerConsent.isEmpty();
    }
  }

  /** Returns a requester's rights. One without an entry may use every key. */
  public static AccessPolicy.Requester rightsOf(Ring ring, String requester) {
    return ring.policy()
        .requester(requester)
        .orElse(new AccessPolicy.Requester(requester, "", Names.activeKeys(ring)));
  }

  /**
   * Sets a requester's rights.
   *
   * @param keys empty to keep them; a service always keeps its unwrap key
   * @param person the linked person, or the empty string for none; absent to keep the link
   */
  public static RingChange requester(
      Ring ring, String name, List<String> keys, Optional<String> person) {
    AccessPolicy.Requester old = rightsOf(ring, Names.requester(ring, name));
    List<String> people =
        ring.record().cards().keySet().stream()
            .filter(agent -> ring.policy().person(agent).isPresent())
            .toList();
    String linked =
        person
            .map(typed -> typed.isEmpty() ? typed : Names.one(ring, "person", typed, people))
            .orElse(old.person());
    List<String> wanted = new ArrayList<>(Names.keys(ring, keys));
    ring.services()
        .domainOf(name)
        .map(Services.Domain::unwrapKey)
        .filter(key -> !wanted.isEmpty() && !wanted.contains(key))
        .ifPresent(wanted::add);
    boolean same = wanted.isEmpty() || Set.copyOf(wanted).equals(Set.copyOf(old.keys()));
    return RingChange.of(ring)
        .policy(policy ->
            policy.with(
                new AccessPolicy.Requester(name, linked, same ? old.keys() : wanted, old.oidc())));
  }

  /** Sets a key's quorum at some of its devices, or at all if none is named. */
  public static RingChange quorum(Ring ring, String name, int quorum, List<String> devices) {
    Ring.KeySet key = Names.key(ring, name);
    if (quorum < KeyRecord.MIN_QUORUM) {
      throw Names.refused(
          "a quorum is at least " + KeyRecord.MIN_QUORUM + ", so that one card is never enough");
    }
    List<String> holders =
        ring.inForce(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .filter(device -> key.indexOf(device).isPresent())
            .toList();
    AccessPolicy.Key old = ring.settings(key.name());
    Map<String, Integer> quorums = new HashMap<>(old.quorums());
    for (String device :
        devices.isEmpty() || devices.equals(List.of("all"))
            ? holders
            : Names.devices(ring, devices)) {
      if (!holders.contains(device)) {
        throw Names.mistake(
            "%s holds no share of key %s; its devices are %s"
                .formatted(device, key.name(), Names.listed(holders)));
      }
      if (ring.quorum(key, device) != quorum) {
        quorums.put(device, quorum);
      }
    }
    return set(
        ring,
        new AccessPolicy.Key(
            key.name(),
            quorums,
            old.selfApproval(),
            old.veto(),
            old.chained(),
            old.ownerConsent()));
  }

  public static RingChange settings(Ring ring, String key, Settings wanted) {
    AccessPolicy.Key old = ring.settings(Names.key(ring, key).name());
    return set(
        ring,
        new AccessPolicy.Key(
            old.name(),
            old.quorums(),
            wanted.selfApproval().orElse(old.selfApproval()),
            wanted.veto().orElse(old.veto()),
            wanted.chained().orElse(old.chained()),
            wanted.ownerConsent().orElse(old.ownerConsent())));
  }

  private static RingChange set(Ring ring, AccessPolicy.Key settings) {
    RingChange change = RingChange.of(ring);
    return settings.equals(ring.settings(settings.name()))
        ? change
        : change.policy(policy -> policy.with(settings));
  }

  public static RingChange rules(Ring ring, String machine, List<MachineRule> rules) {
    requireMachine(ring, machine);
    String enrolment =
        ring.policy().machine(machine).map(AccessPolicy.Machine::enrolment).orElse("");
    AccessPolicy.Machine entry = new AccessPolicy.Machine(machine, checked(ring, rules), enrolment);
    return RingChange.of(ring).policy(policy -> policy.with(entry));
  }

  public static void requireMachine(Ring ring, String name) {
    if (ring.policy().kind(Names.approver(ring, name).name()) == AgentKind.PERSON) {
      throw Names.mistake(name + " is a person, and only machines approve by rules");
    }
  }

  /** Returns the rules, if the ring has every requester and key that they name. */
  static List<MachineRule> checked(Ring ring, List<MachineRule> rules) {
    for (MachineRule rule : rules) {
      rule.requesters().forEach(name -> Names.requester(ring, name));
      rule.keys().forEach(name -> Names.key(ring, name));
    }
    return rules;
  }

  /** Adds a manufacturer, or replaces the one of that name. */
  public static RingChange addManufacturer(Ring ring, AccessPolicy.Manufacturer entry) {
    return RingChange.of(ring)
        .policy(policy ->
            policy.withManufacturers(
                put(policy.manufacturers(), entry, AccessPolicy.Manufacturer::name)));
  }

  public static RingChange removeManufacturer(Ring ring, String name) {
    return RingChange.of(ring)
        .policy(policy ->
            policy.withManufacturers(
                without(policy.manufacturers(), name, AccessPolicy.Manufacturer::name)));
  }

  /** Adds a class, or replaces the one of that name. */
  public static RingChange addClass(Ring ring, AccessPolicy.LocalClass typed) {
    AccessPolicy.LocalClass entry =
        new AccessPolicy.LocalClass(
            typed.name(),
            Names.party(ring, Role.DEVICE, typed.device()),
            typed.quorum(),
            Names.keys(ring, typed.keys()));
    return RingChange.of(ring)
        .policy(policy ->
            policy.withClasses(put(policy.classes(), entry, AccessPolicy.LocalClass::name)));
  }

  /** Removes a class. Its members keep their rights, and the admin key's quorums manage them. */
  public static RingChange removeClass(Ring ring, String name) {
    RingChange change = RingChange.of(ring);
    for (AccessPolicy.Person member : ring.policy().people()) {
      if (member.agentClass().equals(name)) {
        change.policy(policy ->
            policy.with(
                new AccessPolicy.Person(member.name(), member.title(), "", member.enrolment())));
      }
    }
    return change.policy(policy ->
        policy.withClasses(without(policy.classes(), name, AccessPolicy.LocalClass::name)));
  }

  private static <T> List<T> put(List<T> entries, T entry, Function<T, String> nameOf) {
    List<T> result = new ArrayList<>(entries);
    result.replaceAll(old -> nameOf.apply(old).equals(nameOf.apply(entry)) ? entry : old);
    if (!result.contains(entry)) {
      result.add(entry);
    }
    return result;
  }

  private static <T> List<T> without(List<T> entries, String name, Function<T, String> nameOf) {
    return entries.stream().filter(entry -> !nameOf.apply(entry).equals(name)).toList();
  }
}
