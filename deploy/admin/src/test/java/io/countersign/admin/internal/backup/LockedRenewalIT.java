package io.countersign.admin.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.content.LockCheck;
import io.countersign.admin.internal.backup.content.NodeContentCheck;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.content.PartyDirectories;
import io.countersign.admin.internal.backup.content.ShareCheck;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.KeyPieces;
import io.countersign.admin.internal.backup.renewing.BackupStore;
import io.countersign.admin.internal.backup.renewing.BackupStoreIT;
import io.countersign.admin.internal.backup.renewing.RenewedFile;
import io.countersign.admin.internal.backup.renewing.Renewer;
import io.countersign.admin.internal.backup.restoring.RestorePreview;
import io.countersign.admin.internal.backup.verifying.VerifiedBackup;
import io.countersign.admin.internal.hosts.KeptReceipts;
import io.countersign.agent.ApproverCard;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.StoreFindings;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The renewal of a stopped device whose key main is locked, with its receipts and findings. */
class LockedRenewalIT {
  private static final String DEVICE = "amber";
  private static final String KEY = "main";

  @TempDir private Path home;
  @TempDir private Path vault;
  @TempDir private Path out;
  private final TestPeople people = new TestPeople(TestRing.shared(2, 3));
  private final Map<String, byte[]> rows = new HashMap<>();
  private Instant now = Instant.parse("2027-01-01T00:00:00Z");
  private RingFolder folder;
  private NodeConfig node;
  private Ring ring;
  private Custody.Copy copy;
  private UnlockGroup group;
  private Renewer renewer;

  @BeforeEach
  void lockTheKey() throws Exception {
    folder =
        io.countersign.deploy.ceremony.TestRing.make(
            home, new RingPlan("team", 2048, new Threshold(2, 2)));
    node = NodeConfigReader.read(folder.node(DEVICE).config());
    ring = KnownRing.offline(folder).orElseThrow().snapshot();
    sign(people.handOver(ring, "fay", "bo", "cy", "dee"));
    sign(
        RingChange.of(ring)
            .custody(all -> all.with(new Custody.Storage(KEY, Custody.Storage.REQUEST, 0))));
    copy = TestCustodians.renewingCopy(ring, DEVICE, "bo", "cy", "dee");
    sign(RingChange.of(ring).custody(all -> all.with(copy)));
    for (String name : names(shares(), KEY + "-.*\\.share")) {
      rows.put(name, Files.readAllBytes(shares().resolve(name)));
      Files.delete(shares().resolve(name));
    }
    group =
        UnlockGroup.deal(
            ring, DEVICE, KEY, Keepers.of(ring, KEY, DEVICE), Engines.best(), new SecureRandom());
    write(freshLock());
    plainStore();
    restart();
  }

  private void sign(RingChange change) throws IOException {
    take(people.take(ring.snapshot(), change));
  }

  private void take(String record) throws IOException {
    Ring.Next next = ring.next(record);
    RecordFolder.beside(node.recordFile()).keep(next);
    ring.take(next);
  }

  private Path shares() {
    return ((NodeConfig.DevicePart) node.part()).shares();
  }

  private LockFile freshLock() {
    try (P256KeyPair pair = P256Keys.generate()) {
      return LockFile.create(group, 1, pair, new SecureRandom()).with(rows);
    }
  }

  private static LockFile withBlob(LockFile lock, byte[] blob) {
    return new LockFile(
        lock.v(),
        lock.group(),
        lock.counter(),
        lock.capsule(),
        lock.local(),
        lock.lockKey(),
        Octets.of(blob),
        lock.sample(),
        lock.files());
  }

  private static LockFile flipped(LockFile lock) {
    byte[] blob = lock.blob().toByteArray();
    blob[0] ^= 1;
    return withBlob(lock, blob);
  }

  private void write(LockFile lock) throws IOException {
    Files.write(shares().resolve(KEY + ".lock"), Json.write(lock));
  }

  private void store(String script) throws IOException {
    Files.writeString(home.resolve("store.sh"), "cd '" + vault + "'; " + script);
  }

  private void plainStore() throws IOException {
    store("case $1 in *uname*) echo host=vault;; *) sh -c \"$1\";; esac");
  }

