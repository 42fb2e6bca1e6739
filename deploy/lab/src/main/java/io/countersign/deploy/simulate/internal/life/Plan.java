package io.countersign.deploy.simulate.internal.life;

import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The script of a {@link Life}, a simulated history of a ring, as drawn from a seed. The choices
 * within each event are drawn when it happens.
 *
 * <p>The ring starts as 2-of-3, 2-of-4 or 3-of-4, with three people. The seed draws about seven
 * events: signatures, and changes of people, cards, delegations, locks and devices, including
 * losses and restores. Most lives have faults, and odd seeds may have an Ed25519 document key. In
 * half of them, a hostile coordinator presents outdated approvals, asks for two commits, withholds
 * records and tries to undo revocations.
 *
 * <p>Three lives in four are <em>protected</em>. They have the newest records, and all of these
 * together:
 *
 * <ul>
 *   <li>The admin key has {@code unlock = request}. It has no dealer, unless libsodium is missing.
 *       The seed may lock the document key too.
 *   <li>The document key signs only as {@code sshsig} in one namespace, with {@code compare =
 *       always}. People compare real files. Both coordinators also ask for another format, another
 *       namespace, disguised bytes, and a file that differs from the people's copy.
 *   <li>Each device has a renewing backup, whose new file replaces the last. At least one event is
 *       a refresh or a restore.
 *   <li>Somebody pauses signing, and people resume it after one or more other events.
 *   <li>Half of them end with two or three troubles, none of which is cured before the next begins.
 *       The possible troubles are a person who leaves, a pause, an unfinished refresh, and a lost
 *       or restored device.
 * </ul>
 *
 * <p>The other lives are <em>basic</em>. They start with no protection and records of version 3 to
 * 6, and also sign CRLs and under grants. They run several times as fast, because they open fewer
 * locks. The seeds of known faults keep their basic lives, and planted bugs are sought in basic
 * lives. {@code LifePlanTest} checks the mix and those seeds.
 *
 * @param shape the threshold and the number of devices at the start
 * @param version the version of the configuration records
 * @param hostile true if a hostile coordinator takes part
 * @param faulty true if faults are injected
 */
record Plan(Threshold shape, int version, boolean hostile, boolean faulty, List<Event> events) {
  private static final int EVENTS = 7;

  /** Fewer than {@link #EVENTS}, because opening locks makes each record costly. */
  private static final int PROTECTED_EVENTS = 4;

  private static final int BASIC_ONE_IN = 4;

  /**
   * The thresholds at the start. Both releases could make a ring that half of its devices can use.
   */
  private static final List<Threshold> SHAPES =
      List.of(new Threshold(2, 3), new Threshold(2, 3), new Threshold(2, 4), new Threshold(3, 4));

  /** The seeds that tests replay for a bug that they once showed. They keep their basic plans. */
  private static final Set<Long> REGRESSION_SEEDS =
      Set.of(7L, 18L, 28L, 50L, 70L, 96L, 182L, 976L, 1569L, 600170L, 820043L);

  /** Returns a seed's plan. Most have all protections. */
  static Plan of(long seed) {
    Random random = new Random(World.random(seed, "protections").nextLong());
    return REGRESSION_SEEDS.contains(seed) || random.nextInt(BASIC_ONE_IN) == 0
        ? basic(seed)
        : basic(seed).withProtections(random);
  }

  /** Returns a plan whose ring starts with no protection, and mostly with older records. */
  static Plan basic(long seed) {
    Random random = new Random(World.random(seed, "plan").nextLong());
    boolean hostile = random.nextBoolean();
    List<Event> weighted = new ArrayList<>();
    for (Event event : Event.values()) {
      if (hostile || event.compareTo(Event.COMMIT_TWICE) < 0) {
        weighted.addAll(Collections.nCopies(event.weight, event));
      }
    }
    List<Event> events = new ArrayList<>(random.nextBoolean() ? List.of(Event.LOCK) : List.of());
    while (events.size() < EVENTS) {
      events.add(weighted.get(random.nextInt(weighted.size())));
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
        new Plan(
            shape, latest ? Feature.DIRECT_UPGRADE.version() : version, hostile, faulty, events);
    return seed % 9 == 7 ? plan.withPauses(random) : plan;
  }

  /** Returns this plan with an early pause, and then a second one and a resumption in any order. */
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
   * Returns this plan with the newest records, all protections, a pause, and an event that needs a
   * backup or outdates it. A limited key signs no CRLs, so it gets forbidden requests instead.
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
    if (random.nextBoolean()) {
      all.add(Event.SEVERAL_TROUBLES);
    }
    return new Plan(shape, Versions.RECORDS, hostile, faulty, all);
  }

  /** Returns true if the ring has a locked admin key, a limited key and renewing backups. */
  boolean isProtected() {
    return events.contains(Event.PROTECT);
  }

  /** Returns the type of the ring's admin key. */
  KeyType admin() {
    return isProtected() && Sodium.isUsable() ? RecommendedRing.ADMIN_TYPE : KeyType.RSA;
  }
}
