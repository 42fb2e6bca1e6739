package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.PolicyForm;
import io.countersign.protocol.evidence.internal.limits.LimitTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of {@link PlanCheck} that looks at a plan's access policy: its form, the enrolments, the
 * temporary administrator, and that every key can be used. Record 0 is checked only once it is
 * signed, so this must refuse all that it would.
 */
final class PlanAccessCheck {
  private static final Duration SHORTEST = Duration.ofHours(1);
  private static final Duration LONGEST = Duration.ofHours(72);

  private final PlanAccess access;
  private final AccessPolicy policy;
  private final List<Plan.Agent> agents;
  private final List<PlanKey> keys;
  private final Consumer<String> problems;

  /** The owner of each enrolled key. */
  private final Map<String, String> owners = new HashMap<>();

  PlanAccessCheck(
      PlanAccess access, List<Plan.Agent> agents, List<PlanKey> keys, Consumer<String> problems) {
    this.access = access;
    this.policy = access.policy();
    this.agents = agents;
    this.keys = keys;
    this.problems = problems;
  }

  void check(List<String> requesters) {
    administrator();
    PolicyForm.Scope scope =
        new PolicyForm.Scope(
            agents.stream()
                .collect(Collectors.toMap(Plan.Agent::name, agent -> false, (one, same) -> one)),
            Set.copyOf(requesters),
            keys.stream()
                .collect(Collectors.toMap(PlanKey::name, PlanKey::devices, (one, twice) -> one)));
    PolicyForm.problems(policy, scope)
        .forEach(e ->
            problems.accept(String.valueOf(e.getMessage()).replaceFirst("^ring-record: ", "")));
    Map<String, List<String>> purposes = new HashMap<>();
    keys.forEach(key -> purposes.put(key.name(), List.of(key.purpose().split(",", -1))));
    LimitTerms.problems(policy, purposes).forEach(problems);
    require(
        !LimitTerms.needVersion4(policy),
        "a new ring cannot have a url: or upn: rule: add it afterwards, with 'countersign key limits'");
    policy.people().forEach(this::person);
    policy.classes().forEach(this::localClass);
    keys.forEach(this::usable);
    for (String name : requesters) {
      require(
          policy.requester(name).isPresent(),
          "requester " + Name.printable(name) + " has no list of keys");
    }
    for (Plan.Agent agent : agents) {
      Optional<AccessPolicy.Machine> machine = policy.machine(agent.name());
      String named = "machine " + Name.printable(agent.name());
      require(
          agent.node().isEmpty() || machine.isPresent(),
          named + " has no rules: list it, or its node, under 'machines'");
      require(
          machine.isEmpty()
              || agent.keys().stream()
                  .allMatch(
                      key -> machine.get().rules().stream().anyMatch(rule -> rule.allowsKey(key))),
          named + " has a key that none of its rules covers");
    }
  }

  /**
   * Requires that some requester can get a signature from a key, and that its owners can consent.
   */
  private void usable(PlanKey key) {
    String named = "key " + Name.printable(key.name());
    Optional<AccessPolicy.Key> settings = policy.key(key.name());
    require(
        settings.filter(one -> !one.quorums().isEmpty()).isEmpty(),
        named + ": its quorums belong with the key, not in the policy");
    List<AccessPolicy.Requester> asking =
        policy.requesters().stream().filter(one -> one.keys().contains(key.name())).toList();
    require(!asking.isEmpty(), named + ": no requester may use it: add it to the keys of one");
    if (asking.isEmpty() || !signs(key, name -> true)) {
      return; // PlanKeyCheck reports a device without its quorum.
    }
    require(
        policy.selfApproval(key.name())
            || asking.stream().anyMatch(one -> signs(key, name -> !name.equals(one.person()))),
        named
            + ": too few approvers remain without the person who asks: add people, or set"
            + " self-approval");
    require(
        settings.filter(AccessPolicy.Key::ownerConsent).isEmpty()
            || !key.purpose().equals(Purposes.UNWRAP),
        named + " never signs, so it cannot consent to a change: set owner-consent = false");
    require(
        settings.filter(AccessPolicy.Key::ownerConsent).isEmpty()
            || signs(key, name -> mayConsent(name, key)),
        named
            + " could never consent to a change: give it people, or machines with a rule for the"
            + " purpose admin, or set owner-consent = false");
  }

  private boolean mayConsent(String approver, PlanKey key) {
    return policy
        .machine(approver)
        .map(one ->
            one.rules().stream()
                .anyMatch(
                    rule -> rule.allowsKey(key.name()) && rule.purposes().contains(Purposes.ADMIN)))
        .orElse(true);
  }

  /** Returns true if those of a key's approvers who count reach the quorum at enough devices. */
  private boolean signs(PlanKey key, Predicate<String> counts) {
    Map<String, Long> counted =
        agents.stream()
            .filter(agent -> agent.keys().contains(key.name()) && counts.test(agent.name()))
            .collect(Collectors.groupingBy(Plan.Agent::device, Collectors.counting()));
    return key.quorums().entrySet().stream()
            .filter(need -> counted.getOrDefault(need.getKey(), 0L) >= need.getValue())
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
      var _ = access.administratorCard();
    } catch (EvidenceException e) {
      problems.accept("the enrolment of the administrator: " + e.getMessage());
    }
  }

  private void person(AccessPolicy.Person person) {
    String name = person.name();
    String named = "person " + Name.printable(name);
    if (!person.agentClass().isEmpty()) {
      member(named, person);
    }
    try {
      Enrolment card = Enrolment.verified(person.enrolment());
      require(card.name().equals(name), named + ": the enrolment is that of " + card.name());
      require(card.heldAt().isEmpty(), named + ": a held key can be added only after the ceremony");
      require(
          card.servedBy().isEmpty(),
          named + ": a key in a browser can be added only after the ceremony");
      // The admin key will certify these bytes, so they must be canonical and hide nothing.
      require(
          Octets.of(card.publicKey().getEncoded()).hex().equals(card.userKey()),
          named + ": the user key is not in canonical form");
      Stream.of(card.userKey(), card.agreementKey())
          .flatMap(key -> Stream.ofNullable(owners.put(key.toLowerCase(Locale.ROOT), name)))
          .distinct()
          .forEach(other ->
              problems.accept(
                  named + " has the card of " + Name.printable(other) + ": each needs their own"));

    } catch (EvidenceException e) {
      problems.accept(named + ": " + e.getMessage());
    }
  }

  /** Requires a member of a class to serve only its device, and only for its keys. */
  private void member(String named, AccessPolicy.Person person) {
    Optional<AccessPolicy.LocalClass> own = policy.localClass(person.agentClass());

    own.ifPresent(one ->
        require(
            agents.stream()
                .filter(agent -> agent.name().equals(person.name()))
                .allMatch(agent ->
                    agent.device().equals(one.device()) && one.keys().containsAll(agent.keys())),
            named
                + " is in class "
                + Name.printable(one.name())
                + ", so may serve only its device, for its keys"));
  }

  private void localClass(AccessPolicy.LocalClass one) {
    String named = "class " + Name.printable(one.name());
    long managers =
        agents.stream()
            .filter(agent -> agent.device().equals(one.device()) && agent.node().isEmpty())
            .filter(agent -> agent.keys().contains(RingRecord.SWA))
            .count();
    require(
        one.quorum() <= managers,
        "%s: its quorum is %d, and only %d people approve for swa at '%s'"
            .formatted(named, one.quorum(), managers, Name.printable(one.device())));
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      problems.accept(otherwise);
    }
  }
}
