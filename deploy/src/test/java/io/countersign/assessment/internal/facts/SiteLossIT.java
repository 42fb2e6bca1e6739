package io.countersign.assessment.internal.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.backup.Ticket;
import io.countersign.admin.internal.backup.restoring.RestoreRecord;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.SiteCommands;
import io.countersign.assessment.internal.SiteModel;
import io.countersign.assessment.internal.SiteRecords;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.Trouble;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.protections.Protection;
import io.countersign.assessment.internal.protections.Protection.State;
import io.countersign.assessment.internal.protections.Protections;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a ring of three sites is told about its coordinators, and about the loss of a site. */
class SiteLossIT {
  private static final SiteRecords RECORDS = new SiteRecords();
  private static final String FRA = TestRing.COORDINATOR;
  private static final String AMS = "ams-coordinator";
  private static final String PAR = "par-coordinator";

  private final Ring single = RECORDS.founded();
  private final Ring three = RECORDS.withCoordinators(single);

  private static CoordinatorReport group(String fra, String ams, String par) {
    return new CoordinatorReport(
        CoordinatorReport.VERSION,
        FRA,
        CoordinatorReport.GROUP,
        /* forming= */ false,
        List.of(member(FRA, fra), member(AMS, ams), member(PAR, par)));
  }

  private static Member member(String name, String state) {
    return new Member(name, state, List.of("silent", "joining").contains(state) ? -1 : 7, "");
  }

  /** Returns the facts as the serving coordinator has them, which asks no standby itself. */
  private static Facts facts(Ring ring, CoordinatorReport report, String... downDevices) {
    List<SignOfLife> signs =
        ring.parties().stream()
            .map(Ring.Party::name)
            .map(one ->
                new SignOfLife(
                    one,
                    List.of(AMS, PAR).contains(one) ? SignOfLife.UNASKED : SignOfLife.UP,
                    0,
                    ""))
            .toList();
    return new TestReports(ring)
        .from(FRA)
        .signs(signs)
        .state("down", downDevices)
        .facts()
        .with(report);
  }

