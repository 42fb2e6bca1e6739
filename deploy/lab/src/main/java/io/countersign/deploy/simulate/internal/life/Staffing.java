package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The events of a {@link Life} that change people, cards, roles and delegations. */
final class Staffing {
  private static final int MOST_APPROVERS = 6;
  private static final Duration REPORTED = Duration.ofSeconds(3);

  private final World world;
  private final Calls calls;
  private final People people;
  private final Requester requester;
  private final Administrator administrator;
  private final HostileCoordinator impostor;
  private final Supplier<Ring> newest;
  private final boolean hostile;
  private final Random random;
  private int names;

  Staffing(Cast cast, boolean hostile) {
    this.world = cast.site().world;
    this.calls = cast.calls();
    this.people = cast.people();
    this.requester = cast.requester();
    this.administrator = cast.administrator();
    this.impostor = cast.impostor();
    this.newest = cast.machines()::ring;
    this.hostile = hostile;
    this.random = world.random("staffing");
  }

  void addPerson() {
    if (people.approvers().size() < MOST_APPROVERS && administrator.renew()) {
      enrol();
    }
  }

  /** Adds a new person for all devices and keys. */
  boolean enrol() {
    String name = "person-" + ++names;
    SimulatedCard card = people.newCard(name, false);
    return administrator.changeAlone("adds " + name, ring -> add(ring, card, false));
  }

  /** The node may not hold a quorum of cards, so those of people move to their owners first. */
  void addRole() {
    if (people.approvers().size() < MOST_APPROVERS && people.roles().isEmpty()) {
      people.humans().stream().filter(this::isHeld).forEach(name -> replaceCard(name, false));
      var role = new Delegations.Role("role-" + ++names, List.of(any(people.humans())));
      SimulatedCard card = people.newCard(role.name(), true);
      administrator.change("adds " + role.name(), ring -> with(add(ring, card, true), role));
    }
  }

  /** Gives a role to another holder, or ends it. */
  void changeRole() {
    addRole();
    if (people.roles().isEmpty()) {
      return;
    }
    String name = any(people.roles());
    if (random.nextBoolean()) {
      revoke(name);
    } else {
      List<String> holders = List.of(any(people.humans()));
      replayedAfter(name, () -> giveRole(name, holders));
    }
  }

  boolean giveRole(String name, List<String> holders) {
    var role = new Delegations.Role(name, holders);
    return administrator.change(
        "gives " + name + " to " + holders, ring -> with(RingChange.of(ring), role));
  }

  private static RingChange with(RingChange change, Delegations.Role role) {
    return change.policy(policy -> policy.delegations(all -> all.with(role)));
  }

  private RingChange add(Ring ring, SimulatedCard card, boolean held) {
    Enrolment enrolment = card.enrolment(held, world.now());
    RingChange change = RingChange.of(ring).policy(policy -> card.enrolledIn(policy, enrolment));
    for (Ring.Party device : ring.inForce(Role.DEVICE)) {
      List<String> keys = ring.keysOf(device.name()).stream().map(Ring.KeySet::name).toList();
      change.put(
          new RingRecord.AgentEntry(
              card.name(), device.name(), "", enrolment.userKey(), cardEnd(), false, keys));
    }
    return change;
  }

  private long cardEnd() {
    return world.now().plus(SimulatedCard.VALIDITY).getEpochSecond();
  }

  void revokePerson() {
    revoke(any(people.humans()));
  }

  /** Leaves a quorum of people. Half of the time the administrator accepts the loss of a key. */
  private void revoke(String name) {
    if (people.humans().stream().filter(other -> !other.equals(name)).count() >= Founding.QUORUM) {
      Set<String> losing = random.nextBoolean() ? Set.copyOf(Founding.KEYS) : Set.of();
      replayedAfter(name, () -> administrator.revoke(name, losing));
      perhapsUnlock();
    }
  }

  /** Replaces a card and revokes another, while these devices miss the unlocking in between. */
  void outdateLocks(List<? extends Node> missing, Runnable meanwhile) {
    List<String> two = new ArrayList<>(people.humans());
    Collections.shuffle(two, random);
    replaceCard(two.get(0), false);
    missing.forEach(device -> device.kill(false));
    if (missing.size() == 1) {
      calls.runFor(Nemesis.RESTORING);
      Founding.KEYS.forEach(requester::unlock);
    }
    missing.forEach(Node::start);
    meanwhile.run();
    calls.runFor(Nemesis.RESTORING);
    revoke(two.get(1));
  }

