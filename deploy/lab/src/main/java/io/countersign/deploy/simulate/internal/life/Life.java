package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.Scratch;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One deterministic life of a ring of people. The seed draws its administration together with its
 * faults, and perhaps a hostile coordinator. People approve every record, and the ring signs it.
 * After every event the ring's assessment must be true. In the end the faults stop, and only its
 * cures are carried out. Every pause must then end, the document key must sign and the record must
 * change (I9), unless a change named their loss.
 */
public final class Life {
  private static final int EVENTS = 7;

  /** Fewer than {@link #EVENTS}, because opening locks makes each record costly. */
  private static final int PROTECTED_EVENTS = 4;

  private static final int MOST_FAULTS = 2;
  private static final int LAST_TRIES = 4;
  private static final int SIGNING_ONE_IN = 12;
  private static final int BASIC_ONE_IN = 4;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration FAULTS = Duration.ofSeconds(2);

  /** Long enough for every fault to end by itself. */
  private static final Duration CALMING = Duration.ofSeconds(10);

  /**
   * Longer than the votes for an automatic record last, and than the longest pause between runs.
   */
  private static final Duration NEXT_TRY = Duration.ofMinutes(11);

  /**
   * The thresholds at the start. Both releases could make a ring that half of its devices can use.
   */
  private static final List<Threshold> SHAPES =
      List.of(new Threshold(2, 3), new Threshold(2, 3), new Threshold(2, 4), new Threshold(3, 4));

  /** The seeds that tests replay for a fault that they once showed. They keep their basic lives. */
  private static final Set<Long> KNOWN =
      Set.of(7L, 18L, 28L, 50L, 70L, 96L, 182L, 976L, 1569L, 600170L, 820043L);

  /** What can happen, with its weight. */
  enum Event {
    SIGN(2),
    BATCH(1),
    GRANT(1),
    REVOKE_CERTIFICATE(1),
    ADD_PERSON(2),
    REVOKE_PERSON(3),
    REPLACE_CARDS(4),
    EXPIRE_CARDS(1),
    ADD_ROLE(1),
    CHANGE_ROLE(1),
    DELEGATE(1),
    END_DELEGATION(1),
    REPLACE_NODE(3),
    LOCK(2),
    REFRESH(1),
    SCHEDULE(1),
    ADD_DEVICE(1),
    REPLACE_DEVICE(1),
    REMOVE_DEVICE(1),
    CANCEL(1),
    LOSE_DEVICE(1),
    BACK_UP(1),
    RESTORE(1),
    ROLL_BACK(2),
    // Sequences that chance would seldom draw. Half of the lives have one.
    STRAND_LOCK(0),
    STRAND_ALL_LOCKS(0),
    ROLL_BACK_OVER_REFRESH(0),
    LOSE_CUSTODIAN(0),
    REPLACE_BACKED_UP(0),
    STRAND_LOCK_AND_LOSE_DEVICE(0),
    // Never drawn: Plan.withPauses and Plan.withProtections add them.
    PAUSE(0),
    RESUME(0),
    PROTECT(0),
    OVERSTEP(0),
    // The rest need a hostile coordinator.
    COMMIT_TWICE(4),
    WITHHOLD_RECORD(2),
    FORGET_REVOCATION(1);

    private final int weight;

    Event(int weight) {
      this.weight = weight;
    }
  }

  /** What a seed has in store. The choices within each event are drawn when it happens. */
  record Plan(Threshold shape, int version, boolean hostile, boolean faulty, List<Event> events) {
    /** Returns a seed's plan. Most have all protections. */
    static Plan of(long seed) {
      Random random = new Random(World.random(seed, "protections").nextLong());
      return KNOWN.contains(seed) || random.nextInt(BASIC_ONE_IN) == 0
          ? basic(seed)
          : basic(seed).withProtections(random);
    }

