package io.countersign.deploy.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.doctor.internal.MissingRecords;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CustodyFindingsTest {
  private static final TestRing MADE = TestRing.of(2, 3);

  @Test
  void namesTheFilesOfAKilledRestore(@TempDir Path home) throws IOException, InterruptedException {
    RingFolder ring = RingFolder.of(home, "local");
    Path staged = Files.createDirectories(ring.stagedRestore("amber"));

    assertThat(new RingCheck(ring, Clock.systemUTC()).examine().leaves())
        .anyMatch(finding -> finding.text().startsWith(staged + " holds the decrypted files"));
  }

  @Test
  void namesAStaleLock() {
    LocksView locks =
        new LocksView(
            List.of(
                new LocksView.Share("main", "amber", "locked", 2, List.of(), "earlier cards"),
                new LocksView.Share("main", "basalt", "locked", 2, List.of(), "")));

    assertThat(ServiceCheck.of(locks))
        .extracting(Diagnosis::subject)
        .containsExactly("lock of key main at amber");
  }

  @Test
  void aResharingThatStandsStillIsAProblem() {
    assertThat(CustodyCheck.resharings(List.of(order(true), order(false))))
        .extracting(Diagnosis::verdict, Diagnosis::text)
        .containsExactly(
            tuple(Verdict.AWAY, "stands still, waits for amber"),
            tuple(Verdict.NOTE, "is under way, waits for amber"));
  }

  @Test
  void belowTheThresholdTheAdviceIsToRestoreUntilTheBackupIsStale() {
    Ring ring = MADE.freshRing();
    assertThat(adviceForMain(ring)).contains("start device-1, device-2", "no listed backup");

    backUp(ring);
    assertThat(CustodyCheck.copies(ring)).isEmpty();
    assertThat(adviceForMain(ring))
        .endsWith("run 'countersign backup restore' with the backup of device-1");

    new TestPeople(MADE).take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    new TestResharing(MADE).commit(ring, TestRing.MAIN);
    assertThat(adviceForMain(ring)).contains("no listed backup");
    assertThat(CustodyCheck.copies(ring))
        .singleElement()
        .matches(one -> one.verdict() == Verdict.AWAY)
        .matches(one -> one.text().endsWith("run 'countersign backup device-1'"));

    backUp(ring);
    assertThat(CustodyCheck.copies(ring)).isEmpty();
  }

  @Test
  void aCoordinatorWithFewerRecordsThanTheRequesterIsNamed() {
    Ring ring = MADE.freshRing();
    StatusView status =
        new StatusView("test", 0, "hub", "", 0, List.of(), List.of(), List.of(), 0, List.of());
    assertThat(MissingRecords.of(status, ring)).isEmpty();

    backUp(ring);
    assertThat(MissingRecords.of(status, ring).orElseThrow())
        .startsWith("hub has record 0, and this requester 1");
  }

  @Test
  void anAdminKeyThatHalfOfTheDevicesCanUseIsNoted() {
    assertThat(CustodyCheck.forks(MADE.ring())).isEmpty();
    assertThat(CustodyCheck.forks(TestRing.of(2, 4, 2, 2).ring()))
        .singleElement()
        .matches(one -> one.text().endsWith("reshare swa --threshold 3'"));
  }

  @Test
  void aKeyThatIsArmedOnTooFewDevicesIsAProblem() {
    Ring ring = MADE.freshRing();
    TestPeople people = new TestPeople(MADE);
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.take(
        ring, RingChange.of(ring).custody(c -> c.withUnlock("main", Custody.Storage.ARMING)));

    assertThat(CustodyCheck.arming(locks("armed", "armed", "locked"), ring)).isEmpty();
    assertThat(CustodyCheck.arming(locks("armed", "locked", "locked"), ring))
        .singleElement()
        .matches(one -> one.text().endsWith("run 'countersign key unlock main'"));
  }

  private static LocksView locks(String... states) {
    return new LocksView(
        IntStream.range(0, states.length)
            .mapToObj(
                i -> new LocksView.Share("main", "device-" + (i + 1), states[i], 2, List.of(), ""))
            .toList());
  }

  private static void backUp(Ring ring) {
    List<Custody.Custodian> custodians =
        Stream.of("kim", "lee")
            .map(name -> new Custody.Custodian(name, Octets.of(AgreementKey.fresh().spki()).hex()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party("device-1").orElseThrow(), Custody.Copy.BACKUP, 2, custodians);
    new TestPeople(MADE).take(ring, RingChange.of(ring).custody(c -> c.with(copy)));
  }

  private static String adviceForMain(Ring ring) {
    return CustodyCheck.cure(List.of("device-1", "device-2"), ring, ring.key("main").orElseThrow());
  }

  private static CustodyView.Order order(boolean blocked) {
    return new CustodyView.Order(
        "id",
        "main",
        "ordered",
        2,
        List.of(),
        CustodyView.WAITING,
        0,
        List.of(),
        2,
        List.of(),
        blocked,
        List.of(),
        "waits for amber");
  }
}
