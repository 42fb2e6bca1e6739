package io.countersign.admin.internal.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.Sealer;
import io.countersign.admin.internal.backup.TestCustodians;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.renewing.Renewal;
import io.countersign.admin.internal.backup.restoring.BackupSource;
import io.countersign.admin.internal.backup.restoring.Restore;
import io.countersign.admin.internal.backup.restoring.RestoredRenewal;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.SecretMove;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores that choose their files, from a directory that answers as a store. */
class RestoreByNameIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String NODE = "web";
  private static final String DEVICE = "device-1";
  private static final Instant THEFT = Instant.parse("2026-06-01T00:00:00Z");

  @TempDir private Path lost;
  @TempDir private Path home;
  @TempDir private Path vault;
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));
  private final List<ApproverCard.Agreement> cards = TestCustodians.freshCards(2);
  private final List<Custody.Custodian> custodians = TestCustodians.holding(cards);
  private final List<String> lines = new ArrayList<>();
  private Listener listener = lines::add;
  private Optional<TokenChoice> token = Optional.empty();
  private int stored;

  @BeforeEach
  void installTheNode() throws IOException {
    Newcomer web = Newcomer.of(lost, NODE);
    web.create(Role.AGENTS, "localhost:7000", "", Instant.now());
    sign(PartyChanges.addNodes(ring, List.of(web.request()), List.of()));
    sign(people.handOver(ring, "ada", "ben", "cy"));
    records.add(people.upgrade(ring, 6));
    for (String node : List.of(NODE, DEVICE)) {
      sign(
          RingChange.of(ring)
              .custody(all -> all.with(CopyEntries.renewing(ring, node, 2, custodians))));
    }
    new Installation(welcome(), ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(lost, Listener.SILENT);
  }

  private void sign(RingChange change) {
    records.add(people.take(ring, change));
  }

  private Path welcome() throws IOException {
    return Files.write(
        lost.resolve("ring.welcome"),
        new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of()).encoded().toByteArray());
  }

  private RingFolder folder(Path of) {
    return RingFolder.of(of, ring.name());
  }

  /** Later files claim earlier times in their names. */
  private Path store(String node, int hours, byte[] content) throws IOException {
    Path file =
        vault.resolve(
            "%s-00000000-20200101T000000%dZ-r%d.backup"
                .formatted(node, 999 - stored++, ring.sequence()));
    return Files.setLastModifiedTime(
        Files.write(file, content), FileTime.from(THEFT.plus(Duration.ofHours(hours))));
  }

  private BackupFile sealNode(int hours) throws IOException {
    Sealer.Sealed sealed =
        new Sealer(folder(lost), lost.resolve(ring.name() + ".backups"), Listener.SILENT)
            .seal(
                PartyDirectories.requireEligible(ring, NODE),
                "",
                (header, kind) -> "web-00000000-" + Sealer.time(header) + "-r1.backup");
    return BackupFile.read(store(NODE, hours, Files.readAllBytes(Path.of(sealed.file()))));
  }

  /** Stores a file that the device's key has signed, and that has no shares. */
  private BackupFile signAsDevice(int hours, long created) throws IOException {
    String copy = RenewingBackups.of(ring, DEVICE).orElseThrow().id();
    var header =
        new BackupHeader(
            1,
            ring.name(),
            ring.genesis().hex(),
            DEVICE,
            copy,
            created,
            ring.sequence(),
            2,
            List.of());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupFile.write(
        out, header, custodians, records, MADE.identity(DEVICE), plain -> plain.write(1));
    return BackupFile.read(store(DEVICE, hours, out.toByteArray()));
  }

  private BackupSource before(int hours, String... nodes) {
    return new BackupSource(
        List.of(nodes),
        Optional.of("cd '" + vault + "' && sh -c"),
        Optional.of(THEFT.plus(Duration.ofHours(hours))));
  }

  private Restore restore(List<Path> answers) throws IOException {
    var trust = new BackupTrust(List.of(ring.genesis().hex()), Optional.of(welcome()), false);
    return new Restore(
        home, ring.name(), trust, new CustodianCards(List.of()), answers, listener, token, false);
  }

  private PieceExchange.Request ask(BackupSource source) throws Exception {
    return ((Restore.NeedsPieces) restore(List.of()).nodes(source, false)).request();
  }

  private List<Path> answer(PieceExchange.Request asked) throws IOException {
    List<byte[]> pieces =
        asked.headers().stream()
            .flatMap(
                header -> cards.stream().map(card -> KeyPieces.open(header, card).orElseThrow()))
            .toList();
    return List.of(Files.write(lost.resolve("answer"), Json.write(asked.answer(pieces))));
  }

  @Test
  void onlyTheStoresDatesChooseAndUnusableFilesAreSkipped() throws Exception {
    signAsDevice(-9, 9);
    BackupFile good = signAsDevice(-3, 5);
    BackupFile node = sealNode(-3);
    store(DEVICE, -2, new byte[] {1});
    store(DEVICE, -1, Files.readAllBytes(node.path()));
    store("nobody", -1, new byte[0]);
    signAsDevice(0, 6);
    BackupFile last = signAsDevice(1, 1);

    assertThat(ask(before(0)).headers()).containsExactly(good.header(), node.header());
    assertThat(ask(before(2, DEVICE)).headers()).containsExactly(last.header());
    assertThatThrownBy(() -> ask(before(-9, DEVICE))).hasMessageContaining("no usable backup");
  }

  @Test
  void piecesOpenTheFileThatWasAskedForAndRenewalResumes() throws Exception {
    sealNode(-2);
    List<Path> answers = answer(ask(before(0)));
    sealNode(-1);

    assertThatThrownBy(() -> restore(answers).nodes(before(-2), false))
        .hasMessageContaining("other files");
    assertThat(((Restore.Restored) restore(answers).nodes(before(0), false)).storeFails())
        .isFalse();
    assertThat(folder(home).nodeNames()).containsExactly(NODE);
    assertThat(RestoredRenewal.settings(folder(home)).map(Renewal.Settings::via))
        .isEqualTo(before(0).via());
  }

  @Test
  void aSignedFileWithoutTheSharesIsRefused() throws Exception {
    signAsDevice(1, 1);
    List<Path> answers = answer(ask(before(2)));

    assertThatThrownBy(() -> restore(answers).nodes(before(2), false))
        .hasMessageContainingAll("forged", "--before");
    assertThat(folder(home).nodeNames()).isEmpty();
  }

  @Test
  void aFileFromBeforeARefreshGetsAdviceAndNeverWinsOverACurrentOne() throws Exception {
    BackupFile old = signAsDevice(-1, 1);
    BackupFile node = sealNode(-1);
    sign(RingChange.of(ring).refresh(TestRing.MAIN));
    records.add(new TestResharing(MADE).commit(ring, TestRing.MAIN));
    BackupFile current = signAsDevice(1, 2);
    store(DEVICE, 2, Files.readAllBytes(old.path()));

    assertThatThrownBy(() -> ask(before(0))).hasMessageContaining("stale");
    assertThat(String.join("\n", lines))
        .contains("only the names web,", "to record " + old.header().record());
    assertThat(ask(before(0, NODE)).headers()).containsExactly(node.header());
    assertThat(ask(before(3, DEVICE)).headers()).containsExactly(current.header());
  }

  @Test
  void anEmptyHostWarnsOfAnOldFileThatWasSentAgain() throws Exception {
    store(DEVICE, 2, Files.readAllBytes(signAsDevice(-1, 1).path()));
    sign(RingChange.of(ring).refresh(TestRing.MAIN));
    records.add(new TestResharing(MADE).commit(ring, TestRing.MAIN));
    String warning = "WARNING: " + signAsDevice(1, 2).path().getFileName();
    var trust = new BackupTrust(List.of(ring.genesis().hex()), Optional.empty(), false);
    var restore =
        new Restore(
            home,
            ring.name(),
            trust,
            new CustodianCards(List.of()),
            List.of(),
            listener,
            Optional.empty(),
            false);

    restore.nodes(before(2), false);
    assertThat(lines).noneMatch(line -> line.startsWith(warning));
    restore.nodes(before(3), false);
    assertThat(lines).anyMatch(line -> line.startsWith(warning) && line.contains("--welcome"));
  }

  @Test
  void aSiteRestoresFromItsOwnDirectoryWhileTheStoreIsDown() throws Exception {
    sealNode(-1);
    var _ = Renewal.configure(folder(lost), Optional.of("false"), Optional.empty());
    Files.delete(folder(lost).record());
    var source = new BackupSource(List.of(NODE), Optional.empty(), Optional.empty());
    var trust = new BackupTrust(List.of(), Optional.empty(), false);
    List<Path> answers = new ArrayList<>();
    var restore =
        new Restore(
            lost,
            ring.name(),
            trust,
            new CustodianCards(List.of()),
            answers,
            listener,
            Optional.empty(),
            false);

    assertThatThrownBy(() -> restore.nodes(source, false)).hasMessageContaining("--replace");
    answers.addAll(answer(((Restore.NeedsPieces) restore.nodes(source, true)).request()));
    assertThat(((Restore.Restored) restore.nodes(source, true)).storeFails()).isTrue();
  }

  @Test
  void aLostTokenIsRefusedBeforeASecretIsWritten(@TempDir Path hsm) throws Exception {
    Optional<TokenChoice> choice = Optional.of(SoftToken.in(hsm).choice());
    new SecretMove(folder(lost).node(NODE).config(), Listener.SILENT).to(choice, false);
    List<Path> file = List.of(sealNode(-1).path());
    List<Path> answers = answer(ask(before(0)));

    assertThatThrownBy(() -> restore(answers).parties(file, false))
        .hasMessageContainingAll("web had a token", "--token URI", "--without token");
    assertThat(folder(home).stagedRestores()).isEmpty();
    assertThat(folder(home).node(NODE).path()).doesNotExist();
    assertThat(lines).anyMatch(line -> line.contains("this host has no store"));
    token = choice;
    restore(answers).parties(file, false);
    assertThat(
            ProtectedFiles.isEncrypted(folder(home).node(NODE).path().resolve("keys/identity.pem")))
        .isTrue();
  }
}