    /** Returns a plan whose ring starts with no protection, and mostly with older records. */
    static Plan basic(long seed) {
      Random random = new Random(World.random(seed, "plan").nextLong());
      boolean hostile = random.nextBoolean();
      List<Event> urn = new ArrayList<>();
      for (Event event : Event.values()) {
        if (hostile || event.compareTo(Event.COMMIT_TWICE) < 0) {
          urn.addAll(Collections.nCopies(event.weight, event));
        }
      }
      List<Event> events = new ArrayList<>(random.nextBoolean() ? List.of(Event.LOCK) : List.of());
      while (events.size() < EVENTS) {
        events.add(urn.get(random.nextInt(urn.size())));
      }
      Threshold shape = SHAPES.get(random.nextInt(SHAPES.size()));
      boolean faulty = random.nextInt(4) != 0;
      int version = random.nextBoolean() ? AccessPolicy.RECORD_VERSION : Versions.PROOFS;
      if (random.nextBoolean()) {
        List<Event> rare =
            Stream.of(Event.values())
                .filter(event -> event.weight == 0 && event.compareTo(Event.PAUSE) < 0)
                .toList();
        events.set(1 + random.nextInt(EVENTS - 1), rare.get(random.nextInt(rare.size())));
      }
      // Not a draw, so that the seeds of known faults keep their lives.
      boolean latest = seed % 9 >= 7;
      var plan =
          new Plan(shape, latest ? Versions.DEFAULT_RECORDS : version, hostile, faulty, events);
      return seed % 9 == 7 ? plan.withPauses(random) : plan;
    }

    /**
     * Returns this plan with an early pause, and then a second one and a resumption in any order.
     */
    private Plan withPauses(Random random) {
      List<Event> all = new ArrayList<>(events);
      int first = random.nextInt(EVENTS / 2);
      all.add(first, Event.PAUSE);
      for (Event later : List.of(Event.RESUME, Event.PAUSE)) {
        all.add(first + 1 + random.nextInt(all.size() - first), later);
      }
      return new Plan(shape, Feature.PAUSES.version(), hostile, faulty, all);
    }

    /**
     * Returns this plan with the newest records, all protections, a pause, and an event that needs
     * a backup or outdates it. A limited key signs no CRLs, so it gets forbidden requests instead.
     */
    private Plan withProtections(Random random) {
      List<Event> all = new ArrayList<>(events);
      all.removeAll(List.of(Event.PAUSE, Event.RESUME));
      all.subList(PROTECTED_EVENTS, all.size()).clear();
      Collections.replaceAll(all, Event.REVOKE_CERTIFICATE, Event.OVERSTEP);
      Collections.replaceAll(all, Event.FORGET_REVOCATION, Event.OVERSTEP);
      all.add(1 + random.nextInt(all.size()), random.nextBoolean() ? Event.REFRESH : Event.RESTORE);
      int pause = random.nextInt(all.size());
      all.add(pause, Event.PAUSE);
      all.add(pause + 2 + random.nextInt(all.size() - pause - 1), Event.RESUME);
      all.add(0, Event.PROTECT);
      return new Plan(shape, Versions.RECORDS, hostile, faulty, all);
    }

    /** Returns true if the ring has a locked admin key, a limited key and renewing backups. */
    boolean isProtected() {
      return events.contains(Event.PROTECT);
    }

    KeyType admin() {
      return isProtected() && Sodium.isUsable() ? KeyType.ED25519 : KeyType.RSA;
    }
  }

