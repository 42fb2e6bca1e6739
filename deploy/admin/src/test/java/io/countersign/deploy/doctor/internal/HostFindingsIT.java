package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.ConfigFile;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.admin.internal.hosts.ring.LocalFindings;
import io.countersign.admin.internal.hosts.site.UnitReport;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFindingsIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String RUNS =
      "ActiveState=active\nSubState=running\nUnitFileState=enabled\nNRestarts=0\nStatusText=in the cluster\n";
  private static final String OFF = "ActiveState=inactive\nSubState=dead\nUnitFileState=disabled\n";

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();
  private final Map<String, String> units =
      new TreeMap<>(Map.of("@fra", RUNS, "@fra-pulse", RUNS, "-serve@acme", OFF));

  @BeforeEach
  void installASite() throws IOException {
    List<Plan.Seat> seats = Site.parse("fra", "203.0.113.7", false).withApprovers().seats();
    Octets request =
        new JoiningDevice(
                home, "fra", seats.get(0).address(), seats.get(0).door(), "", FirstToken.NONE)
            .request(Optional.empty(), seats.subList(1, seats.size()));
    RingChange change = RingChange.of(ring);
    DeviceRequest.decode(request.toByteArray()).nodes().forEach(node -> change.put(node.party()));
    change.guard(
        GuardPolicy.of(
            "fra",
            new HeartbeatPolicy(
                1, List.of("fra-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER)));
    Welcome welcome =
        new Welcome(
            1,
            Welcome.TYPE,
            List.of(MADE.text(), new TestPeople(MADE).take(ring, change)),
            Map.of(),
            Map.of());
    Path file = Files.write(home.resolve("fra.welcome"), welcome.encoded().toByteArray());
    new Installation(file, ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(home, Listener.SILENT);
    for (String node : folder().nodeNames()) {
      new SystemPlace(home, "any").expose(ring.name(), node);
    }
    listen("tcp", "00000000:1BBC");
    listen("udp", "00000000:1BBE");
  }

  private RingFolder folder() {
    return RingFolder.of(home, ring.name());
  }

  private void listen(String table, String address) throws IOException {
    Files.writeString(
        Files.createDirectories(home.resolve("proc/net")).resolve(table),
        "   0: " + address + " 00000000:0000 0A 00000000:00000000\n");
  }

  private List<Finding> findings() throws InterruptedException {
    String shown =
        units.entrySet().stream()
            .map(one -> "Id=countersign" + one.getKey() + ".service\n" + one.getValue())
            .collect(Collectors.joining("\n"));
    return new HostFindings(
            folder(),
            new Host(new UnitReport(shown), home, Duration.ofSeconds(100)),
            Clock.systemUTC())
        .find();
  }

  private String only(String cause) throws InterruptedException {
    List<Finding> found = findings();
    assertThat(found).extracting(Finding::cause).containsExactly(cause);
    return found.get(0).subject() + ": " + found.get(0).sentence();
  }

  @Test
  void statusAndDoctorGiveARolledBackDeviceOneFinding() throws Exception {
    NodeConfig config = NodeConfigReader.read(folder().node("fra").config());
    Clock clock = Clock.systemUTC();
    assertThat(LocalFindings.of(folder())).isEmpty();
    try (NodeKeys keys = NodeKeys.open(config, clock);
        NodeLog log =
            NodeLog.exists(config.log())
                ? NodeLog.open(
                    config.log(), LogOwners.of("fra", keys.identity()), clock, entry -> {})
                : NodeLog.create(config.log(), LogOwners.of("fra", keys.identity()), clock)) {
      log.halt(new Rollback(new LogHead(99, "a".repeat(64)), "00", "coordinator", 1));
    }

    assertThat(only("node-rolled-back")).contains("node accept-rollback fra");
    assertThat(LocalFindings.of(folder())).isEqualTo(findings());
  }

  @Test
  void anUnusedNodeIsAFaultOnlyOnceItsUnitIsWanted() throws Exception {
    PrivateFiles.deleteTree(folder().node("fra-approvers").path());
    assertThat(findings()).extracting(Finding::state).containsExactly(Finding.State.ADVICE);
    units.put("@fra-approvers", OFF + "UnitFileState=enabled\n");
    assertThat(findings()).extracting(Finding::state).containsExactly(Finding.State.NEEDS_STEP);
  }

  /** Installs an interim coordinator here, for a ring whose coordinator is at the site ams. */
  private Installation acceptInterim() throws IOException {
    Path ams = Files.createDirectory(home.resolve("ams-host"));
    List<Plan.Seat> seats = Site.parse("ams", "203.0.113.9", false).seats();
    Octets request =
        new JoiningDevice(
                ams, "ams", seats.get(0).address(), seats.get(0).door(), "", FirstToken.NONE)
            .request(Optional.empty(), seats.subList(1, seats.size()));
    RingChange change =
        PartyChanges.move(ring, TestRing.COORDINATOR, Endpoint.parse("203.0.113.9:7103"));
    DeviceRequest.decode(request.toByteArray()).nodes().forEach(node -> change.put(node.party()));
    change.guard(
        GuardPolicy.of(
            "ams",
            new HeartbeatPolicy(
                1, List.of("ams-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER)));
    Path file = home.resolve("fra.welcome");
    List<String> records = new ArrayList<>(Welcome.read(file).records());
    records.add(new TestPeople(MADE).take(ring, change));
    Welcome welcome = new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
    Files.write(file, welcome.encoded().toByteArray());
    Newcomer interim = Newcomer.of(home, TestRing.COORDINATOR);
    interim.create(Role.COORDINATOR, "203.0.113.7:7103", "203.0.113.7:7443", Instant.now());
    Installation installation = new Installation(file, "", Map.of(), NodeSettings.NONE);
    installation.applyWithInterim(welcome, interim.request(), home, Listener.SILENT);
    units.put("@" + TestRing.COORDINATOR, RUNS);
    return installation;
  }

  @Test
  void whatAnInterimCoordinatorLeavesHereIsNoFaultOfAnotherSite() throws Exception {
    Installation installation = acceptInterim();
    for (String node : folder().nodeNames()) {
      Files.delete(folder().node(node).path().resolve("interim-coordinator"));
    }
    assertThat(only("node-revoked")).contains("203.0.113.9:7103", "node install");

    installation.applyTo(home, Listener.SILENT);
    assertThat(folder().nodeNames()).doesNotContain(TestRing.COORDINATOR);
    assertThat(only("node-revoked")).contains("disable --now countersign@" + TestRing.COORDINATOR);

    units.put("@" + TestRing.COORDINATOR, OFF);
    assertThat(findings()).isEmpty();
  }

  @Test
  void oneCommandUndoesAnInterimCoordinator() throws Exception {
    acceptInterim().undoInterim(home, Listener.SILENT);
    units.put("@" + TestRing.COORDINATOR, OFF);

    assertThat(folder().nodeNames()).doesNotContain(TestRing.COORDINATOR);
    assertThat(folder().node("fra").path().resolve("interim-coordinator")).doesNotExist();
    assertThat(findings()).isEmpty();
  }

  @Test
  void aConsoleWithoutApproversMustRunToo() throws Exception {
    ConfigFile file = new ConfigFile(folder().node("fra-approvers").config());
    assertThat(SiteApprovers.in(folder()).addConsole("fra-approvers", file) && file.save())
        .isTrue();
    assertThat(findings())
        .flatExtracting(Finding::cure)
        .extracting(Step::shell)
        .containsExactly("sudo systemctl enable --now countersign@fra-approvers");
  }

  @Test
  void aNodeThatItsSiteLeftBehindGetsNoConsole() throws Exception {
    RingChange moved = PartyChanges.move(ring, "fra-pulse", Endpoint.parse("203.0.113.8:7102"));
    Files.writeString(
        RecordFolder.beside(folder().node("fra").path().resolve("ring.jws")).file(2),
        new TestPeople(MADE).take(ring, moved));
    assertThatThrownBy(() -> SiteApprovers.in(folder()).node())
        .hasMessageContaining("node address fra-approvers 203.0.113.8:7105");
  }

  @Test
  void onlyASteadyEnabledMemberIsGood() throws Exception {
    assertThat(findings()).isEmpty();
    units.put(
        "@fra",
        RUNS
            + "ActiveState=activating\nSubState=auto-restart\nExecMainCode=1\nExecMainStatus=69\nCause=port taken\n");
    assertThat(only("unit-failing"))
        .startsWith("device fra: crashes in a loop with exit code 69 (port taken)");
    units.put(
        "@fra", RUNS + "Cause=cured\nNRestarts=9\nExecMainStartTimestampMonotonic=95000000\n");
    assertThat(only("unit-unknown")).contains("9 restarts").doesNotContain("cured");
    units.put("@fra", RUNS + "UnitFileState=disabled\n");
    only("unit-disabled");
    units.put("@fra", RUNS + "StatusText=\n");
    only("node-cluster-unknown");
    List<Finding> found = findings();
    assertThat(
            new Examination(Diagnoses.group("host", List.of()), found, found)
                .diagnosis()
                .verdict()
                .name())
        .isEqualTo("NOTE");
    units.put("@fra", RUNS + "StatusText=\nUnitFileState=disabled\n");
    only("unit-disabled");
    units.put("@fra", RUNS + "StatusText=outside the cluster\n");
    only("node-outside-cluster");
    listen("tcp", "7F01017F:1BBC");
    assertThat(only("node-on-loopback")).contains("127.1.1.127");
    listen("tcp", "00000000:0016");
    only("node-not-listening");
    units.put("@fra", RUNS + "ExecMainStartTimestampMonotonic=95000000\n");
    only("unit-unknown");
    units.put("@fra", RUNS + "ActiveState=deactivating\n");
    assertThat(only("unit-unknown")).contains("is ending");
  }

  @Test
  void enablesEveryUnitAfterAPurge() throws Exception {
    units.replaceAll((unit, state) -> OFF);
    Files.createFile(
        Files.createDirectories(home.resolve("etc/default")).resolve("countersign-acme"));
    assertThat(findings())
        .flatExtracting(Finding::cure)
        .extracting(Step::shell)
        .containsExactly(
            "sudo systemctl enable --now countersign@fra",
            "sudo systemctl enable --now countersign@fra-pulse",
            "sudo systemctl enable --now countersign-serve@acme");
  }

  @Test
  void missesANodeThatOnlyTheRecordOrAUnitNames() throws Exception {
    PrivateFiles.deleteTree(folder().node("fra-pulse").path());
    units.remove("@fra-pulse");
    assertThat(only("node-files-lost"))
        .contains("sudo countersign ring rebuild", "--lost fra-pulse");
    PrivateFiles.deleteTree(folder().path());
    assertThat(only("node-files-lost")).startsWith("node fra:");
  }

  /** A link to itself stands in for a lack of permission, which root would not notice. */
  @Test
  void aNodeOutOfReachIsNeitherReplacedNorStopped() throws Exception {
    for (String node : folder().nodeNames()) {
      Path config = folder().node(node).config();
      Files.delete(config);
      Files.createSymbolicLink(config, config);
      assertThat(findings()).isNotEmpty().allMatch(one -> one.has(FindingCause.UNIT_FAILING));
    }
  }

  @Test
  void findsAnOldCopyByItsNeighboursRecords() throws Exception {
    Path other = Files.createDirectory(home.resolve("other"));
    List<Plan.Seat> seats = Site.parse("fra", "203.0.113.7", false).seats();
    Octets request =
        new JoiningDevice(
                other, "fra", seats.get(0).address(), seats.get(0).door(), "", FirstToken.NONE)
            .request(Optional.empty(), seats.subList(1, seats.size()));
    RingChange change = RingChange.of(ring);
    change.put(DeviceRequest.decode(request.toByteArray()).nodes().get(1).party());
    Path first = NodeConfigReader.read(folder().node("fra").config()).recordFile();
    Files.writeString(RecordFolder.beside(first).file(2), new TestPeople(MADE).take(ring, change));
    assertThat(only("node-outdated"))
        .startsWith("heartbeat source fra-pulse")
        .contains(" mv ", "ring rebuild");
  }
}
