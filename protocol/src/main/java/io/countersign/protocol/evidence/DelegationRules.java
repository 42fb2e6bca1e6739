package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The rules for a record's {@link Delegations}: it says truly where each key is held or served, a
 * role stays a role and has people as holders, and a revocation is permanent.
 */
final class DelegationRules {
  private static final int MAX_NODES = 8;
  private static final int MAX_HOLDERS = 32;

  private DelegationRules() {}

  /** Checks one record by itself. Of the approvers, it checks only those given. */
  static void check(RingView ring, Set<String> approvers) {
    Delegations all = ring.policy.delegations();
    requireDistinct("held key", all.held().stream().map(Delegations.Held::name).toList());
    requireDistinct("served key", all.served().stream().map(Delegations.Served::name).toList());
    requireDistinct("role", all.roles().stream().map(Delegations.Role::name).toList());
    requireDistinct("service", all.services().stream().map(Delegations.Service::node).toList());
    requireDistinct("revoked delegation", all.revoked());
    require(
        all.revoked().stream().allMatch(id -> Hex.spells(id, 32)),
        "the id of a revoked delegation must be 32 bytes in lower-case hex");
    for (Delegations.Service service : all.services()) {
      String node = Name.printable(service.node());
      require(
          ring.hasRole(service.node(), Role.AGENTS),
          () -> "'" + node + "' is not an approvers' node");
      require(
          ProposalRules.isAddress(service.address()),
          () -> "the held-key service of " + node + " needs an address HOST:PORT");
    }
    all.held().forEach(held -> checkHeld(ring, held));
    all.served().forEach(served -> checkServed(ring, served));
    approvers.stream()
        .filter(name -> ring.policy.person(name).isPresent())
        .forEach(name -> requireTrustedNodes(ring, name));
    for (String name : approvers) {
      EnrolledCard card = ring.enrolments.get(name);
      require(
          card == null
              || (firstNode(all, name).equals(card.enrolment().heldAt())
                  && all.servedBy(name).orElse("").equals(card.enrolment().servedBy())),
          () -> "the record and the enrolment of " + name + " disagree on where the key is held");
    }
    all.roles().forEach(role -> checkRole(ring, role));
  }

  /** Checks a change. */
  static void check(RingView before, RingView next, Set<String> approvers) {
    check(next, approvers);
    Delegations was = before.policy.delegations();
    Delegations is = next.policy.delegations();
    require(
        Set.copyOf(is.revoked()).containsAll(was.revoked()),
        "it restores a revoked delegation: make a new one");
    for (Ring.Agent agent :
        approvers.stream().map(next.agents::get).filter(Objects::nonNull).toList()) {
      String name = agent.name();
      Optional<Ring.Agent> old = Optional.ofNullable(before.agents.get(name));
      require(
          old.isEmpty() || was.role(name).isPresent() == is.role(name).isPresent(),
          () -> name + " cannot become a role or stop being one: use another name");
      boolean sameCard = old.filter(one -> one.serial().equals(agent.serial())).isPresent();
      List<String> known = sameCard ? was.nodesOf(name) : List.of();
      require(
          is.nodesOf(name).containsAll(known),
          () ->
              "a node that has held the key of "
                  + name
                  + " stays listed until the card is replaced");
    }
    for (Delegations.Role role : is.roles()) {
      List<String> known = was.role(role.name()).map(Delegations.Role::holders).orElse(List.of());
      for (String holder : role.holders()) {
        require(
            known.contains(holder) || !isRevoked(next, holder),
            () -> holder + " is revoked, and cannot hold the role " + role.name());
      }
    }
  }

  private static String firstNode(Delegations all, String name) {
    List<String> nodes = all.nodesOf(name);
    return nodes.isEmpty() ? "" : nodes.get(0);
  }

  private static void checkHeld(RingView ring, Delegations.Held held) {
    String name = Name.printable(held.name());
    require(
        ring.policy.person(held.name()).isPresent(),
        () -> "'" + name + "' is not a person or role, and so has no held key");
    require(
        !held.nodes().isEmpty() && held.nodes().size() <= MAX_NODES,
        () -> "the key of " + name + " must be held at 1 to " + MAX_NODES + " nodes");
    requireDistinct("node of " + name, held.nodes());
    for (String node : held.nodes()) {
      require(
          ring.policy.delegations().address(node).isPresent(),
          () -> "'" + Name.printable(node) + "' has no held-key service in the record");
    }
  }

  private static void checkServed(RingView ring, Delegations.Served served) {
    require(
        ring.policy.person(served.name()).isPresent(),
        () ->
            "'"
                + Name.printable(served.name())
                + "' is not a person, and so cannot use a web console");
    require(
        ring.hasRole(served.node(), Role.AGENTS),
        () -> "'" + Name.printable(served.node()) + "' is not an approvers' node");
  }

  /** A node can have kept any key that it held or served, so no such key outlasts it. */
  private static void requireTrustedNodes(RingView ring, String name) {
    for (String node : ring.policy.delegations().trustedBy(name)) {
      require(
          !ring.revokes(node) || isRevoked(ring, name),
          () ->
              "a revoked node (%s) cannot hold the key of %s: revoke %s first, or give them a card that it does not hold"
                  .formatted(node, name, name));
    }
  }

  /** A class is managed without the other devices, so it must not reach a role or its holders. */
  private static void checkRole(RingView ring, Delegations.Role role) {
    AccessPolicy policy = ring.policy;
    String whose = "the role " + Name.printable(role.name());
    require(!policy.delegations().nodesOf(role.name()).isEmpty(), whose + " needs a held key");
    require(isUnmanaged(policy, role.name()), whose + " cannot be in a class");
    require(
        policy.requesters().stream().noneMatch(one -> one.person().equals(role.name())),
        whose + " cannot control a requester: link the requester to a person");
    require(
        !role.holders().isEmpty() && role.holders().size() <= MAX_HOLDERS,
        whose + " needs 1 to " + MAX_HOLDERS + " holders; to end it, revoke it");
    requireDistinct("holder of " + whose, role.holders());
    for (String holder : role.holders()) {
      require(
          policy.person(holder).isPresent() && policy.delegations().role(holder).isEmpty(),
          "'%s' cannot hold %s: only people of the ring can"
              .formatted(Name.printable(holder), whose));
      require(isUnmanaged(policy, holder), holder + " is in a class, and so cannot hold " + whose);
    }
  }

  private static boolean isUnmanaged(AccessPolicy policy, String name) {
    return policy.person(name).filter(person -> person.agentClass().isEmpty()).isPresent();
  }

  private static boolean isRevoked(RingView ring, String name) {
    Ring.Agent agent = ring.agents.get(name);
    return agent == null || agent.revoked();
  }

  private static void requireDistinct(String what, List<String> names) {
    require(Set.copyOf(names).size() == names.size(), "it lists a " + what + " twice");
  }
}
