package io.countersign.admin.internal.hosts.update;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.session.FakeRing;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.internal.BuildTrial;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choice and order of a machine's restarts. */
class MachineUpdateIT {
  @TempDir private Path home;
  private FakeMachine machine;

  @BeforeEach
  void setUp() throws IOException {
    machine = new FakeMachine(home.resolve("machine"));
  }

  @Test
  void nodesRestartOneAtATimeAndARepetitionRestartsNone() throws Exception {
    FakeNode agents = machine.add("agents-1");
    FakeNode coordinator = machine.add("coordinator-1");
    FakeNode device = machine.add("device-1");

    assertThat(machine.update().values()).containsExactly("restarted", "restarted", "restarted");
    assertThat(List.of(device.stops, agents.stops, coordinator.stops))
        .isEqualTo(List.of(List.of(0L), List.of(45L), List.of(90L)));

    machine.lines.clear();
    assertThat(machine.update().values()).containsExactly("unchanged", "unchanged", "unchanged");
    assertThat(machine.lines).isEmpty();
  }

  @Test
  void onlyForceRestartsANodeBesideOneThatIsTooOld() throws Exception {
    FakeNode device = machine.add("device-1");
    device.tooOld = true;
    machine.live.tooOld.add("device-3");

    assertThatThrownBy(machine::update)
        .hasMessageStartingWith(
            "no node was restarted: device-1, device-3 run a release before 0.8.0")
        .hasMessageContaining("upgrade the ring to 0.8.0 first, or stop all its nodes");
    assertThat(device.stops).isEmpty();
    machine.assertOnFormerBuild(device);

    machine.force();
    machine.assertMoved(device);
  }

  @Test
  void aFailureEndsTheUpdateAndNodesThatMovedStay() throws Exception {
    FakeNode device = machine.add("device-1");
    machine.add("agents-1").onNew = FakeNode.Start.CRASHES;
    FakeNode coordinator = machine.add("coordinator-1");
    FakeNode stopped = machine.add("coordinator-2");
    stopped.end();

    assertThatThrownBy(machine::update).hasMessageStartingWith("agents-1 did not come up");

    machine.assertMoved(device);
    assertThat(coordinator.stops).isEmpty();
    machine.assertOnFormerBuild(stopped);
  }

  @Test
  void theWarningOfALockHasTheWholeCommand() throws Exception {
    Ring ring = FakeMachine.naming(FakeMachine.MADE);
    TestPeople people = new TestPeople(FakeMachine.MADE);
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.take(
        ring, RingChange.of(ring).custody(all -> all.withUnlock("main", Custody.Storage.ARMING)));
    machine = new FakeMachine(home.resolve("locked"), FakeMachine.MADE, ring);
    machine.add("device-1");

    machine.force();

    assertThat(machine.lines).anyMatch(line -> line.endsWith("'countersign key unlock main'"));
  }

  @Test
  void aNodeThatWasLeftOnTrialGoesFirst() throws Exception {
    FakeNode device = machine.add("device-1");
    FakeNode agents = machine.add("agents-2");
    new BuildTrial(agents.choice()).begin(FakeMachine.HASH);
    agents.end();
    machine.ticker.in(10, agents::start);

    machine.update();

    assertThat(machine.lines).contains("restarts, one at a time: agents-2, device-1");
    machine.assertMoved(agents);
    machine.assertMoved(device);
  }

  @Test
  void aStoppedNodeGetsTheBuildAtItsNextStart() throws Exception {
    FakeNode device = machine.add("device-1");
    device.end();

    assertThat(machine.update()).isEqualTo(Map.of("device-1", "not-running"));

    assertThat(device.stops).isEmpty();
    device.start();
    machine.assertMoved(device);
  }

  @Test
  void aNodeThatStartsDuringTheUpdateIsNotReportedAsStopped() throws Exception {
    machine.add("device-1");
    FakeNode late = machine.add("coordinator-1");
    late.end();
    machine.ticker.in(5, late::start);

    assertThatThrownBy(machine::update).hasMessageContaining("coordinator-1 started meanwhile");
    machine.assertOnFormerBuild(late);

    assertThat(machine.update()).containsEntry("coordinator-1", "restarted");
  }

  @Test
  void revokedAndUnknownNodesAreLeftOut() throws Exception {
    machine.live.pass(change -> change.put(FakeRing.party("pulse", Role.HEARTBEAT, "h:3")));
    machine.live.refresh();
    machine.add("pulse");
    machine.live.pass(change -> change.revoke("pulse"));
    Files.createDirectories(machine.folder.node("stranger").path());

    assertThat(machine.update()).isEmpty();
  }

  @Test
  void nothingStopsWhileANodeLacksTheRecord() throws Exception {
    FakeNode device = machine.add("device-1");
    machine.add("coordinator-1").ownRing = FakeMachine.MADE.freshRing();

    assertThatThrownBy(machine::update)
        .hasMessageContaining("coordinator-1 lacks record 1")
        .hasMessageContaining("it runs, so see why in 'countersign status'");

    assertThat(device.stops).isEmpty();
  }

