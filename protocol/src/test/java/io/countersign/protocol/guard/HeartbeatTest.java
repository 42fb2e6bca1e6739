package io.countersign.protocol.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the heartbeat state machine (I5) with 2 of 3 sources, 5 s to disarm and 20 s to erase. */
class HeartbeatTest {
  private static final Octets SOFTWARE = Octets.of(new byte[32]);
  private static final HeartbeatPolicy POLICY =
      new HeartbeatPolicy(
          2, List.of("one", "two", "three"), Duration.ofSeconds(5), Duration.ofSeconds(20));
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  private Heartbeat heart = new Heartbeat(POLICY, SOFTWARE);
  private Reading now = new Reading(Duration.ofHours(1), "boot-1", START);
  private Heartbeat.State state = heart.begin(Mark.of(now, Duration.ZERO, Map.of(), false), now);
  private Octets life = Octets.of(new byte[16]);

  private void pass(Duration time) {
    now = new Reading(now.boot().plus(time), now.bootId(), now.wall().plus(time));
  }

  private Beat beat(String source, long issued) {
    return new Beat(source, Beat.Kind.SIGNED, life, issued, 0, issued, SOFTWARE);
  }

  private Optional<Heartbeat.Change> hear(String source) throws BeatRefused {
    return take(heart.beat(state, beat(source, now.wall().toEpochMilli()), now));
  }

  private Optional<Heartbeat.Change> tick() {
    return take(heart.tick(state, now));
  }

  private Optional<Heartbeat.Change> take(Heartbeat.Outcome outcome) {
    state = outcome.state();
    return outcome.change();
  }

  /** Lets the device run without heartbeats, and returns the last change. */
  private Optional<Heartbeat.Change> run(long millis) {
    Optional<Heartbeat.Change> last = Optional.empty();
    for (long left = millis; left > 0; left -= 500) {
      pass(Duration.ofMillis(Math.min(left, 500)));
      Optional<Heartbeat.Change> change = tick();
      last = change.isPresent() ? change : last;
    }
    return last;
  }

  private void arm() throws BeatRefused {
    hear("one");
    assertThat(hear("two")).contains(Heartbeat.Change.ARM);
  }

  @Test
  void armsWithTheSecondSourceAndNotWithTheSecondBeatOfOne() throws BeatRefused {
    assertThat(hear("one")).isEmpty();
    pass(Duration.ofSeconds(1));
    assertThat(hear("one")).isEmpty();
    assertThat(heart.armedUntil(state)).isEmpty();
    assertThat(hear("three")).contains(Heartbeat.Change.ARM);
    assertThat(heart.armedUntil(state)).contains(now.boot().plusSeconds(5));
  }

