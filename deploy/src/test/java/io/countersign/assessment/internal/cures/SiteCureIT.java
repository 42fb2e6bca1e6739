package io.countersign.assessment.internal.cures;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.changes.device.HolderSettings;
import io.countersign.admin.internal.changes.device.Order;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.TestReports;
import io.countersign.assessment.internal.facts.PartyState;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.assessment.internal.findings.Assessment;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteCureIT {
  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final TestPeople people = new TestPeople(made);

  @BeforeEach
  void addSite(@TempDir Path home) throws IOException {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    RingChange change = RingChange.of(ring);
    for (Plan.Seat seat : Site.parse("fra", "fra.example", false).withApprovers().seats()) {
      Newcomer node = Newcomer.of(home, seat.name());
      node.create(seat.kind(), seat.address(), seat.door(), Instant.now());
      change.put(node.request().party());
    }
    HeartbeatPolicy policy =
        new HeartbeatPolicy(1, List.of("fra-pulse"), Duration.ofMinutes(1), HeartbeatPolicy.NEVER);
    people.take(ring, change.guard(GuardPolicy.of("fra", policy)));
  }

  private List<String> curesForASilentSite() {
    List<SignOfLife> silent =
        Stream.of("fra-pulse", "fra-approvers")
            .map(node -> new SignOfLife(node, SignOfLife.DOWN, -1, ""))
            .toList();
    return Assessment.of(new TestReports(ring).state("down", "fra").signs(silent).facts())
        .findings()
        .stream()
        .filter(finding -> finding.subject().contains(" fra"))
        .flatMap(finding -> finding.cure().stream())
        .map(Step::line)
        .toList();
  }

  @Test
  void theNodesOfARetiredSiteAreRemovedAndNotStarted() {
    people.take(ring, RingChange.of(ring).retire("fra"));

    assertThat(curesForASilentSite()).containsOnly("countersign device remove fra");
  }

  @Test
  void aJoiningSiteIsInstalledAndNotStartedOrReplaced() {

    people.take(
        ring,
        new Order(ring, HolderSettings.DEFAULT)
            .add(ring.swa(), List.of("fra"), Optional.empty())
            .change());

    assertThat(curesForASilentSite())
        .containsExactly(
            "countersign node welcome --output fra.welcome",
            "sudo countersign ring join fra.welcome --fingerprint " + ring.genesis().hex(),
            "sudo countersign doctor",
            "countersign key reshare swa --cancel");
  }

  @Test
  void aLeavingSiteIsNotRemovedAgain() {
    people.take(ring, RingChange.of(ring).leave("fra"));

    assertThat(curesForASilentSite()).isNotEmpty().noneMatch(line -> line.contains("device re"));
  }

  @Test
  void aSitesDeviceIsFollowedByASiteOfTheSameBuild() {

    assertThat(Replacement.prepare(TokensAndBackups.of(ring), "fra", "fra2"))
        .extracting(step -> String.join(" ", step.command()))
        .containsExactly("ring join --site fra2 --address HOST --approvers");
    assertThat(
            Replacement.prepare(TokensAndBackups.of(ring), "device-1", "device-4").get(0).command())
        .contains("--device");

    TestReports reports =
        new TestReports(ring)
            .blocked("fra", "refused", "fra is disarmed: too few heartbeat sources are heard")
            .build("aaaaaaaa", "device-1", "fra");
    assertThat(Assessment.of(reports.facts()).parties())
        .filteredOn(party -> party.name().equals("fra-approvers"))
        .extracting(PartyState::state)
        .containsExactly(SignOfLife.UNASKED);
    assertThat(Assessment.of(reports.facts()).findings())
        .extracting(Finding::cause)
        .contains("resharing-blocked")
        .doesNotContain("build-differs");
    assertThat(Assessment.of(reports.build("bbbbbbbb", "fra").facts()).findings())
        .extracting(Finding::cause)
        .contains("build-differs")
        .doesNotContain("resharing-blocked");
  }
}
