package io.countersign.admin.internal.backup.restoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.backup.BackupTrust;
import io.countersign.admin.internal.backup.HotRing;
import io.countersign.admin.internal.backup.ReceiptExchange;
import io.countersign.admin.internal.backup.StandbyReport;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.content.PartyContent;
import io.countersign.admin.internal.backup.custodians.CustodianCards;
import io.countersign.admin.internal.backup.format.BackupFile;
import io.countersign.admin.internal.backup.format.BackupHeader;
import io.countersign.admin.internal.session.FakeRing;
import io.countersign.admin.internal.session.FakeTicker;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The standby's loop, with real signed files. No card opens them, and the restore is noted. */
class StandbyWatchIT {
  private static final String DEVICE = HotRing.DEVICE;
  private static final Duration DOWNTIME = Duration.ofSeconds(60);

  private record Taken(long second, long created, boolean replace) {}

  private final long start = Instant.now().toEpochMilli();
  private final FakeTicker ticker = new FakeTicker();
  private final FakeRing live = new FakeRing(HotRing.MADE, HotRing.RING, ticker);
  private final List<String> records = new ArrayList<>(HotRing.RECORDS);
  private final List<String> lines = new ArrayList<>();
  private final List<Long> confirmed = new ArrayList<>();
  private final List<Taken> taken = new ArrayList<>();
  private FakeTicker.Event duringTakeover = () -> {};
  private Optional<TokenChoice> token = Optional.empty();
  private boolean acceptsPlain;
  private CustodianCards cards = new CustodianCards(List.of());

  @TempDir private Path home;
  private RingFolder folder;
  private Path source;
  private Path kept;

  @BeforeEach
  void setUp() throws IOException {
    folder = RingFolder.of(home, HotRing.RING.name());
    Files.createDirectories(folder.client());
    Files.createFile(folder.clientConfig());
    source = home.resolve("device-1.hot-standby");
    kept = StandbyReport.directory(folder).resolve("device-1.hot-standby.kept");
    feed(0);
  }

  /** Writes the file as the device would, some milliseconds after the start. */
  private void feed(long created) throws IOException {
    feed(created, HotRing.COPY.id(), DEVICE);
  }

  private void feed(long created, String copy, String signer) throws IOException {
    BackupHeader header =
        new BackupHeader(
            1,
            HotRing.RING.name(),
            HotRing.RING.genesis().hex(),
            DEVICE,
            copy,
            start + created,
            records.size() - 1,
            1,
            List.of());
    try (OutputStream out = Files.newOutputStream(source)) {
      BackupFile.write(
          out,
          header,
          HotRing.COPY.custodians(),
          records,
          HotRing.MADE.identity(signer),
          plain -> plain.write(1));
    }
    Files.setLastModifiedTime(source, FileTime.from(Instant.ofEpochSecond(ticker.seconds())));
  }

  private void watch() throws IOException, InterruptedException {
    BackupTrust trust =
        new BackupTrust(List.of(HotRing.RING.genesis().hex()), Optional.empty(), false);
    Restore restore =
        new Restore(
            home, HotRing.RING.name(), trust, cards, List.of(), lines::add, token, acceptsPlain);
    new StandbyWatch(restore, source, DOWNTIME, _ -> live, this::restore, this::confirm, ticker)
        .takeOver(/* replace= */ true);
  }

  private Restore.Result restore(Path file, boolean replace)
      throws IOException, InterruptedException {
    duringTakeover.happen();
    taken.add(
        new Taken(ticker.seconds(), BackupFile.read(file).header().created() - start, replace));
    return new Restore.Restored(List.of(), /* storeFails= */ false);
  }

  private Optional<String> confirm(ReceiptExchange receipts, BackupFile file) {
    confirmed.add(ticker.seconds());
    return Optional.empty();
  }

  private void watchFor(int seconds) {
    ticker.interruptIn(seconds);
    assertThatThrownBy(this::watch).isInstanceOf(InterruptedException.class);
  }

  private void loseDeviceIn(int seconds) {
    ticker.in(seconds, () -> live.states.put(DEVICE, "down"));
  }

  private void expectProblemIn(int seconds, String problem) {
    ticker.in(seconds, () -> assertThat(HotRing.problem(folder)).contains(problem));
  }

