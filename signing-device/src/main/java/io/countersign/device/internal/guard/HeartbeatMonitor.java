package io.countersign.device.internal.guard;

import io.countersign.device.internal.log.EventWriter;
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
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the state of a guard's {@link Heartbeat} state machine, and feeds it heartbeats and ticks.
 * Confined to the guard actor.
 */
public final class HeartbeatMonitor {
  /** An absence this long is reported, even where erase-after is longer. */
  private static final Duration LONG_ABSENCE = Duration.ofDays(1);

  /** The state machine for the current policy. */
  private Heartbeat heartbeat;

  private Heartbeat.State state;

  /**
   * The longest silence since the device was last armed. Late heartbeats can shorten the current
   * one.
   */
  private Duration absence = Duration.ZERO;

  /** The boot-clock time of each source's last heartbeat for the software that the device runs. */
  private final Map<String, Duration> expected = new HashMap<>();

  /** True once a heartbeat for other software has counted as a sign of life. */
  private boolean heardOthers;

  /**
   * @param mark the state saved by the previous incarnation
   */
  public HeartbeatMonitor(Heartbeat heartbeat, Mark mark, Reading now) {
    this.heartbeat = heartbeat;
    this.state = heartbeat.begin(mark, now);
  }

  public boolean isArmed() {
    return state.phase() == Phase.ARMED;
  }

  public boolean isErased() {
    return state.phase() == Phase.ERASED;
  }

  /** Returns the last accepted counter of each source. */
  public Map<String, Long> counters() {
    return state.counters();
  }

  /** Advances the time, and returns the resulting state change, if any. */
  public Optional<Change> tick(Reading now) {
    noteAbsence(now);
    return after(heartbeat.tick(state, now));
  }

  /**
   * Processes an authenticated heartbeat, and returns the resulting state change, if any.
   *
   * @throws BeatRefused if the heartbeat is rejected
   */
  public Optional<Change> take(Beat beat, Reading now) throws BeatRefused {
    noteAbsence(now);
    try {
      Optional<Change> change = after(heartbeat.beat(state, beat, now));
      // A limit that is reached first leaves the heartbeat unchecked.
      if (change.filter(made -> made != Change.ARM).isEmpty()) {
        expected.put(beat.source(), now.boot());
      }
      return change;
    } catch (BeatRefused e) {
      if (e.check().equals("beat:software")) {
        state = heartbeat.heardForOtherSoftware(state, beat, now);
      }
      throw e;
    }
  }

  /** Returns true if a heartbeat expects the software that the device runs. */
  public boolean isForOwnBuild(Beat beat) {
    return beat.software().equals(heartbeat.software());
  }

  /**
   * Processes a heartbeat for another build, in a ring whose record names builds. It ends the
   * silence like any other, so that a build never causes erasing, but does not count for {@link
   * #isExpected}.
   *
   * @throws BeatRefused if the heartbeat is rejected for another reason
   */
  public Optional<Change> takeForOtherBuild(Beat beat, Reading now) throws BeatRefused {
    noteAbsence(now);
    Beat alive =
        new Beat(
            beat.source(),
            beat.kind(),
            beat.life(),
            beat.counter(),
            beat.epoch(),
            beat.issued(),
            heartbeat.software());
    Optional<Change> change = after(heartbeat.beat(state, alive, now));
    heardOthers = true;
    return change;
  }

  /** Returns false if the sources that keep the device armed are too few to expect its build. */
  public boolean isExpected(Duration now) {
    return now.compareTo(expectedUntil()) < 0;
  }

  /** Returns the boot-clock time until which enough sources expect the device's build. */
  public Duration expectedUntil() {
    if (!heardOthers) {
      return GuardGate.FOR_EVER;
    }
    HeartbeatPolicy policy = heartbeat.policy();
    return policy.sources().stream()
        .flatMap(source -> Optional.ofNullable(expected.get(source)).stream())
        .sorted(Comparator.reverseOrder())
        .skip(policy.need() - 1)
        .findFirst()
        .map(at -> at.plus(policy.disarmAfter()))
        .orElse(Duration.ZERO);
  }

  private void noteAbsence(Reading now) {
    Duration silence = heartbeat.silence(state, now);
    absence = silence.compareTo(absence) > 0 ? silence : absence;
  }

  /** Ends the absence of a device that hears its sources again, and returns it if it was long. */
  public Optional<Duration> endAbsence() {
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
   * Applies a heartbeat policy.
   *
   * @return true if it differs from the previous one
   */
  public boolean apply(HeartbeatPolicy policy, Reading now) {
    if (policy.equals(heartbeat.policy())) {
      return false;
    }
    state = heartbeat.handedOver(state, now);
    heartbeat = heartbeat.under(policy);
    return true;
  }

  /** Marks the device as erased for a reason other than heartbeat loss. */
  public void erased() {
    state = heartbeat.erased(state);
  }

  /** Returns the boot-clock time until which the device may act; empty unless it is armed. */
  public Optional<Duration> armedUntil() {
    return heartbeat.armedUntil(state);
  }

  /** Returns the boot-clock time at which enough sources were heard; empty unless armed. */
  public Optional<Duration> heardAt() {
    return armedUntil().map(end -> end.minus(heartbeat.policy().disarmAfter()));
  }

  /** Returns {@link Heartbeat#lastHeard}. */
  public Map<String, Duration> lastHeard() {
    return heartbeat.lastHeard(state);
  }

  /** Returns the state to save for the next incarnation. */
  public Mark mark(Reading now) {
    return heartbeat.mark(state, now);
  }

  /** Builds the log entry for arming, disarming or erasure, with the silence and the policy. */
  public LogEntry entry(String kind, Reading now) {
    Duration silence =
        kind.equals(EventWriter.ERASED)
            ? heartbeat.runningSilence(state, now)
            : heartbeat.silence(state, now);
    return LogEntry.of(
        kind,
        Map.of(
            "silenceMillis",
            silence.toMillis(),
            "need",
            heartbeat.policy().need(),
            "sources",
            heartbeat.policy().sources()));
  }
}
