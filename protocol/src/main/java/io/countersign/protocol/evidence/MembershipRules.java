package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Index;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The rules for how a record of version 3 may add and change parties and approvers. Entries keep
 * their position, name and role, revocation is permanent, and no name or key is used twice.
 */
final class MembershipRules {
  private MembershipRules() {}

  /** Checks the members of record 0, all of whom are new. */
  static void checkFirst(RingView first) {
    first.parties.values().forEach(party -> checkNewName(party, first));
    first.agents.keySet().forEach(name -> checkNewName(name, first));
    first.agents.keySet().forEach(name -> requireEntry(name, first));
    Map<Octets, String> owners = first.past.keyOwners();
    RingPast.heldKeys(first, first.changed).forEach(held -> requireOwn(held, owners));
  }

  /** Compares the entries of both records. It is cheap, so it runs before they are parsed. */
  static void checkEntries(RingRecord last, RingRecord next, int version) {
    for (RingRecord.PartyEntry device : gainingServer(last, next)) {
      require(
          Feature.ADDED_SERVERS.in(version),
          "before records of version 4, a message server can only join together with its device");
      require(!device.revoked(), device.name() + " is revoked and gets no message server");
    }
    require(
        next.parties().size() >= last.parties().size()
            && next.agents().size() >= last.agents().size(),
        "it removes parties or agents; revoke them instead");
    for (int i = 0; i < next.parties().size(); i++) {
      if (i >= last.parties().size()) {
        checkNewParty(next.parties().get(i));
      } else if (!last.parties().get(i).equals(next.parties().get(i))) {
        checkParty(last.parties().get(i), next.parties().get(i));
      }
    }
    for (int i : Index.differing(last.agents(), next.agents())) {
      if (i < last.agents().size()) {
        checkAgent(last.agents().get(i), next.agents().get(i));
      }
    }
  }

  private static void checkParty(RingRecord.PartyEntry last, RingRecord.PartyEntry next) {
    String name = last.name();
    require(
        next.name().equals(name) && next.role().equals(last.role()),
        "it has another name or role for " + name);
    boolean sameKeys =
        next.identity().equals(last.identity()) && next.agreement().equals(last.agreement());
    require(
        sameKeys || !last.role().equals(Role.DEVICE.label()),
        "it gives the device "
            + name
            + " another identity or agreement key; a replacement needs a new name: use 'countersign device replace'");
    require(
        !next.revoked() || (sameKeys && next.address().equals(last.address())),
        name + " is revoked and gets no other key or address");
    RingSuccession.checkRevocationAndCertificates(last, next);
  }

  /** Returns the existing devices that gain a message server. That needs a record of version 4. */
  static List<RingRecord.PartyEntry> gainingServer(RingRecord last, RingRecord next) {
    return next.parties().stream()
        .skip(last.parties().size())
        .filter(added -> added.role().equals(Role.MESSAGE_SERVER.label()))
        .flatMap(added ->
            last.parties().stream()
                .filter(old -> added.name().equals(old.name() + Ring.MESSAGE_SERVER_SUFFIX)))
        .toList();
  }

  private static void checkNewParty(RingRecord.PartyEntry party) {
    String name = Name.require("party", party.name());

    require(
        !party.revoked() && party.formerTls().isEmpty(),
        "the new party " + name + " is revoked or has a former certificate");
  }

  private static void checkAgent(RingRecord.AgentEntry last, RingRecord.AgentEntry next) {
    String name = last.name();
    require(
        next.name().equals(name) && next.device().equals(last.device()),
        "it has another name or device for " + name);
    require(
        next.revoked() || !last.revoked(), name + " was revoked, and a name is never used again");
    require(
        !next.revoked()
            || (next.userKey().equals(last.userKey()) && next.node().equals(last.node())),
        name + " is revoked and gets no other card");
  }

  /** Checks names, cards and policy entries against the ring's past. */
  static void check(RingView before, RingView next, Set<String> approvers) {
    for (Ring.Party party : next.parties.values()) {
      if (!before.parties.containsKey(party.name())) {
        checkNewName(party, next);
      }
    }
    approvers.stream()
        .map(next.agents::get)
        .filter(Objects::nonNull)
        .forEach(agent -> checkApprover(before, next, agent));
    for (Ring.Agent added :
        next.registrations.subList(before.registrations.size(), next.registrations.size())) {
      require(
          !next.revokes(added) && !next.revokes(added.device()),
          "it registers %s at %s, and one of them or the card's node is revoked"
              .formatted(added.name(), added.device()));
    }
    for (AccessPolicy.Requester was : before.policy.requesters()) {
      require(
          next.policy.requester(was.name()).isPresent(),
          "it drops the rights of " + was.name() + ", which would let it use every key");
    }
    checkKeys(before, next);
  }

  private static void checkApprover(RingView before, RingView next, Ring.Agent agent) {
    String name = agent.name();
    Ring.Agent was = before.agents.get(name);
    if (was == null) {
      checkNewName(name, next);
    }
    if (was == null || !was.userKey().getModulus().equals(agent.userKey().getModulus())) {
      requireEntry(name, next);
      require(
          next.enrolments.containsKey(name), () -> "the new card of " + name + " has no enrolment");
      require(
          !next.revokes(agent),
          () -> "the new card of " + name + " is revoked, or on a revoked node");
      return;
    }
    require(
        was.node().equals(agent.node()) && was.serial().equals(agent.serial()),
        () ->
            name + " needs a new card to become a person or a machine, or to move to another node");
    require(
        before.policy.machine(name).isEmpty() || next.policy.machine(name).isPresent(),
        () -> "it drops the rules of " + name + ", which would let it approve everything");
    require(
        !before.enrolments.containsKey(name) || next.enrolments.containsKey(name),
        () -> "it drops the enrolment of " + name);
  }

  private static void checkNewName(Ring.Party party, RingView ring) {
    require(!ring.agents.containsKey(party.name()), sameName(party.name()));
    require(
        party.role() != Role.REQUESTER || ring.policy.requester(party.name()).isPresent(),
        "the new requester " + party.name() + " needs a list of the keys that it may use");
  }

  private static void checkNewName(String approver, RingView ring) {
    require(!ring.parties.containsKey(approver), sameName(approver));
  }

  private static String sameName(String name) {
    return name + " would name both an approver and a node or requester: choose another name";
  }

  private static void requireEntry(String approver, RingView ring) {
    require(
        ring.policy.person(approver).isPresent() || ring.policy.machine(approver).isPresent(),
        "the new machine " + approver + " needs rules");
  }

  /** Requires that each newly listed key is new to the ring, and has one owner. */
  private static void checkKeys(RingView before, RingView next) {
    Set<RingPast.Held> kept = Set.copyOf(RingPast.heldKeys(before, next.changed));
    for (RingPast.Held held : RingPast.heldKeys(next, next.changed)) {
      if (!kept.contains(held)) {
        requireOwn(held, next.past.keyOwners());
        require(
            !before.past.keyOwners().containsKey(held.key()),
            held.name()
                + " had this card or key before, and a replaced one never returns: make a new one");
      }
    }
  }

  private static void requireOwn(RingPast.Held held, Map<Octets, String> owners) {
    String owner = owners.getOrDefault(held.key(), held.name());
    require(
        owner.equals(held.name()),
        "%s has a key that the ring knows as that of %s, and one key never has two names"
            .formatted(held.name(), owner));
  }
}
