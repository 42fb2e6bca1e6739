package io.countersign.admin.internal.backup.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.backup.BackupPlan;
import io.countersign.admin.internal.backup.Copies;
import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.restoring.RestoreRecord;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The entry, files and receipts of a device's renewing backup across refreshes. */
class RenewingBackupIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";

  @TempDir private Path folder;
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final List<String> records =
      new ArrayList<>(
          List.of(MADE.text(), people.take(ring, people.handOver(ring, "ada", "ben", "cy"))));

  private void sign(RingChange change) {
    records.add(people.take(ring, change));
  }

  private Custody.Copy draft(boolean renew, String... custodians) throws IOException {
    return new BackupPlan(
            List.of(DEVICE), List.of(custodians), Optional.empty(), Optional.empty(), false, renew)
        .copies(ring, BackupPlan.WordsCheck.NONE)
        .get(0);
  }

  private Custody.Copy list(Custody.Copy copy) {
    sign(RingChange.of(ring).custody(all -> all.with(copy)));
    return copy;
  }

  private Custody.Copy approve() throws IOException {
    records.add(people.upgrade(ring, 6));
    return list(draft(true, "ben", "cy"));
  }

  private void refresh() {
    sign(RingChange.of(ring).refresh(TestRing.MAIN));
    records.add(new TestResharing(MADE).commit(ring, TestRing.MAIN));
  }

  private BackupFile seal(Custody.Copy copy, List<Custody.Custodian> custodians)
      throws IOException {
    BackupHeader header =
        new BackupHeader(
            1,
            ring.name(),
            ring.genesis().hex(),
            DEVICE,
            copy.id(),
            1,
            ring.sequence(),
            2,
            List.of());
    Path path = Files.createTempFile(folder, "", ".backup");
    try (OutputStream out = Files.newOutputStream(path)) {
      BackupFile.write(
          out, header, custodians, records, MADE.identity(DEVICE), plain -> plain.write(1));
    }
    return BackupFile.read(path);
  }

  private CopyReceipts receipt(Custody.Copy copy, Instant now) {
    String file = "ab" + CopyEntries.contentTag(ring, copy);
    return CopyReceipts.NONE.with(
        ring, List.of(CopyReceipt.sign(ring, copy.id(), file, DEVICE, MADE.identity(DEVICE), now)));
  }

  private String findings(CopyReceipts receipts, Instant now) {
    return Assessment.of(new Facts(ring, now, Optional.empty(), List.of()).with(receipts))
        .findings()
        .stream()
        .filter(one -> one.cause().startsWith("backup-"))
        .map(one -> one.state() + " " + one.text())
        .collect(Collectors.joining("; "));
  }

  private Instant epochStart() {
    return KeyEpochs.since(ring, ring.key(TestRing.MAIN).orElseThrow());
  }

  private void restore(BackupFile file) {
    sign(RestoreRecord.listing(ring, List.of(Ticket.parse(Ticket.of(file).text())), List.of()));
  }

  @Test
  void itNeedsRecordVersion6AndTwoCustodians() throws IOException {
    List<Custody.Custodian> two = draft(false, "ben", "cy").custodians();
    assertThatThrownBy(() -> draft(true, "ben", "cy")).hasMessageContaining("ring upgrade");
    assertThatThrownBy(() -> list(CopyEntries.renewing(ring, DEVICE, 2, two)))
        .hasMessageContaining("version 6");

    people.upgrade(ring, 6);
    assertThatThrownBy(() -> list(CopyEntries.renewing(ring, DEVICE, 1, two)))
        .hasMessageContaining("at least 2");
  }

  @Test
  void theLatestCustodiansCountAndRepeatingThemChangesNothing() throws IOException {
    Custody.Copy first = approve();
    BackupFile file = seal(first, first.custodians());
    assertThat(draft(false)).isEqualTo(first);

    Custody.Copy second = list(draft(true, "ada", "cy"));
    Custody.Copy third = list(draft(true, "ben", "cy"));

    assertThat(CopyState.best(ring)).extracting(CopyState::id).containsExactly(third.id());
    assertThat(Copies.requireRestorable(ring, file, false).custodians())
        .isEqualTo(first.custodians());
    assertThatThrownBy(
            () -> Copies.requireRestorable(ring, seal(third, second.custodians()), false))
        .hasMessageContaining("not encrypted to the custodians");
  }

  @Test
  void aRefreshOutdatesTheFileAndOnlyAnOldFileDropsTheContinuityKey() throws IOException {
    Custody.Copy copy = approve();
    BackupFile old = seal(copy, copy.custodians());
    refresh();
    BackupFile renewed = seal(copy, copy.custodians());

    assertThatThrownBy(() -> Copies.requireRestorable(ring, old, false))
        .hasMessageContaining("partly stale");
    assertThat(Copies.requireRestorable(ring, renewed, false).keyIds())
        .isEqualTo(KeyEpochs.keyIds(ring, DEVICE));
    restore(renewed);
    assertThat(KeyEpochs.continuityKey(ring, TestRing.MAIN, DEVICE)).isPresent();
    restore(old);
    assertThat(KeyEpochs.continuityKey(ring, TestRing.MAIN, DEVICE)).isEmpty();
  }

  @Test
  void aFailingStoreIsAFindingAndDoesNotMakeTheLastFileYounger() throws IOException {
    Custody.Copy copy = approve();
    CopyReceipts before = receipt(copy, epochStart());
    String tag = CopyEntries.contentTag(ring, copy);
    var full = new RenewalReport(tag, Set.of(RenewalReport.Condition.STORE_FULL), "ab" + tag);
    Instant time = full.timeAfter(before.own(copy), epochStart().plus(Duration.ofDays(1)));
    CopyReceipts after =
        before.with(
            ring,
            List.of(
                CopyReceipt.sign(
                    ring, copy.id(), full.text(), DEVICE, MADE.identity(DEVICE), time)));

    assertThat(after.report(ring, DEVICE)).isEqualTo(full);
    assertThat(after.current(ring, copy)).contains(epochStart().plusSeconds(1));
    assertThat(findings(after, time)).contains("NEEDS_STEP", "is full", "on its own host");
  }

  @Test
  void statusAsksForARecentReceiptOfThePresentContent() throws IOException {
    Custody.Copy copy = approve();
    assertThat(findings(CopyReceipts.NONE, epochStart())).startsWith("NEEDS_STEP no file");
    CopyReceipts before = receipt(copy, Instant.now());
    refresh();
    Instant later = epochStart().plusSeconds(600);

    assertThat(before.judge(ring, CopyState.of(ring, copy)).restorable()).isFalse();
    assertThat(findings(before, epochStart())).startsWith("ADVICE");
    assertThat(findings(before, later)).contains("NEEDS_STEP", "out of date");

    CopyReceipts after = receipt(copy, later);
    assertThat(after.judge(ring, CopyState.of(ring, copy)).restorable()).isTrue();
    assertThat(findings(after, later)).isEmpty();
    assertThat(findings(after, later.plus(Duration.ofDays(3)))).contains("NEEDS_STEP", "two days");
    restore(seal(copy, copy.custodians()));
    assertThat(findings(after, later)).contains("out of date");
  }
}
