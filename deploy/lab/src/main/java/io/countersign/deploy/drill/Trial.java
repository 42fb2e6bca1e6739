package io.countersign.deploy.drill;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of one device losing its heartbeats, in milliseconds. If its process was not running
 * at a limit, lateness counts from when it ran again. The erase limit is extended by the time it
 * was not running.
 *
 * @param acted the time of its last action minus the disarm limit; negative is before the limit
 * @param disarmed the time of disarming minus the limit; empty if it was killed first or never
 *     disarmed
 * @param erased the time of erasure minus the limit; empty if it was never erased
 * @param faults one sentence for each violation; empty if the trial passed
 */
record Trial(
    Kind kind, long acted, Optional<Long> disarmed, Optional<Long> erased, List<String> faults) {
  /** The most by which disarming or erasure may be late. */
  static final long LATE = 1000;

  /**
   * The most by which erasure may be early. Silence counts from the last heartbeat, which was sent
   * shortly before its source was killed.
   */
  static final long EARLY = -1000;

  /** The precision with which a guard can tell when its process was paused or killed. */
  static final long PAUSE_SLACK = 1000;

  /** Allows for clock resolution, and for a source outliving its kill signal by a moment. */
  static final long ACT_SLACK = 100;

  Trial {
    faults = List.copyOf(faults);
  }

  /**
   * The observations of one device. Times are by the boot clock; 0 means never.
   *
   * @param lost the time at which killing its sources began
   * @param gone the time at which they had all exited
   * @param paused the time at which its process was paused or killed
   * @param running the time at which its process ran again
   * @param killedArmed true if its process was killed before it disarmed
   */
  record Seen(
      String name,
      Kind kind,
      long lost,
      long gone,
      long paused,
      long running,
      boolean killedArmed,
      long disarmAfter,
      long eraseAfter,
      long acted,
      long disarmed,
      long erased) {}

  /** Checks the observations against the device's limits. */
  static Trial of(Seen seen) {
    List<String> faults = new ArrayList<>();
    long limit = seen.lost() + seen.disarmAfter();
    long acted = seen.acted() - limit;
    if (acted > seen.gone() - seen.lost() + ACT_SLACK) {
      faults.add(seen.name() + " could act " + acted + " ms past disarm-after");
    }
    Optional<Long> disarmed = Optional.empty();
    if (seen.disarmed() > 0) {
      long late = seen.disarmed() - due(limit, seen.disarmed(), seen.running());
      disarmed = Optional.of(late);
      if (late > LATE) {
        faults.add(seen.name() + " was disarmed " + late + " ms past disarm-after");
      }
    } else if (!seen.killedArmed()) {
      faults.add(seen.name() + " was never disarmed");
    }
    Optional<Long> erased = Optional.empty();
    if (seen.erased() > 0) {
      long eraseLimit = seen.lost() + seen.eraseAfter();
      boolean interrupted =
          seen.paused() > 0 && seen.running() >= seen.paused() && seen.erased() >= seen.running();
      long stopped = interrupted ? seen.running() - seen.paused() : 0;
      long slack = interrupted ? PAUSE_SLACK : 0;
      long late = seen.erased() - due(eraseLimit + stopped, seen.erased(), seen.running());
      erased = Optional.of(late);
      if (late > LATE + slack) {
        faults.add(seen.name() + " was erased " + late + " ms past erase-after");
      }
      long early = seen.erased() - stopped - eraseLimit;
      if (early < EARLY - slack) {
        faults.add(seen.name() + " was erased " + -early + " ms before erase-after");
      }
    } else {
      faults.add(seen.name() + " was never erased");
    }
    return new Trial(seen.kind(), acted, disarmed, erased, faults);
  }

  /**
   * Returns the time from which lateness counts: the limit, or the time the process ran again if
   * that is later and precedes the event.
   */
  private static long due(long limit, long happened, long running) {
    return happened >= running ? Math.max(limit, running) : limit;
  }
}