  @Test
  @Tag("slow")
  void aLostTokenIsReportedAndOnlyDelaysTheTakeover(@TempDir Path hsm) throws Exception {
    SoftToken soft = SoftToken.in(hsm);
    token = Optional.of(soft.choice());
    ticker.in(5, soft::withdraw);
    loseDeviceIn(245);
    expectProblemIn(303, "cannot take over without its token");
    ticker.in(308, soft::putBack);
    duringTakeover =
        () -> {
          duringTakeover = () -> {};
          throw new TokenException(TokenProblem.NO_ANSWER, "it hangs");
        };

    watch();

    assertThat(taken).containsExactly(new Taken(370, 0, true));
    assertThat(confirmed).contains(240L).doesNotContain(300L);
  }

  @Test
  void itStartsWithoutTheRingsTokenOnlyIfThatIsAccepted() throws Exception {
    live.tokens.add(new DeviceToken(DEVICE, DeviceToken.WORKS, "HSM", "key"));
    loseDeviceIn(10);
    assertThatThrownBy(this::watch).hasMessageContainingAll("--token URI", "--without token");
    assertThat(kept).doesNotExist();

    acceptsPlain = true;
    watch();
    assertThat(taken).hasSize(1);
  }

  @Test
  void itDoesNotTakeOverOnceTheRingHasGotAToken() {
    ticker.in(10, () -> live.tokens.add(new DeviceToken(DEVICE, DeviceToken.WORKS, "HSM", "key")));
    loseDeviceIn(400);
    watchFor(700);
    assertThat(taken).isEmpty();
    assertThat(lines).anyMatch(line -> line.contains("--token URI"));
  }

  @Test
  void itConfirmsEveryMinuteWhileItHasNoProblem() {
    ticker.in(70, () -> feedBad("cut"));
    ticker.in(200, () -> feed(200));
    watchFor(210);
    assertThat(confirmed).containsExactly(0L, 60L, 200L);
  }

  @Test
  void itTakesOverWithTheLastFileEvenIfTheSourceIsLostWithTheDevice() throws Exception {
    ticker.in(5, () -> feed(5));
    ticker.in(8, () -> assertThat(HotRing.problem(folder)).isEmpty());
    loseDeviceIn(10);
    ticker.in(10, () -> Files.delete(source));

    watch();

    assertThat(taken).containsExactly(new Taken(70, 5, true));
    assertThat(kept).doesNotExist();
  }

  @Test
  void aDeviceThatReturnsForAMomentStartsTheWaitAgain() throws Exception {
    loseDeviceIn(1);
    ticker.in(61, () -> live.states.remove(DEVICE));
    loseDeviceIn(62);

    watch();

    assertThat(taken).containsExactly(new Taken(122, 0, true));
  }

  @Test
  void timeWithoutACoordinatorDoesNotCount() throws Exception {
    loseDeviceIn(1);
    ticker.in(30, () -> live.http = 0);
    expectProblemIn(40, "cannot take over without a coordinator");
    ticker.in(100, () -> live.http = 200);

    watch();

    assertThat(taken).containsExactly(new Taken(160, 0, true));
  }

  @ParameterizedTest
  @CsvSource({"device-1, no-shares", "device-1, halted", "device-2, down"})
  void onlyTheLossOfItsOwnDeviceCounts(String device, String state) {
    live.states.put(device, state);

    watchFor(100);

    assertThat(taken).isEmpty();
    assertThat(HotRing.problem(folder)).contains("is not running");
  }

  @ParameterizedTest
  @CsvSource({
    "older, older than the last file",
    "earlier record, older than the last file",
    "other copy, of another copy",
    "forged, no member of the ring signed it",
    "altered, not as device-1 signed it",
    "cut, cut short"
  })
  void aBadFileIsReportedAndNeverReplacesTheGoodOne(String kind, String problem) throws Exception {
    ticker.in(5, () -> feedBad(kind));
    expectProblemIn(7, problem);
    loseDeviceIn(10);

    watch();

    assertThat(taken).containsExactly(new Taken(70, 0, true));
  }

  private void feedBad(String kind) throws IOException {
    if (kind.equals("earlier record")) {
      records.remove(1);
    }
    feed(
        kind.equals("older") ? -1 : 5,
        kind.equals("other copy") ? "hot-0123456789abcdef" : HotRing.COPY.id(),
        kind.equals("forged") ? "device-2" : DEVICE);
    byte[] bytes = Files.readAllBytes(source);
    if (kind.equals("altered")) {
      bytes[bytes.length - 1] ^= 1;
    }
    Files.write(source, kind.equals("cut") ? Arrays.copyOf(bytes, bytes.length - 1) : bytes);
  }

  @Test
  void aForgedFirstFileIsNotKept() throws Exception {
    feedBad("forged");

    assertThatThrownBy(this::watch).hasMessageContaining("no member of the ring signed it");

    assertThat(StandbyReport.directory(folder)).isEmptyDirectory();
  }

