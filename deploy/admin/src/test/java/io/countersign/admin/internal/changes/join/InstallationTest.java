package io.countersign.admin.internal.changes.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.JoiningDevice;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.ConsoleSettings;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.PassphraseMove;
import io.countersign.deploy.audit.LogAudit;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SatellitePolicy;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));

  private JoinRequest newcomer(String name, Role role, String address, String api)
      throws IOException {
    Newcomer newcomer = Newcomer.of(home, name);
    newcomer.create(role, address, api, Instant.now());
    return newcomer.request();
  }

  private void sign(RingChange change) {
    records.add(new TestPeople(MADE).take(ring, change));
  }

  private Path welcome() throws IOException {
    return Files.write(
        home.resolve("ring.welcome"),
        new Welcome(
                1, Welcome.TYPE, records, Map.of(TestRing.COORDINATOR, "127.0.0.1:8443"), Map.of())
            .encoded()
            .toByteArray());
  }

  private RingFolder folder() {
    return RingFolder.of(home, ring.name());
  }

  @Test
  void aJoinRequestSurvivesMailButNoAlteration() throws IOException {
    JoinRequest request = newcomer("bots", Role.AGENTS, "a.example:7000", "");
    String text = Files.readString(Newcomer.of(home, "bots").path().resolve(Newcomer.REQUEST));
    Path file =
        Files.writeString(
            home.resolve("bots.join"), "\ufeff\r\n" + text.replaceAll(".{72}", "$0\r\n "));
    assertThat(JoinRequest.read(file).words()).isEqualTo(request.words());

    String[] parts = text.split("\\.", -1);
    String payload =
        new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8)
            .replace("a.example", "b.example");
    Files.writeString(
        file,
        parts[0]
            + "."
            + Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(payload.getBytes(StandardCharsets.UTF_8))
            + "."
            + parts[2]);
    assertThatThrownBy(() -> JoinRequest.read(file)).hasMessageContaining("join:signature");
  }

  @Test
  void aJoinRequestCannotClaimAnothersTlsKey() throws IOException {
    RingRecord.PartyEntry own = newcomer("bots", Role.AGENTS, "a.example:7000", "").party();
    RingRecord.PartyEntry claim =
        new RingRecord.PartyEntry(
            "bots",
            own.role(),
            own.address(),
            own.identity(),
            own.agreement(),
            ring.record().parties().get(0).tls(),
            "",
            false);
    try (IdentitySigner key = PartyFiles.identity(Newcomer.of(home, "bots").keys())) {
      Path file =
          Files.writeString(home.resolve("bots.join"), new JoinRequest(1, claim, "").sign(key));
      assertThatThrownBy(() -> JoinRequest.read(file)).hasMessageContaining("its own TLS key");
    }
  }

  @Test
  void changesThatDoNotFitAreRefused() throws IOException {
    JoinRequest taken = newcomer("agents-1", Role.HEARTBEAT, "a.example:7000", "");
    assertThatThrownBy(() -> PartyChanges.addNodes(ring, List.of(taken), List.of()))
        .hasMessageContaining("node replace");
    assertThatThrownBy(() -> PartyChanges.replace(ring, taken))
        .hasMessageContaining("a role never changes");
    assertThatThrownBy(() -> PartyChanges.move(ring, TestRing.REQUESTER, new Endpoint("a", 1)))
        .hasMessageContaining("has no address");
    JoinRequest device = newcomer("opal", Role.DEVICE, "a.example:7000", "");
    assertThatThrownBy(() -> PartyChanges.addNodes(ring, List.of(device), List.of()))
        .hasMessageContaining("device add");
    assertThatThrownBy(() -> PartyChanges.replaceable(ring, ring.swa().device(1).name()))
        .hasMessageContaining("device replace");
    assertThatThrownBy(() -> JoinRequest.endpoint("a\"b:1")).hasMessageContaining("HOST:PORT");
  }

  @Test
  void aMovedNodeListensAtItsNewAddress() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("bots", Role.AGENTS, "a.example:7000", "")), List.of()));
    sign(PartyChanges.move(ring, "bots", new Endpoint("a.example", 7001)));
    PrivateFiles.folder(folder().node("bots").path().resolve("log"));
    install();
    assertThat(home.resolve("joining/bots.remains-2/log")).exists();
    OwnEntry started = new OwnEntry(ring, "bots");
    assertThat(started.change()).isEmpty();
    sign(PartyChanges.move(ring, "bots", new Endpoint("b.example", 7002)));
    install();

    NodeConfig config = NodeConfigReader.read(folder().node("bots").config());
    try (NodeKeys keys = NodeKeys.open(config, Clock.systemUTC())) {
      NodeConfig moved = Moves.applied(config, keys.ring());
      assertThat(List.of(moved.listen(), moved.common().bind()))
          .containsOnly(new Endpoint("b.example", 7002));
    }
    assertThat(started.change().orElseThrow()).contains("b.example:7002");
    assertThat(Moves.port(ring, "bots", new Endpoint("a.example", 9)))
        .isEqualTo(new Endpoint("b.example", 9));
    assertThat(Moves.port(ring, "bots", new Endpoint("proxy.example", 9)).host())
        .isEqualTo("proxy.example");
  }

  @Test
  void aSatelliteWithNewKeysKeepsItsSwitchesAndBothLogsVerify() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("sat", Role.SATELLITE, "a.example:7000", "")), List.of()));
    assertThatThrownBy(() -> install()).hasMessageContaining("--operators");
    install(
        new NodeSettings(
            List.of("agent-1-1"), 1, Map.of(), "", "", null, "", ConsoleSettings.at("")));
    NodeConfig config = NodeConfigReader.read(folder().node("sat").config());
    Path formerLog = config.log().resolveSibling("log-" + ring.party("sat").orElseThrow().serial());
    try (NodeLog log = openLog(config, new ArrayList<>())) {
      log.commit(
          List.of(
              LogEntry.of(
                  SatelliteBook.SWITCHED,
                  Map.of(
                      "device", "device-1", "on", false, "number", 5L, "orders", List.of("aa")))));
    }

    sign(PartyChanges.replace(ring, newcomer("sat", Role.SATELLITE, "a.example:7000", "")));
    Welcome.read(welcome()).copyTo(config.recordFile());
    assertThatThrownBy(() -> NodeKeys.open(config, Clock.systemUTC()))
        .hasMessageContaining("node install");
    Path segment;
    try (Stream<Path> files = Files.list(config.log())) {
      segment = files.filter(file -> file.toString().endsWith(".jsonl")).findFirst().orElseThrow();
    }
    String sound = Files.readString(segment);
    for (String damaged : List.of(sound.replace("device-1", "device-2"), "x" + sound)) {
      Files.writeString(segment, damaged);
      assertThatThrownBy(this::install).hasMessageContainingAll("log is damaged", "Restore");
      assertThat(formerLog).doesNotExist();
    }
    Files.writeString(segment, sound);
    install();

    List<LogRecord> entries = new ArrayList<>();
    openLog(config, entries).close();
    assertThat(SatelliteBook.replayed(SatelliteBook.State.NEW, entries.get(0)).isOn("device-1"))
        .isFalse();
    assertThat(new LogAudit(ring).audit(formerLog, Optional.empty()).isSound()).isTrue();
    assertThat(new LogAudit(ring).audit(config.log(), Optional.of("sat")).isSound()).isTrue();
    assertThat(Newcomer.of(home, "sat").path()).doesNotExist();
  }

  @Test
  void aSatelliteThatHasLostItsDirectorySwitchesNoDeviceOn() throws IOException {
    NodeSettings operators =
        new NodeSettings(
            List.of("agent-1-1"), 1, Map.of(), "", "", null, "", ConsoleSettings.at(""));
    HeartbeatPolicy beats =
        new HeartbeatPolicy(1, List.of("pulse"), Duration.ofSeconds(10), HeartbeatPolicy.NEVER);
    SatellitePolicy asked =
        new SatellitePolicy(
            1, List.of("sat"), Duration.ofSeconds(10), Duration.ofSeconds(1), false);
    sign(
        RingChange.of(ring)
            .put(newcomer("pulse", Role.HEARTBEAT, "a.example:7001", "").party())
            .put(newcomer("sat", Role.SATELLITE, "a.example:7000", "").party())
            .put(newcomer("far", Role.DEVICE, "a.example:7002", "").party())
            .guard(GuardPolicy.of("far", beats).asking(asked)));
    PrivateFiles.deleteTree(Newcomer.of(home, "far").path());
    PrivateFiles.deleteTree(Newcomer.of(home, "pulse").path());
    install(operators);
    assertThat(switches().isOn("far")).as("a first installation").isTrue();

    PrivateFiles.deleteTree(folder().node("sat").path());
    sign(PartyChanges.replace(ring, newcomer("sat", Role.SATELLITE, "a.example:7000", "")));
    install(operators);
    assertThat(switches().isUndecided("far")).isTrue();

    sign(PartyChanges.replace(ring, newcomer("sat", Role.SATELLITE, "a.example:7000", "")));
    install();
    assertThat(switches().isUndecided("far")).as("after further new keys").isTrue();
  }

  private SatelliteBook.State switches() throws IOException {
    List<LogRecord> entries = new ArrayList<>();
    openLog(NodeConfigReader.read(folder().node("sat").config()), entries).close();
    SatelliteBook.State state = SatelliteBook.State.NEW;
    for (LogRecord entry : entries) {
      state = SatelliteBook.replayed(state, entry);
    }
    return state;
  }

  @Test
  void aKeySwapThatCrashedBetweenItsMovesIsFinished() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("bots", Role.AGENTS, "a.example:7000", "")), List.of()));
    install();
    Path log = NodeConfigReader.read(folder().node("bots").config()).log();
    sign(PartyChanges.replace(ring, newcomer("bots", Role.AGENTS, "a.example:7000", "")));
    Path next = log.resolveSibling("log.new");
    try (IdentitySigner key = PartyFiles.identity(Newcomer.of(home, "bots").keys())) {
      NodeLog.create(next, LogOwners.of("bots", key), Clock.systemUTC()).close();
    }
    Files.move(log, log.resolveSibling("log-former"));

    install();

    assertThat(next).doesNotExist();
    assertThat(new LogAudit(ring).audit(log, Optional.of("bots")).isSound()).isTrue();
  }

  private static NodeLog openLog(NodeConfig config, List<LogRecord> entries) throws IOException {
    IdentitySigner key = NodeKeys.open(config, Clock.systemUTC()).identity();
    return NodeLog.open(
        config.log(), LogOwners.of(config.node(), key), Clock.systemUTC(), entries::add);
  }

  @Test
  void aPassphraseIsDestroyedOnlyOnceItsNewPlaceHoldsIt() throws IOException {
    DeviceRequest request =
        DeviceRequest.decode(
            new JoiningDevice(home, "opal", "a.example:7000", "", "", FirstToken.NONE)
                .request(Optional.empty())
                .toByteArray());
    sign(RingChange.of(ring).put(request.device().party()));
    install();
    Path config = folder().node("opal").config();
    PassphraseSource old = passphrase(config);
    byte[] secret = old.bytes();
    Path target = home.resolve("moved");
    PassphraseMove move = new PassphraseMove(null, null, target, null);
    PrivateFiles.create(target, "another secret");
    assertThatThrownBy(() -> move.applyTo(config)).hasMessageContaining("holds something else");
    assertThat(old.bytes()).isEqualTo(secret);

    Files.delete(target);
    assertThat(move.applyTo(config).node()).isEqualTo("opal");
    assertThat(passphrase(config).bytes()).isEqualTo(secret);
    assertThat(old.file()).doesNotExist();
  }

  private static PassphraseSource passphrase(Path config) {
    return ((NodeConfig.DevicePart) NodeConfigReader.read(config).part()).passphrase();
  }

  private void install() throws IOException {
    install(NodeSettings.NONE);
  }

  private void install(NodeSettings settings) throws IOException {
    new Installation(welcome(), ring.genesis().hex(), Map.of(), settings)
        .applyTo(home, Listener.SILENT);
  }
}