  /** Everybody who takes part. */
  record Cast(
      Site site,
      Calls calls,
      LifeChecker checker,
      Machines machines,
      DiskCopies copies,
      Renewals renewals,
      Artifacts artifacts,
      People people,
      Requester requester,
      Administrator administrator,
      HostileCoordinator impostor) {
    static Cast of(World world, Founding founding, int version) {
      LifeChecker checker = new LifeChecker(world);
      Site site = new Site(world, Optional.of(checker));
      Calls calls = new Calls(world, site.coordinator);
      Machines machines = new Machines(site, founding, checker);
      DiskCopies copies = new DiskCopies(world, calls, machines, checker);
      Artifacts artifacts = new Artifacts(founding.ring());
      People people = new People(world, calls, machines::ring, checker, artifacts);
      Requester requester = new Requester(site, calls, people, artifacts, machines::ring);
      HostileCoordinator impostor = new HostileCoordinator(site, calls, machines);
      site.network.pass(impostor);
      return new Cast(
          site,
          calls,
          checker,
          machines,
          copies,
          new Renewals(world, machines, copies),
          artifacts,
          people,
          requester,
          new Administrator(site, calls, requester, machines, checker, version),
          impostor);
    }
  }

  private final Scratch caDatabase = Scratch.create();
  private final Plan plan;
  private final World world;
  private final Cast cast;
  private final Staffing staffing;
  private final Examiner examiner;
  private final Operator operator;
  private final Keeping keeping;
  private final Crls crls;
  private final Pausing pausing;
  private final Overstepping overstepping;
  private final Nemesis nemesis;
  private final Random random;

  private Life(long seed, Plan plan, Founding.Types types, @Nullable Consumer<String> reader) {
    Founding founding = Founding.of(plan.shape(), types, plan.version(), plan.isProtected());
    this.plan = plan;
    world = World.of(seed, founding.fixture(), Optional.of(caDatabase.path()), reader);
    cast = Cast.of(world, founding, plan.version());
    staffing = new Staffing(cast, plan.hostile());
    examiner = new Examiner(cast);
    operator = new Operator(cast, examiner, new Commands(cast, staffing));
    keeping = new Keeping(cast, operator);
    crls = new Crls(cast);
    overstepping = new Overstepping(cast);
    pausing = new Pausing(cast, plan.hostile());
    nemesis = new Nemesis(world, cast.site().network, cast.site().nodes, List.of());
    random = world.random("life");
  }

  /**
   * Runs one seed.
   *
   * @param reader receives the trace line by line; may be null
   */
  public static Outcome run(long seed, @Nullable Consumer<String> reader) {
    Plan plan = Plan.of(seed);
    return run(seed, plan, plan.admin(), reader);
  }

  static Outcome run(long seed, Plan plan, KeyType admin, @Nullable Consumer<String> reader) {
    boolean edwards =
        seed % 2 == 1 && Feature.ED25519_AND_SSH.in(plan.version()) && Sodium.isUsable();
    var types = new Founding.Types(admin, edwards ? KeyType.ED25519 : KeyType.RSA);
    return run(seed, plan, types, reader, cast -> {});
  }

  /**
   * Runs a given plan.
   *
   * @param atEnd sees the ring before it is taken down
   */
  static Outcome run(
      long seed,
      Plan plan,
      Founding.Types types,
      @Nullable Consumer<String> reader,
      Consumer<Cast> atEnd) {
    Life life = new Life(seed, plan, types, reader);
    Cast cast = life.cast;
    try {
      life.play();
      atEnd.accept(cast);
      Trace trace = life.world.trace();
      return new Outcome(
          seed, trace.digest(), cast.requester().signatures().size(), trace.broken());
    } finally {
      cast.site().close();
      cast.impostor().close();
      cast.machines().close();
      cast.artifacts().close();
      life.caDatabase.close();
    }
  }

  /** Runs a seed's events in a ring whose admin key is Ed25519. It needs libsodium. */
  public static Outcome runWithoutDealer(long seed, @Nullable Consumer<String> reader) {
    Plan drawn = Plan.of(seed);
    var plan =
        new Plan(
            drawn.shape(),
            Math.max(drawn.version(), Versions.DEFAULT_RECORDS),
            drawn.hostile(),
            drawn.faulty(),
            drawn.events());
    return run(seed, plan, KeyType.ED25519, reader);
  }