  /** Replaces one card, or two in a row. */
  void replaceCards() {
    List<String> owners = new ArrayList<>(people.humans());
    Collections.shuffle(owners, random);
    owners
        .subList(0, 1 + random.nextInt(2))
        .forEach(name -> replaceCard(name, random.nextInt(4) == 0));
    perhapsUnlock();
  }

  /**
   * Lists the keys in a fixed order: that of a set differs between JVMs, and would change the run.
   */
  private void replaceCard(String name, boolean held) {
    SimulatedCard card = people.newCard(name, held);
    Enrolment enrolment = card.enrolment(held, world.now());
    replayedAfter(
        name,
        () ->
            administrator.change(
                "replaces the card of " + name,
                ring -> {
                  RingChange change =
                      RingChange.of(ring).policy(policy -> card.enrolledIn(policy, enrolment));
                  ring.registrations(name)
                      .forEach(at ->
                          change.put(
                              new RingRecord.AgentEntry(
                                  name,
                                  at.device(),
                                  "",
                                  enrolment.userKey(),
                                  cardEnd(),
                                  at.revoked(),
                                  Founding.KEYS.stream().filter(at.keys()::contains).toList())));
                  return change;
                }));
  }

  /** People often leave the unlock request that follows a change of cards for later. */
  private void perhapsUnlock() {
    if (random.nextBoolean()) {
      calls.runFor(REPORTED);
      Founding.KEYS.forEach(requester::unlock);
    }
  }

  /** Lets time pass until all cards have expired. The next change renews them. */
  void expireCards() {
    long last = Collections.max(newest.get().record().cards().values());
    calls.sleepUntil(Instant.ofEpochSecond(last).plus(Duration.ofDays(1)));
  }

  void delegate() {
    List<String> two = new ArrayList<>(people.humans());
    Collections.shuffle(two, random);
    people.delegate(
        two.get(0),
        two.get(1),
        random.nextBoolean() ? Duration.ofDays(300) : Duration.ofMinutes(1));
  }

  /** Ends a delegation by its principal's statement, or by a record. */
  void endDelegation() {
    if (people.delegates().isEmpty()) {
      delegate();
    }
    if (people.delegates().isEmpty()) {
      return;
    }
    People.Actor delegate = any(people.delegates());
    String id = DelegationCertificate.read(delegate.certificate()).id();
    Runnable byRecord =
        () ->
            administrator.change(
                "ends the delegation of " + delegate.principal(),
                ring ->
                    RingChange.of(ring)
                        .policy(policy -> policy.delegations(all -> all.revoke(id))));
    replayedAfter(
        delegate::equals, random.nextBoolean() ? byRecord : () -> people.revoke(delegate));
  }

  /**
   * Gives the approvers' node new keys. If that is refused, it first moves the cards that it holds.
   */
  void replaceNode() {
    if (newKeys()) {
      return;
    }
    for (String name : people.approvers()) {
      if (!isHeld(name)) {
        continue;
      }
      if (people.roles().contains(name)) {
        revoke(name);
      } else {
        replaceCard(name, false);
      }
    }
    newKeys();
  }

  private boolean isHeld(String name) {
    return !newest.get().policy().delegations().nodesOf(name).isEmpty();
  }

  private boolean newKeys() {
    DerivedKeys keys = DerivedKeys.of(Founding.DESK, world.known().generation(Founding.DESK) + 1);
    return administrator.change(
        "replaces the node " + Founding.DESK,
        ring -> RingChange.of(ring).put(keys.entry(Role.AGENTS)));
  }

  private void replayedAfter(String name, Runnable change) {
    replayedAfter(actor -> actor.principal().equals(name) || actor.person().equals(name), change);
  }

  /**
   * A hostile coordinator keeps a quorum's approvals, and presents them once one has lost its
   * right.
   */
  private void replayedAfter(Predicate<People.Actor> loser, Runnable change) {
    if (!hostile) {
      change.run();
      return;
    }
    Errand document = requester.document();
    List<People.Actor> actors = people.actors();
    List<String> approvals =
        Stream.concat(
                actors.stream().filter(loser).limit(1),
                actors.stream().filter(loser.negate()).limit(1))
            .flatMap(actor -> people.approveAside(document, actor).stream())
            .toList();
    change.run();
    calls.runFor(Duration.ofSeconds(1));
    impostor.sign(document, approvals, impostor.holders(Client.KEY));
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
