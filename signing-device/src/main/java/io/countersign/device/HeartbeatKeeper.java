package io.countersign.device;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.Heartbeat;
import io.countersign.protocol.guard.Heartbeat.Change;
import io.countersign.protocol.guard.Heartbeat.Phase;
import io.countersign.protocol.guard.Mark;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers what a guard heard of its heartbeat sources and what follows from it (M27): feeds the
 * {@link Heartbeat}. Thread: the guard's.
 */
final class HeartbeatKeeper {
  /** An absence this long is reported, even where erase-after is longer. */
  private static final Duration LONG_ABSENCE = Duration.ofDays(1);

  /** The judgement by the policy of the ring's record in force. */
  private Heartbeat heartbeat;

  private Heartbeat.State state;

  /**
   * The longest silence since the device was last armed. Late beats can shorten the current one.
   */
  private Duration absence = Duration.ZERO;

  /**
   * @param mark that the device left
   */
  HeartbeatKeeper(Heartbeat heartbeat, Mark mark, Reading now) {
    this.heartbeat = heartbeat;
    this.state = heartbeat.begin(mark, now);
  }

  boolean isArmed() {
    return state.phase() == Phase.ARMED;
  }

  boolean isErased() {
    return state.phase() == Phase.ERASED;
  }

  /** Last counter accepted, by source. */
  Map<String, Long> counters() {
    return state.counters();
  }

  /** Time went by: what has to be done because of it. */
  Optional<Change> tick(Reading now) {
    noteAbsence(now);
    return after(heartbeat.tick(state, now));
  }

  /**
   * An authentic beat came: what has to be done because of it.
   *
   * @throws BeatRefused if it does not count
   */
  Optional<Change> take(Beat beat, Reading now) throws BeatRefused {
    noteAbsence(now);
    try {
      return after(heartbeat.beat(state, beat, now));
    } catch (BeatRefused e) {
      if (e.check().equals("beat:software")) {
        state = heartbeat.heardForOtherSoftware(state, beat, now);
      }
      throw e;
    }
  }

  private void noteAbsence(Reading now) {
    Duration silence = heartbeat.silence(state, now);
    absence = silence.compareTo(absence) > 0 ? silence : absence;
  }

  /** Ends the absence of a device that hears its sources again, and returns it if it was long. */
  Optional<Duration> endAbsence() {
    Duration ended = absence;
    absence = Duration.ZERO;
    boolean isLong =
        ended.compareTo(LONG_ABSENCE) >= 0 || ended.compareTo(heartbeat.policy().eraseAfter()) >= 0;
    return isLong ? Optional.of(ended) : Optional.empty();
  }

  private Optional<Change> after(Heartbeat.Outcome outcome) {
    state = outcome.state();
    return outcome.change();
  }

  /**
   * Judges as the ring's record in force says.
   *
   * @return whether that is another policy than before
   */
  boolean obey(HeartbeatPolicy policy, Reading now) {
    if (policy.equals(heartbeat.policy())) {
      return false;
    }
    state = heartbeat.handedOver(state, now);
    heartbeat = heartbeat.under(policy);
    return true;
  }

  /** The device is erased for another reason than silence. */
  void erased() {
    state = heartbeat.erased(state);
  }

  /** Until when, by the boot clock, the device may act; empty if it may not. */
  Optional<Duration> armedUntil() {
    return heartbeat.armedUntil(state);
  }

  /** When, by the boot clock, enough sources were heard; empty if the device may not act. */
  Optional<Duration> heardAt() {
    return armedUntil().map(end -> end.minus(heartbeat.policy().disarmAfter()));
  }

  /** What the device leaves. */
  Mark mark(Reading now) {
    return heartbeat.mark(state, now);
  }

  /** A guard's record: see {@link GuardRecords}. */
  LogEntry entry(String kind, Reading now) {
    return GuardRecords.entry(kind, heartbeat, state, now);
  }
}
