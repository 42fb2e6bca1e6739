package io.countersign.admin.internal.meeting;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.assessment.internal.LaptopRecords;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeetingReportIT {
  private static final LaptopRecords RECORDS = new LaptopRecords();
  private static final Ring FOUNDED = RECORDS.founded();
  private static final List<Laptop> PRESENT = LaptopRecords.LAPTOPS.subList(0, 2);
  private static final long LAST_MEETING =
      LocalDate.of(2030, 3, 4).atStartOfDay(ZoneId.systemDefault()).toInstant().toEpochMilli();

  private static final Laptop CY = Laptop.of("cy");

  private List<Laptop> left = List.of();
  private List<String> cardsOfCysLocks = List.of("ada", "bo", "cy", "dee");

  /** Returns the report of a meeting that revokes these members, one in each record. */
  private MeetingReport afterRevoking(String... members) {
    List<Ring> history =
        new ArrayList<>(Collections.nCopies((int) FOUNDED.sequence() + 1, FOUNDED));
    for (String member : members) {
      history.add(
          RECORDS.change(
              history.get(history.size() - 1),
              "revoke " + member,
              ring -> Changes.revoke(ring, member)));
    }
    Attendance.Visit visit =
        new Attendance.Visit(LAST_MEETING, FOUNDED.sequence(), cardsOfCysLocks, "");
    return new MeetingReport(history, PRESENT, left, Map.of(CY.name(), signedBy(CY, visit)));
  }

  private static Attendance.Visit signedBy(Laptop signer, Attendance.Visit visit) {
    return visit.signedBy(RECORDS.requesterOf(signer), FOUNDED, CY);
  }

  private static List<String> closing(MeetingReport report) {
    return report.closing(List.of(), List.of(), Instant.now());
  }

  @Test
  void aLaptopThatLeftEarlyWasPresent() {
    left = List.of(CY);

    assertThat(closing(afterRevoking()))
        .contains("cy-laptop left before the end")
        .anyMatch(
            line -> line.endsWith("Present: ada-laptop, bo-laptop, cy-laptop. Nobody is absent."))
        .noneMatch(line -> line.contains("missed"));
    assertThat(closing(afterRevoking("dee", "bo")))
        .contains("cy-laptop left before the end, and has missed:")
        .anyMatch(line -> line.contains("only 2 cards"));
  }

  @Test
  void aCoordinatorWithoutVoteNeedsAStep() {
    assertThat(afterRevoking().closing(List.of(PRESENT.get(1)), List.of(), Instant.now()))
        .filteredOn(MeetingReport::needsStep)
        .singleElement()
        .asString()
        .contains("the coordinator of bo-laptop has no vote");
  }

  @Test
  void noLaptopCanSilenceTheWarningAboutAnother(@TempDir Path folder) throws IOException {
    cardsOfCysLocks = List.of("ada", "cy", "dee");
    MeetingReport honest = afterRevoking("dee");
    Attendance.Visit truth = honest.visits().get(CY.name());
    long later = LAST_MEETING + 1;
    List<String> cards = List.of("ada", "bo", "cy");
    Attendance.Visit lie = new Attendance.Visit(later, FOUNDED.sequence() + 1, cards, "");
    Attendance attendance = new Attendance(folder.resolve("attendance.json"));

    for (Attendance.Visit claim :
        List.of(
            lie,
            truth,
            lie,
            signedBy(PRESENT.get(1), lie),
            new Attendance.Visit(later, lie.record(), cards, truth.proof()),
            new Attendance.Visit(later, lie.record(), cards, "no JWS"))) {
      attendance.hear(FOUNDED, Map.of(CY.name(), claim, "stranger-laptop", lie));
    }

    assertThat(attendance.all()).isEqualTo(honest.visits());
    attendance.hear(FOUNDED, Map.of(CY.name(), signedBy(CY, lie)));
    assertThat(attendance.all().get(CY.name()).time()).isEqualTo(later);
  }

  @Test
  void anUnsignedNoteDoesNotVouchForLaterCards() {
    Ring before = RECORDS.change(FOUNDED, "revoke dee", ring -> Changes.revoke(ring, "dee"));
    Ring after = RECORDS.change(before, "revoke bo", ring -> Changes.revoke(ring, "bo"));
    List<Ring> history = new ArrayList<>(Collections.nCopies((int) before.sequence(), FOUNDED));
    history.addAll(List.of(before, after));
    var claim = new Attendance.Visit(LAST_MEETING, after.sequence(), cardsOfCysLocks, "");

    assertThat(new MeetingReport(history, PRESENT, left, Map.of(CY.name(), claim)).warnings())
        .anyMatch(line -> line.contains("only 2 cards are known to open the shares on cy-laptop"));
  }

  @Test
  void theEndListsTheChangesThatAnAbsentLaptopHasMissed() {
    assertThat(closing(afterRevoking()).get(0))
        .startsWith("cy-laptop last met on 2030-03-04")
        .endsWith("no change of the ring");
    assertThat(closing(afterRevoking("dee")))
        .contains("  record " + (FOUNDED.sequence() + 1) + ": revoke dee")
        .noneMatch(line -> line.startsWith("warning"));
  }

  @Test
  void theStartListsOnlyTheRecordsThatAreNewToThisLaptop() {
    MeetingReport report = afterRevoking("dee");

    assertThat(report.opening(FOUNDED.sequence(), List.of(), Instant.now()))
        .anyMatch(line -> line.endsWith("revoke dee"));
    assertThat(report.opening(FOUNDED.sequence() + 1, List.of(), Instant.now()))
        .noneMatch(line -> line.contains("revoke dee"));
  }

  @Test
  void theStartOffersToRenewWhatHasExpired() {
    Instant later = Instant.now().plus(Duration.ofDays(100 * 365));

    assertThat(afterRevoking().opening(FOUNDED.sequence(), Expiry.ofMembers(FOUNDED), later))
        .anyMatch(line -> line.contains("ring renew --all"));
  }

  @Test
  void warnsWhenAnAbsentLaptopsLockHasNoSpareCard() {
    assertThat(closing(afterRevoking("dee", "bo")))
        .anyMatch(line -> line.contains("only 2 cards still open the shares on cy-laptop"));
  }

  @Test
  void warnsOfTheSharesOfALeaverOrALostLaptop() {
    assertThat(closing(afterRevoking("cy")))
        .anyMatch(line -> line.contains("cy-laptop is revoked, but its shares stay usable"));
    assertThat(closing(afterRevoking("cy-laptop-requester")))
        .anyMatch(line -> line.contains("cy-laptop is revoked"));
  }

  @Test
  void aCardThatWasNeverInALockIsNoSpare() {
    cardsOfCysLocks = List.of("ada", "cy", "dee");

    assertThat(closing(afterRevoking("dee"))).anyMatch(line -> line.contains("only 2 cards"));
  }
}
