package io.countersign.deploy.simulate.internal.life;

import io.countersign.agent.OwnHand;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.ApprovalV2;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * The people of a {@link Life}, with their cards and delegations. They are always willing, and
 * decide with the product's {@link OwnHand}, as the command line does.
 */
final class People {
  private final World world;
  private final Calls calls;
  private final Supplier<Ring> newest;
  private final LifeChecker checker;
  private final Artifacts artifacts;
  private final Random random;
  private final Map<String, SimulatedCard> cards = new HashMap<>();

  /** The keys of the node under which each held card is wrapped, by the card's serial. */
  private final Map<String, Integer> wrappedUnder = new HashMap<>();

  private final List<Actor> delegates = new ArrayList<>();

  /**
   * A person who decides in their own name, for a role, or for another person.
   *
   * @param certificate the signed delegation, or empty
   */
  record Actor(String principal, String person, String certificate) {
    @Override
    public String toString() {
      return principal.equals(person) ? person : person + " for " + principal;
    }
  }

  People(
      World world, Calls calls, Supplier<Ring> newest, LifeChecker checker, Artifacts artifacts) {
    this.world = world;
    this.calls = calls;
    this.newest = newest;
    this.checker = checker;
    this.artifacts = artifacts;
    this.random = world.random("people");
    Founding.FOUNDERS.forEach(name -> newCard(name, name.equals(Founding.HELD)));
  }

  SimulatedCard newCard(String name, boolean held) {
    SimulatedCard card = new SimulatedCard(name, cards.size());
    cards.put(card.serial(), card);
    if (held) {
      wrappedUnder.put(card.serial(), world.known().generation(Founding.DESK));
    }
    return card;
  }

  /** Returns the card that the record lists, unless new keys of the node that held it ended it. */
  Optional<SimulatedCard> card(String name) {
    int keys = world.known().generation(Founding.DESK);
    return newest
        .get()
        .agent(name)
        .map(Ring.Agent::serial)
        .filter(serial -> wrappedUnder.getOrDefault(serial, keys) == keys)
        .map(cards::get);
  }

  /** Returns the unrevoked people and roles. */
  List<String> approvers() {
    return List.copyOf(newest.get().record().cards().keySet());
  }

  List<String> roles() {
    return approvers().stream().filter(name -> role(name).isPresent()).toList();
  }

  List<String> humans() {
    return approvers().stream().filter(name -> role(name).isEmpty()).toList();
  }

  private Optional<Delegations.Role> role(String name) {
    return newest.get().policy().delegations().role(name);
  }

  /** Returns everybody who ever got a delegation. They go on trying after it has ended. */
  List<Actor> delegates() {
    return List.copyOf(delegates);
  }

  /** Returns everybody who may try to approve, in a random order. */
  List<Actor> actors() {
    List<Actor> all = new ArrayList<>(delegates);
    for (String name : approvers()) {
      role(name)
          .map(Delegations.Role::holders)
          .orElse(List.of(name))
          .forEach(person -> all.add(new Actor(name, person, "")));
    }
    Collections.shuffle(all, random);
    return all;
  }

  /**
   * Signs a delegation and registers it. A held card gives a substitution, any other a plain one.
   */
  void delegate(String principal, String person, Duration lasts) {
    Ring ring = newest.get();
    Optional<SimulatedCard> card = card(principal);
    if (card.isEmpty()) {
      return;
    }
    String serial = card.get().serial();
    long now = world.now().getEpochSecond();
    String certificate =
        new DelegationCertificate(
                DelegationCertificate.VERSION,
                ring.genesis().hex(),
                principal,
                serial,
                wrappedUnder.containsKey(serial)
                    ? DelegationCertificate.SUBSTITUTION
                    : DelegationCertificate.PLAIN,
                List.of(DelegationCertificate.Delegate.of(ring, person)),
                1,
                now,
                now + lasts.toSeconds(),
                Founding.KEYS,
                0,
                "%032x".formatted(delegates.size()))
            .sign(card.get()::sign);
    if (register(principal, false, certificate, "delegates to " + person)) {
      delegates.add(new Actor(principal, person, certificate));
    }
  }

  /** Has the principal sign and register the revocation of a delegation. */
  void revoke(Actor delegate) {
    Revocation revocation =
        Revocation.of(DelegationCertificate.read(delegate.certificate()), world.now());
    card(delegate.principal())
        .ifPresent(card ->
            register(
                card.name(),
                true,
                revocation.sign(card.serial(), card::sign),
                "ends the delegation to " + delegate.person()));
  }

  private boolean register(String principal, boolean revokes, String evidence, String does) {
    Optional<Reply> reply =
        calls.call(to -> new CoordinatorCommand.ChangeDelegation(principal, revokes, evidence, to));
    world.trace().say(principal, does + ": " + shown(reply));
    return reply.filter(CoordinatorCommand.Delegated.class::isInstance).isPresent();
  }

