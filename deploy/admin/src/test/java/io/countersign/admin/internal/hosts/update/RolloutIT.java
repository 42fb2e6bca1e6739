package io.countersign.admin.internal.hosts.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.session.FakeRing;
import io.countersign.admin.internal.session.FakeTicker;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.local.internal.BuildTrial;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The restart of one node. The ring has nine, so the turn of device-1 begins at second 90 of every
 * 135, and that of coordinator-1 at second 45.
 */
class RolloutIT {
  private FakeMachine machine;
  private FakeTicker ticker;
  private FakeRing live;

  @BeforeEach
  void setUp(@TempDir Path home) throws IOException {
    machine = new FakeMachine(home);
    ticker = machine.ticker;
    live = machine.live;
  }

  @Test
  void aNodeStopsOnceInItsTurnAndMustStayUpForAWhile() throws Exception {
    FakeNode device = machine.add("device-1");

    machine.update();

    assertThat(device.stops).containsExactly(90L);
    assertThat(ticker.seconds()).isEqualTo(95);
    assertThat(machine.lines)
        .containsOnlyOnce("device-1: waiting, because it is not this machine's turn");
    machine.assertMoved(device);
  }

  @Test
  void aRingThatWouldDropBelowItsThresholdKeepsTheNode() throws Exception {
    FakeNode device = machine.add("device-1");
    live.states.put("device-2", "down");

    assertThatThrownBy(machine::update)
        .hasMessageContainingAll("cannot spare device-1", "could not sign without it");

    assertThat(ticker.seconds()).isEqualTo(FakeMachine.SPARE.toSeconds());
    assertThat(device.stops).isEmpty();
    machine.assertOnFormerBuild(device);
  }

  @Test
  void aDeviceThatAnotherMachineStopsMeanwhileIsAwaited() throws Exception {
    FakeNode device = machine.add("device-1");
    ticker.in(80, () -> live.states.put("device-2", "down"));
    ticker.in(170, () -> live.states.remove("device-2"));

    machine.update();

    assertThat(device.stops).containsExactly(225L);
  }

  @Test
  void forceInterruptsSigningButStillWaitsForTheTurn() throws Exception {
    FakeNode device = machine.add("device-1");
    live.states.put("device-2", "down");

    machine.force();

    assertThat(device.stops).containsExactly(90L);
  }

  @Test
  void aSlowAnswerFromATurnThatHasEndedDoesNotCount() throws Exception {
    FakeNode device = machine.add("device-1");
    ticker.in(90, () -> live.delay = Duration.ofSeconds(16));

    machine.update();

    assertThat(device.stops).containsExactly(225L);
  }

  @Test
  void turnsFollowARecordThatAddsANodeDuringTheWait() throws Exception {
    FakeNode device = machine.add("device-1");
    ticker.in(
        10, () -> live.pass(change -> change.put(FakeRing.party("beat", Role.HEARTBEAT, "h:3"))));

    machine.update();

    // A machine that starts now gives second 90 to coordinator-3.
    assertThat(device.stops).containsExactly(105L);
  }

  @Test
  void aNodeThatIsRevokedDuringTheWaitIsLeftAlone() throws Exception {
    live.pass(change -> change.put(FakeRing.party("pulse", Role.HEARTBEAT, "h:3")));
    live.refresh();
    FakeNode source = machine.add("pulse");
    ticker.in(10, () -> live.pass(change -> change.revoke("pulse")));

    assertThatThrownBy(machine::update).hasMessageContaining("revokes pulse");

    assertThat(source.stops).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0,''", "503,''", "200,its log is damaged"})
  void withoutAServingCoordinatorNothingStops(int http, String halted) throws Exception {
    FakeNode device = machine.add("device-1");
    live.http = http;
    live.halted = halted;

    assertThatThrownBy(machine::update).hasMessageContaining("no coordinator serves");

    assertThat(device.stops).isEmpty();
  }

  @Test
  void aRefusedRequesterIsNotRetried() throws Exception {
    machine.add("device-1");
    live.http = 403;

    assertThatThrownBy(machine::force).isInstanceOf(ApiException.class);

    assertThat(ticker.seconds()).isZero();
  }

  @Test
  void aCoordinatorStopsOnlyWhileTheOthersAreAMajority() throws Exception {
    FakeNode coordinator = machine.add("coordinator-1");
    live.states.put("coordinator-3", "down");
    ticker.in(60, () -> live.states.remove("coordinator-3"));

    machine.update();

    assertThat(machine.lines).anyMatch(line -> line.contains("only 1 of the other 2"));
    assertThat(coordinator.stops).containsExactly(180L);
  }

  @ParameterizedTest
  @CsvSource({"joining", "behind", "unready"})
  void aMemberOfAGroupStopsOnlyOnceTheOthersHaveCaughtUp(String state) throws Exception {
    FakeNode coordinator = machine.add("coordinator-1");
    live.hasGroup = true;
    live.members.put("coordinator-3", state);
    ticker.in(60, () -> live.members.remove("coordinator-3"));

    machine.update();

    assertThat(coordinator.stops).containsExactly(180L);
  }

  @Test
  void theServingCoordinatorRestartsAfterTheStandbys() throws Exception {
    machine.add("coordinator-1");
    machine.add("coordinator-2");
    machine.add("coordinator-3");
    live.serving = "coordinator-2";

    machine.update();

    assertThat(machine.lines.stream().filter(line -> line.endsWith(": is back")))
        .containsExactly(
            "coordinator-1: is back", "coordinator-3: is back", "coordinator-2: is back");
  }

  @ParameterizedTest
  @CsvSource({
    "device-1, NEVER, no supervisor or systemd unit has started it",
    "device-1, CRASHES, its process ended 3 times",
    "device-1, UNHEARD, device device-1 is down",
    "device-1, DISARMED, device device-1 is not armed",
    "device-1, IGNORES_CHOICE, started another build",
    "agents-1, UNHEARD, approver agent-1-1 is down",
    "coordinator-1, UNHEARD, it does not answer"
  })
  void aNodeThatDoesNotComeBackReturnsToItsFormerBuild(
      String name, FakeNode.Start start, String why) throws Exception {
    FakeNode node = machine.add(name);
    node.onNew = start;

    assertThatThrownBy(machine::update)
        .hasMessageContainingAll(why, "It runs the former build again");

    machine.assertOnFormerBuild(node);
    assertThat(live.states).isEmpty();
  }

  @Test
  void aNodeThatFailsOnBothBuildsIsReportedAsNotBack() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.CRASHES;
    device.onFormer = FakeNode.Start.UNHEARD;

    assertThatThrownBy(machine::update)
        .hasMessageContaining("NOT BACK on the former build either: device device-1 is down");
  }