  private void play() {
    world.trace().say("life", plan.toString());
    cast.site().start();
    try {
      cast.calls().runFor(WARM_UP);
      keeping.snapshot();
      for (Event event : plan.events()) {
        world.trace().say("life", event.name());
        boolean faulty = plan.faulty() && event != Event.PROTECT;
        nemesis.planTransient(faulty ? random.nextInt(MOST_FAULTS + 1) : 0, FAULTS);
        cast.calls().runFor(Duration.ofMillis(random.nextInt((int) FAULTS.toMillis())));
        happen(event);
        if (!cast.administrator().forfeited().isEmpty()) {
          break; // The other events need both keys.
        }
        pausing.tryToSign();
        examine();
        if (plan.isProtected()) {
          requireLocks();
        }
      }
      finish();
    } catch (Calls.Broken broken) {
      // The trace has the cause.
    }
  }

  /** Signing is costly, so a margin is mostly put to the test when it is 0. */
  private void examine() {
    int margin = Examiner.margin(examiner.examine(), Client.KEY).orElseThrow();
    if (margin == 0 || (margin > 0 && random.nextInt(SIGNING_ONE_IN) == 0)) {
      require(
          () ->
              pausing.isPaused()
                  || cast.requester().sign(cast.requester().document())
                  || Examiner.margin(examiner.examine(), Client.KEY).orElseThrow() < 0,
          () ->
              "has a margin of %d, and cannot sign: %s"
                  .formatted(margin, cast.requester().lastState()));
    }
  }

  /** Requires that no locked share stays open on a disk once the faults have ended (I1). */
  private void requireLocks() {
    for (int tries = 1; !new Truth(cast).exposed().isEmpty(); tries++) {
      if (tries == LAST_TRIES) {
        throw cast.calls()
            .broken("I1", "a locked share", "is outside its lock at " + new Truth(cast).exposed());
      }
      cast.calls().runFor(CALMING);
    }
  }

  private void happen(Event event) {
    switch (event) {
      case SIGN -> cast.requester().sign(cast.requester().document());
      case BATCH -> cast.requester().signBatch();
      case GRANT -> cast.requester().signUnderGrant();
      case REVOKE_CERTIFICATE -> crls.revoke();
      case ADD_PERSON -> staffing.addPerson();
      case REVOKE_PERSON -> staffing.revokePerson();
      case REPLACE_CARDS -> staffing.replaceCards();
      case EXPIRE_CARDS -> staffing.expireCards();
      case ADD_ROLE -> staffing.addRole();
      case CHANGE_ROLE -> staffing.changeRole();
      case DELEGATE -> staffing.delegate();
      case END_DELEGATION -> staffing.endDelegation();
      case REPLACE_NODE -> staffing.replaceNode();
      case LOCK -> keeping.lock();
      case REFRESH -> keeping.refresh();
      case SCHEDULE -> keeping.schedule();
      case ADD_DEVICE -> keeping.addDevice();
      case REPLACE_DEVICE -> keeping.replaceDevice();
      case REMOVE_DEVICE -> keeping.removeDevice();
      case CANCEL -> keeping.cancel();
      case LOSE_DEVICE -> keeping.loseDevice();
      case BACK_UP -> keeping.backUp();
      case RESTORE -> keeping.restore();
      case ROLL_BACK -> keeping.rollBack();
      case STRAND_LOCK -> strand(1, () -> {});
      case STRAND_ALL_LOCKS -> strand(cast.machines().alive().size(), () -> {});
      case STRAND_LOCK_AND_LOSE_DEVICE ->
          strand(1, () -> keeping.lose(cast.machines().alive().get(1)));
      case ROLL_BACK_OVER_REFRESH -> keeping.rollBackOverRefresh();
      case LOSE_CUSTODIAN -> {
        keeping.backUp();
        staffing.revokePerson();
      }
      case REPLACE_BACKED_UP -> {
        keeping.backUp();
        keeping.replaceDevice();
      }
      case PAUSE -> pausing.pause();
      case RESUME -> pausing.resume();
      case PROTECT ->
          require(keeping::protect, () -> "cannot be set up: " + cast.requester().lastState());
      case OVERSTEP -> overstepping.tryAll();
      case COMMIT_TWICE -> commitTwice();
      case WITHHOLD_RECORD -> withholdRecord();
      case FORGET_REVOCATION -> crls.revokeAndForget();
    }
  }