  /**
   * Gives the approvals and unlock answers that the coordinator still wants from one actor.
   *
   * @return the request's state if the coordinator took any
   */
  Optional<RequestView> approve(Errand errand, Actor actor) {
    boolean inPerson = actor.principal().equals(actor.person());
    if (!(calls
            .<Reply>call(to ->
                new CoordinatorCommand.ShowChains(errand.id(), actor.principal(), inPerson, to))
            .orElse(null)
        instanceof CoordinatorCommand.Chains wanted)) {
      return Optional.empty();
    }
    boolean counts =
        wanted.byDevice().values().stream()
            .allMatch(all ->
                all.stream().map(SignedApproval::agentOf).anyMatch(actor.principal()::equals));
    if (counts && wanted.offers().values().stream().allMatch(String::isEmpty)) {
      return Optional.empty();
    }
    List<String> words = decide(errand, actor, wanted);
    if (words.isEmpty()) {
      return Optional.empty();
    }
    Optional<Reply> reply =
        calls.call(to ->
            new CoordinatorCommand.Decide(
                errand.id(), actor.principal(), Approval.TYPE, String.join(" ", words), to));
    world.trace().say(actor.toString(), "approves " + errand.name() + ": " + shown(reply));
    return reply.filter(Found.class::isInstance).map(found -> ((Found) found).view());
  }

  /** Returns an actor's approvals of a request that the honest coordinator does not have. */
  List<String> approveAside(Errand errand, Actor actor) {
    return decide(errand, actor, new CoordinatorCommand.Chains(Map.of(), Map.of()));
  }

  /** Returns everybody's approvals of a request that the honest coordinator does not have. */
  List<String> approveAside(Errand errand) {
    return actors().stream().flatMap(actor -> approveAside(errand, actor).stream()).toList();
  }

  /** Returns approvals that claim a matching copy, as from programs that check nothing. */
  List<String> approveUnchecked(Errand errand) {
    Ring ring = newest.get();
    SigningRequest request = errand.signed().request();
    List<String> approvals = new ArrayList<>();
    for (SimulatedCard card : humans().stream().flatMap(name -> card(name).stream()).toList()) {
      for (Ring.Party device : ring.inForce(Role.DEVICE)) {
        var approval =
            new Approval(
                Approval.VERSION,
                errand.id().hex(),
                device.name(),
                device.serial(),
                request.digest(),
                request.key(),
                request.purpose(),
                card.name(),
                world.now().getEpochSecond(),
                request.notAfter());
        approvals.add(
            ApprovalV2.of(approval, ring.policy().kind(card.name()), "", Via.NONE)
                .withSeen(Seen.MATCHED)
                .sign(card.serial(), card::sign)
                .jws()
                .text());
      }
    }
    return approvals;
  }

  private List<String> decide(Errand errand, Actor actor, CoordinatorCommand.Chains wanted) {
    Optional<SimulatedCard> card = card(actor.principal());
    Optional<SimulatedCard> own = card(actor.person());
    if (card.isEmpty() || own.isEmpty()) {
      world.trace().say(actor.toString(), "has no card any more");
      return List.of();
    }
    String request = errand.signed().jws().text();
    List<String> words = new ArrayList<>();
    try {
      Seen seen = artifacts.match(errand) ? Seen.MATCHED : Seen.NOTHING;
      OwnHand hand = hand(errand, actor, card.get(), own.get(), seen);
      for (SignedApproval one :
          hand.approveAll(
              errand.id(),
              request,
              errand.content(),
              wanted.byDevice(),
              SimulatedCard.VALIDITY,
              "",
              seen)) {
        words.add(one.jws().text());
        checker.signs(
            one.jws().text(),
            new LifeChecker.Given(
                errand.id().hex(),
                one.approval().device(),
                actor,
                card.get().serial(),
                own.get().serial()));
      }
      if (!wanted.offers().isEmpty()) {
        words.addAll(
            hand.answers(errand.id(), request, errand.content(), wanted.offers(), note -> {}));
      }
    } catch (EvidenceException e) {
      world
          .trace()
          .say(actor.toString(), "cannot approve " + errand.name() + ": " + e.getMessage());
    }
    return List.copyOf(words);
  }

  private OwnHand hand(
      Errand errand, Actor actor, SimulatedCard card, SimulatedCard own, Seen seen) {
    Ring ring = newest.get();
    InstantSource clock = world::now;
    if (actor.principal().equals(actor.person())) {
      return new OwnHand(ring, own, clock);
    }
    Optional<DelegationCertificate> terms =
        Optional.of(actor.certificate())
            .filter(text -> !text.isEmpty())
            .map(DelegationCertificate::read);
    boolean plain = terms.filter(one -> one.kind().equals(DelegationCertificate.PLAIN)).isPresent();
    Statement statement =
        Statement.of(
            actor.person(),
            Statement.APPROVE,
            actor.principal(),
            terms.map(DelegationCertificate::id).orElse(""),
            errand.signed(),
            world.now());
    if (seen != Seen.NOTHING) {
      statement = statement.withSeen(seen);
    }
    Via via =
        new Via(
            actor.certificate(),
            plain ? List.of() : List.of(statement.sign(own.serial(), own::sign)));
    return OwnHand.onBehalf(
        ring, via.acting(actor.principal()).orElseThrow(), via, plain ? own : card, clock);
  }

  private static String shown(Optional<Reply> reply) {
    return reply
        .map(one ->
            one instanceof CoordinatorCommand.NotTaken not
                ? not.why().check()
                : one.getClass().getSimpleName())
        .orElse("no answer");
  }
}
