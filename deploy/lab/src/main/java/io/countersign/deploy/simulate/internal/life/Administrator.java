package io.countersign.deploy.simulate.internal.life;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.changes.LossCheck;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.deploy.simulate.internal.reshare.ReshareScenario;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.sheets.internal.changes.Loss;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Has the records of a {@link Life} signed, and follows the manual when one does not get through.
 */
final class Administrator {
  private static final int TRIES = 2;
  private static final Duration SPREADING = Duration.ofSeconds(3);
  private static final Duration HEAD_START = Duration.ofMillis(300);

  /** More than any simulated clock is wrong by. */
  private static final Duration CLOCK_ERROR = Duration.ofSeconds(10);

  private final Site site;
  private final World world;
  private final Calls calls;
  private final Requester requester;
  private final Machines machines;
  private final LifeChecker checker;
  private final int version;

  /** The requests for records that were not applied. */
  private final List<Begun> begun = new ArrayList<>();

  private final Set<String> forfeited = new HashSet<>();

  private record Begun(long number, Client.Order order, Instant votesEnd) {}

  /**
   * @param version the format version of its records
   */
  Administrator(
      Site site,
      Calls calls,
      Requester requester,
      Machines machines,
      LifeChecker checker,
      int version) {
    this.version = version;
    this.site = site;
    this.world = site.world;
    this.calls = calls;
    this.requester = requester;
    this.machines = machines;
    this.checker = checker;
  }

  /** Makes a change, after whatever must come first. Returns true if its record is signed. */
  boolean change(String what, Function<Ring, RingChange> change) {
    return renew() && attempt(what, change, this::finishBegun);
  }

  /** Makes a change as one command does, which repairs nothing. Returns true if the ring has it. */
  boolean changeAlone(String what, Function<Ring, RingChange> change) {
    return attempt(what, change, this::awaitVotes) || holds(change);
  }

  private boolean holds(Function<Ring, RingChange> change) {
    try {
      return change.apply(machines.ring()).changesNothing();
    } catch (EvidenceException | AdminException refused) {
      return false;
    }
  }

  /**
   * Revokes an approver as {@code member revoke} does, which refuses to lose a key unasked.
   *
   * @param losing the keys whose loss the administrator confirms
   */
  boolean revoke(String name, Set<String> losing) {
    return change(
        "revokes " + name,
        ring -> {
          LocksView locks = requester.locks().orElseThrow(Administrator::unreachable);
          StatusView status = requester.status().orElseThrow(Administrator::unreachable);
          RingChange change = RingChange.of(ring).revoke(name);
          for (Loss loss :
              LossCheck.of(
                  ring,
                  change.configuration(world.now()),
                  SurvivalEvidence.of(status, locks),
                  losing)) {
            world.trace().say("administrator", "is told: " + loss.phrase());
            if (loss.losesKey() || loss.kind() == Loss.Kind.DOUBT) {
              forfeited.addAll(loss.keys());
            }
          }
          return change;
        });
  }

  private static AdminException unreachable() {
    return new AdminException(AdminException.Reason.REFUSED, "the coordinator is down");
  }

  /** Returns the keys whose loss a change has named beforehand. */
  Set<String> forfeited() {
    return Set.copyOf(forfeited);
  }

  /**
   * Finishes a begun record, and renews expired cards. Returns true if other changes can follow.
   */
  boolean renew() {
    return finishBegun() && (!hasExpiredCards() || renewCards());
  }

  boolean renewCards() {
    return attempt(
        "renews all cards",
        ring -> {
          RingChange change = RingChange.of(ring);
          ring.record()
              .cards()
              .keySet()
              .forEach(name -> change.extend(name, world.now().plus(SimulatedCard.VALIDITY)));
          return change;
        },
        this::awaitVotes);
  }

  private boolean hasExpiredCards() {
    long soon = world.now().plus(Duration.ofDays(1)).getEpochSecond();
    return machines.ring().record().cards().values().stream().anyMatch(end -> end <= soon);
  }

