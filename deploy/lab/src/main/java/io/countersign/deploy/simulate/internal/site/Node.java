package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import io.countersign.deploy.node.Failures;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.simulate.internal.fixture.SeededRandom;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.deploy.simulate.internal.storage.SimulatedLog;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogLimits;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One simulated machine: its clocks, its disk, and a node process that is restarted as the real
 * supervisor would restart it. Once a process is killed, its remaining sends and writes have no
 * effect.
 */
public abstract class Node {
  private static final Duration SUPERVISOR = Duration.ofSeconds(1);
  private static final long SHORT_SEGMENT = 4_000;

  private final World world;
  private final Network network;
  private final String name;
  private final InvariantChecker checker;
  private final SimulatedClock clock;
  private final SimulatedDisk disk;
  private int incarnation;
  private boolean erased;
  private boolean takesRecords;
  private boolean held;
  private boolean retired;
  private Ring ringAtStart;
  private int halts;
  private @Nullable LogEntry pending;
  private @Nullable ActorRef<Object> process;
  private SimulatedDisk.@Nullable Mount mount;

  Node(World world, Network network, String name, InvariantChecker checker) {
    this.world = world;
    this.network = network;
    this.name = name;
    this.checker = checker;
    this.ringAtStart = world.known().ring();
    this.clock = new SimulatedClock(world.timeline());
    this.disk =
        new SimulatedDisk(
            world.timeline(), world.random("disk of " + name), line -> checker.logged(name, line));
  }

  /**
   * Creates the node's behavior for a new process.
   *
   * @throws IOException if its disk prevents it from starting
   */
  abstract Behavior<SealedEnvelope> open(SimulatedDisk.Mount files, Outbox outbox)
      throws IOException;

