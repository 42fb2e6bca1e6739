package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.Coordinator;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorLog;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.EmbeddedDirectory;
import io.countersign.coordinator.Scheduling;
import io.countersign.coordinator.journal.JournalStore;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.deploy.simulate.internal.storage.SimulatedJournal;
import io.countersign.deploy.simulate.internal.storage.SimulatedLog;
import io.countersign.deploy.simulate.internal.storage.SimulatedRecords;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The simulated coordinator. It has the usual limits, with pauses short enough to end within a run.
 */
public final class CoordinatorNode extends Node {
  private static final CoordinatorLimits LIMITS =
      new CoordinatorLimits(
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(5),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5),
          Duration.ofSeconds(3),
          Duration.ofSeconds(8),
          Duration.ofMillis(500),
          Duration.ofSeconds(5),
          Duration.ofMillis(250),
          64,
          32,
          100,
          1024 * 1024,
          4,
          64,
          64,
          Scheduling.PLAIN);

  private @Nullable ActorRef<CoordinatorCommand> coordinator;

  private @Nullable JournalStore journalStore;

  private @Nullable Ring applied;

  CoordinatorNode(World world, Network network, String name, InvariantChecker checker) {
    super(world, network, name, checker);
  }

  /** Makes the next start use this journal instead of the one on the simulated disk. */
  public void keepJournalIn(JournalStore store) {
    journalStore = store;
  }

  @Override
  public Behavior<SealedEnvelope> open(SimulatedDisk.Mount files, Outbox outbox)
      throws IOException {
    coordinator = null;
    FixtureRing known = world().known();
    Ring ring = ring(files);
    applied = ring;
    SyncedJournal journal = SyncedJournal.get(world().actors());
    journal.openAgain(journalStore == null ? new SimulatedJournal(files) : journalStore, clock());
    CoordinatorLog log =
        CoordinatorLog.open(
            new SimulatedLog(name(), files), name(), ring, known.identity(name())::sign, clock());
    CoordinatorSetup setup =
        new CoordinatorSetup(
            name(),
            ring,
            known.identity(name())::sign,
            known.agreement(name()),
            outbox,
            clock(),
            secureRandom(),
            new EmbeddedDirectory(journal.file(), clock()),
            log,
            LIMITS,
            new SimulatedRecords(files),
            false);
    return Behaviors.setup(context -> {
      ActorRef<CoordinatorCommand> started =
          context.spawn(Coordinator.create(setup), "coordinator");
      context.watch(started);
      coordinator = started;
      return Behaviors.receive(SealedEnvelope.class)
          .onAnyMessage(envelope -> {
            started.tell(new CoordinatorCommand.FromNetwork(envelope));
            return Behaviors.same();
          })
          .onSignal(
              ChildFailed.class,
              failed -> {
                throw new IllegalStateException("the coordinator failed", failed.cause());
              })
          .build();
    });
  }

  /** Returns true if the coordinator is up and would show this record to an administrator. */
  public boolean hasApplied(long sequence) {
    return isUp() && applied != null && applied.sequence() >= sequence;
  }

  /** Returns the actor that clients talk to, if the coordinator is up. */
  public Optional<ActorRef<CoordinatorCommand>> api() {
    return isUp() ? Optional.ofNullable(coordinator) : Optional.empty();
  }
}