  @Test
  void disarmsErasesAndStaysDead() throws BeatRefused {
    arm();
    assertThat(run(4_999)).isEmpty();
    pass(Duration.ofMillis(1));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);
    assertThat(run(14_999)).isEmpty();
    pass(Duration.ofMillis(1));
    assertThat(tick()).contains(Heartbeat.Change.ERASE);
    assertThat(hear("one")).isEmpty();
    assertThat(hear("two")).isEmpty();
    assertThat(state.phase()).isEqualTo(Heartbeat.Phase.ERASED);
    assertThat(heart.begin(heart.mark(state, now), now).phase()).isEqualTo(Heartbeat.Phase.ERASED);
  }

  @Test
  void oneLivingSourceOfTwoNeededDoesNotKeepItArmed() throws BeatRefused {
    arm();
    for (int second = 0; second < 4; second++) {
      pass(Duration.ofSeconds(1));
      assertThat(hear("one")).isEmpty();
    }
    pass(Duration.ofSeconds(1));
    assertThat(hear("one")).contains(Heartbeat.Change.DISARM);
  }

  /**
   * After a policy change, a newly required source starts out not silent, and earlier silence
   * carries over.
   */
  @Test
  void anotherPolicyErasesNobodyWhoHeardWhatHeNeeded() throws BeatRefused {
    arm();
    for (int minute = 0; minute < 60; minute++) {
      pass(Duration.ofSeconds(4));
      hear("one");
      hear("two");
    }
    run(2_000);
    state = heart.handedOver(state, now);
    heart =
        heart.under(
            new HeartbeatPolicy(
                3, POLICY.sources(), Duration.ofSeconds(5), Duration.ofSeconds(20)));
    assertThat(heart.silence(state, now)).isEqualTo(Duration.ofSeconds(2));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);
    assertThat(run(17_999)).isEmpty();
    assertThat(run(1)).contains(Heartbeat.Change.ERASE);
  }

  @Test
  void recoversWhenBeatsReturn() throws BeatRefused {
    arm();
    pass(Duration.ofSeconds(6));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);
    assertThat(hear("one")).isEmpty();
    assertThat(hear("three")).contains(Heartbeat.Change.ARM);
  }

  @Test
  void aBeatDoesNotSaveADeviceThatIsOverALimit() throws BeatRefused {
    arm();
    pass(Duration.ofSeconds(6));
    assertThat(hear("one")).contains(Heartbeat.Change.DISARM);
    run(18_999);
    pass(Duration.ofMillis(1));
    assertThat(hear("two")).contains(Heartbeat.Change.ERASE);
  }

  /** During SIGSTOP or suspend the boot clock runs on while the process sees nothing. */
  @Test
  void aPauseDisarmsAndDoesNotErase() throws BeatRefused {
    arm();
    pass(Duration.ofDays(3));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);
    assertThat(heart.silence(state, now)).isEqualTo(Duration.ofDays(3));
    assertThat(heart.runningSilence(state, now)).isEqualTo(Duration.ofSeconds(1));
    arm();
    assertThat(run(19_999)).contains(Heartbeat.Change.DISARM);
    assertThat(run(1)).contains(Heartbeat.Change.ERASE);
  }

  /** Boot clock, boot id and wall clock of a later start; the mark was written at one hour. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "stopped for three days, PT73H, boot-1, P3D, P3D",
    "switched off for three days, PT1M, boot-2, P3D, P3D",
    "moved to a host with a long uptime, P400D, boot-2, PT5S, PT5S",
    "date years ahead, PT1M, boot-2, P3650D, P3650D",
    "date years behind, PT1M, boot-2, -P3650D, PT0S",
    "snapshot of a virtual machine, PT1H, boot-1, P3D, P3D"
  })
  void timeBetweenTwoProcessesNeverCountsTowardsErasing(
      String event, Duration boot, String bootId, Duration later, Duration absence)
      throws BeatRefused {
    arm();
    run(12_000);
    Mark mark = heart.mark(state, now);
    now = new Reading(boot, bootId, now.wall().plus(later));
    state = heart.begin(mark, now);
    assertThat(state.phase()).isEqualTo(Heartbeat.Phase.DISARMED);
    assertThat(heart.silence(state, now)).isEqualTo(absence.plusSeconds(12));
    state = heart.begin(heart.mark(state, now), now);
    assertThat(run(7_999)).isEmpty();

    Heartbeat.State waiting = state;
    long counter = START.toEpochMilli() + 1;
    take(heart.beat(state, numbered("one", now.wall(), counter), now));
    assertThat(take(heart.beat(state, numbered("two", now.wall(), counter), now)))
        .contains(Heartbeat.Change.ARM);
    assertThat(heart.mark(state, now).off()).isZero();

    state = waiting;
    assertThat(run(1)).as("no restart resets the clock").contains(Heartbeat.Change.ERASE);
  }

  @Test
  void aClockThatIsSetWhileTheDeviceRunsErasesNothing() throws BeatRefused {
    arm();
    for (long days : new long[] {3650, -7300, 3650}) {
      now = new Reading(now.boot(), now.bootId(), now.wall().plus(Duration.ofDays(days)));
      run(2_000);
    }
    assertThat(heart.runningSilence(state, now)).isEqualTo(Duration.ofSeconds(6));
    arm();
  }

  @Test
  void aDeviceThatNeverHeardASourceWasNotAway() {
    Mark fresh = heart.mark(state, now);
    pass(Duration.ofDays(3));
    assertThat(heart.silence(heart.begin(fresh, now), now)).isZero();
  }

  @Test
  void theUptimeOfAnotherHostEndsNoHold() {
    Mark held = heart.mark(state, now).heldFor(Duration.ofHours(1));
    Reading moved = new Reading(Duration.ofDays(400), "boot-2", now.wall().plusSeconds(600));
    assertThat(held.heldAt(moved)).hasMinutes(50);
  }

  @Test
  void neverMeansNever() throws BeatRefused {
    heart =
        heart.under(
            new HeartbeatPolicy(2, POLICY.sources(), POLICY.disarmAfter(), HeartbeatPolicy.NEVER));
    state = heart.begin(Mark.of(now, Duration.ofDays(1000), Map.of(), false), now);
    assertThat(run(1_000)).isEmpty();
    arm();
    assertThat(run(5_000)).contains(Heartbeat.Change.DISARM);
  }

  private Beat forOtherSoftware(String source) {
    long issued = now.wall().toEpochMilli();
    return new Beat(source, Beat.Kind.SIGNED, life, issued, 0, issued, SOFTWARE.sha256());
  }

  @Test
  void sourcesThatExpectOtherSoftwareNeitherArmNorErase() throws BeatRefused {
    arm();
    for (int second = 0; second < 60; second++) {
      run(1_000);
      state = heart.heardForOtherSoftware(state, forOtherSoftware("one"), now);
      state = heart.heardForOtherSoftware(state, forOtherSoftware("two"), now);
    }
    assertThat(state.phase()).isEqualTo(Heartbeat.Phase.DISARMED);
    assertThat(heart.mark(state, now).silence()).isZero();
    arm();
  }

  @Test
  void tooFewOrReplayedBeatsForOtherSoftwareDoNotPutErasingOff() {
    Beat recorded = forOtherSoftware("two");
    for (int second = 0; second < 19; second++) {
      assertThat(run(1_000)).isEmpty();
      state = heart.heardForOtherSoftware(state, forOtherSoftware("one"), now);
      state = heart.heardForOtherSoftware(state, recorded, now);
    }
    assertThat(run(1_000)).contains(Heartbeat.Change.ERASE);
  }

  @Test
  void theEpochOfABeatDoesNotMatter() throws BeatRefused {
    long issued = now.wall().toEpochMilli();
    take(heart.beat(state, new Beat("one", Beat.Kind.SIGNED, life, 1, 1, issued, SOFTWARE), now));
    assertThat(hear("two")).contains(Heartbeat.Change.ARM);
  }

  /** The source's counters keep rising, but its timestamps look like delayed heartbeats. */
  @Test
  void aSourceWhoseClockWasSetBackCountsAgainBeforeAnybodyIsErased() throws BeatRefused {
    long counter = now.wall().toEpochMilli() + 100_000;
    for (String source : List.of("one", "two")) {
      take(heart.beat(state, numbered(source, now.wall().plusSeconds(20), counter), now));
    }
    assertThat(state.phase()).isEqualTo(Heartbeat.Phase.ARMED);
    pass(Duration.ofSeconds(1));
    refused("beat:time", numbered("one", now.wall(), counter + 1));
    pass(Duration.ofSeconds(4));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);

    assertThat(take(heart.beat(state, numbered("one", now.wall(), counter + 2), now))).isEmpty();
    assertThat(take(heart.beat(state, numbered("two", now.wall(), counter + 2), now)))
        .contains(Heartbeat.Change.ARM);
  }

  private Beat numbered(String source, Instant issued, long counter) {
    return new Beat(source, Beat.Kind.SIGNED, life, counter, 0, issued.toEpochMilli(), SOFTWARE);
  }

  @Test
  void aClockThatJumpsDisarmsUntilFreshBeatsAgreeWithIt() throws BeatRefused {
    arm();
    for (long hours : new long[] {3, -3}) {
      Instant right = now.wall();
      now = new Reading(now.boot(), now.bootId(), right.plus(Duration.ofHours(hours)));
      assertThat(tick()).contains(Heartbeat.Change.DISARM);
      Beat honest = beat("one", right.toEpochMilli() + 10);
      assertThatThrownBy(() -> heart.beat(state, honest, now))
          .isInstanceOfSatisfying(
              BeatRefused.class, e -> assertThat(e.check()).isEqualTo("beat:time"));
      now = new Reading(now.boot(), now.bootId(), right.plusMillis(20));
      tick();
      hear("one");
      assertThat(hear("two")).contains(Heartbeat.Change.ARM);
      pass(Duration.ofMillis(50));
    }
  }

  @Test
  void aBeatThatWasHeldBackBuysNoTime() throws BeatRefused {
    arm();
    long issued = now.wall().toEpochMilli();
    Beat one = beat("one", issued + 1);
    Beat two = beat("two", issued + 1);
    pass(Duration.ofMillis(4_500));
    take(heart.beat(state, one, now));
    take(heart.beat(state, two, now));
    pass(Duration.ofMillis(520));
    assertThat(tick()).contains(Heartbeat.Change.DISARM);
    pass(Duration.ofSeconds(4));
    take(heart.beat(state, beat("one", issued + 3), now));
    take(heart.beat(state, beat("two", issued + 3), now));
    assertThat(state.phase()).isEqualTo(Heartbeat.Phase.DISARMED);
    assertThat(heart.silence(state, now)).isEqualTo(Duration.ofMillis(9_017));
  }

  /** Delays all heartbeats of both sources by this much, then stops the sources. */
  private Duration armedAfterTheLast(Duration delay) throws BeatRefused {
    Duration last = now.boot();
    for (int second = 0; second < 30; second++) {
      pass(Duration.ofSeconds(1));
      long issued = now.wall().minus(delay).toEpochMilli();
      take(heart.beat(state, beat("one", issued), now));
      take(heart.beat(state, beat("two", issued), now));
      last = now.boot().minus(delay);
    }
    return heart.armedUntil(state).map(last.negated()::plus).orElse(Duration.ZERO);
  }

  @Test
  void beatsThatAreAllHeldBackFromTheFirstOnBuyAQuarterOfTheLimit() throws BeatRefused {
    assertThat(armedAfterTheLast(Duration.ofSeconds(4))).isEqualTo(Duration.ofMillis(6_250));
  }

  /** A slow clock looks the same, so such heartbeats keep the device from being erased. */
  @Test
  void beatsThatAreAllHeldBackForLongArmNothing() throws BeatRefused {
    assertThat(armedAfterTheLast(Duration.ofSeconds(12))).isZero();
    assertThat(heart.silence(state, now)).isLessThan(POLICY.eraseAfter());
  }

  @Test
  void aFirstBeatThatWasLateIsForgottenWhenTheNextAreNot() throws BeatRefused {
    take(heart.beat(state, beat("one", now.wall().minusSeconds(4).toEpochMilli()), now));
    take(heart.beat(state, beat("two", now.wall().minusSeconds(4).toEpochMilli()), now));
    for (int beats = 0; beats < 5_000; beats++) {
      pass(Duration.ofMillis(100));
      hear("one");
      hear("two");
      assertThat(heart.armedUntil(state)).contains(now.boot().plusSeconds(5));
    }
  }

  /** One delayed heartbeat given to a freshly started device must not block later ones. */
  @Test
  void anOldFirstBeatDoesNotKeepFreshOnesOut() throws BeatRefused {
    Beat old = beat("one", now.wall().minusSeconds(50).toEpochMilli());
    take(heart.beat(state, old, now));
    assertThat(hear("two")).isEmpty();
    assertThat(hear("one")).contains(Heartbeat.Change.ARM);
  }

  @Test
  void refusesWhatIsNotItsOwnOrNotNew() throws BeatRefused {
    arm();
    long issued = now.wall().toEpochMilli();
    refused("beat:replay", beat("one", issued));
    refused("beat:replay", beat("one", issued - 1));
    refused("beat:unasked", beat("four", issued + 1));
    refused(
        "beat:software",
        new Beat("one", Beat.Kind.SIGNED, life, issued + 1, 0, issued + 1, SOFTWARE.sha256()));
    life = SOFTWARE.sha256().sha256();
    life = Octets.of(java.util.Arrays.copyOf(life.toByteArray(), 16));
    refused("beat:time", beat("one", issued + 61_000));
  }

  private void refused(String check, Beat beat) {
    Heartbeat.State before = state;
    assertThatThrownBy(() -> heart.beat(state, beat, now))
        .isInstanceOfSatisfying(BeatRefused.class, e -> assertThat(e.check()).isEqualTo(check));
    assertThat(state).isSameAs(before);
  }

  @Test
  void countersSurviveARestart() throws BeatRefused {
    arm();
    Beat last = beat("one", now.wall().toEpochMilli());
    state = heart.begin(heart.mark(state, now), now);
    refused("beat:replay", last);
  }

  /** An hour at 30 % loss with the default settings (2 of 3, 15 s, one heartbeat a second). */
  @Test
  void thirtyPercentLossForAnHourDisarmsNobody() throws BeatRefused {
    Heartbeat usual =
        new Heartbeat(
            new HeartbeatPolicy(
                2, List.of("one", "two", "three"), Duration.ofSeconds(15), Duration.ofHours(24)),
            SOFTWARE);
    Random random = new Random(20261121);
    Map<Heartbeat.Change, Integer> seen = new HashMap<>();
    Heartbeat.State at = usual.begin(Mark.of(now, Duration.ZERO, Map.of(), false), now);
    for (int second = 0; second < 3600; second++) {
      pass(Duration.ofSeconds(1));
      for (String source : POLICY.sources()) {
        if (random.nextInt(10) >= 3) {
          Heartbeat.Outcome heard = usual.beat(at, beat(source, now.wall().toEpochMilli()), now);
          heard.change().ifPresent(change -> seen.merge(change, 1, Integer::sum));
          at = heard.state();
        }
      }
      Heartbeat.Outcome ticked = usual.tick(at, now);
      ticked.change().ifPresent(change -> seen.merge(change, 1, Integer::sum));
      at = ticked.state();
    }
    assertThat(seen).isEqualTo(Map.of(Heartbeat.Change.ARM, 1));
  }

  @Test
  void policiesThatProtectNothingAreRefused() {
    assertThatThrownBy(() -> policy(3, 5, 20, "a", "b")).hasMessageContaining("need must be 1 to");
    assertThatThrownBy(() -> policy(0, 5, 20, "a", "b")).hasMessageContaining("need must be 1 to");
    assertThatThrownBy(() -> policy(1, 0, 20, "a")).hasMessageContaining("disarm-after");
    assertThatThrownBy(() -> policy(1, 5, 0, "a")).hasMessageContaining("erase-after");
    assertThatThrownBy(() -> policy(1, 5, 5, "a")).hasMessageContaining("must be longer");
    assertThatThrownBy(() -> policy(1, 5, 20, "a", "a")).hasMessageContaining("named twice");
  }

  private static HeartbeatPolicy policy(int need, int disarm, int erase, String... sources) {
    return new HeartbeatPolicy(
        need, List.of(sources), Duration.ofSeconds(disarm), Duration.ofSeconds(erase));
  }
}
