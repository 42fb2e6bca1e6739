package io.countersign.protocol.ceremony;

import io.countersign.protocol.ceremony.internal.PlanAccess;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link PlanCheck} that looks at a plan's access policy: enrolments, the names that
 * the policy refers to, and the temporary administrator.
 */
final class PlanAccessCheck {
  private static final Duration SHORTEST = Duration.ofHours(1);
  private static final Duration LONGEST = Duration.ofHours(72);

  private final PlanAccess access;
  private final AccessPolicy policy;
  private final List<Plan.Agent> agents;
  private final List<PlanKey> planned;
  private final List<String> keys;
  private final Consumer<String> problems;

  /** The owner of each enrolled key. */
  private final Map<String, String> owners = new HashMap<>();

  PlanAccessCheck(
      PlanAccess access, List<Plan.Agent> agents, List<PlanKey> keys, Consumer<String> problems) {
    this.access = access;
    this.policy = access.policy();
    this.agents = agents;
    this.planned = keys;
    this.keys = keys.stream().map(PlanKey::name).toList();
    this.problems = problems;
  }

  void check(List<String> requesters) {
    administrator();
    policy.people().forEach(this::person);
    for (AccessPolicy.Machine machine : policy.machines()) {
      String named = "rules of " + Name.printable(machine.name());
      require(
          agents.stream().anyMatch(a -> a.name().equals(machine.name()) && !a.node().isEmpty()),
          named + ": no agents' node has a card of that name");
      for (MachineRule rule : machine.rules()) {
        known(named, "key", rule.keys(), keys);
        known(named, "requester", rule.requesters(), requesters);
      }
    }
    for (AccessPolicy.Requester requester : policy.requesters()) {
      String named = "requester " + Name.printable(requester.name());
      known(named, "requester", List.of(requester.name()), requesters);
      known(named, "key", requester.keys(), keys);
      require(
          requester.person().isEmpty() || policy.person(requester.person()).isPresent(),
          named + ": '" + Name.printable(requester.person()) + "' is not one of the people");
    }
    planned.forEach(this::usable);
    requesters.forEach(
        name ->
            require(
                policy.requester(name).isPresent(),
                "requester " + Name.printable(name) + " has no list of keys"));
    agents.stream()
        .filter(agent -> !agent.node().isEmpty() && policy.machine(agent.name()).isEmpty())
        .forEach(
            agent ->
                problems.accept(
                    "machine "
                        + Name.printable(agent.name())
                        + " has no rules: list it, or its node, under 'machines'"));
    known(
        "approval settings",
        "key",
        policy.keys().stream().map(AccessPolicy.Key::name).toList(),
        keys);
    Set<String> classes = new HashSet<>();
    for (AccessPolicy.LocalClass one : policy.classes()) {
      require(classes.add(one.name()), "class " + Name.printable(one.name()) + " twice");
      localClass(one);
    }
  }

  /** Requires that some requester can get a signature from a key. */
  private void usable(PlanKey key) {
    String named = "key " + Name.printable(key.name());
    List<AccessPolicy.Requester> asking =
        policy.requesters().stream().filter(one -> one.keys().contains(key.name())).toList();
    require(!asking.isEmpty(), named + ": no requester may use it: add it to the keys of one");
    boolean ownCounts = policy.key(key.name()).filter(AccessPolicy.Key::selfApproval).isPresent();
    require(
        asking.isEmpty()
            || ownCounts
            || asking.stream()
                .anyMatch(one -> one.person().isEmpty() || signsWithout(key, one.person())),
        named
            + ": too few approvers remain without the person who asks: add people, or set"
            + " self-approval");
  }

  private boolean signsWithout(PlanKey key, String person) {
    Map<String, Long> others =
        agents.stream()
            .filter(agent -> agent.keys().contains(key.name()) && !agent.name().equals(person))
            .collect(Collectors.groupingBy(Plan.Agent::device, Collectors.counting()));
    return key.quorums().entrySet().stream()
            .filter(need -> others.getOrDefault(need.getKey(), 0L) >= need.getValue())
            .count()
        >= key.threshold();
  }

  private void administrator() {
    require(
        access.temporarySeconds() >= SHORTEST.toSeconds()
            && access.temporarySeconds() <= LONGEST.toSeconds(),
        "temporary certificates must be valid for %d to %d hours"
            .formatted(SHORTEST.toHours(), LONGEST.toHours()));
    try {
      Optional<Enrolment> unused = access.administratorCard();
    } catch (EvidenceException e) {
      problems.accept("the enrolment of the administrator: " + e.getMessage());
    }
  }

  private void person(AccessPolicy.Person person) {
    String name = person.name();
    String named = "person " + Name.printable(name);
    require(
        agents.stream().anyMatch(agent -> agent.name().equals(name)), named + " serves no device");
    if (!person.agentClass().isEmpty()) {
      member(named, person);
    }
    try {
      Enrolment card = Enrolment.verified(person.enrolment());
      require(card.name().equals(name), named + ": the enrolment is that of " + card.name());
      // The admin key will certify these bytes, so they must be canonical and hide nothing.
      require(
          Octets.of(card.publicKey().getEncoded()).hex().equals(card.userKey()),
          named + ": the user key is not in canonical form");
      Stream.of(card.userKey(), card.agreementKey())
          .flatMap(key -> Stream.ofNullable(owners.put(key.toLowerCase(Locale.ROOT), name)))
          .distinct()
          .forEach(
              other ->
                  problems.accept(
                      named
                          + " has the card of "
                          + Name.printable(other)
                          + ": each needs their own"));

    } catch (EvidenceException e) {
      problems.accept(named + ": " + e.getMessage());
    }
  }

  /** Requires a member of a class to serve only its device, and only for its keys. */
  private void member(String named, AccessPolicy.Person person) {
    Optional<AccessPolicy.LocalClass> own = policy.localClass(person.agentClass());
    require(
        own.isPresent(),
        named + ": there is no class '" + Name.printable(person.agentClass()) + "'");
    own.ifPresent(
        one ->
            require(
                agents.stream()
                    .filter(agent -> agent.name().equals(person.name()))
                    .allMatch(
                        agent ->
                            agent.device().equals(one.device())
                                && one.keys().containsAll(agent.keys())),
                named
                    + " is in class "
                    + Name.printable(one.name())
                    + ", so may serve only its device, for its keys"));
  }

  private void localClass(AccessPolicy.LocalClass one) {
    String named = "class " + Name.printable(one.name());
    require(Name.isValid(one.name()), named + ": a name is 1 to 32 of a-z, 0-9 and '-'");
    known(named, "key", one.keys(), keys);
    require(!one.keys().contains(RingRecord.SWA), named + ": a class cannot have the key swa");
    long managers =
        agents.stream()
            .filter(agent -> agent.device().equals(one.device()) && agent.node().isEmpty())
            .filter(agent -> agent.keys().contains(RingRecord.SWA))
            .count();
    require(
        one.quorum() >= KeyRecord.MIN_QUORUM && one.quorum() <= managers,
        "%s: its quorum is %d, want at least %d and at most the %d people who approve for swa at '%s'"
            .formatted(
                named, one.quorum(), KeyRecord.MIN_QUORUM, managers, Name.printable(one.device())));
  }

  private void known(String named, String kind, List<String> given, List<String> all) {
    for (String name : given) {
      require(
          all.contains(name), named + ": there is no " + kind + " '" + Name.printable(name) + "'");
    }
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      problems.accept(otherwise);
    }
  }
}
