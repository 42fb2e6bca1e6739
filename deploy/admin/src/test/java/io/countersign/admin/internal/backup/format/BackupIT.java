package io.countersign.admin.internal.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.KnownRing;
import io.countersign.admin.internal.backup.TestCustodians;
import io.countersign.admin.internal.backup.content.RestoredSettings;
import io.countersign.admin.internal.backup.content.ShareCheck;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.restoring.Restorer;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.PassphraseSource;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.device.LockOutPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup file, the pieces of its key, and the judgement of copies. */
class BackupIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";

  @TempDir private Path folder;
  private final Ring ring = MADE.freshRing();
  private final List<ApproverCard.Agreement> cards = TestCustodians.freshCards(5);

  private Custody.Copy copy(int need) {
    List<Custody.Custodian> custodians = TestCustodians.holding(cards);
    String kind = need == 1 ? Custody.Copy.STANDBY : Custody.Copy.BACKUP;
    return CopyEntries.draft(ring, ring.party(DEVICE).orElseThrow(), kind, need, custodians);
  }

  private BackupFile write(int need, byte[] content) throws IOException {
    return write(DEVICE, need, content);
  }

  private BackupFile write(String party, int need, byte[] content) throws IOException {
    Custody.Copy copy = copy(need);
    BackupHeader header =
        new BackupHeader(
            1, ring.name(), ring.genesis().hex(), party, copy.id(), 1, 0, need, List.of());
    Path path = Files.createTempFile(folder, "", ".backup");
    try (OutputStream out = Files.newOutputStream(path)) {
      BackupFile.write(
          out,
          header,
          copy.custodians(),
          List.of(MADE.text()),
          MADE.identity(party),
          plain -> plain.write(content));
    }
    return BackupFile.read(path);
  }

  private byte[] piece(BackupFile file, int card) {
    return KeyPieces.open(file.header(), cards.get(card)).orElseThrow();
  }

  private static byte[] open(BackupFile file, KeyPieces pieces) throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    file.open(pieces.key(), plain -> plain.transferTo(content));
    return content.toByteArray();
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private void sign(RingChange change) {
    new TestPeople(MADE).take(ring, change);
  }

  @Test
  void aScheduledRefreshIsAnnouncedForTheCopiesThatItOutdates() {
    assertThat(Copies.nextRefresh(ring, List.of(DEVICE))).isEmpty();

    var daily = new Custody.Storage(TestRing.MAIN, Custody.Storage.FILE, 86_400);
    sign(RingChange.of(ring).custody(custody -> custody.with(daily)));

    assertThat(Copies.nextRefresh(ring, List.of(DEVICE)).orElseThrow())
        .contains("is scheduled for");
    assertThat(Copies.nextRefresh(ring, List.of(TestRing.COORDINATOR))).isEmpty();
  }

  @Test
  void aHotStandbyOutlastsARefreshButItsFileDoesNot() throws IOException {
    TestPeople people = new TestPeople(MADE);
    Custody.Copy hot = CopyEntries.hot(ring, DEVICE, people.enrol("spare"));
    List<String> records =
        List.of(
            MADE.text(),
            people.take(ring, RingChange.of(ring).custody(custody -> custody.with(hot))));
    BackupHeader header =
        new BackupHeader(
            1, ring.name(), ring.genesis().hex(), DEVICE, hot.id(), 1, 1, 1, List.of());
    Path path = folder.resolve("hot");
    try (OutputStream out = Files.newOutputStream(path)) {
      BackupFile.write(
          out, header, hot.custodians(), records, MADE.identity(DEVICE), plain -> plain.write(1));
    }
    BackupFile file = BackupFile.read(path);
    assertThat(Copies.requireRestorable(ring, file, false).keyIds()).isEqualTo(copy(2).keyIds());

    sign(RingChange.of(ring).refresh(TestRing.MAIN));
    new TestResharing(MADE).commit(ring, TestRing.MAIN);
    assertThat(CopyState.of(ring, hot).current()).isTrue();
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, true))
        .hasMessageContaining("new share of key main");

    Custody.Restore restore = new Custody.Restore("r", DEVICE, listed().header().copy());
    sign(RingChange.of(ring).custody(custody -> custody.with(restore)));
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, true))
        .hasMessageContaining("former machine");
  }

  private BackupFile listed() throws IOException {
    sign(RingChange.of(ring).custody(custody -> custody.with(copy(2))));
    return write(2, bytes(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5})
  void exactlyTheSetsOfEnoughCustodiansOpenIt(int need) throws IOException {
    BackupFile file = write(need, bytes(100));
    List<byte[]> all =
        IntStream.range(0, cards.size()).mapToObj(card -> piece(file, card)).toList();
    for (int set = 0; set < 1 << cards.size(); set++) {
      KeyPieces pieces = new KeyPieces(file.header());
      BitSet.valueOf(new long[] {set}).stream()
          .forEach(card -> {
            pieces.add(all.get(card));
            pieces.add(all.get(card));
          });
      if (Integer.bitCount(set) >= need) {
        assertThat(open(file, pieces)).isEqualTo(bytes(100));
      } else {
        assertThatThrownBy(pieces::key).hasMessageContaining("needs " + need);
      }
    }
  }

  @Test
  void noPieceOfSeveralIsTheKey() throws IOException {
    BackupFile file = write(2, bytes(100));
    for (int card = 0; card < cards.size(); card++) {
      byte[] piece = piece(file, card);
      assertThatThrownBy(() -> file.open(piece, InputStream::readAllBytes))
          .hasMessageContaining("does not decrypt");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Chunks.PLAIN_BYTES - 1, Chunks.PLAIN_BYTES, 2 * Chunks.PLAIN_BYTES + 1})
  void contentOfAnyLengthComesBack(int length) throws IOException {
    BackupFile file = write(1, bytes(length));
    KeyPieces pieces = new KeyPieces(file.header());
    pieces.add(piece(file, 0));

    file.verify(ring);
    assertThat(open(file, pieces)).isEqualTo(bytes(length));
  }

  @Test
  void anAlteredOrCutFileIsRefused() throws IOException {
    byte[] whole = Files.readAllBytes(write(2, bytes(5000)).path());
    Path path = folder.resolve("damaged");
    for (int at = 0; at < whole.length; at += at < 30 || whole.length - at < 500 ? 7 : 401) {
      byte[] altered = whole.clone();
      altered[at] ^= 1;
      for (byte[] content :
          List.of(altered, Arrays.copyOf(whole, at), Arrays.copyOf(whole, whole.length + 1))) {
        Files.write(path, content);
        assertThatThrownBy(() -> BackupFile.read(path).verify(ring))
            .as("at " + at)
            .isInstanceOf(AdminException.class);
      }
    }
  }

  @Test
  void aPieceCannotBeRelabelledAsAnotherPartys() throws IOException {
    BackupHeader real = write(2, bytes(1)).header();
    BackupHeader relabelled =
        new BackupHeader(
            1,
            real.ring(),
            real.fingerprint(),
            "operator",
            real.copy(),
            real.created(),
            0,
            2,
            real.pieces());

    assertThatThrownBy(() -> KeyPieces.open(relabelled, cards.get(0)))
        .hasMessageContaining("altered");
  }

  @Test
  void answersSurviveMailAndServeOnlyTheirRequest() throws IOException {
    BackupFile file = write(2, bytes(9));
    PieceExchange release = new PieceExchange(folder);
    PieceExchange.Request request = release.request(List.of(file));
    String answer =
        new String(
            Json.write(request.answer(List.of(piece(file, 1), piece(file, 4)))),
            StandardCharsets.UTF_8);
    Path mailed =
        Files.writeString(
            folder.resolve("piece"), "\ufeff" + answer.replaceAll(".{72}", "$0 \r\n"));
    KeyPieces pieces = new KeyPieces(file.header());

    release.add(mailed, List.of(pieces));
    assertThat(open(file, pieces)).isEqualTo(bytes(9));

    release.end();
    assertThat(release.request(List.of(file)).words()).isNotEqualTo(request.words());
    assertThatThrownBy(() -> release.add(mailed, List.of(pieces)))
        .hasMessageContaining("another request");
  }

  @ParameterizedTest
  @ValueSource(strings = {"../escaped", "keys/../../escaped", "/escaped", ".."})
  void nothingIsUnpackedOutsideTheDirectory(String name) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(packed)) {
      zip.putNextEntry(new ZipEntry(name));
    }
    List<String> seen = new ArrayList<>();

    assertThatThrownBy(() ->
            Archive.read(
                new ByteArrayInputStream(packed.toByteArray()),
                (entry, content) -> seen.add(entry)))
        .hasMessageContaining("outside");
    assertThat(seen).isEmpty();
  }

  @Test
  void aRefreshMakesACopyPartlyAndThenWhollyStale() throws IOException {
    BackupFile file = listed();
    assertThat(firstLine()).endsWith("current");
    TestResharing resharing = new TestResharing(MADE);

    sign(RingChange.of(ring).refresh(TestRing.MAIN));
    resharing.commit(ring, TestRing.MAIN);
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, false))
        .hasMessageContainingAll("key main", "--partial");
    assertThat(Copies.requireRestorable(ring, file, true).party()).isEqualTo(DEVICE);

    sign(RingChange.of(ring).refresh(RingRecord.SWA));
    resharing.commit(ring, RingRecord.SWA);
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, true))
        .hasMessageContaining("is stale");
    assertThat(firstLine()).contains("stale");
  }

  @Test
  void aCopyIsStaleOnceTooFewCardsOfItsLockAreInForce() {
    TestPeople people = new TestPeople(MADE);
    List<String> devices = List.of(DEVICE, "device-2", "device-3");
    sign(people.handOver(ring, "ada", "bo", "cy"));
    Custody.Storage locked = new Custody.Storage(TestRing.MAIN, Custody.Storage.REQUEST, 0);
    sign(RingChange.of(ring).custody(custody -> custody.with(locked)));
    Custody.Copy copy = copy(2);
    sign(RingChange.of(ring).custody(custody -> custody.with(copy)));

    sign(people.add(RingChange.of(ring).revoke("cy"), "dee", devices));
    assertThat(CopyState.all(ring).get(0).current()).isTrue();
    sign(people.add(RingChange.of(ring).revoke("bo"), "eve", devices));
    assertThat(firstLine()).contains("partly-stale", "key main needs 2 cards, and has only 1");
    assertThat(copy(2).id()).isNotEqualTo(copy.id());
  }

  private String shown(String... receipts) {
    return CopyReceipts.NONE
        .with(ring, List.of(receipts))
        .judge(CopyState.all(ring).get(0))
        .state();
  }

  private String receipt(String signer, String keyOf, String file) {
    return CopyReceipt.sign(ring, copy(2).id(), file, signer, MADE.identity(keyOf), Instant.EPOCH);
  }

  @Test
  void aCopyIsCurrentOnlyWithAReceiptOfItsPartyOrOfARequester() {
    sign(RingChange.of(ring).custody(custody -> custody.with(copy(2))));

    assertThat(shown()).isEqualTo("unconfirmed");
    assertThat(
            shown(
                "damaged", receipt("device-2", "device-2", "f"), receipt(DEVICE, "device-2", "f")))
        .isEqualTo("unconfirmed");
    assertThat(shown(receipt(DEVICE, DEVICE, "f"))).isEqualTo("current");
    assertThat(shown(receipt(TestRing.REQUESTER, TestRing.REQUESTER, "f"))).isEqualTo("current");
  }

  @Test
  void theReceiptOfAForgottenCopyDoesNotConfirmItsSuccessor() {
    sign(RingChange.of(ring).custody(custody -> custody.with(copy(2))));
    String first = receipt(DEVICE, DEVICE, "f");
    sign(RingChange.of(ring).custody(custody -> custody.withoutCopy(copy(2).id())));
    String withdrawal = receipt(TestRing.REQUESTER, TestRing.REQUESTER, "");
    sign(RingChange.of(ring).custody(custody -> custody.with(copy(2))));

    assertThat(shown(withdrawal, first)).isEqualTo("unconfirmed");
    assertThat(shown(receipt(DEVICE, DEVICE, "g"), withdrawal, first)).isEqualTo("current");

    String own = receipt(TestRing.REQUESTER, TestRing.REQUESTER, "g");
    sign(RingChange.of(ring).revoke(TestRing.REQUESTER));
    assertThat(shown(first, withdrawal, own)).isEqualTo("unconfirmed");
    assertThatThrownBy(() -> CopyReceipt.verified(withdrawal, ring))
        .hasMessageContaining("can confirm it");
  }

  @Test
  void aCardListsAForgottenCopyOnlyUnderAnotherId() {
    TestPeople people = new TestPeople(MADE);
    Custody.Copy copy = copy(2);
    List<String> records =
        List.of(
            MADE.text(),
            people.upgrade(ring),
            people.take(ring, RingChange.of(ring).custody(custody -> custody.with(copy))));
    Copies.requireNoneForgotten(ring, records, List.of(copy));
    sign(RingChange.of(ring).custody(custody -> custody.withoutCopy(copy.id())));

    assertThatThrownBy(() -> Copies.requireNoneForgotten(ring, records, List.of(copy)))
        .hasMessageContaining("in another order");
    List<Custody.Custodian> reversed = new ArrayList<>(copy.custodians());
    Collections.reverse(reversed);
    Copies.requireNoneForgotten(
        ring,
        records,
        List.of(
            CopyEntries.draft(ring, ring.party(DEVICE).orElseThrow(), copy.kind(), 2, reversed)));
  }

  @Test
  void aCopySaysHowManyOfItsCustodiansCardsAreInForce() {
    TestPeople people = new TestPeople(MADE);
    List<String> devices = List.of(DEVICE, "device-2", "device-3");
    sign(people.handOver(ring, "ada", "bo", "cy"));
    listFor("ada", "bo", "cy");

    sign(people.add(RingChange.of(ring), "ada", devices));
    assertThat(firstLine()).contains("former card of ada: only 2 of its cards");
    assertThat(CopyState.best(ring)).singleElement().matches(CopyState::restorable);

    sign(people.add(RingChange.of(ring).revoke("bo"), "dee", devices));
    assertThat(CopyState.best(ring)).singleElement().matches(copy -> !copy.restorable());

    assertThat(shown()).isEqualTo("unopenable");

    listFor("ada", "cy", "dee");
    assertThat(CopyState.best(ring)).singleElement().matches(CopyState::whole);
  }

  private String firstLine() {
    return Copies.line(CopyState.all(ring).get(0));
  }

  private void listFor(String... names) {
    List<Custody.Custodian> custodians =
        Stream.of(names)
            .map(name -> Enrolment.verified(ring.policy().person(name).orElseThrow().enrolment()))
            .map(card -> new Custody.Custodian(card.name(), card.agreementKey()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party(DEVICE).orElseThrow(), Custody.Copy.BACKUP, 2, custodians);
    sign(RingChange.of(ring).custody(custody -> custody.with(copy)));
  }

  @Test
  void onlyTheLockThatTheCopyNamesIsSealed() throws IOException {
    Keepers keepers = new Keepers(2, List.of(new Keepers.Keeper("ada", Octets.of(bytes(9)))));
    ShareCheck check = new ShareCheck();
    check.entry(
        "shares/main.lock",
        new ByteArrayInputStream(
            Json.write(Map.of("v", 1, "group", Map.of("key", "main", "keepers", keepers)))));

    check.requireLocks(
        new Custody.Copy(
            "id",
            DEVICE,
            "backup",
            2,
            List.of(),
            List.of(),
            List.of(CopyEntries.lock("main", keepers))),
        ring.keysOf(DEVICE));
    assertThatThrownBy(() -> check.requireLocks(copy(2), ring.keysOf(DEVICE)))
        .hasMessageContaining("is locked for other cards")
        .hasMessageContaining("unlock it as 'countersign status' shows");
    List<Custody.Lock> named = List.of(CopyEntries.lock("main", keepers));
    Custody.Copy locked = new Custody.Copy("id", DEVICE, "standby", 1, List.of(), List.of(), named);
    assertThatThrownBy(() -> new ShareCheck().requireLocks(locked, ring.keysOf(DEVICE)))
        .hasMessageContaining("names a lock of key main");
  }

  @Test
  void aFormerIdentityKeySignsNoBackup() throws IOException {
    BackupFile file = write(TestRing.VISITOR, 2, bytes(1));
    file.verify(ring);
    RingRecord.PartyEntry was =
        ring.record().parties().stream()
            .filter(one -> one.name().equals(TestRing.VISITOR))
            .findFirst()
            .orElseThrow();
    String identity = Octets.of(Box.freshKey().getPublic().getEncoded()).hex();
    sign(
        RingChange.of(ring)
            .put(
                new RingRecord.PartyEntry(
                    was.name(),
                    was.role(),
                    was.address(),
                    identity,
                    was.agreement(),
                    was.tls(),
                    "",
                    false)));

    assertThatThrownBy(() -> file.verify(ring)).hasMessageContaining("former identity key");
  }

  @Test
  void fingerprintsPinTheRingOrEveryFile() throws IOException {
    BackupFile file = write(2, bytes(1));
    BackupFile other = write(2, bytes(1));
    List<String> one = List.of(file.fingerprint());

    assertThat(KnownRing.pinned(one, List.of(file))).contains(ring.genesis());
    assertThat(KnownRing.pinned(List.of(ring.genesis().hex()), List.of(file, other)))
        .contains(ring.genesis());
    assertThatThrownBy(() -> KnownRing.pinned(one, List.of(other)))
        .hasMessageContaining("another file");
    assertThatThrownBy(() -> KnownRing.pinned(one, List.of(file, other)))
        .hasMessageContaining("for each file");
  }

  private List<String> settings(NodeConfig.Part part) {
    Path in = folder.resolve("file");
    Endpoint address = new Endpoint("127.0.0.1", 1);
    return new RestoredSettings(folder)
        .require(
            new NodeConfig(
                new CommonConfig(
                    "local",
                    DEVICE,
                    part instanceof NodeConfig.DevicePart ? Role.DEVICE : Role.AGENTS,
                    folder.resolve("ring.jws"),
                    MADE.pin(),
                    in,
                    in,
                    new KeyFiles.Tls(in, in),
                    in,
                    CommonConfig.RETENTION,
                    address,
                    address,
                    false),
                part,
                Optional.empty()),
            DEVICE);
  }

  private List<String> settings(Path shares, String token, Optional<DeviceConfig.Guard> guard) {
    return settings(
        new NodeConfig.DevicePart(
            shares,
            new PassphraseSource(folder, "", token),
            "auto",
            false,
            LockOutPolicy.DEFAULT,
            guard));
  }

  @Test
  void settingsThatReachOutsideAreRefusedOrShown() {
    assertThat(settings(folder, "", Optional.empty())).isEmpty();
    assertThatThrownBy(() -> settings(folder.resolveSibling("other"), "", Optional.empty()))
        .hasMessageContaining("outside its directory");
    assertThatThrownBy(() -> settings(folder, "pkcs11:token=a", Optional.empty()))
        .hasMessageContaining("a token");
    URI hook = URI.create("https://hooks.example/a");
    assertThat(
            settings(
                folder,
                "",
                Optional.of(
                    new DeviceConfig.Guard(
                        new Endpoint("127.0.0.1", 1), folder, List.of(), Optional.of(hook)))))
        .singleElement()
        .asString()
        .endsWith("posts alarms to https://hooks.example");
  }

  @Test
  void aCustodianIsWarnedOfAStaleCopyAndReleasesNoRevokedParty() throws IOException {
    BackupHeader header = listed().header();
    assertThat(Copies.requireRestorable(ring, header)).isEmpty();
    sign(RingChange.of(ring).renew(DEVICE, TestRing.freshCertificate(DEVICE), false));
    assertThat(Copies.requireRestorable(ring, header).orElseThrow()).contains("is stale");
    sign(RingChange.of(ring).revoke(DEVICE));
    assertThatThrownBy(() -> Copies.requireRestorable(ring, header))
        .hasMessageContaining("is revoked");
  }

  @Test
  void theFilesOfAKilledRestoreAreDeletedButNotTheEvidence() throws IOException {
    RingFolder local = RingFolder.of(folder, "local");
    Files.createDirectories(local.stagedRestore("amber").resolve("keys"));
    Path remains = Files.createDirectories(local.restoring().resolve("amber.remains-1"));

    Restorer.deleteStaged(local);
    assertThat(local.restoring().toFile().listFiles()).containsExactly(remains.toFile());
  }

  @Test
  void anUnlistedCopyAnotherTlsKeyAndARevokedDeviceAreRefused() throws IOException {
    BackupFile file = listed();
    BackupFile unlisted = write(3, bytes(1));
    assertThatThrownBy(() -> Copies.requireRestorable(ring, unlisted, true))
        .hasMessageContaining("is not a copy");

    sign(RingChange.of(ring).renew(DEVICE, TestRing.freshCertificate(DEVICE), false));
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, true))
        .hasMessageContaining("TLS key");

    sign(RingChange.of(ring).revoke(DEVICE));
    assertThatThrownBy(() -> Copies.requireRestorable(ring, file, true))
        .hasMessageContaining("is revoked");
  }
}
