package io.countersign.admin.internal.backup.renewing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.Sealer;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.TestCustodians;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.restoring.Restore;
import io.countersign.admin.internal.backup.restoring.Restorer;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.KeptReceipts;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.SecretMove;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.engine.internal.token.TokenKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The renewal of an installed node's backup, into a directory that answers as another host. */
class RenewerIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String NODE = "web";
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final Instant TOMORROW = NOW.plus(Duration.ofDays(1));

  @TempDir private Path home;
  @TempDir private Path vault;
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final List<String> records = new ArrayList<>(List.of(MADE.text()));
  private final List<BackupFile> confirmed = new ArrayList<>();
  private final List<RenewalReport> reports = new ArrayList<>();

  @BeforeEach
  void installTheNode() throws IOException {
    Newcomer web = Newcomer.of(home, NODE);
    web.create(Role.AGENTS, "localhost:7000", "", Instant.now());
    sign(PartyChanges.addNodes(ring, List.of(web.request()), List.of()));
    sign(people.handOver(ring, "ada", "ben", "cy", "dee", "eve"));
    records.add(people.upgrade(ring, 6));
    Custody.Copy copy = TestCustodians.renewingCopy(ring, NODE, "ben", "cy", "dee");
    sign(RingChange.of(ring).custody(all -> all.with(copy)));
    bringRecords();
    storeAnswers("");
  }

  private void sign(RingChange change) {
    records.add(people.take(ring, change));
  }

  private void bringRecords() throws IOException {
    Welcome welcome = new Welcome(1, Welcome.TYPE, records, Map.of(), Map.of());
    Path file = Files.write(home.resolve("ring.welcome"), welcome.encoded().toByteArray());
    new Installation(file, ring.genesis().hex(), Map.of(), NodeSettings.NONE)
        .applyTo(home, Listener.SILENT);
  }

  /** Writes the store's script, with further branches of its case statement. */
  private void storeAnswers(String branches) throws IOException {
    Files.writeString(
        home.resolve("store.sh"),
        "cd '%s'; case $1 in %s *uname*) echo host=vault;; *) sh -c \"$1\";; esac"
            .formatted(vault, branches));
  }

  private RingFolder folder() {
    return RingFolder.of(home, ring.name());
  }

  private Renewer renewer() {
    return new Renewer(
        folder(),
        home.resolve("out"),
        new BackupStore("sh " + home.resolve("store.sh")),
        (known, copy, report) -> note(report),
        Listener.SILENT);
  }

  private void note(RenewalReport report) throws IOException {
    reports.add(report);
    for (String name : files(home.resolve("out"))) {
      BackupFile file = BackupFile.read(home.resolve("out").resolve(name));
      if (report.stored().startsWith(file.fingerprint())
          && confirmed.stream().noneMatch(one -> one.path().equals(file.path()))) {
        confirmed.add(file);
      }
    }
  }

  private static List<String> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(one -> String.valueOf(one.getFileName()))
          .filter(name -> name.endsWith(".backup"))
          .toList();
    }
  }

  private String name(int receipt) {
    return String.valueOf(confirmed.get(receipt).path().getFileName());
  }

  @Test
  void aDailyFileReplacesOnlyItsOwnPredecessors() throws Exception {
    String byHand = "web-20260101T000000000Z.backup";
    Files.createFile(vault.resolve(byHand));
    Renewer renewer = renewer();
    assertThat(renewer.renew(ring, NOW)).isEmpty();
    assertThat(renewer.renew(ring, NOW.plusSeconds(3600))).isEmpty();
    assertThat(confirmed).hasSize(1);
    assertThat(reports)
        .as("repeated for a restored coordinator")
        .containsExactly(reports.get(0), reports.get(0));

    assertThat(renewer.renew(ring, TOMORROW)).isEmpty();
    assertThat(renewer().renew(ring, TOMORROW)).as("after a restart").isEmpty();

    assertThat(files(vault)).containsExactlyInAnyOrder(byHand, name(2));
    assertThat(files(home.resolve("out"))).containsExactly(name(2));
    BackupFile.read(vault.resolve(name(2))).verify(ring);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '"',
      value = {
        "*uname*) eval $1;; # stays on this host",
        "cat*) $1 | head -c 100;; # came back changed",
        "*stat*) set -f; eval $1 | sed 'p;s/-r/-r9/';; # rolled back"
      })
  void aFaultyStoreGetsNoReceiptAndNothingIsDeleted(String fault, String problem) throws Exception {
    Renewer renewer = renewer();
    assertThat(renewer.renew(ring, NOW)).isEmpty();
    storeAnswers(fault);

    assertThat(renewer.renew(ring, TOMORROW)).contains(problem);
    assertThat(confirmed).hasSize(1);
    assertThat(files(vault)).containsExactly(name(0));
    assertThat(files(home.resolve("out"))).hasSize(2);

    storeAnswers("");
    assertThat(renewer.renew(ring, TOMORROW)).isEmpty();
    assertThat(files(vault)).containsExactly(name(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '"',
      value = {
        "*uname*) sh -c $1;; # does not run its argument",
        "*uname*) echo host=vault; echo countersign@"
            + TestRing.COORDINATOR
            + ".service;; # coordinator's host",
        "umask*) echo disk full >&2; exit 1;; # exits with 1 (disk full)",
        "cat*) $1; yes;; # came back changed",
        "*stat*) yes;; # longer than 1 MiB"
      })
  @Tag("slow")
  void aStoreWithAnyOtherFaultGetsNoReceipt(String fault, String problem) throws Exception {
    aFaultyStoreGetsNoReceiptAndNothingIsDeleted(fault, problem);
  }

  @Test
  @Tag("slow")
  void aBackupWaitsForTheTokenAndThenNeedsItNoMore(@TempDir Path hsm, @TempDir Path restored)
      throws Exception {
    Path conf = folder().node(NODE).config();
    byte[] identity = Files.readAllBytes(conf.resolveSibling("keys/identity.pem"));
    SoftToken token = SoftToken.in(hsm.resolve("lost"));
    new SecretMove(conf, Listener.SILENT).to(Optional.of(token.choice()), true);
    ProtectedFiles.forget();
    token.withdraw();
    Renewer renewer = renewer();
    assertThat(renewer.renew(ring, NOW)).contains("connect the token");
    token.putBack();
    assertThat(renewer.renew(ring, NOW)).isEmpty();

    TokenKey next = SoftToken.in(hsm.resolve("new")).choice().enrol(restored, NODE).key();
    Archive.Visitor unpacker = Archive.into(restored);
    PartyContent.of(conf, NodeConfigReader.read(conf))
        .visit((name, content) -> {
          assertThat(name).doesNotContain("token");
          unpacker.entry(name, content);
        });
    unpacker.entry("keys/token.json", InputStream.nullInputStream());
    assertThat(restored.resolve("keys/token.json")).doesNotExist();
    Path unusual = Files.writeString(restored.resolve("keys/pin.txt"), "1234");
    Path outside = Files.writeString(hsm.resolve("bot.pin"), "1234");
    List<String> warnings = new ArrayList<>();
    Restorer.protect(restored, List.of(unusual, outside), warnings::add);
    assertThat(ProtectedFiles.keyId(unusual)).contains(next.id());
    assertThat(warnings).singleElement().asString().contains("bot.pin stays a plain file");
    token.withdraw();
    ProtectedFiles.forget();
    assertThat(ProtectedFiles.keyId(restored.resolve("keys/identity.pem"))).contains(next.id());
    assertThat(SecretFile.read(restored.resolve("keys/identity.pem"))).isEqualTo(identity);
  }

  @Test
  void aTokenThatOnlyASubdirectoryNamesIsNeverCalled(@TempDir Path hsm) throws Exception {
    Path log = folder().node(NODE).config().resolveSibling("log");
    SoftToken token = SoftToken.in(hsm.resolve("other"));
    var _ = token.choice().enrol(log, NODE);
    ProtectedFiles.create(
        Files.createDirectory(log.resolve("keys")).resolve("identity.pem"), new byte[] {1});
    ProtectedFiles.forget();
    token.withdraw();

    assertThat(renewer().renew(ring, NOW)).isEmpty();
  }

  @Test
  void aRestoreTakesTheLaterFileOfAnInterruptedRenewal() throws Exception {
    Renewer renewer = renewer();
    assertThat(renewer.renew(ring, NOW)).isEmpty();
    storeAnswers("rm*) exit 1;;");
    assertThat(renewer.renew(ring, TOMORROW)).contains("exits with 1");
    List<BackupFile> both =
        BackupFile.read(files(vault).stream().sorted().map(vault::resolve).toList());

    assertThat(Restore.withoutPredecessors(both, Listener.SILENT)).containsExactly(both.get(1));
  }

  @Test
  void noFileIsEncryptedToARevokedCard() throws Exception {
    Renewer renewer = renewer();
    sign(RingChange.of(ring).revoke("ben"));
    assertThat(renewer.renew(ring, NOW)).contains("has not reached the node");

    bringRecords();
    assertThat(renewer.renew(ring, NOW)).isEmpty();
    assertThat(confirmed.get(0).header().custodianNames()).isEqualTo("cy, dee");
    assertThat(Copies.requireRestorable(ring, confirmed.get(0), false).custodians()).hasSize(2);

    sign(RingChange.of(ring).revoke("cy"));
    bringRecords();
    assertThat(renewer.renew(ring, NOW)).contains("only 1 of its cards", "--custodians");
    assertThat(files(vault)).containsExactly(name(0));
  }

  @Test
  void aListedCopyCountsOnlyWithItsReceipt() throws Exception {
    KeptReceipts kept = new KeptReceipts(folder(), ring);
    assertThat(kept.confirmsCopyOf(NODE)).isFalse();

    assertThat(renewer().renew(ring, NOW)).isEmpty();
    assertThatThrownBy(() ->
            new ReceiptExchange(folder(), ring)
                .confirmRenewed(RenewingBackups.of(ring, NODE).orElseThrow(), reports.get(0)))
        .hasMessageContaining("no coordinator took");
    assertThat(kept.confirmsCopyOf(NODE)).isTrue();
  }

  @Test
  void aFileOnItsOwnHostGetsNoReceipt() throws Exception {
    Sealer.Sealed sealed =
        new Sealer(folder(), vault, Listener.SILENT).sealAll(List.of(NODE), "").get(0);
    new ReceiptExchange(folder(), ring)
        .confirm(List.of(BackupFile.read(Path.of(sealed.file()))), Listener.SILENT);

    assertThat(folder().path().resolve("backup-receipts")).doesNotExist();
  }

  @Test
  void theHostReportsAMissingStoreAndAStoppedProcess() throws Exception {
    Files.delete(folder().record()); // A site's host has records only in its nodes' directories.
    assertThat(Renewal.finding(folder()).orElseThrow().text()).contains("no store");
    assertThatThrownBy(() -> Renewal.configure(folder(), Optional.empty(), Optional.empty()))
        .hasMessageContaining("add --via");
    assertThatThrownBy(() -> Renewal.configure(folder(), Optional.of(" "), Optional.empty()))
        .hasMessageContaining("one line");

    Renewal.Settings chosen =
        Renewal.configure(folder(), Optional.of("ssh vault"), Optional.empty());
    StandbyReport.renewal(folder()).expect();

    assertThat(Renewal.configure(folder(), Optional.empty(), Optional.empty())).isEqualTo(chosen);
    assertThat(Renewal.finding(folder()).orElseThrow().text()).contains("is not running");
  }
}
