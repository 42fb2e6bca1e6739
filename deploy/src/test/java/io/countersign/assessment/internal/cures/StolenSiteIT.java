package io.countersign.assessment.internal.cures;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.SiteCommands;
import io.countersign.assessment.internal.SiteRecords;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.CoordinatorReport;
import io.countersign.assessment.internal.facts.CoordinatorReport.Member;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.assessment.internal.findings.StolenSite;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the steps that status advises after the theft of par, one of three sites. */
class StolenSiteIT {
  private static final SiteRecords RECORDS = new SiteRecords();
  private static final String FRA = TestRing.COORDINATOR;
  private static final String ADMINISTRATOR = "administrator";
  private final Ring before = RECORDS.withCoordinators(RECORDS.founded());
  private final Ring ring = before.snapshot();

  StolenSiteIT() {
    ring.setShutOut(
        new StolenSite(ring, "par")
            .nodes().stream().map(Ring.Party::serial).collect(Collectors.toSet()));
  }

  private static CoordinatorReport group(String fra, String ams) {
    return new CoordinatorReport(
        CoordinatorReport.VERSION,
        FRA,
        CoordinatorReport.GROUP,
        /* forming= */ false,
        List.of(
            new Member(FRA, fra, 7, ""),
            new Member("ams-coordinator", ams, 7, ""),
            new Member("par-coordinator", Member.SILENT, -1, "")));
  }

  private static Assessment serving(Ring ring) {
    return Assessment.of(
        new TestReports(ring)
            .from(FRA)
            .signs(List.of(new SignOfLife("par-coordinator", SignOfLife.DOWN, -1, "")))
            .state("down", "par")
            .facts()
            .with(group(Member.SERVING, Member.READY)));
  }

  @Test
  void theCureForATheftReplacesThoseForTheSilentNodes() {
    assertThat(serving(before).plan()).anyMatch(step -> step.line().contains("countersign@par"));

    Assessment found = serving(ring);

    assertThat(found.findings()).map(Finding::subject).noneMatch(one -> one.matches("\\w+ par-.*"));
    assertThat(found.findings()).filteredOn(one -> one.has(FindingCause.SITE_SHUT_OUT)).hasSize(1);
    assertThat(found.plan()).noneMatch(step -> step.line().matches(".*(countersign@par|--undo).*"));
  }

  @Test
  void eachStepIsTakenOnceOnEachMachineThatNeedsIt() {
    assertThat(machinesOf("pause")).containsExactlyInAnyOrder("fra", "ams");
    assertThat(machinesOf("member shut-out"))
        .containsExactlyInAnyOrder("fra", "ams", ADMINISTRATOR);
    assertThat(machinesOf("node regroup")).containsExactly(FRA, "ams-coordinator");
    assertThat(machinesOf("resume")).containsExactlyInAnyOrder("fra", "ams");
    assertThat(machinesOf("node replace")).containsExactly(ADMINISTRATOR);
    assertThat(machinesOf("key public")).containsExactly(ADMINISTRATOR);
  }

  @Test
  void theThiefIsCutOffBeforeAnythingIsApproved() {
    List<String> commands = commands();

    assertThat(commands.lastIndexOf("pause")).isLessThan(commands.indexOf("member shut-out"));
    assertThat(commands.lastIndexOf("member shut-out"))
        .isLessThan(commands.indexOf("node regroup"));
    assertThat(commands.lastIndexOf("node regroup"))
        .isLessThan(commands.indexOf("member connection"));
    assertThat(commands.indexOf("member connection")).isLessThan(commands.indexOf("node welcome"));
  }

  @Test
  void theNewHostGetsAFreshRecordBeforeAndAfterItsApproval() {
    assertThat(commands())
        .containsSequence("node welcome", "ring rebuild", "node replace")
        .containsSequence("node replace", "node welcome", "ring rebuild");
    assertThat(machinesOf("node welcome")).hasSize(2).containsOnly(ADMINISTRATOR);
    assertThat(machinesOf("ring rebuild")).hasSize(2).containsOnly("par");
  }

  @Test
  void signingResumesOnlyOnceNoFileTrustsTheThief() {
    List<String> commands = commands();

    assertThat(commands.subList(commands.lastIndexOf("ring rebuild"), commands.indexOf("resume")))
        .containsSubsequence("member connection", "key public");
    assertThat(machinesOf("member connection")).containsOnly(ADMINISTRATOR);
  }

  @Test
  void nothingElseIsDoneWhileSigningIsPaused() {
    assertThat(commands())
        .isSubsetOf(
            "pause",
            "member shut-out",
            "node regroup",
            "member connection",
            "node welcome",
            "ring rebuild",
            "node replace",
            "key public",
            "resume");
  }

  /** Returns the plan's steps that are commands, up to the last that resumes signing. */
  private List<Step> untilResumed() {
    List<Step> steps =
        serving(ring).plan().stream().filter(step -> !step.command().isEmpty()).toList();
    int last = steps.stream().map(StolenSiteIT::commandOf).toList().lastIndexOf("resume");
    assertThat(last).as("the place of the last 'resume'").isPositive();
    return steps.subList(0, last + 1);
  }

  private List<String> commands() {
    return untilResumed().stream().map(StolenSiteIT::commandOf).toList();
  }

  private List<String> machinesOf(String command) {
    return untilResumed().stream()
        .filter(step -> commandOf(step).equals(command))
        .map(Step::on)
        .toList();
  }

  private static String commandOf(Step step) {
    return SiteCommands.Call.parse(step.command()).command();
  }

  @Test
  void noNewGroupIsAdvisedThatKeepsWhatTheThiefWrote() {
    Assessment found =
        Assessment.ofCoordinators(
            TokensAndBackups.of(ring), SignsOfLife.NONE, group(Member.READY, Member.JOINING));

    assertThat(found.plan())
        .filteredOn(step -> step.command().contains("regroup"))
        .hasSize(2)
        .allMatch(step -> step.command().contains("--fresh"));
  }

  @Test
  void aSitesHostAdvisesNoReplacementThatLacksTheToken() {
    assertThat(CurePlan.of(StolenSite.explainAtSite(ring, List.of())))
        .noneMatch(step -> step.command().contains("rebuild"))
        .last()
        .returns("countersign status", Step::line);
  }

  @Test
  void nobodyIsSentToASiteThatWasShutOutEarlier() {
    assertThat(new StolenSite(ring, "fra").containment())
        .map(Step::on)
        .containsOnly("ams", "ams-coordinator", "administrator");
  }

  @Test
  void eachNewConnectionFileReplacesTheFormerOne() {
    assertThat(serving(ring).plan())
        .filteredOn(step -> step.command().contains("connection"))
        .hasSize(2)
        .allMatch(step -> step.command().contains("--force"));
  }

  @Test
  void theMajorityStays() {
    assertThat(ring.inForce(Role.COORDINATOR)).hasSize(3);
  }
}