  @Test
  void aProcessThatStartsTooLateIsNotBlamedOnTheSupervisor() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.NEVER;
    ticker.in(
        118,
        () -> {
          device.onNew = FakeNode.Start.WORKS;
          device.start();
        });

    assertThatThrownBy(machine::update).hasMessageContaining("its process had only just started");
  }

  @Test
  void aNodeMayEndTwiceWhileItRejoins() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.CRASHES;
    ticker.in(96, () -> device.onNew = FakeNode.Start.WORKS);

    machine.update();

    machine.assertMoved(device);
  }

  @Test
  void aDeviceThatWasDisarmedNeedNotArm() throws Exception {
    FakeNode device = machine.add("device-1");
    live.states.put("device-1", "no-shares");
    device.onNew = FakeNode.Start.DISARMED;

    machine.update();

    machine.assertMoved(device);
  }

  /** Returns a source whose device disarms after a minute. Its turn begins at second 135. */
  private FakeNode source() throws IOException {
    live.pass(change ->
        change
            .put(FakeRing.party("vault", Role.DEVICE, "h:1"))
            .put(FakeRing.party("vault-server", Role.MESSAGE_SERVER, "h:2"))
            .put(FakeRing.party("pulse", Role.HEARTBEAT, "h:3"))
            .guard(
                new GuardPolicy(
                    "vault", List.of("pulse"), 1, 60_000, 600_000, List.of(), 0, 0, 0, false)));
    live.refresh();
    return machine.add("pulse");
  }

  @Test
  void aSourceThatRunsButIsNotHeardIsUndoneUnlessForced() throws Exception {
    FakeNode source = source();
    ticker.in(195, () -> live.states.put("vault", "no-shares"));

    assertThatThrownBy(machine::update).hasMessageContaining("none of the devices that it guards");
    machine.assertOnFormerBuild(source);

    machine.force();
    machine.assertMoved(source);
  }

  @Test
  void aSourceMustLogItsStart() throws Exception {
    source().onNew = FakeNode.Start.UNHEARD;

    assertThatThrownBy(machine::force).hasMessageContaining("it has not logged its start");
  }

  @Test
  void aCrashAfterTheChoiceIsContinuedWithTheStop() throws Exception {
    FakeNode device = machine.add("device-1");
    new BuildTrial(device.choice()).begin(FakeMachine.HASH);

    machine.update();

    assertThat(device.stops).containsExactly(90L);
    machine.assertMoved(device);
  }

  @ParameterizedTest
  @CsvSource({"NEVER", "WORKS"})
  void aCrashAfterTheStopIsContinuedWithoutASecondStop(FakeNode.Start meanwhile) throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = meanwhile;
    ticker.interruptIn(92);
    assertThatThrownBy(machine::update).isInstanceOf(InterruptedException.class);
    assertThat(device.choice().isOnTrial()).isTrue();
    device.onNew = FakeNode.Start.WORKS;
    ticker.in(5, device::start);

    machine.update();

    assertThat(device.stops).hasSize(1);
    machine.assertMoved(device);
  }

  @Test
  void aCrashDuringTheTrialKeepsTheWayBack() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.UNHEARD;
    ticker.interruptIn(100);
    assertThatThrownBy(machine::update).isInstanceOf(InterruptedException.class);

    assertThatThrownBy(machine::update).hasMessageContaining("It runs the former build again");

    machine.assertOnFormerBuild(device);
  }

  @Test
  void aCrashDuringTheWayBackDoesNotPassTheFailedBuild() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.UNHEARD;
    ticker.interruptIn(100);
    assertThatThrownBy(machine::update).isInstanceOf(InterruptedException.class);
    new BuildTrial(device.choice()).undo();

    assertThatThrownBy(machine::update).hasMessageContaining("It runs the former build again");

    machine.assertOnFormerBuild(device);
  }

  @Test
  void aProcessThatStartedJustBeforeTheUndoIsStoppedToo() throws Exception {
    FakeNode device = machine.add("device-1");
    device.onNew = FakeNode.Start.UNHEARD;
    ticker.in(121, () -> device.start(FakeMachine.HASH));

    assertThatThrownBy(machine::update).hasMessageContaining("It runs the former build again");

    assertThat(device.stops).hasSize(3);
    machine.assertOnFormerBuild(device);
  }

  @Test
  void anUnfinishedTrialOfAnotherBuildIsReplaced() throws Exception {
    FakeNode device = machine.add("device-1");
    new BuildTrial(device.choice()).begin("b".repeat(64));
    device.end();

    machine.update();

    machine.assertMoved(device);
  }
}
