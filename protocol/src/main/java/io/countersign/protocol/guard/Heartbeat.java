package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a device may act (M27, I5): a pure state machine over beats and time.
 *
 * <pre>
 *   DISARMED  beat, now k sources fresh              ARMED     ARM
 *   ARMED     beat                                   ARMED     the limit moves on
 *   ARMED     silence reaches disarm-after           DISARMED  DISARM
 *   ARMED     boot and wall clock went apart         DISARMED  DISARM; k fresh beats arm it again
 *   any       running silence reaches erase-after    ERASED    ERASE, unless that is "never"
 *   ERASED    anything                               ERASED    nothing
 *   any       beat that is not fresh                 same      {@link BeatRefused}
 * </pre>
 *
 * <p>A device begins DISARMED. Silence is counted from when the k-th last source <em>issued</em>
 * its beat, so a beat that was held back buys no time: {@link HeardSource} says when that was. All
 * silence counts towards disarming. Only <em>running silence</em> counts towards erasing: the part
 * during which the device ran and could have heard a beat. The {@link Mark} carries it across
 * restarts. The caller must call {@link #tick} at least once a second, because a longer gap is
 * taken for a stopped process or a suspended machine.
 */
public final class Heartbeat {
  /** The most running time that one gap between two inputs counts for. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(1);

  /** Boot and wall clock may go apart by so much between two looks. */
  private static final Duration SKEW = Duration.ofSeconds(2);

  private final HeartbeatPolicy policy;
  private final Octets software;

  /** What the device may do. */
  public enum Phase {
    DISARMED,
    ARMED,
    ERASED
  }

  /** What has to be done. */
  public enum Change {
    ARM,
    DISARM,
    ERASE
  }

  /**
   * All that is known. Immutable.
   *
   * @param carried silence up to {@code base}
   * @param base since when {@code carried} grows, until k sources were heard
   * @param last when it was looked last
   * @param heard by source
   * @param counters last counter accepted, by source
   * @param away the part of the silence up to {@code last} that does not count towards erasing
   */
  public record State(
      Phase phase,
      Duration carried,
      Reading base,
      Reading last,
      Map<String, HeardSource> heard,
      Map<String, Long> counters,
      TimeOff away) {
    public State {
      heard = Map.copyOf(heard);
      counters = Map.copyOf(counters);
    }

    State in(Phase next) {
      return new State(next, carried, base, last, heard, counters, away);
    }

    State with(TimeOff next) {
      return new State(phase, carried, base, last, heard, counters, next);
    }
  }

  /** The state after an input, and what has to be done because of it. */
  public record Outcome(State state, Optional<Change> change) {}

  /**
   * @param software SHA-256 of what the device runs
   */
  public Heartbeat(HeartbeatPolicy policy, Octets software) {
    this.policy = policy;
    this.software = software;
  }

  /**
   * The same as {@link #Heartbeat(HeartbeatPolicy, Octets)}.
   *
   * @param epoch ignored: heartbeats do not depend on the epoch of any key
   */
  public Heartbeat(HeartbeatPolicy policy, long epoch, Octets software) {
    this(policy, software);
  }

  public HeartbeatPolicy policy() {
    return policy;
  }

  /** The same judgement by another policy, from a state that was {@link #handedOver}. */
  public Heartbeat under(HeartbeatPolicy other) {
    return new Heartbeat(other, software);
  }

  /**
   * The state as another policy takes it over: the silence so far goes on, and what this one did
   * not need to hear is no silence yet.
   */
  public State handedOver(State state, Reading now) {
    return new State(
        state.phase(),
        silence(state, now),
        now,
        state.last(),
        state.heard(),
        state.counters(),
        state.away());
  }

  /** How a device begins that left this mark. One that never heard a source was not away. */
  public State begin(Mark mark, Reading now) {
    Duration stopped = mark.counters().isEmpty() ? Duration.ZERO : between(mark.at(), now);
    Duration excused = mark.off().plus(stopped);
    return new State(
        mark.erased() ? Phase.ERASED : Phase.DISARMED,
        mark.silence().plus(excused),
        now,
        now,
        Map.of(),
        mark.counters(),
        new TimeOff(excused, Map.of()));
  }

  /** The time between two processes. The uptime of another boot or host says nothing about it. */
  private static Duration between(Reading earlier, Reading now) {
    Duration byWall = Reading.notNegative(Duration.between(earlier.wall(), now.wall()));
    return now.bootId().equals(earlier.bootId()) ? longer(byWall, now.since(earlier)) : byWall;
  }

  /**
   * Returns false.
   *
   * @deprecated time switched off never erases a device, so there is nothing to confirm
   */
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public boolean isInDoubt(State state, Reading now) {
    return false;
  }

  /** The mark that the device saves for its next start. */
  public Mark mark(State state, Reading now) {
    Duration running = runningSilence(state, now);
    return new Mark(
        now,
        running,
        state.counters(),
        state.phase() == Phase.ERASED,
        Duration.ZERO,
        silence(state, now).minus(running),
        false);
  }

  /** The state of a device that is erased for another reason than silence (M29). */
  public State erased(State state) {
    return state.in(Phase.ERASED);
  }

  /** How long too few sources have been heard, whether the device ran or not. */
  public Duration silence(State state, Reading now) {
    Duration sinceBegin = state.carried().plus(now.since(state.base()));
    return latest(state)
        .map(at -> Reading.notNegative(now.boot().minus(at)))
        .filter(silence -> silence.compareTo(sinceBegin) < 0)
        .orElse(sinceBegin);
  }

  /** The part of the {@link #silence} that counts towards erasing. */
  public Duration runningSilence(State state, Reading now) {
    Duration paused = Reading.notNegative(now.since(state.last()).minus(LONGEST_STEP));
    return Reading.notNegative(silence(state, now).minus(state.away().excused()).minus(paused));
  }

  /** Until when, by the boot clock, the device may act; empty if it may not. */
  public Optional<Duration> armedUntil(State state) {
    return state.phase() == Phase.ARMED
        ? latest(state).map(at -> at.plus(policy.disarmAfter()))
        : Optional.empty();
  }

  /** Time went by. */
  public Outcome tick(State state, Reading now) {
    if (state.phase() == Phase.ERASED) {
      return new Outcome(state, Optional.empty());
    }
    State looked = looked(state, now);
    boolean jumped = looked.heard().isEmpty() && !state.heard().isEmpty();
    if (policy.erases() && runningSilence(looked, now).compareTo(policy.eraseAfter()) >= 0) {
      return new Outcome(looked.in(Phase.ERASED), Optional.of(Change.ERASE));
    }
    if (looked.phase() == Phase.ARMED && (jumped || !isFresh(looked, now))) {
      return new Outcome(looked.in(Phase.DISARMED), Optional.of(Change.DISARM));
    }
    return new Outcome(looked, Optional.empty());
  }

  /**
   * An authentic beat came. Time is looked at first, so a beat never saves a device that is over
   * its limit already.
   *
   * @throws BeatRefused {@code beat:unasked}, {@code beat:software}, {@code beat:replay} or {@code
   *     beat:time}; the state stays as it was
   */
  public Outcome beat(State state, Beat beat, Reading now) throws BeatRefused {
    Outcome ticked = tick(state, now);
    if (ticked.change().isPresent() || ticked.state().phase() == Phase.ERASED) {
      return ticked;
    }
    State looked = ticked.state();
    requireOurs(beat, looked);
    HeardSource heard = placed(looked.heard().get(beat.source()), beat, now);
    Map<String, HeardSource> all = new HashMap<>(looked.heard());
    all.put(beat.source(), heard);
    State placed =
        new State(
            looked.phase(),
            looked.carried(),
            looked.base(),
            now,
            all,
            counted(looked, beat),
            looked.away());
    State next = shortened(placed, runningSilence(looked, now), now);
    if (next.phase() == Phase.DISARMED && isFresh(next, now)) {
      return new Outcome(next.in(Phase.ARMED), Optional.of(Change.ARM));
    }
    return new Outcome(next, Optional.empty());
  }

  /**
   * The state after an authentic beat that was refused with {@code beat:software}. Such a beat
   * never arms. But it shows that its source is there, so a device that was upgraded before its
   * sources were told is not erased for that.
   */
  public State heardForOtherSoftware(State state, Beat beat, Reading now) {
    if (!beat.isOfSameTime(now)) {
      return state;
    }
    Map<String, Duration> issued = new HashMap<>(state.away().otherSoftware());
    issued.merge(
        beat.source(), now.boot().minus(Reading.notNegative(beat.age(now))), Heartbeat::longer);
    // Only tick may move the last look on, since it reports a jump of the clocks.
    return shortened(
        state.with(new TimeOff(state.away().excused(), issued)),
        runningSilence(state, state.last()),
        state.last());
  }

  /** Sets the running silence to what it was, or to the time since k sources were there. */
  private State shortened(State state, Duration before, Reading now) {
    Map<String, Duration> issued = issued(state);
    state
        .away()
        .otherSoftware()
        .forEach((source, at) -> issued.merge(source, at, Heartbeat::longer));
    Duration running =
        kthLatest(issued)
            .map(at -> Reading.notNegative(now.boot().minus(at)))
            .filter(since -> since.compareTo(before) < 0)
            .orElse(before);
    return state.with(
        state.away().excusing(Reading.notNegative(silence(state, now).minus(running))));
  }

  private static Duration longer(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  private static Map<String, Long> counted(State state, Beat beat) {
    Map<String, Long> counters = new HashMap<>(state.counters());
    counters.put(beat.source(), beat.counter());
    return counters;
  }

  private void requireOurs(Beat beat, State state) throws BeatRefused {
    if (!policy.sources().contains(beat.source())) {
      throw new BeatRefused("beat:unasked", beat.source() + " is not one of " + policy.sources());
    }
    if (!beat.software().equals(software)) {
      throw new BeatRefused(
          "beat:software",
          beat.source() + " expects software " + beat.software() + ", this is " + software);
    }
    long last = state.counters().getOrDefault(beat.source(), Long.MIN_VALUE);
    if (beat.counter() <= last) {
      throw new BeatRefused(
          "beat:replay", "counter " + beat.counter() + " of " + beat.source() + ", had " + last);
    }
  }

  private HeardSource placed(@Nullable HeardSource before, Beat beat, Reading now)
      throws BeatRefused {
    return before == null
        ? HeardSource.first(beat, now, policy.disarmAfter())
        : before.next(beat, now, policy.disarmAfter());
  }

  /** Forgets whom it heard if the clocks went apart: a machine that was paused or set. */
  private State looked(State state, Reading now) {
    Duration boot = now.boot().minus(state.last().boot());
    Duration wall = Duration.between(state.last().wall(), now.wall());
    boolean apart = wall.minus(boot).abs().compareTo(SKEW) > 0;
    TimeOff away = state.away().excusing(silence(state, now).minus(runningSilence(state, now)));
    if (!apart) {
      return new State(
          state.phase(), state.carried(), state.base(), now, state.heard(), state.counters(), away);
    }
    return new State(
        state.phase(), silence(state, now), now, now, Map.of(), state.counters(), away);
  }

  /** Whether k sources issued beats within {@code disarm-after}. */
  private boolean isFresh(State state, Reading now) {
    return latest(state)
        .filter(at -> now.boot().minus(at).compareTo(policy.disarmAfter()) < 0)
        .isPresent();
  }

  /** When the k-th last source issued its beat. */
  private Optional<Duration> latest(State state) {
    return kthLatest(issued(state));
  }

  /** When each source issued its last accepted beat, in a map that the caller may change. */
  private static Map<String, Duration> issued(State state) {
    Map<String, Duration> issued = new HashMap<>();
    state.heard().forEach((source, heard) -> issued.put(source, heard.at()));
    return issued;
  }

  private Optional<Duration> kthLatest(Map<String, Duration> issued) {
    return policy.sources().stream()
        .flatMap(source -> Optional.ofNullable(issued.get(source)).stream())
        .sorted(Comparator.reverseOrder())
        .skip(policy.need() - 1)
        .findFirst();
  }
}