  @Test
  void aRunningNodeGetsTimeToReceiveTheRecord() throws Exception {
    FakeNode coordinator = machine.add("coordinator-1");
    coordinator.ownRing = FakeMachine.MADE.freshRing();
    machine.ticker.in(5, () -> coordinator.ownRing = FakeMachine.RING);

    assertThat(machine.update()).containsEntry("coordinator-1", "restarted");
  }

  @Test
  void aStoppedNodeThatLacksTheRecordIsRefusedAtOnce() throws Exception {
    FakeNode coordinator = machine.add("coordinator-1");
    coordinator.ownRing = FakeMachine.MADE.freshRing();
    coordinator.end();
    long began = machine.ticker.seconds();

    assertThatThrownBy(machine::update).hasMessageContaining("names the build: start it");

    assertThat(machine.ticker.seconds()).isEqualTo(began);
  }

  @Test
  void nothingStopsForAChangedBuild() throws Exception {
    FakeNode device = machine.add("device-1");
    Files.writeString(machine.store.directory(FakeMachine.HASH).resolve("lib/more.jar"), "more");

    assertThatThrownBy(machine::update).hasMessageContaining("give its tarball with --from");

    assertThat(device.stops).isEmpty();
  }

  @Test
  void nothingStopsIfANodeWouldNotStartOnTheBuild() throws Exception {
    FakeNode device = machine.add("device-1");
    FakeNode stopped = machine.add("agents-1");
    stopped.end();
    Path launcher = machine.store.directory(FakeMachine.HASH).resolve("bin/countersign");
    String says = "#!/bin/sh\necho '%s would not start on this build: a reason'\n";
    Files.writeString(launcher, says.formatted("agents-1"));

    assertThatThrownBy(machine::update)
        .hasMessageStartingWith("agents-1 would not start on this build: a reason");
    assertThat(device.stops).isEmpty();
    machine.assertOnFormerBuild(stopped);

    Files.writeString(launcher, says.formatted("stranger"));
    assertThat(machine.update()).containsEntry("device-1", "restarted");
  }

  @Test
  void nothingStopsWithoutConsent() throws Exception {
    FakeNode device = machine.add("device-1");
    Listener declining =
        new Listener() {
          @Override
          public void progress(String line) {}

          @Override
          public boolean confirm(List<String> consequences) {
            return false;
          }
        };

    assertThatThrownBy(() -> machine.update(/* force= */ false, declining))
        .hasMessage(RingUpdater.NOT_CONFIRMED);

    assertThat(device.stops).isEmpty();
  }

  @Test
  void aKeyThatNeedsAllItsDevicesNeedsForce() throws Exception {
    TestRing pair = TestRing.shared(2, 2, 2, 2);
    FakeMachine small = new FakeMachine(home.resolve("small"), pair, FakeMachine.naming(pair));
    FakeNode device = small.add("device-1");
    small.add("coordinator-1");

    assertThatThrownBy(small::update).hasMessageContaining("accept that with --force");
    assertThat(small.ticker.seconds()).isZero();

    small.force();
    small.assertMoved(device);
    assertThat(small.lines)
        .contains(
            "key main needs all its devices, so it cannot sign while device-1 restarts",
            "coordinator-1 is the only coordinator: clients wait while it restarts");
  }

  @Test
  void onlyBuildsThatTheRecordNamesAreKept() throws Exception {
    Software.Build former = Software.Build.running("b".repeat(64));
    machine.live.pass(change ->
        change.policy(policy -> policy.with(Software.of(FakeMachine.BUILD, List.of(former)))));
    Path named = Files.createDirectory(machine.store.directory(former.hash()));
    Path dropped = Files.createDirectory(machine.store.directory("c".repeat(64)));

    machine.update();

    assertThat(named).exists();
    assertThat(dropped).doesNotExist();
  }

  @Test
  void aRecordMustNameABuild() throws Exception {
    FakeMachine early =
        new FakeMachine(home.resolve("early"), FakeMachine.MADE, FakeMachine.MADE.freshRing());

    assertThatThrownBy(early::update).hasMessageContaining("the record names no build");
  }

  @Test
  void itNeedsNodesARequesterAndNoSecondOperator() throws Exception {
    MachineUpdate update =
        new MachineUpdate(
            Optional::empty,
            new UpdateLimits(FakeMachine.SPARE, FakeMachine.START, false),
            Listener.SILENT);
    assertThatThrownBy(() -> update.run(machine.folder, "test"))
        .hasMessageContaining("has no node");

    machine.add("device-1");
    assertThatThrownBy(() -> update.run(machine.folder, "test"))
        .hasMessageContaining("only a requester");

    Files.createDirectories(machine.folder.client());
    Files.createFile(machine.folder.clientConfig());
    try (ProcessLock first =
        ProcessLock.tryAcquire(machine.store.path().resolve("lock")).orElseThrow()) {
      Objects.requireNonNull(first);
      assertThatThrownBy(() -> update.run(machine.folder, "test"))
          .hasMessageContaining("another 'node update' is running");
    }
  }
}
