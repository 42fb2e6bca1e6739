package io.countersign.deploy.cli.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.join.Welcome;
import io.countersign.admin.internal.member.ServiceSettings;
import io.countersign.admin.internal.party.JoinRequest;
import io.countersign.admin.internal.party.Newcomer;
import io.countersign.admin.internal.party.PartyChanges;
import io.countersign.admin.internal.service.ServiceNodes;
import io.countersign.deploy.audit.LogAudit;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class MembershipTest {
  private static final TestRing MADE = TestRing.of(2, 3);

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

  private void install(String... more) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of(welcome().toString(), "--home", home.toString()));
    arguments.addAll(List.of(more));
    CommandLine.populateCommand(new InstallCommand(), arguments.toArray(String[]::new)).call();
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
  void aJoinRequestNeedsItsWordsUntilTheRingListsIt() throws IOException {
    JoinRequest request = newcomer("bots", Role.AGENTS, "a.example:7000", "");

    assertThatThrownBy(this::readBots).hasMessageContainingAll("not confirmed", "--words");
    assertThat(readBots("--words", request.words())).containsExactly(request);
    assertThat(readBots("--accept-enrolments")).containsExactly(request);
    sign(PartyChanges.addNodes(ring, List.of(request), List.of()));
    assertThat(readBots()).containsExactly(request);
  }

  private List<JoinRequest> readBots(String... arguments) throws IOException {
    Path file = Newcomer.of(home, "bots").path().resolve(Newcomer.REQUEST);
    return CommandLine.populateCommand(new HandoverOptions(), arguments)
        .settings(RingOptions.of(home, ring.name(), true))
        .read(List.of(file.toString()), ring, Listener.SILENT);
  }

  @Test
  void changesThatDoNotFitAreRefused() throws IOException {
    JoinRequest taken = newcomer("agents-1", Role.HEARTBEAT, "a.example:7000", "");
    assertThatThrownBy(() -> PartyChanges.addNodes(ring, List.of(taken), List.of()))
        .hasMessageContaining("replace-node");
    assertThatThrownBy(() -> PartyChanges.replace(ring, taken))
        .hasMessageContaining("a role never changes");
    assertThatThrownBy(() -> PartyChanges.move(ring, TestRing.REQUESTER, new Endpoint("a", 1)))
        .hasMessageContaining("has no address");
    JoinRequest device = newcomer("opal", Role.DEVICE, "a.example:7000", "");
    assertThatThrownBy(() -> PartyChanges.addNodes(ring, List.of(device), List.of()))
        .hasMessageContaining("add-device");
    assertThatThrownBy(() -> PartyChanges.replaceable(ring, ring.swa().device(1).name()))
        .hasMessageContaining("replace-device");
    assertThatThrownBy(() -> JoinRequest.endpoint("a\"b:1")).hasMessageContaining("HOST:PORT");
  }

  @Test
  void aRequesterIsInstalledOnlyInTheTrustedRingAndLearnsOfCoordinators() throws IOException {
    sign(
        PartyChanges.addRequester(
            ring, newcomer("ci", Role.REQUESTER, "", ""), "", List.of(TestRing.MAIN)));
    assertThatThrownBy(this::install).hasMessageContaining("add --fingerprint");
    assertThatThrownBy(() -> install("--fingerprint", "0".repeat(64)))
        .hasMessageContaining("another ring");
    assertThat(folder().path()).doesNotExist();
    install("--fingerprint", ring.genesis().hex());

    sign(PartyChanges.move(ring, TestRing.COORDINATOR, new Endpoint("b.example", 7000)));
    Newcomer elsewhere = Newcomer.of(home.resolve("other"), "second");
    elsewhere.create(Role.COORDINATOR, "c.example:7000", "c.example:8443", Instant.now());
    sign(PartyChanges.addNodes(ring, List.of(elsewhere.request()), List.of()));
    install("--api", "second=c.example:8443");

    assertThat(NodeConfigReader.readClient(folder().clientConfig()).coordinators())
        .extracting(one -> one.api().toString())
        .containsExactly("b.example:8443", "c.example:8443");
  }

  @Test
  void aMovedNodeListensAtItsNewAddress() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("bots", Role.AGENTS, "a.example:7000", "")), List.of()));
    sign(PartyChanges.move(ring, "bots", new Endpoint("a.example", 7001)));
    PrivateFiles.folder(folder().node("bots").path().resolve("log"));
    install("--fingerprint", ring.genesis().hex());
    assertThat(home.resolve("joining/bots.remains-2/log")).exists();
    OwnEntry started = new OwnEntry(ring, "bots");
    assertThat(started.change()).isEmpty();
    sign(PartyChanges.move(ring, "bots", new Endpoint("b.example", 7002)));
    install();

    NodeConfig config = NodeConfigReader.read(folder().node("bots").config());
    try (NodeKeys keys = NodeKeys.open(config, Clock.systemUTC())) {
      NodeConfig moved = Moves.applied(config, keys.ring());
      assertThat(List.of(moved.listen(), moved.bind().listen()))
          .containsOnly(new Endpoint("b.example", 7002));
    }
    assertThat(started.change().orElseThrow()).contains("b.example:7002");
    assertThat(Moves.port(ring, "bots", new Endpoint("a.example", 9)))
        .isEqualTo(new Endpoint("b.example", 9));
    assertThat(Moves.port(ring, "bots", new Endpoint("proxy.example", 9)).host())
        .isEqualTo("proxy.example");
  }

  @Test
  void aServiceIsInstalledWithItsDomainAndItsCoordinators() throws IOException {
    JoinRequest request = newcomer("crypto", Role.SERVICE, "a.example:7000", "a.example:7001");
    ServiceSettings options =
        CommandLine.populateCommand(new ServiceOptions(), "--test", "--key", "main").settings();
    assertThatThrownBy(() -> options.requireUnwrapKey(ring))
        .hasMessageContainingAll("unwrap-test", "admin add-key");
    List<String> approvers = List.copyOf(ring.record().cards().keySet());
    RingChange change =
        FurtherKey.of(ring, "unwrap-test", "unwrap")
            .addedTo(MADE, ring, approvers, MADE.identity(TestRing.REQUESTER))
            .put(request.party());
    options.addTo(change, ring, "crypto", true);
    sign(change);

    install("--fingerprint", ring.genesis().hex());

    assertThat(ring.services().domainOf("crypto"))
        .contains(new Services.Domain("test", true, "unwrap-test", "", 0));
    assertThat(ring.policy().requester("crypto").orElseThrow().keys())
        .containsExactly("main", "unwrap-test");
    assertThat(NodeConfigReader.read(folder().node("crypto").config()).part())
        .isInstanceOfSatisfying(
            NodeConfig.ServicePart.class,
            part -> {
              assertThat(part.api())
                  .extracting(one -> one.api().toString())
                  .containsExactly("127.0.0.1:8443");
              assertThat(part.guard()).as("a ring without heartbeat sources").isEmpty();
            });
    install("--api", TestRing.COORDINATOR + "=b.example:9443");
    assertThat(folder().node("crypto").config())
        .content()
        .contains("b.example")
        .doesNotContain("8443");

    JoinRequest second = newcomer("second", Role.SERVICE, "c.example:7000", "");
    change = RingChange.of(ring).put(second.party());
    options.addTo(change, ring, "second", true);
    sign(change);
    install("--fingerprint", ring.genesis().hex());
    assertThat(ServiceNodes.configs(folder(), "")).hasSize(2);
    sign(RingChange.of(ring).revoke("crypto"));
    Path live = folder().node("second").config();
    Files.writeString(
        RecordFolder.beside(NodeConfigReader.read(live).recordFile()).file(ring.sequence()),
        records.get(records.size() - 1));
    assertThat(ServiceNodes.configs(folder(), "")).containsExactly(live);
  }

  @Test
  void aSatelliteWithNewKeysKeepsItsSwitchesAndBothLogsVerify() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("sat", Role.SATELLITE, "a.example:7000", "")), List.of()));
    assertThatThrownBy(() -> install("--fingerprint", ring.genesis().hex()))
        .hasMessageContaining("--operators");
    install("--fingerprint", ring.genesis().hex(), "--operators", "agent-1-1");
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
  void aKeySwapThatCrashedBetweenItsMovesIsFinished() throws IOException {
    sign(
        PartyChanges.addNodes(
            ring, List.of(newcomer("bots", Role.AGENTS, "a.example:7000", "")), List.of()));
    install("--fingerprint", ring.genesis().hex());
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
}
