package io.countersign.protocol.guard;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A pure state machine that arms, disarms or erases a device based on heartbeats and time (I5).
 *
 * <pre>
 *   state     event                                  next      action
 *   DISARMED  heartbeat; k sources are now fresh     ARMED     ARM
 *   ARMED     heartbeat                              ARMED     the deadline is extended
 *   ARMED     silence reaches disarm-after           DISARMED  DISARM
 *   ARMED     boot and wall clocks diverge           DISARMED  DISARM, until k fresh heartbeats
 *   any       running silence reaches erase-after    ERASED    ERASE, unless that is "never"
 *   ERASED    anything                               ERASED    none
 *   any       stale heartbeat                        same      {@link BeatRefused}
 * </pre>
 *
 * <p>A device starts DISARMED. Silence is measured from when the k-th most recent source
 * <em>issued</em> its heartbeat (see {@link HeardSource}), so delaying a heartbeat gains no time.
 * All silence counts towards disarming. Only <em>running silence</em> counts towards erasing: the
 * part during which the device ran and could have heard a heartbeat. The {@link Mark} carries it
 * across restarts. Call {@link #tick} at least once a second; a longer gap is treated as a stopped
 * process or a suspended machine.
 */
public final class Heartbeat {
  /** Maximum running time counted for the gap between two inputs. */
  private static final Duration LONGEST_STEP = Duration.ofSeconds(1);

  /** Maximum divergence of the boot and wall clocks between two inputs. */
  private static final Duration SKEW = Duration.ofSeconds(2);

  private final HeartbeatPolicy policy;
  private final Octets software;

  /** The device's state: only an armed device signs. */
  public enum Phase {
    DISARMED,
    ARMED,
    ERASED
  }

  /** An action that the caller must carry out. */
  public enum Change {
    ARM,
    DISARM,
    ERASE
  }

  /**
   * The complete, immutable state of the machine.
   *
   * @param carried silence accumulated before {@code base}
   * @param base the time from which silence adds to {@code carried}, until k sources are heard
   * @param last the time of the last input
   * @param heard timing state by source
   * @param counters the last accepted counter by source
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

  /** The state after an input, and the resulting action. */
  public record Outcome(State state, Optional<Change> change) {}

  /**
   * @param software SHA-256 of the software that the device runs
   */
  public Heartbeat(HeartbeatPolicy policy, Octets software) {
    this.policy = policy;
    this.software = software;
  }

  public HeartbeatPolicy policy() {
    return policy;
  }

  /** Returns the SHA-256 of the software that the device runs. */
  public Octets software() {
    return software;
  }

  /** Returns a machine with another policy. Convert the state with {@link #handedOver} first. */
  public Heartbeat under(HeartbeatPolicy other) {
    return new Heartbeat(other, software);
  }

  /**
   * Converts the state for a change of policy. The silence so far carries over, and newly required
   * sources count as silent only from now.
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

  /**
   * Returns the initial state from a saved mark. Downtime counts only if a source was ever heard.
   */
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

  /** Returns the time between two process runs. Uptime is ignored across boots or hosts. */
  private static Duration between(Reading earlier, Reading now) {
    Duration byWall = Reading.notNegative(Duration.between(earlier.wall(), now.wall()));
    return now.bootId().equals(earlier.bootId()) ? longer(byWall, now.since(earlier)) : byWall;
  }

  /** Returns the state to save for the device's next start. */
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

  /**
   * Returns the state of a device that was erased for a reason other than silence, such as an
   * alarm.
   */
  public State erased(State state) {
    return state.in(Phase.ERASED);
  }

  /** Returns how long too few sources have been heard, including downtime. */
  public Duration silence(State state, Reading now) {
    Duration sinceBegin = state.carried().plus(now.since(state.base()));
    return latest(state)
        .map(at -> Reading.notNegative(now.boot().minus(at)))
        .filter(silence -> silence.compareTo(sinceBegin) < 0)
        .orElse(sinceBegin);
  }

  /** Returns the part of the {@link #silence} that counts towards erasing. */
  public Duration runningSilence(State state, Reading now) {
    Duration paused = Reading.notNegative(now.since(state.last()).minus(LONGEST_STEP));
    return Reading.notNegative(silence(state, now).minus(state.away().excused()).minus(paused));
  }

  /**
   * Returns the boot-clock time of each source's last heartbeat. For a source not heard yet, it is
   * the time from which the machine listens.
   */
  public Map<String, Duration> lastHeard(State state) {
    Map<String, Duration> times = new TreeMap<>();
    for (String source : policy.sources()) {
      HeardSource heard = state.heard().get(source);
      times.put(source, heard == null ? state.base().boot() : heard.at());
    }
    return times;
  }

  /** Returns the boot-clock time until which the device is armed, or empty if it is not armed. */
  public Optional<Duration> armedUntil(State state) {
    return state.phase() == Phase.ARMED
        ? latest(state).map(at -> at.plus(policy.disarmAfter()))
        : Optional.empty();
  }

  /** Advances time, and disarms or erases if a limit is reached. */
  public Outcome tick(State state, Reading now) {
    if (state.phase() == Phase.ERASED) {
      return new Outcome(state, Optional.empty());
    }
    State advanced = advanced(state, now);
    boolean jumped = advanced.heard().isEmpty() && !state.heard().isEmpty();
    if (policy.erases() && runningSilence(advanced, now).compareTo(policy.eraseAfter()) >= 0) {
      return new Outcome(advanced.in(Phase.ERASED), Optional.of(Change.ERASE));
    }
    if (advanced.phase() == Phase.ARMED && (jumped || !isFresh(advanced, now))) {
      return new Outcome(advanced.in(Phase.DISARMED), Optional.of(Change.DISARM));
    }
    return new Outcome(advanced, Optional.empty());
  }

  /**
   * Handles an authenticated heartbeat. Limits are checked first, so a late heartbeat never rescues
   * a device that is already past one.
   *
   * @throws BeatRefused {@code beat:unasked}, {@code beat:software}, {@code beat:replay} or {@code
   *     beat:time}; the state is unchanged
   */
  public Outcome beat(State state, Beat beat, Reading now) throws BeatRefused {
    Outcome ticked = tick(state, now);
    if (ticked.change().isPresent() || ticked.state().phase() == Phase.ERASED) {
      return ticked;
    }
    State advanced = ticked.state();
    requireExpected(beat, advanced);
    HeardSource heard = placed(advanced.heard().get(beat.source()), beat, now);
    Map<String, HeardSource> all = new HashMap<>(advanced.heard());
    all.put(beat.source(), heard);
    State placed =
        new State(
            advanced.phase(),
            advanced.carried(),
            advanced.base(),
            now,
            all,
            counted(advanced, beat),
            advanced.away());
    State next = shortened(placed, runningSilence(advanced, now), now);
    if (next.phase() == Phase.DISARMED && isFresh(next, now)) {
      return new Outcome(next.in(Phase.ARMED), Optional.of(Change.ARM));
    }
    return new Outcome(next, Optional.empty());
  }

  /**
   * Handles an authentic heartbeat that was refused with {@code beat:software}. It never arms the
   * device, but shows that the source is alive, so a device upgraded before its sources were told
   * is not erased.
   */
  public State heardForOtherSoftware(State state, Beat beat, Reading now) {
    if (!beat.isOfSameTime(now)) {
      return state;
    }
    Map<String, Duration> issued = new HashMap<>(state.away().otherSoftware());
    issued.merge(
        beat.source(), now.boot().minus(Reading.notNegative(beat.age(now))), Heartbeat::longer);
    // Only tick may advance the time of the last input, because it reports clock jumps.
    return shortened(
        state.with(new TimeOff(state.away().excused(), issued)),
        runningSilence(state, state.last()),
        state.last());
  }

  /**
   * Sets the running silence to its previous value or the time since k sources were alive,
   * whichever is less.
   */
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

  private void requireExpected(Beat beat, State state) throws BeatRefused {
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

  /**
   * Advances the time of the last input. Forgets all sources if the boot and wall clocks diverged,
   * as after a pause or a clock change.
   */
  private State advanced(State state, Reading now) {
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

  /** Returns true if k sources issued heartbeats within {@code disarm-after}. */
  private boolean isFresh(State state, Reading now) {
    return latest(state)
        .filter(at -> now.boot().minus(at).compareTo(policy.disarmAfter()) < 0)
        .isPresent();
  }

  /** Returns the issue time of the k-th most recent source's last heartbeat. */
  private Optional<Duration> latest(State state) {
    return kthLatest(issued(state));
  }

  /** Returns the issue time of each source's last accepted heartbeat, in a mutable map. */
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