  private boolean attempt(String what, Function<Ring, RingChange> change, BooleanSupplier ready) {
    for (int i = 0; i < TRIES && ready.getAsBoolean(); i++) {
      Ring ring = machines.ring();
      Optional<Client.Order> order = draft(what, ring, change);
      if (order.isPresent() && sign(order.get())) {
        world.trace().say("administrator", what + " in record " + (ring.sequence() + 1));
        return true;
      }
      if (machines.ring().sequence() == ring.sequence()) {
        break; // Only a change that another record overtook is drafted again.
      }
    }
    return false;
  }

  /** Returns the request for a change, unless the ring's rules refuse it. */
  Optional<Client.Order> draft(String what, Ring ring, Function<Ring, RingChange> change) {
    try {
      RingChange wanted = change.apply(ring);
      if (wanted.changesNothing()) {
        return Optional.empty();
      }
      Client.Order order = ReshareScenario.order(world, ring, wanted, version);
      world.trace().say("administrator", "proposes: " + what);
      return Optional.of(order);
    } catch (EvidenceException | AdminException e) {
      world.trace().say("administrator", "is refused (" + what + "): " + e.getMessage());
      return Optional.empty();
    }
  }

  private boolean sign(Client.Order order) {
    int before = Math.toIntExact(machines.ring().sequence());
    Errand errand = requester.errand(order);
    if (requester.sign(errand)) {
      calls.await(() -> site.coordinator.hasApplied(before + 1L), SPREADING);
      calls.runFor(HEAD_START);
    }
    List<String> records = machines.records().records();
    String unsigned = new String(order.document().toByteArray(), StandardCharsets.US_ASCII);
    if (records.size() > before && records.get(before).startsWith(unsigned + ".")) {
      return true;
    }
    requester.cancel(errand);
    remember(before + 1L, order);
    return false;
  }

  /** Notes a request for a record that devices may have voted for, or partially signed. */
  void remember(long number, Client.Order order) {
    begun.add(new Begun(number, order, world.now().plus(Requester.VALIDITY).plus(CLOCK_ERROR)));
  }

  /**
   * Waits until votes for the next number have lapsed. Returns true if the coordinator is up to
   * date.
   */
  private boolean awaitVotes() {
    spread();
    begun.removeIf(one -> one.number() <= machines.ring().sequence());
    if (!begun.isEmpty()) {
      calls.sleepUntil(begun.get(begun.size() - 1).votesEnd());
    }
    return site.coordinator.hasApplied(machines.ring().sequence());
  }

  /** Repeats a half-signed record, as {@code ring take --promised} does. */
  boolean finishBegun() {
    awaitVotes();
    long next = machines.ring().sequence() + 1;
    Optional<Begun> promised =
        begun.stream()
            .filter(one -> checker.promised(next).contains(one.order().digest()))
            .findFirst();
    begun.clear();
    if (promised.isEmpty()) {
      return true;
    }
    world.trace().say("administrator", "repeats the half-signed record " + next);
    Client.Order was = promised.get().order();
    String name = hasExpiredCards() ? Renewal.resumingName(machines.ring()) : was.name();
    return sign(
        new Client.Order(
            was.key(), was.purpose(), name, was.algorithm(), was.mode(), was.document()));
  }

  /** Gives the coordinator the records that only devices have, as {@code ring take} does. */
  private void spread() {
    List<String> records = machines.records().records();
    for (int i = 0; i < records.size(); i++) {
      long number = i + 1L;
      String record = records.get(i);
      if (!calls.await(() -> site.coordinator.hasApplied(number), SPREADING)) {
        calls.<CoordinatorCommand.RecordReply>call(
            to -> new CoordinatorCommand.TakeRecord(record, to));
        if (!site.coordinator.hasApplied(number)) {
          return;
        }
      }
    }
  }
}
