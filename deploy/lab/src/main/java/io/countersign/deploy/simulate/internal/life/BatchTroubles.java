package io.countersign.deploy.simulate.internal.life;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.site.Node;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;

/**
 * Disturbs a slice of a {@link Life} at moments that chance would seldom hit. A second program of
 * the requester asks for one of its entries alone, and a node dies at one of the slice's writes. A
 * restarted coordinator has only its journal, like one that takes over.
 */
final class BatchTroubles {
  /** About the disk steps of a coordinator from accepting a slice to storing its slots. */
  private static final int COORDINATOR_STEPS = 10;

  /** The same for a device, from its vote to its release. */
  private static final int DEVICE_STEPS = 4;

  private static final int MOST_MILLIS_DOWN = 1500;

  /** How often the second program asks while the coordinator is starting or busy. */
  private static final int TRIES = 100;

  /** The longest pause between these tries. */
  private static final Duration MOST_PAUSE = Duration.ofMillis(1);

  private final Cast cast;
  private final Timeline timeline;
  private final ListedBatch batch;
  private final Random random;
  private final int rivalSlot;
  private final boolean racesFromStart;
  private final Optional<Node> victim;
  private boolean struck;
  private boolean over;

  /**
   * @param faulty true if a node may be killed
   */
  BatchTroubles(Cast cast, ListedBatch batch, List<Integer> slots, boolean faulty, Random random) {
    this.cast = cast;
    this.timeline = cast.site().world.timeline();
    this.batch = batch;
    this.random = random;
    this.rivalSlot = slots.get(random.nextInt(slots.size()));
    this.racesFromStart = random.nextInt(3) == 0;
    List<? extends Node> devices = cast.machines().alive();
    Node node =
        random.nextInt(3) == 0
            ? devices.get(random.nextInt(devices.size()))
            : cast.site().coordinator;
    this.victim = Optional.of(node).filter(_ -> faulty);
  }

  /** Called just before each submission of the slice. Either request may then be the first. */
  void submitting() {
    if (racesFromStart) {
      askAlone(1);
    }
  }

  /** Called whenever the coordinator says that it has accepted the slice. */
  void accepted() {
    if (struck || over) {
      return;
    }
    struck = true;
    askAlone(1);
    victim.ifPresent(node ->
        node.killAtDisk(
            1 + random.nextInt(node == cast.site().coordinator ? COORDINATOR_STEPS : DEVICE_STEPS),
            random.nextBoolean(),
            Duration.ofMillis(random.nextInt(MOST_MILLIS_DOWN)),
            () -> askAlone(TRIES)));
  }

  /** Ends the troubles, so that no later event meets them. */
  void end() {
    over = true;
    if (struck) {
      victim.ifPresent(Node::spare);
    }
  }

  /** Asks again soon, and so at every stage of the coordinator's recovery. */
  private void askAlone(int tries) {
    Runnable again =
        () -> {
          if (tries > 1) {
            timeline.after(random.nextLong(MOST_PAUSE.toNanos()), () -> askAlone(tries - 1));
          }
        };
    if (cast.site().coordinator.api().isEmpty()) {
      again.run();
      return;
    }
    Errand entry = batch.entry(rivalSlot);
    cast.calls()
        .send(
            Requester.submission(batch.errand(), entry, OptionalInt.of(rivalSlot)),
            reply -> {
              if (reply instanceof CoordinatorCommand.Busy) {
                again.run();
              } else if (reply instanceof CoordinatorCommand.Accepted) {
                cast.site().world.trace().say(entry.name(), "is accepted alone");
              }
            });
  }
}
