package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.device.NewDevice;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.admin.internal.changes.policy.Changes;
import io.countersign.admin.internal.setup.ceremony.KeyTable;
import io.countersign.admin.internal.setup.ceremony.Table;
import io.countersign.agent.Card;
import io.countersign.agent.OwnHand;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.LaptopRecords;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.SiteRecords;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The findings and the changes that are special to a ring of laptops. */
class LaptopRingIT {
  private static final LaptopRecords RECORDS = new LaptopRecords();
  private static final Ring RING = RECORDS.founded();

  private static Assessment assess(List<String> devicesDown, List<String> coordinatorsDown) {
    return Assessment.of(
        new TestReports(RING)
            .from("ada-laptop-coordinator")
            .signs(
                coordinatorsDown.stream()
                    .map(name -> new SignOfLife(name, SignOfLife.DOWN, -1, ""))
                    .toList())
            .state("down", devicesDown.toArray(String[]::new))
            .facts());
  }

  private static RingChange replacement(String old, Laptop with) {
    Order order = SiteRecords.order(RING);
    order.register(
        new NewDevice(with.name(), RECORDS.parties(with), "", List.of(), List.of()), old);
    order.replace(old, with.name());
    assertThat(order.swapSites(Optional.of(old))).isEmpty();
    return order.change();
  }

  @Test
  void anAbsentLaptopIsOnlyAdvice() {
    Assessment found = assess(List.of("cy-laptop"), List.of("cy-laptop-coordinator"));

    assertThat(found.findings())
        .filteredOn(one -> one.subject().contains("cy-laptop"))
        .singleElement()
        .matches(one -> one.has(FindingCause.LAPTOP_ABSENT) && one.state() == Finding.State.ADVICE);
  }

  @Test
  void aMajorityWithoutALeaderIsNotToldThatItCanSign() {
    Finding.State fault = Finding.State.NEEDS_STEP;
    List<Finding> found =
        List.of(
            Finding.of(FindingCause.NO_COORDINATOR_SERVES, "coordinators", fault, "none serves"),
            Finding.of(
                FindingCause.COORDINATOR_DOWN, "coordinator cy-laptop-coordinator", fault, "down"));

    assertThat(LaptopFindings.explain(RING, found))
        .filteredOn(one -> one.has(FindingCause.LAPTOP_ABSENT))
        .singleElement()
        .matches(one -> one.state() == fault && !one.text().contains("can sign"));
  }

  @Test
  void anAbsentLaptopIsFetchedBeforeANewGroupIsStarted() {
    CoordinatorReport report =
        new CoordinatorReport(
            CoordinatorReport.VERSION,
            "ada-laptop-coordinator",
            CoordinatorReport.GROUP,
            /* forming= */ false,
            List.of(
                new Member("ada-laptop-coordinator", Member.READY, 7, ""),
                new Member("bo-laptop-coordinator", Member.JOINING, -1, ""),
                new Member("cy-laptop-coordinator", Member.SILENT, -1, "")));

    Assessment found =
        Assessment.ofCoordinators(TokensAndBackups.of(RING), SignsOfLife.NONE, report);

    assertThat(found.plan()).anyMatch(step -> step.command().contains("regroup"));
    assertThat(found.plan().getFirst())
        .returns("countersign key meeting start ADDRESS", Step::line)
        .returns("cy-laptop", Step::on);
    assertThat(found.findings().getFirst()).matches(one -> one.has(FindingCause.LAPTOP_ABSENT));
  }

  @Test
  void anApproverIsToldThatALaptopIsNotAtTheMeeting() {
    Laptop asking = Laptop.of("bo");
    Octets document = Octets.of(new byte[] {1, 2, 3});
    Instant now = Instant.now();
    IdentitySigner requester = RECORDS.requesterOf(asking);
    SignedRequest request =
        SignedRequest.sign(
            new SigningRequest(
                SigningRequest.VERSION,
                TestRing.MAIN,
                "document",
                SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label(),
                "any",
                document.sha256().hex(),
                document.length(),
                "document.txt",
                SigningRequest.FORM_CONTENT,
                asking.requester(),
                now.getEpochSecond(),
                now.getEpochSecond() + 3600,
                "01".repeat(16)),
            requester.publicKey().serial(),
            requester::sign);
    List<String> notes = new ArrayList<>();

    try (Card card = RECORDS.cardOf(Laptop.of("ada"))) {
      new OwnHand(RING, card, () -> now)
          .answers(
              request.id(), request.jws().text(), document, Map.of("cy-laptop", ""), notes::add);
    }

    assertThat(notes).singleElement().asString().startsWith("cy-laptop is not at the meeting,");
  }

  @Test
  void aDeviceThatIsDownBesideItsRunningCoordinatorIsAFault() {
    Assessment found = assess(List.of("cy-laptop"), List.of());

    assertThat(found.isGood()).isFalse();
    assertThat(found.plan())
        .map(Step::line)
        .anyMatch(line -> line.contains("key meeting start"))
        .anyMatch(line -> line.contains("ring join --laptop cy-laptop2"))
        .noneMatch(line -> line.contains("systemctl"));
  }

  @Test
  void revokingAHolderRevokesTheirRequesterButNotTheirDevice() {
    Ring after = RECORDS.change(RING, "revoke cy", ring -> Changes.revoke(ring, "cy"));

    assertThat(after.revokes("cy-laptop-requester")).isTrue();
    assertThat(after.revokes("cy-laptop")).isFalse();
    assertThat(after.revokes("bo-laptop-requester")).isFalse();
    assertThat(Changes.revoke(after, "cy").changesNothing()).isTrue();
  }

  @Test
  void aNewLaptopTakesTheOldOnesPlaceInOneRecord() {
    Ring after =
        RECORDS.change(RING, "replace cy", ring -> replacement("cy-laptop", Laptop.of("dee")));

    assertThat(after.inForce(Role.COORDINATOR))
        .map(Ring.Party::name)
        .containsExactlyInAnyOrder(
            "ada-laptop-coordinator", "bo-laptop-coordinator", "dee-laptop-coordinator");
    assertThat(after.revokes("cy-laptop-requester")).isTrue();
    assertThat(after.policy().requester("dee-laptop-requester").orElseThrow().person())
        .isEqualTo("dee");
  }

  @Test
  void aCeremonyForFurtherKeysAvoidsTheMeetingsPort(@TempDir Path home) {
    KeyTable table = new KeyTable(home, RING, Table.EVERYWHERE, Clock.systemUTC(), Listener.SILENT);
    assertThat(table.listen().port()).isEqualTo(7401);
  }

  @Test
  void nobodyGetsASecondShareOrAShareWithoutACard() {
    assertThatThrownBy(() -> replacement("cy-laptop", new Laptop("ada-laptop2")))
        .hasMessageContaining("ada would hold two shares");
    assertThatThrownBy(() -> replacement("cy-laptop", Laptop.of("fay")))
        .hasMessageContaining("member add fay.enrol");
    assertThat(replacement("cy-laptop", new Laptop("cy-laptop2")).changesNothing()).isFalse();
  }
}
