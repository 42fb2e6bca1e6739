package io.countersign.deploy.drill;

import io.countersign.deploy.drill.Trace.Slot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A device host process with its devices and the faults scheduled for it. Times are milliseconds of
 * the boot clock; 0 means never. Not thread-safe.
 */
final class ScheduledHost implements AutoCloseable {
  private final HostProcess process;
  private final Path clock;
  private final FaultSchedule script;
  private final List<ObservedDevice> subjects;
  private boolean firstDone;
  private boolean secondDone;
  private long paused;
  private long killed;
  private long running;

  /** Wraps a process whose clocks follow the offset file {@code clock}. */
  ScheduledHost(
      HostProcess process, Path clock, FaultSchedule script, List<ObservedDevice> subjects) {
    this.process = process;
    this.clock = clock;
    this.script = script;
    this.subjects = List.copyOf(subjects);
  }

  HostProcess process() {
    return process;
  }

  FaultSchedule script() {
    return script;
  }

  List<ObservedDevice> subjects() {
    return subjects;
  }

  /** Shifts or restores its clocks, if its kind of trial involves clocks. */
  void setClock(boolean away) throws IOException {
    if (script.kind().isFaked()) {
      FakeTime.set(clock, away ? script.seconds() : 0);
    }
  }

  boolean isDone() {
    boolean two = script.kind() == Kind.STOP || script.kind() == Kind.RESTART;
    return firstDone && (secondDone || !two);
  }

  /** Applies the scheduled faults that are due. */
  void act(long lost, long now) throws IOException, InterruptedException {
    if (!firstDone && now >= lost + script.first()) {
      firstDone = true;
      switch (script.kind()) {
        case STOP -> {
          paused = now;
          process.stop();
        }
        case RESTART -> {
          paused = now;
          killed = now;
          process.kill();
        }
        case CLOCK, CLOCKS -> setClock(true);
        case SILENCE -> {}
      }
    }
    if (firstDone && !secondDone && now >= lost + script.second()) {
      secondDone = true;
      if (script.kind() == Kind.STOP) {
        running = now;
        process.wake();
      } else if (script.kind() == Kind.RESTART) {
        process.start();
      }
    }
  }

  /** Returns the trial result of each of its devices. */
  List<Trial> trials(long lost, long gone) {
    List<Trial> trials = new ArrayList<>();
    for (ObservedDevice subject : subjects) {
      long limit = lost + subject.disarmAfter();
      boolean killedArmed =
          killed > 0
              && killed <= limit + Trial.LATE
              && (subject.disarmed() == 0 || subject.disarmed() > killed);
      trials.add(
          Trial.of(
              new Trial.Seen(
                  script + " " + subject,
                  script.kind(),
                  lost,
                  gone,
                  paused,
                  script.kind() == Kind.RESTART ? subject.trace().get(Slot.BEGAN) : running,
                  killedArmed,
                  subject.disarmAfter(),
                  subject.eraseAfter(),
                  subject.acted(),
                  killedArmed ? 0 : subject.disarmed(),
                  subject.erased())));
    }
    return trials;
  }

  @Override
  public void close() {
    process.close();
  }
}