  private void appendOnlyStore(int files) throws IOException {
    store(
        "serve() { HOME=$PWD SSH_ORIGINAL_COMMAND=$1 sh '%s' serve --files %d; }; case $1 in *uname*) serve list | sed 's/=.*-.*/=other/; s/^host=.*/host=vault/';; *) serve \"$1\";; esac"
            .formatted(BackupStoreIT.SCRIPT, files));
  }

  private void restart() {
    renewer =
        new Renewer(
            folder,
            out,
            new BackupStore("sh " + home.resolve("store.sh")),
            (known, listed, report) ->
                new ReceiptExchange(folder, known).keepRenewed(listed, report),
            Listener.SILENT);
  }

  private String nextMinute() throws InterruptedException {
    now = now.plusSeconds(60);
    return renewer.renew(ring, now);
  }

  private String nextDay() throws InterruptedException {
    now = now.plus(Duration.ofDays(1));
    return nextMinute();
  }

  private static List<String> names(Path directory, String form) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.map(one -> String.valueOf(one.getFileName()))
          .filter(name -> name.matches(form))
          .sorted()
          .toList();
    }
  }

  private static List<String> backups(Path directory) throws IOException {
    return names(directory, ".*\\.backup");
  }

  private CopyReceipts receipts() {
    return new KeptReceipts(folder, ring).read();
  }

  private List<String> findings() {
    return new StoreFindings(ring, receipts())
        .of(List.of(DEVICE)).stream().map(Finding::cause).toList();
  }

  @Test
  void damageReplacesNoFileAndGetsNoReceipt() throws Exception {
    Custody.Copy hot = CopyEntries.hot(ring, DEVICE, people.enrol("spare"));
    sign(RingChange.of(ring).custody(all -> all.with(hot)));
    Sealer feed = new Sealer(folder, home.resolve("feed"), Listener.SILENT);
    LockFile good = freshLock();
    write(good);
    Path standby =
        Path.of(feed.seal(PartyDirectories.requireEligible(ring, DEVICE), hot.id()).file());
    byte[] fed = Files.readAllBytes(standby);
    assertThat(nextDay()).isEmpty();
    List<String> first = backups(vault);
    String confirmed = receipts().report(ring, DEVICE).stored();

    for (LockFile damaged :
        List.of(
            withBlob(freshLock(), new byte[good.blob().length()]),
            flipped(good),
            good.without(name -> true))) {
      write(damaged);
      assertThat(nextDay()).contains("damaged");
      assertThat(backups(vault)).isEqualTo(first).isEqualTo(backups(out));
      assertThat(receipts().report(ring, DEVICE).stored()).isEqualTo(confirmed);
      assertThat(findings()).contains("backup-source-damaged");
      assertThatThrownBy(() -> feed.seal(PartyDirectories.requireEligible(ring, DEVICE), hot.id()))
          .isInstanceOf(AdminException.class);
      assertThat(standby).hasBinaryContent(fed);
      restart();
    }

    write(flipped(freshLock())); // No check can see this, so the first file has to stay.
    assertThat(nextDay() + nextDay()).isEmpty();
    assertThat(backups(vault)).hasSize(2).containsAll(first).isEqualTo(backups(out));
    assertThat(findings()).containsExactly("backup-store-plain");

    sign(RingChange.of(ring).deleteKey(KEY));
    assertThat(nextMinute()).isEmpty();
    assertThat(backups(vault)).hasSize(1).doesNotContainAnyElementsOf(first);
  }

  @Test
  void theHostsFileOutlastsItsStoreItsSharesAndACustodian() throws Exception {
    store("exit 255");
    for (int day = 0; day < 4; day++) {
      restart();
      assertThat(nextDay()).contains("255");
    }
    assertThat(backups(out)).hasSize(2);
    assertThat(findings()).containsExactly("backup-store-failing");
    assertThat(receipts().isOnHost(ring, DEVICE)).isTrue();
    assertThat(receipts().lastRenewed(copy)).isEmpty();

    Files.delete(shares().resolve(KEY + ".lock"));
    plainStore();
    restart();
    assertThat(nextMinute()).contains("no usable share");
    assertThat(backups(vault)).containsExactly(backups(out).get(1));

    sign(RingChange.of(ring).revoke("bo"));
    assertThat(receipts().current(ring, copy)).as("before the host answers").isPresent();
    assertThat(nextMinute()).isNotEmpty();
    assertThat(receipts().report(ring, DEVICE).stored())
        .endsWith(CopyEntries.contentTag(ring, copy));
    sign(RingChange.of(ring).revoke("cy"));
    assertThat(nextMinute()).isNotEmpty();
    assertThat(receipts().current(ring, copy)).isEmpty();
  }

  @Test
  void anAppendOnlyStoreGetsNoNeedlessFileAndPlantedOnesBlockNothing() throws Exception {
    Files.writeString(
        vault.resolve(
            RenewedFile.stem(DEVICE, ring.genesis().hex()) + "-20990101T000000000Z-r999.backup"),
        "planted");
    appendOnlyStore(2);
    assertThat(nextMinute()).isEmpty();
    write(freshLock());
    assertThat(nextMinute()).as("after an unlocking").isEmpty();

    sign(RingChange.of(ring).deleteKey(KEY));
    assertThat(nextMinute()).contains("full");
    assertThat(receipts().report(ring, DEVICE).storeFails()).isTrue();

    appendOnlyStore(100);
    Files.writeString(vault.resolve(backups(out).get(1)), "taken");
    assertThat(nextMinute()).contains("exists");
    assertThat(nextMinute()).isEmpty();
    assertThat(backups(vault)).hasSize(4).containsAll(backups(out));
    assertThat(findings()).containsExactly("backup-store-unpruned");

    for (String name : backups(vault)) {
      Files.delete(vault.resolve(name));
    }
    assertThat(nextMinute()).isEmpty();
    assertThat(backups(vault)).isEqualTo(backups(out));
    assertThat(findings()).isEmpty();
  }

  @Test
  void anUnrelatedChangeLeavesTheFirstFileOfALock() throws Exception {
    // A custodian who is no approver leaves, so the lock stays as it is.
    sign(people.add(RingChange.of(ring), "eve", List.of("basalt")));
    copy = TestCustodians.renewingCopy(ring, DEVICE, "bo", "cy", "eve");
    sign(RingChange.of(ring).custody(all -> all.with(copy)));
    assertThat(nextDay()).isEmpty();
    String good = backups(vault).get(0);
    write(flipped(freshLock()));

    sign(RingChange.of(ring).revoke("eve"));
    assertThat(nextDay() + nextDay()).isEmpty();
    assertThat(backups(vault)).hasSize(2).contains(good).isEqualTo(backups(out));
    assertThat(findings()).contains("backup-store-unpruned");

    Files.delete(vault.resolve(good));
    assertThat(nextMinute()).isEmpty();
    assertThat(findings()).contains("backup-store-unpruned");
    Files.delete(out.resolve(good));
    assertThat(nextMinute()).isEmpty();
    assertThat(findings()).containsExactly("backup-store-plain");
  }

  @Test
  void aReceiptEndsWithItsFileAcrossARestart() throws Exception {
    assertThat(nextMinute()).isEmpty();
    Files.delete(vault.resolve(backups(vault).get(0)));
    store("case $1 in *uname*) echo host=vault;; umask*) exit 1;; *) sh -c \"$1\";; esac");
    restart();

    assertThat(nextMinute()).isNotEmpty();
    assertThat(receipts().report(ring, DEVICE).stored()).isEmpty();
  }

  @Test
  void aRememberedDigestDoesNotRefuseARestore() throws Exception {
    List<ApproverCard.Agreement> cards = TestCustodians.freshCards(2);
    Custody.Copy theirs = CopyEntries.renewing(ring, DEVICE, 2, TestCustodians.holding(cards));
    sign(RingChange.of(ring).custody(all -> all.with(theirs)));
    assertThat(nextMinute()).isEmpty();
    BackupFile file = BackupFile.read(out.resolve(backups(out).get(0)));
    LockFile good = LockFile.read(Files.readAllBytes(shares().resolve(KEY + ".lock")));
    Files.delete(folder.path().resolve("backup-locks-" + DEVICE));
    write(flipped(good));
    assertThat(nextDay()).isEmpty();
    write(good);

    KeyPieces pieces = new KeyPieces(file.header());
    cards.forEach(card -> pieces.add(KeyPieces.open(file.header(), card).orElseThrow()));
    RestorePreview preview = RestorePreview.of(folder, ring, file, pieces.key());
    assertThat(preview.damage()).isEmpty();
    assertThat(preview.doubt()).isPresent();

    LockCheck.forget(folder, DEVICE);
    assertThat(nextDay()).isEmpty();
  }

  private String prune(BackupFile file, Consumer<Map<String, byte[]>> forgery) throws Exception {
    Map<String, byte[]> entries = new LinkedHashMap<>();
    PartyContent.of(folder.node(DEVICE).config(), node)
        .visit((name, content) -> entries.put(name, content.readAllBytes()));
    forgery.accept(entries);
    ShareCheck check = new ShareCheck();
    for (Map.Entry<String, byte[]> one : entries.entrySet()) {
      check.entry(one.getKey(), new ByteArrayInputStream(one.getValue()));
    }
    return VerifiedBackup.conclude(
            RingFolder.of(home.resolve("prover"), ring.name()),
            ring,
            new BackupTrust(List.of(), Optional.empty(), false),
            List.of(file),
            Map.of(file, check),
            /* locksOpened= */ true,
            Listener.SILENT)
        .get(0)
        .prune();
  }

  private static Consumer<Map<String, byte[]>> setting(String line) {
    return all ->
        all.compute(
            "node.conf",
            (name, was) ->
                (new String(was, StandardCharsets.UTF_8) + "\n" + line)
                    .getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void onlyAFileThatRestoresItsNodeGivesTheCommandThatPrunes() throws Exception {
    appendOnlyStore(10);
    assertThat(nextDay() + nextDay()).isEmpty();
    String newest = backups(vault).get(1);
    BackupFile file = BackupFile.read(vault.resolve(newest));
    NodeConfig other = NodeConfigReader.read(folder.node("basalt").config());
    byte[] identity = Files.readAllBytes(other.identity());
    byte[] agreement = Files.readAllBytes(other.agreement());
    byte[] keystore = Files.readAllBytes(other.tls().keystore());
    byte[] passphrase = Files.readAllBytes(other.tls().passphraseFile());

    for (Consumer<Map<String, byte[]>> forgery :
        List.<Consumer<Map<String, byte[]>>>of(
            all -> all.remove("node.conf"),
            all -> all.remove("keys/identity.pem"),
            all -> all.put("keys/identity.pem", identity),
            all -> all.put("keys/agreement.pem", agreement),
            all -> all.put("keys//agreement.pem", agreement),
            all -> {
              all.replaceAll((name, was) -> name.endsWith(".p12") ? keystore : was);
              all.put("keys/tls.passphrase", passphrase);
            },
            setting("node = basalt"),
            setting("record.sha256 = \"" + "a".repeat(64) + "\""),
            setting("device.shares = log"))) {
      assertThatThrownBy(() -> prune(file, forgery)).hasMessageContaining("cannot be restored");
    }

    Process owner =
        new ProcessBuilder(
                "sh",
                "-c",
                "export HOME='%s' PATH='%s':$PATH; %s"
                    .formatted(vault, BackupStoreIT.SCRIPT.getParent(), prune(file, all -> {})))
            .start();
    assertThat(owner.waitFor()).isZero();
    assertThat(backups(vault)).containsExactly(newest);
  }

  @Test
  void everyRolesTrueContentPassesAndAnEmptyOneDoesNot() throws Exception {
    for (String name : folder.nodeNames()) {
      Path conf = folder.node(name).config();
      NodeContentCheck check = new NodeContentCheck();
      PartyContent.of(conf, NodeConfigReader.read(conf)).visit(check);
      check.require(ring, name, out);
      assertThatThrownBy(() -> new NodeContentCheck().require(ring, name, out))
          .hasMessageContaining("cannot be restored");
    }
  }
}
