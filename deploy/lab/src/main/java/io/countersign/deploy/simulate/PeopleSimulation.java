package io.countersign.deploy.simulate;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.simulate.internal.people.Approvers;
import io.countersign.deploy.simulate.internal.people.Matter;
import io.countersign.deploy.simulate.internal.people.Membership;
import io.countersign.deploy.simulate.internal.people.PeopleChecker;
import io.countersign.deploy.simulate.internal.people.ReplayingCoordinator;
import io.countersign.deploy.simulate.internal.people.Roster;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic history of a ring of people. The seed draws requests, decisions, changes of
 * membership, replays and restarts, and {@link PeopleChecker} judges every result. At the end, a
 * request that everybody approves must be signed (I6).
 *
 * <p>Four people approve, withdraw and veto, while members, cards, quorums and chaining change. A
 * dishonest coordinator replays every approval ever signed.
 */
public final class PeopleSimulation {
  private static final int EVENTS = 70;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final int MOST_PAUSE_MILLIS = 1_500;

  /** Long enough for a record or veto to reach the devices. */
  private static final Duration SPREADING = Duration.ofMillis(700);

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int SETTLING_SECONDS = 8;
  private static final int LAST_REQUEST_SECONDS = 60;
  private static final long LONG_SECONDS = 3_600;
  private static final int RECENT = 3;

  /** What can happen, with its weight. */
  private enum Event {
    SUBMIT(6),
    APPROVE(24),
    WITHDRAW(3),
    REFUSE(2),
    REPLAY(3),
    COLLECT_VOTES(6),
    CLAIM_VETO(1),
    ADD(2),
    REMOVE(1),
    REPLACE_CARD(3),
    QUORUM(2),
    CHAINING(1),
    LINK_REQUESTER(1),
    RESTART(2),
    STORM(1);

    private final int weight;

    Event(int weight) {
      this.weight = weight;
    }
  }

  private final World world;
  private final Random random;
  private final Membership membership;
  private final Site site;
  private final Approvers approvers;
  private final ReplayingCoordinator impostor;
  private final List<Matter> matters = new ArrayList<>();

  /** The newest record that the coordinator has confirmed. */
  private int delivered = 1;

  private PeopleSimulation(long seed, @Nullable Consumer<String> reader) {
    world = World.of(seed, reader);
    random = world.random("history");
    membership = new Membership(world);
    PeopleChecker checker = new PeopleChecker(world, membership);
    site = new Site(world, Optional.of(checker));
    approvers = new Approvers(world, site.coordinator, membership, checker);
    impostor = new ReplayingCoordinator(world, site.network);
    site.network.pass(impostor);
  }

  /**
   * Runs one seed.
   *
   * @param reader receives the trace line by line; may be null
   */
  public static Outcome run(long seed, @Nullable Consumer<String> reader) {
    PeopleSimulation simulation = new PeopleSimulation(seed, reader);
    try {
      return simulation.play();
    } finally {
      simulation.site.close();
      simulation.impostor.close();
    }
  }

  private Outcome play() {
    for (Node node : site.nodes) {
      node.takeRecords();
      node.disk().mount().records().put(1L, membership.record(1));
    }
    site.start();
    runFor(WARM_UP);
    List<Event> urn = new ArrayList<>();
    for (Event event : Event.values()) {
      urn.addAll(Collections.nCopies(event.weight, event));
    }
    happen(Event.SUBMIT);
    for (int i = 0; i < EVENTS && isSound(); i++) {
      runFor(Duration.ofMillis(random.nextInt(MOST_PAUSE_MILLIS)));
      happen(any(urn));
      deliverRecord();
    }
    finish();
    long signed = matters.stream().filter(one -> one.end.equals(RequestView.SIGNED)).count();
    return new Outcome(world.seed(), world.trace().digest(), (int) signed, world.trace().broken());
  }