  private void strand(int locks, Runnable meanwhile) {
    keeping.lock(Client.KEY, Custody.Storage.REQUEST);
    staffing.outdateLocks(cast.machines().alive().subList(0, locks), meanwhile);
  }

  private void commitTwice() {
    cast.impostor().stallResharing(true);
    if (keeping.refresh(Client.KEY)) {
      cast.requester().unlock(Client.KEY);
      cast.impostor().commitTwice(Client.KEY);
    }
    cast.impostor().stallResharing(false);
  }

  /** The hostile coordinator has a record signed and keeps it, perhaps until the cards expire. */
  private void withholdRecord() {
    if (!cast.administrator().renew()) {
      return;
    }
    Ring ring = cast.machines().ring();
    Optional<Client.Order> order =
        cast.administrator().draft("changes a title", ring, this::retitle);
    if (order.isEmpty()) {
      return;
    }
    Errand errand = cast.requester().errand(order.get());
    List<String> approvals = cast.people().approveAside(errand);
    cast.impostor().sign(errand, approvals, cast.impostor().holders(RingRecord.SWA));
    cast.administrator().remember(ring.sequence() + 1, order.get());
    if (random.nextBoolean()) {
      staffing.expireCards();
    }
  }

  /** Returns a change that is harmless, and no renewal. */
  private RingChange retitle(Ring ring) {
    AccessPolicy.Person was = ring.policy().person(cast.people().humans().get(0)).orElseThrow();
    var is =
        new AccessPolicy.Person(
            was.name(), "Since record " + ring.sequence(), was.agentClass(), was.enrolment());
    return RingChange.of(ring).policy(policy -> policy.with(is));
  }

  private void finish() {
    if (plan.faulty()) {
      cast.calls().runFor(CALMING);
    }
    nemesis.rest();
    Requester requester = cast.requester();
    require(operator::cureAll, () -> "is not healed by its cures: " + operator.left());
    if (new Truth(cast).isLost(cast.machines().ring().swa())) {
      return;
    }
    require(
        () -> operator.cureAll() && defects().isEmpty(), () -> "is called good, but " + defects());
    // A record that another coordinator had signed shows only once a change has failed.
    require(
        () ->
            operator.cureAll()
                && cast.administrator().changeAlone("changes a title", this::retitle),
        () -> "cannot change its record: " + requester.lastState());
    pausing.tryToSign();
    require(pausing::resume, () -> "cannot end its pauses: " + pausing.left());
    if (!cast.machines().ring().key(Client.KEY).orElseThrow().deleted()) {
      require(
          () -> requester.sign(requester.document()),
          () -> "cannot sign with key " + Client.KEY + ": " + requester.lastState());
      if (plan.isProtected()) {
        overstepping.tryAll();
      }
    }
  }

  private List<String> defects() {
    Truth truth = new Truth(cast);
    return Stream.concat(
            truth.defects().stream(),
            truth.withoutBackup().stream().map(device -> device + " has no usable backup"))
        .toList();
  }

  private void require(BooleanSupplier step, Supplier<String> otherwise) {
    for (int tries = 1; !step.getAsBoolean(); tries++) {
      if (tries == LAST_TRIES) {
        throw cast.calls().broken("I9", "the ring", otherwise.get());
      }
      cast.requester().beCareful();
      cast.calls().sleepUntil(world.now().plus(NEXT_TRY));
    }
  }
}
