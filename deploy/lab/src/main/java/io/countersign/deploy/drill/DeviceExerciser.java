package io.countersign.deploy.drill;

import io.countersign.deploy.drill.Trace.Slot;
import io.countersign.device.GuardDrill;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continuously exercises devices under their guards. One thread polls each device's gate every few
 * milliseconds; another computes partial signatures on each device in turn. Work in progress when
 * the process is paused continues on resume, as requests queued in a socket would.
 */
final class DeviceExerciser {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceExerciser.class);
  private static final Duration ASK = Duration.ofMillis(10);
  private static final Duration ACT = Duration.ofMillis(50);

  private final List<ExercisedDevice> all = new CopyOnWriteArrayList<>();
  private final Supplier<Duration> clock;

  /** The state kept for one device. */
  private static final class ExercisedDevice {
    private final GuardDrill drill;
    private final Trace trace;
    private boolean may;
    private boolean empty;

    private ExercisedDevice(GuardDrill drill, Trace trace) {
      this.drill = drill;
      this.trace = trace;
    }
  }

  private DeviceExerciser(Supplier<Duration> clock) {
    this.clock = clock;
  }

  /** Starts both threads; {@code clock} is the boot clock. */
  static DeviceExerciser start(Supplier<Duration> clock) {
    DeviceExerciser acting = new DeviceExerciser(clock);
    thread("ask", ASK, () -> acting.all.forEach(acting::ask));
    thread("act", ACT, acting::actOnce);
    return acting;
  }

  private static void thread(String name, Duration pause, Runnable task) {
    DaemonThreads.start(
        name,
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            task.run();
            LockSupport.parkNanos(pause.toNanos());
          }
        });
  }

  void add(GuardDrill drill, Trace trace) {
    all.add(new ExercisedDevice(drill, trace));
  }

  private void ask(ExercisedDevice one) {
    Optional<Duration> asked = one.drill.ask();
    asked.ifPresent(at -> one.trace.set(Slot.ASKED, at));
    if (asked.isPresent() != one.may) {
      one.may = asked.isPresent();
      one.trace.count(one.may ? Slot.OPENED : Slot.SHUT);
    }
    boolean empty = one.drill.isEmpty();
    if (empty != one.empty) {
      one.empty = empty;
      one.trace.set(Slot.EMPTIED, empty ? clock.get() : Duration.ZERO);
    }
  }

  private int next;

  /** Computes one partial signature on the next device. Called only by the signing thread. */
  private void actOnce() {
    if (all.isEmpty()) {
      return;
    }
    ExercisedDevice one = all.get(next++ % all.size());
    try {
      one.drill
          .act()
          .ifPresent(at -> {
            one.trace.set(Slot.ACTED, at);
            one.trace.count(Slot.ACTS);
          });
    } catch (IllegalStateException e) {
      LOG.error("a partial signature failed", e);
      one.trace.count(Slot.FAULTS);
    }
  }
}
