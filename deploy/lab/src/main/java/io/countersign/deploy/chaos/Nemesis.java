package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Injects faults one after another, cycling through all kinds, into nodes that the {@link
 * FaultBudget} allows. Several instances run concurrently, but only one has the {@link
 * Settings#CHANGES}, which choose and reserve their own victims.
 */
final class Nemesis implements Callable<Boolean> {
  private static final int STEP_MILLIS = 100;
  private static final int PAUSE_MILLIS = 1500;
  private static final Duration BACK = Duration.ofSeconds(60);

  /** A coordinator's time without faults during a change, which could otherwise never finish. */
  private static final Duration RESPITE = Duration.ofSeconds(20);

  private static final String OLD_DISK = "old-disk";

  private final ChaosRing ring;
  private final FaultCatalog faults;
  private final List<String> kinds;
  private final FaultBudget bounds;
  private final HistoryWriter history;
  private final FaultTally tally;
  private final Random random;
  private final Consumer<String> progress;
  private final BooleanSupplier over;
  private final List<String> round = new ArrayList<>();

  /** Creates a nemesis; {@code tally} is shared by all instances. */
  Nemesis(
      ChaosRing ring,
      FaultCatalog faults,
      List<String> kinds,
      FaultBudget bounds,
      HistoryWriter history,
      FaultTally tally,
      Random random,
      Consumer<String> progress,
      BooleanSupplier over) {
    this.ring = ring;
    this.faults = faults;
    this.bounds = bounds;
    this.history = history;
    this.kinds = List.copyOf(kinds);
    this.tally = tally;
    this.random = random;
    this.progress = progress;
    this.over = over;
  }

  @Override
  public Boolean call() throws IOException, InterruptedException {
    while (!over.getAsBoolean()) {
      if (round.isEmpty()) {
        round.addAll(kinds);
        Collections.shuffle(round, random);
      }
      String kind = round.get(0);
      String node = victim(kind);
      if (Settings.CHANGES.contains(kind)) {
        harm(round.remove(0), node);
      } else if (bounds.take(node)) {
        ActiveFault done = harm(round.remove(0), node);
        if (!ring.await(done.victims(), BACK, over) && !over.getAsBoolean()) {
          progress.accept(done.victims() + " not up " + BACK.toSeconds() + " s after " + kind);
        }
        if (ring.coordinators().contains(node)) {
          sleep(RESPITE, () -> !tally.isChanging());
        }
        bounds.free(node);
      }
      TimeUnit.MILLISECONDS.sleep(random.nextInt(PAUSE_MILLIS));
    }
    return true;
  }

  /**
   * Picks a random node. Only devices get an old disk, because a single coordinator's journal has
   * no replica.
   */
  private String victim(String kind) {
    List<String> nodes = new ArrayList<>(ring.folder().nodeNames());
    if (kind.equals(OLD_DISK)) {
      nodes.removeIf(node -> ring.ring().party(node).filter(Nemesis::isDevice).isEmpty());
    }
    return nodes.get(random.nextInt(nodes.size()));
  }

  private static boolean isDevice(Ring.Party party) {
    return party.role() == Role.DEVICE;
  }

  private static void sleep(Duration most, BooleanSupplier early) throws InterruptedException {
    long end = System.nanoTime() + most.toNanos();
    while (System.nanoTime() < end && !early.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
    }
  }

  private ActiveFault harm(String kind, String node) throws IOException, InterruptedException {
    int number = tally.begin(kind);
    long begin = System.currentTimeMillis();
    ActiveFault done = faults.of(kind).begin(node, random);
    try {
      history.add(
          begin,
          "fault",
          Map.of(
              "number", number, "kind", kind, "victims", done.victims(), "detail", done.detail()));
      progress.accept("%d %s: %s, %s".formatted(number, kind, done.victims(), done.detail()));
      sleep(faults.lasts(random), over);
    } finally {
      done.undo().run();
      if (kind.equals(OLD_DISK)) {
        ring.mayHaveForked(node);
      }
      history.add("over", Map.of("number", number));
    }
    tally.end(kind);
    return done;
  }
}