  @Test
  void aLastFileThatMetAnIoErrorIsTriedAgain() throws Exception {
    ticker.in(
        5,
        () -> {
          feed(5);
          // Reading the ring's first record fails until this is gone.
          Files.createDirectory(folder.record());
        });
    expectProblemIn(7, "was not taken");
    ticker.in(8, () -> Files.delete(folder.record()));
    loseDeviceIn(10);

    watch();

    assertThat(taken).containsExactly(new Taken(70, 5, true));
  }

  @Test
  void aStaleFileDelaysTheTakeoverUntilACurrentOneArrives() throws Exception {
    Custody.Copy cold =
        CopyEntries.draft(
            HotRing.RING,
            HotRing.RING.party(DEVICE).orElseThrow(),
            Custody.Copy.STANDBY,
            1,
            List.of(new Custody.Custodian("keeper", Octets.of(AgreementKey.fresh().spki()).hex())));
    ticker.in(
        5,
        () -> {
          records.add(live.pass(change -> change.custody(custody -> custody.with(cold))));
          records.add(
              live.pass(change ->
                  change.custody(
                      custody -> custody.with(new Custody.Restore("r", DEVICE, cold.id())))));
        });
    loseDeviceIn(10);
    expectProblemIn(80, "from a former machine");
    ticker.in(90, () -> feed(90));

    watch();

    assertThat(taken).containsExactly(new Taken(90, 90, true));
    assertThat(lines).contains("proved the copy of device-1 at record 3");
  }

  @Test
  void anOldFileIsReportedButStillUsed() throws Exception {
    long old = -StandbyReport.OVERDUE.multipliedBy(2).toMillis();
    feed(old);
    expectProblemIn(5, "its last file is of");
    loseDeviceIn(10);

    watch();

    assertThat(taken).containsExactly(new Taken(70, old, true));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecordThatEndsTheStandbyAtTheLastMomentDeletesItsFile(boolean revoked) {
    loseDeviceIn(1);
    ticker.in(
        61, () -> live.pass(change -> revoked ? change.revoke(DEVICE) : HotRing.forget(change)));

    assertThatThrownBy(this::watch).hasMessageContaining("does not list this hot standby");

    assertThat(taken).isEmpty();
    assertThat(kept).doesNotExist();
  }

  @Test
  void aRefusedTakeoverKeepsTheFileForTheNextStart() throws Exception {
    loseDeviceIn(1);
    duringTakeover =
        () -> {
          live.states.remove(DEVICE);
          throw new AdminException(AdminException.Reason.REFUSED, "device-1 is running");
        };
    assertThatThrownBy(this::watch).hasMessage("device-1 is running");
    assertThat(HotRing.problem(folder)).contains("is not running");

    duringTakeover = () -> {};
    Files.delete(source);
    loseDeviceIn(9);
    watch();

    assertThat(taken).containsExactly(new Taken(130, 0, true));
  }

  @Test
  void afterARestartAnOlderSourceDoesNotReplaceTheKeptFile() throws Exception {
    watchFor(2);
    feed(-1);
    loseDeviceIn(8);

    watch();

    assertThat(taken).containsExactly(new Taken(70, 0, true));
  }

  @Test
  void afterARestartACardThatFailsShowsAtOnce() {
    watchFor(2);
    cards =
        new CustodianCards(
            List.of(() -> {
              throw new AdminException(AdminException.Reason.LOCAL, "wrong PIN");
            }));

    assertThatThrownBy(this::watch).hasMessage("wrong PIN");

    assertThat(ticker.seconds()).isEqualTo(2);
  }

  @Test
  void aCrashAfterTheRestoreIsContinuedWithoutReplacingIt() throws Exception {
    watchFor(2);
    Ticket ticket = Ticket.fresh(BackupFile.read(kept).header());
    Files.writeString(
        Files.createDirectories(folder.node(DEVICE).path()).resolve(PartyContent.TICKET),
        ticket.text());
    feed(2);

    watch();

    assertThat(taken).containsExactly(new Taken(2, 0, false));
    assertThat(kept).doesNotExist();
  }

  @Test
  void itNeedsAHotStandbysFileAndARequester() throws Exception {
    feed(0, "0123456789abcdef", DEVICE);
    assertThatThrownBy(this::watch).hasMessageContaining("is not a hot standby's file");

    Files.delete(folder.clientConfig());
    assertThatThrownBy(this::watch).hasMessageContaining("first add a requester");
  }
}
