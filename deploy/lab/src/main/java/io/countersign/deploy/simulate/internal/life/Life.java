package io.countersign.deploy.simulate.internal.life;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.internal.fault.Nemesis;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.deploy.simulate.internal.storage.Scratch;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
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
  private static final int MOST_FAULTS = 2;
  private static final int SIGNING_ONE_IN = 12;
  private static final Duration WARM_UP = Duration.ofSeconds(3);
  private static final Duration FAULTS = Duration.ofSeconds(2);

  /** Long enough for every fault to end by itself. */
  private static final Duration CALMING = Duration.ofSeconds(10);

  private final Scratch caDatabase = Scratch.create();
  private final Plan plan;
  private final World world;
  private final Cast cast;
  private final Examiner examiner;
  private final Operator operator;
  private final Keeping keeping;
  private final Events events;
  private final Pausing pausing;
  private final ForbiddenRequests forbiddenRequests;
  private final Nemesis nemesis;
  private final Random random;

  private Life(long seed, Plan plan, Founding.Types types, @Nullable Consumer<String> reader) {
    Founding founding = Founding.of(plan.shape(), types, plan.version(), plan.isProtected());
    this.plan = plan;
    world = World.of(seed, founding.fixture(), Optional.of(caDatabase.path()), reader);
    cast = Cast.of(world, founding, plan.version());
    Staffing staffing = new Staffing(cast, plan.hostile());
    examiner = new Examiner(cast);
    operator = new Operator(cast, examiner, new Commands(cast, staffing));
    keeping = new Keeping(cast, operator);
    Crls crls = new Crls(cast);
    forbiddenRequests = new ForbiddenRequests(cast);
    pausing = new Pausing(cast, plan.hostile());
    nemesis = new Nemesis(world, cast.site().network, cast.site().nodes, List.of());
    random = world.random("life");
    events =
        new Events(
            cast, staffing, keeping, crls, pausing, forbiddenRequests, plan.faulty(), random);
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
      cast.close();
      life.caDatabase.close();
    }
  }

  /** Runs a seed's events in a ring whose admin key is Ed25519. It needs libsodium. */
  public static Outcome runWithoutDealer(long seed, @Nullable Consumer<String> reader) {
    Plan drawn = Plan.of(seed);
    var plan =
        new Plan(
            drawn.shape(),
            Math.max(drawn.version(), Feature.ED25519_ADMIN_KEY.version()),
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
        events.happen(event);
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
      cast.require(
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
      if (tries == Cast.LAST_TRIES) {
        throw cast.calls()
            .broken("I1", "a locked share", "is outside its lock at " + new Truth(cast).exposed());
      }
      cast.calls().runFor(CALMING);
    }
  }

  private void finish() {
    if (plan.faulty()) {
      cast.calls().runFor(CALMING);
    }
    nemesis.rest();
    Requester requester = cast.requester();
    cast.require(operator::cureAll, () -> "is not healed by its cures: " + operator.left());
    if (new Truth(cast).isLost(cast.machines().ring().swa())) {
      return;
    }
    cast.require(
        () -> operator.cureAll() && defects().isEmpty(), () -> "is called good, but " + defects());
    // A record that another coordinator had signed shows only once a change has failed.
    cast.require(
        () ->
            operator.cureAll()
                && cast.administrator().changeAlone("changes a title", events::retitle),
        () -> "cannot change its record: " + requester.lastState());
    pausing.tryToSign();
    cast.require(pausing::resume, () -> "cannot end its pauses: " + pausing.left());
    if (!cast.machines().ring().key(Client.KEY).orElseThrow().deleted()) {
      cast.require(
          () -> requester.sign(requester.document()),
          () -> "cannot sign with key " + Client.KEY + ": " + requester.lastState());
      if (isUnlockedForEachRequest()) {
        new BatchSigning(cast, /* faulty= */ false).run();
      }
      if (plan.isProtected()) {
        forbiddenRequests.tryAll();
      }
    }
  }

  private boolean isUnlockedForEachRequest() {
    Custody custody = cast.machines().ring().policy().custody();
    return custody.unlock(Client.KEY).equals(Custody.Storage.REQUEST);
  }

  private List<String> defects() {
    Truth truth = new Truth(cast);
    return Stream.concat(
            truth.defects().stream(),
            truth.withoutBackup().stream().map(device -> device + " has no usable backup"))
        .toList();
  }
}