  private void happen(Event event) {
    switch (event) {
      case SUBMIT -> submit(random.nextInt(4) == 0 ? 3 + random.nextInt(10) : LONG_SECONDS);
      case APPROVE -> {
        Matter matter = open();
        List<String> undecided = approvers.undecided(matter);
        long life = random.nextInt(6) == 0 ? any(List.of(2, 5, 33)) : LONG_SECONDS;
        approvers.approve(matter, undecided.isEmpty() ? anyone() : any(undecided), life);
      }
      case WITHDRAW -> {
        Matter matter = open();
        List<String> approved = new ArrayList<>(membership.roster().names());
        approved.removeAll(approvers.undecided(matter));
        approvers.withdraw(matter, approved.isEmpty() ? anyone() : any(approved));
      }
      case REFUSE -> {
        Matter matter = open();
        approvers.refuse(matter, anyone());
        impostor.claimVeto(matter);
        world.timeline().after(SPREADING, () -> impostor.collect(matter, matter));
      }
      case REPLAY -> {
        Matter matter = open();
        approvers.replay(random.nextInt(4) == 0 ? any(matters) : matter, matter);
      }
      case COLLECT_VOTES -> impostor.collect(worthReplaying(), any(matters));
      case CLAIM_VETO -> impostor.claimVeto(any(matters));
      case ADD -> membership.add();
      case REMOVE -> membership.remove();
      case REPLACE_CARD -> membership.replaceCard();
      case QUORUM -> membership.changeQuorum();
      case CHAINING -> membership.switchChaining();
      case LINK_REQUESTER -> membership.linkRequester();
      case RESTART -> {
        Node node = any(site.nodes);
        node.kill(random.nextBoolean());
        world.timeline().after(SECOND, node::start);
      }
      case STORM -> {
        site.network.degrade(0.1, 0.2, SECOND);
        world.timeline().after(WARM_UP, site.network::calm);
      }
    }
  }

  private Matter submit(long validSeconds) {
    Matter matter = approvers.request("request-" + (matters.size() + 1), validSeconds);
    matters.add(matter);
    site.checker.asks(matter.request.id(), matter.document);
    approvers.submit(matter);
    return matter;
  }

  /** Returns a recent request that is not known to have ended, or a new one. */
  private Matter open() {
    List<Matter> open =
        matters.subList(Math.max(0, matters.size() - RECENT), matters.size()).stream()
            .filter(one -> one.end.isEmpty())
            .toList();
    if (!open.isEmpty()) {
      return any(open);
    }
    Matter matter = submit(LONG_SECONDS);
    runFor(SPREADING);
    return matter;
  }

  /** Prefers a request that several people approved, in the mode that the impostor plans. */
  private Matter worthReplaying() {
    List<Matter> approved =
        matters.stream()
            .filter(one -> one.request.request().mode().equals("parallel"))
            .filter(one -> one.signed.stream().map(Roster.Given::person).distinct().count() > 1)
            .toList();
    return any(approved.isEmpty() ? matters : approved);
  }

  /** Offers the next record. Once it has spread, the impostor uses the votes from before. */
  private void deliverRecord() {
    int next = delivered + 1;
    if (next <= membership.newest()) {
      approvers.offer(
          membership.record(next),
          () -> {
            delivered = Math.max(delivered, next);
            world.timeline().after(SPREADING, impostor::spend);
          });
    }
  }

  /** Requires that the ring still signs, if enough devices have their people. */
  private void finish() {
    for (int i = 0; i < SETTLING_SECONDS; i++) {
      runFor(SECOND);
      deliverRecord();
    }
    matters.forEach(approvers::show);
    long staffed =
        site.devices.stream()
            .filter(one -> !one.isErased() && membership.roster().isStaffed(one.name()))
            .count();
    if (staffed < world.known().ring().key(Client.KEY).orElseThrow().record().threshold()) {
      runFor(SECOND);
      return;
    }
    Matter last = submit(LONG_SECONDS);
    for (String person : membership.roster().names()) {
      runFor(SPREADING);
      approvers.approve(last, person, LONG_SECONDS);
    }
    for (int i = 0; i < LAST_REQUEST_SECONDS && last.end.isEmpty(); i++) {
      approvers.show(last);
      runFor(SECOND);
    }
    if (isSound() && !last.end.equals(RequestView.SIGNED)) {
      world.trace().broken("I6", last.name, "has no signature although everybody approved");
    }
  }

  private String anyone() {
    return any(membership.roster().names());
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private boolean isSound() {
    return world.trace().broken().isEmpty();
  }

  private void runFor(Duration time) {
    Duration end = world.timeline().now().plus(time);
    while (isSound() && world.timeline().step(end)) {
      // Each step runs one task.
    }
  }
}