  private static Protection protection(Facts facts) {
    return Protections.of(facts, Map.of()).protections().stream()
        .filter(one -> one.name().equals("survives-site-loss"))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> causes(Assessment found) {
    return found.findings().stream()
        .map(Finding::cause)
        .filter(one -> one.contains("coordinator"))
        .toList();
  }

  @Test
  void threeWorkingSitesCanEachBeLost() {
    Facts facts = facts(three, group("serving", "ready", "ready"));

    assertThat(causes(Assessment.of(facts))).isEmpty();
    assertThat(SiteLoss.lines(Assessment.of(facts).sites()))
        .containsExactly("the ring would survive the loss of any one site");
    assertThat(protection(facts).state()).isEqualTo(State.HAS);
  }

  @ParameterizedTest
  @CsvSource({
    "silent, coordinator-down",
    "joining, coordinator-joining",
    "repairing, coordinator-repairing",
    "full, coordinator-disk-full",
    "behind, coordinator-lagging",
    "unready, coordinator-unready",
    "other-store, coordinator-store-differs",
    "of-a-later-release, coordinator-unknown"
  })
  void aMemberThatCannotTakeOverMakesTheOtherSitesIndispensable(String state, String cause) {
    Facts facts = facts(three, group("serving", "ready", state));
    Assessment found = Assessment.of(facts);

    assertThat(causes(found)).containsExactly(cause, "no-spare-coordinator");
    assertThat(found.isGood()).isFalse();
    assertThat(found.plan())
        .map(Step::line)
        .noneMatch(one -> one.matches(".*(interim|--database-url).*"));
    assertThat(protection(facts).lacking()).containsExactlyInAnyOrder("fra", "ams");
  }

  @ParameterizedTest
  @CsvSource({
    "9 MiB free, '', '', coordinator-disk-full, false",
    "'', ca/key/crl, '', coordinator-damaged, false",
    "'', '', ca/key/crl was lost, coordinator-repaired, true"
  })
  void aVotersDiskIsReported(
      String room, String unrepaired, String last, String cause, boolean good) {
    Member par = new Member(PAR, Member.READY, 7, "", "", new DiskReport(room, unrepaired, last));
    List<Member> members = List.of(member(FRA, "serving"), member(AMS, "ready"), par);
    Assessment found =
        Assessment.of(
            facts(
                three,
                new CoordinatorReport(
                    CoordinatorReport.VERSION,
                    FRA,
                    CoordinatorReport.GROUP,
                    /* forming= */ false,
                    members)));

    assertThat(causes(found)).containsExactly(cause);
    assertThat(found.isGood()).isEqualTo(good);
  }

  @Test
  void aCoordinatorThatLacksAnothersSettingIsNamed() {
    List<String> both = List.of("coordinator.tokens", "notify.conf");
    CoordinatorReport report =
        group("serving", "ready", "ready")
            .withSettings(Map.of(FRA, both, AMS, both, PAR, List.of("notify.conf")));

    assertThat(Assessment.of(facts(three, report)).findings())
        .filteredOn(one -> one.has(FindingCause.COORDINATOR_SETTINGS_DIFFER))
        .singleElement()
        .satisfies(one -> {
          assertThat(one.subject()).isEqualTo("coordinator " + PAR);
          assertThat(one.text()).startsWith("lacks coordinator.tokens,");
        });
  }

  @Test
  void aSitesDevicesCountWithItsCoordinator() {
    Facts facts = facts(three, group("serving", "ready", "ready"), "ams");

    assertThat(protection(facts).lacking()).containsExactlyInAnyOrder("fra", "par");
    assertThat(protection(facts).text()).contains("could not sign");
  }

  @Test
  void aRingWithOneCoordinatorHasNoFindingAndIsLedToThree() {
    Facts facts = facts(single, CoordinatorReport.withoutGroup(FRA, CoordinatorReport.JOURNAL));

    assertThat(causes(Assessment.of(facts))).isEmpty();
    assertThat(protection(facts).lacking()).containsExactly("fra");
    assertThat(protection(facts).steps())
        .filteredOn(step -> !step.command().isEmpty())
        .map(step -> step.on() + ": " + SiteCommands.Call.parse(step.command()).command())
        .containsExactlyInAnyOrder(
            "administrator: member connection",
            "ams: node new",
            "par: node new",
            "administrator: node add",
            "ams: node install",
            "par: node install");
  }

  @Test
  void aDatabasesFailoverIsUnknown() {
    Protection row =
        protection(facts(three, CoordinatorReport.withoutGroup(FRA, CoordinatorReport.DATABASE)));

    assertThat(row.state()).isEqualTo(State.UNKNOWN);
    assertThat(row.text()).contains("cannot see Patroni and etcd");
  }

  private Assessment stopped(CoordinatorReport report) {
    SignsOfLife reason =
        new SignsOfLife(List.of(new SignOfLife(FRA, SignOfLife.UP, 0, "stands by: it waits")));
    return Assessment.ofCoordinators(TokensAndBackups.of(three), reason, report);
  }

  private static Stream<Step> regroups(Assessment found) {
    return found.plan().stream().filter(step -> step.command().contains("regroup"));
  }

  @Test
  void withoutAMajorityEachCoordinatorIsNamed() {
    Assessment found = stopped(group("unready", "silent", "silent"));

    assertThat(causes(found))
        .containsExactly("no-coordinator-serves", "coordinator-down", "coordinator-down");
    assertThat(found.findings().get(0).text())
        .contains(
            FRA + " answers (stands by: it waits)",
            AMS + " does not answer",
            PAR + " does not answer");
    assertThat(regroups(found)).as("one of three cannot start a group").isEmpty();
    assertThat(regroups(stopped(group("ready", "joining", "silent"))))
        .hasSize(2)
        .allMatch(step -> step.condition().equals("no silent coordinator can be brought back"));
  }

  @Test
  void aNewGroupStartsFromTheJournalThatIsLeft() {
    assertThat(regroups(stopped(group("joining", "ready", "joining"))))
        .allMatch(step -> step.condition().isEmpty())
        .map(Step::line)
        .containsExactlyElementsOf(
            Stream.of(FRA, AMS, PAR)
                .map(one -> "sudo countersign node regroup " + one + " --from " + AMS)
                .toList());
  }

  @Test
  void aVoterThatHasJustRestartedStillHasTheNewestJournal() {
    List<Member> members =
        List.of(
            member(FRA, "joining"), member(AMS, "joining"), new Member(PAR, Member.READY, -1, ""));
    var report =
        new CoordinatorReport(
            CoordinatorReport.VERSION, FRA, CoordinatorReport.GROUP, /* forming= */ false, members);

    assertThat(regroups(stopped(report)))
        .isNotEmpty()
        .allMatch(step -> step.line().endsWith("--from " + PAR));
  }

  private static List<String> commands(List<Step> steps) {
    return steps.stream()
        .filter(step -> !step.command().isEmpty())
        .map(step -> SiteCommands.Call.parse(step.command()).command())
        .toList();
  }

  @Test
  void nothingIsSignedBeforeACoordinatorServesAgain() {
    SiteModel lost =
        Trouble.strike(
            RECORDS,
            /* locked= */ true,
            /* group= */ true,
            List.of(Trouble.HOST_OF_COORDINATOR, Trouble.HOST_OF_AMS));

    assertThat(commands(lost.status().plan()))
        .containsOnly("doctor", "node welcome", "backup restore", "backup release", "status")
        .endsWith("status");
    assertThat(lost.status().plan())
        .as("the custodians are asked once for each host")
        .anyMatch(step -> step.command().containsAll(List.of("restore", "fra", "fra-pulse", FRA)))
        .anyMatch(step -> step.command().containsAll(List.of("restore", "ams", "ams-pulse", AMS)));
  }

  @Test
  void aCoordinatorsRestoreIsAFindingUntilARecordListsIt() {
    SiteModel model =
        Trouble.strike(
            RECORDS,
            /* locked= */ false,
            /* group= */ true,
            List.of(Trouble.RESTORE_OF_COORDINATOR_OF_AMS));
    Ticket ticket = model.node(AMS).ticket.orElseThrow();

    assertThat(model.status().findings())
        .map(one -> one.cause() + ": " + one.subject())
        .containsExactly("restore-unconfirmed: coordinator " + AMS);
    assertThat(commands(model.status().plan())).containsExactly("backup restore confirm");

    model.change("confirm", was -> RestoreRecord.listing(was, List.of(ticket), List.of()));

    assertThat(model.status().findings())
        .noneMatch(one -> one.has(FindingCause.RESTORE_UNCONFIRMED));
  }

  @Test
  void aSiteWithoutABackupIsRebuiltWhileAnotherCoordinatorServes() {
    SiteModel lost =
        Trouble.strike(
            RECORDS,
            /* locked= */ false,
            /* group= */ true,
            List.of(Trouble.NO_BACKUPS, Trouble.HOST_OF_COORDINATOR));
    List<Step> printedAtTheHost =
        Rebuilding.afterRequest(three, FRA, RingHosts.neighbours(three, FRA));

    assertThat(commands(printedAtTheHost))
        .containsExactly("node replace", "node welcome", "ring rebuild");
    assertThat(commands(lost.status().plan()))
        .containsSequence(
            "node welcome", "ring rebuild", "node replace", "node welcome", "ring rebuild")
        .doesNotContain("node install", "node regroup");
  }
}