  /** Writes the files that a node needs before its first start. */
  public void install() {
    try {
      NodeLog.create(new SimulatedLog(name, disk.mount()), owner(), clock, LogLimits.SEGMENT_OCTETS)
          .close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a small log segment size, so that many restarts recover from the state saved at the
   * start of a segment.
   */
  final long segmentBytes() {
    return SHORT_SEGMENT << world.random("segments of " + name).nextInt(4);
  }

  final LogOwner owner() {
    return LogOwners.of(name, world.known().identity(name));
  }

  /** Returns the ring configuration that a process starting now would load. */
  public final Ring ring(SimulatedDisk.Mount files) {
    if (!takesRecords) {
      return ringAtStart;
    }
    Ring own = world.known().ownRing(files.records().values());
    ringAtStart = own.snapshot();
    return own;
  }

  /** Returns the configuration with which the current process started. */
  final Ring ringAtStart() {
    return ringAtStart;
  }

  /** Gives the node a ring of its own instead of the site's. Call it before the first start. */
  public final void startWith(Ring own) {
    ringAtStart = own;
  }

  /** Lets the node apply configuration records from its next start on. */
  public final void takeRecords() {
    takesRecords = true;
  }

  final World world() {
    return world;
  }

  public final String name() {
    return name;
  }

  public final SimulatedClock clock() {
    return clock;
  }

  public final SimulatedDisk disk() {
    return disk;
  }

  /** Returns the number of the current incarnation, counted from 1. */
  public final int incarnation() {
    return incarnation;
  }

  public final boolean isUp() {
    return mount != null && !mount.isEnded();
  }

  public final boolean isErased() {
    return erased;
  }

  final SeededRandom secureRandom() {
    return new SeededRandom(world.random(name + incarnation).nextLong());
  }

  /** Starts the process, unless it is running, erased, retired or being restored. */
  public final void start() {
    if (isUp() || erased || held || retired) {
      return;
    }
    incarnation++;
    int own = incarnation;
    SimulatedDisk.Mount files = disk.mount();
    mount = files;
    Outbox outbox =
        (to, envelope) -> {
          if (!files.isEnded()) {
            network.send(this, to, envelope);
          }
        };
    try {
      logPending(files);
      Behavior<SealedEnvelope> node = open(files, outbox);
      process =
          world
              .actors()
              .systemActorOf(
                  NodeProcess.of(node, cause -> ended(files, cause)),
                  name + "-" + own,
                  Props.empty());
      world.trace().say(name, "starts");
      checker.rollbacks().started(name);
      network.starts(this);
    } catch (IOException | RuntimeException e) {
      ended(files, e);
    }
  }

  /** Has an entry written before the next start, as a command does while the node is down. */
  public final void logAtNextStart(LogEntry entry) {
    pending = entry;
  }

  private void logPending(SimulatedDisk.Mount files) throws IOException {
    if (pending != null) {
      try (NodeLog log =
          NodeLog.open(
              new SimulatedLog(name, files), owner(), clock, segmentBytes(), entry -> {})) {
        log.commit(List.of(pending));
      }
      pending = null;
    }
  }

  /** Handles a process that exited on its own, as the supervisor or an operator would. */
  private void ended(SimulatedDisk.Mount files, Throwable cause) {
    if (files.isEnded()) {
      return;
    }
    files.end();
    NodeExit exit = Failures.exitOf(cause);
    world.trace().say(name, "ends with " + exit + ": " + cause.getMessage());
    switch (exit) {
      case ERASED -> {
        erased = true;
        checker.rollbacks().erased(name);
      }
      case INTEGRITY -> {
        checker.rollbacks().halts(name);
        // The operator tries a plain restart first.
        world.timeline().after(SUPERVISOR, ++halts % 2 == 1 ? this::start : this::acceptRollback);
      }
      case LOG_UNWRITABLE, UNAVAILABLE, REJOIN -> world.timeline().after(SUPERVISOR, this::start);
      default -> world.trace().broken("I8", name, "ended by itself with " + exit + ": " + cause);
    }
  }

  private void acceptRollback() {
    if (isUp()) {
      return;
    }
    try {
      Rollback.accept(new SimulatedLog(name, disk.mount()), owner(), clock, "operator", "restored")
          .ifPresent(accepted -> world.trace().say(name, "has its rollback accepted"));
    } catch (IOException e) {
      world.trace().say(name, "cannot have its rollback accepted yet: " + e.getMessage());
    }
    start();
  }

  /** Powers off the machine, restores its disk from a backup, and starts it after a delay. */
  public final void restore(SimulatedDisk.Backup backup, Duration takes) {
    kill(true);
    world.trace().say(name, "is restored from a copy with " + backup.entries() + " entries");
    disk.restore(backup);
    retired = false;
    checker.restored(name, backup.entries());
    held = true;
    world
        .timeline()
        .after(
            takes,
            () -> {
              held = false;
              start();
            });
  }

  /** Switches the machine off, until a backup is restored in its place. */
  public final void retire() {
    if (!retired) {
      retired = true;
      kill(true);
    }
  }

  public final boolean isRetired() {
    return retired;
  }

  /** Returns true while its disk is being restored. */
  public final boolean isHeld() {
    return held;
  }

  /**
   * Kills the process, if it is running.
   *
   * @param power true to cut the machine's power too
   */
  public final void kill(boolean power) {
    if (mount != null) {
      mount.end();
    }
    if (process != null) {
      process.tell(NodeProcess.Signal.END);
      process = null;
    }
    if (power) {
      disk.loseUnsynced();
      clock.boot();
    }
    world.trace().say(name, power ? "loses power" : "is killed");
  }

  /** Kills the process at the given number of disk operations from now, and restarts it later. */
  public final void killAtDisk(int steps, boolean power, Duration backAfter) {
    killAtDisk(steps, power, backAfter, () -> {});
  }

  /** Does the same, and runs a task as the new process starts. */
  public final void killAtDisk(int steps, boolean power, Duration backAfter, Runnable whenBack) {
    if (mount != null) {
      mount.endAt(
          steps,
          () -> {
            kill(power);
            world
                .timeline()
                .after(
                    backAfter,
                    () -> {
                      start();
                      whenBack.run();
                    });
          });
    }
  }

  /** Cancels a {@link #killAtDisk} that has not struck yet. */
  public final void spare() {
    killAtDisk(0, /* power= */ false, Duration.ZERO);
  }

  /** Delivers an envelope if the process is running. */
  public final void deliver(SealedEnvelope envelope) {
    if (process != null && isUp()) {
      process.tell(envelope);
    }
  }
}
