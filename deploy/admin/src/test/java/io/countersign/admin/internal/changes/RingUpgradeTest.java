package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.coordinator.internal.survival.Proposers;
import io.countersign.coordinator.internal.survival.SurvivalEvidence;
import io.countersign.protocol.ceremony.internal.TrialRules;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.internal.record.SafeDefaults;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RingUpgradeTest {
  private final TestRing made = TestRing.shared(2, 3);
  private final TestPeople people = new TestPeople(made);
  private final Ring ring = made.freshRing();

  private void addOperator(String... team) throws Exception {
    people.take(ring, people.handOver(ring, team));
    var rights = new AccessPolicy.Requester("operator", "", List.of("swa", TestRing.MAIN));
    RingChange change = RingChange.of(ring).policy(policy -> policy.with(rights));
    people.take(
        ring,
        change.put(
            new RingRecord.PartyEntry(
                "operator",
                "requester",
                "",
                Octets.of(AgreementKey.fresh().spki()).hex(),
                Octets.of(AgreementKey.fresh().spki()).hex(),
                Octets.of(TestRing.freshCertificate("operator").getEncoded()).hex(),
                "",
                false)));
  }

  @Test
  void machinesGetTheRulesThatTheyHadImplicitly() {
    RingUpgrade upgrade = new RingUpgrade(Optional.empty(), false);
    Configuration before = ring.configuration();

    people.takeInVersion4(ring, upgrade.settings(ring));

    assertThat(ring.policy().machines())
        .allMatch(machine -> machine.rules().equals(TrialRules.WITH_GRANTS))
        .map(AccessPolicy.Machine::name)
        .containsExactlyInAnyOrderElementsOf(ring.record().cards().keySet());
    assertThat(Withdrawals.since(before, ring)).isFalse();
    assertThat(upgrade.settings(ring).changesNothing()).isTrue();
  }

  @Test
  void machinesBesidePeopleGainNoGrantsAndKeepTheirOwnRules() {
    String ruled = ring.agentsOf("device-1").get(0).name();
    var rule = new MachineRule(List.of(), List.of(TestRing.MAIN), List.of(), List.of(), 5);
    var machine = new AccessPolicy.Machine(ruled, List.of(rule), "");
    people.take(
        ring,
        people
            .add(RingChange.of(ring), "ada", List.of("device-1"))
            .policy(policy -> policy.with(machine)));

    people.takeInVersion4(ring, new RingUpgrade(Optional.empty(), false).settings(ring));

    assertThat(ring.policy().machines())
        .contains(machine)
        .filteredOn(one -> !one.equals(machine))
        .isNotEmpty()
        .allMatch(one -> one.rules().equals(TrialRules.EVERYTHING) && !one.name().equals("ada"));
  }

  @Test
  void curesWhatTheRingLacks() throws Exception {
    addOperator("ada", "bo", "cy");
    MockIssuer issuer = new MockIssuer();
    issuer.register(made, ring);
    assertThat(SafeDefaults.unbound(ring)).isEmpty();
    var github =
        new OidcIdentity(
            "https://token.actions.githubusercontent.com",
            issuer.identity().keys(),
            issuer.identity().claims());
    var jobs = new AccessPolicy.Requester(MockIssuer.REQUESTER, "", List.of(TestRing.MAIN), github);
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(jobs)));
    assertThat(SafeDefaults.unbound(ring)).containsExactly(jobs);
    assertThat(SafeDefaults.likelyOperator(ring)).contains("ada");
    assertThat(new RingUpgrade(Optional.empty(), false).settings(ring).changesNothing()).isTrue();
    assertThat(RingUpgrade.outcome(ring)).contains("--operator PERSON", "--oidc-bind-key");
    RingUpgrade upgrade = new RingUpgrade(Optional.of("bo"), true);

    people.take(ring, upgrade.settings(ring));

    assertThat(SafeDefaults.unbound(ring)).isEmpty();
    assertThat(ring.policy().requester("operator").orElseThrow().person()).isEqualTo("bo");
    assertThat(SafeDefaults.likelyOperator(ring)).isEmpty();
    assertThat(upgrade.settings(ring).changesNothing()).isTrue();
    assertThat(RingUpgrade.outcome(ring)).contains("version 6; see 'countersign ring protections'");
    assertThatThrownBy(() -> new RingUpgrade(Optional.of("zed"), false).settings(ring))
        .hasMessageContaining("member list");
  }

  @Test
  void peopleCountForTheirOwnChangesAgainOnceOnlyThreeAreLeft() throws Exception {
    addOperator("ada", "bo", "cy", "dee", "eve");
    people.take(ring, new RingUpgrade(Optional.of("ada"), false).settings(ring));
    people.upgrade(ring);
    RingChange change = RingChange.of(ring);

    var four = SafeDefaults.survivable(change.revoke("eve"), ring, Instant.now());
    var three = SafeDefaults.survivable(change.revoke("dee"), ring, Instant.now());

    assertThat(four.policy().selfApproval("swa")).isFalse();
    assertThat(three.policy().selfApproval("swa")).isTrue();
    SurvivalEvidence adaAndBo =
        SurvivalEvidence.NONE.with(
            List.of("ada", "bo", "eve")::contains, SurvivalEvidence.Sign.SHOWN);
    assertThat(
            Proposers.riskWithoutOwnApproval(ring, four, "operator", adaAndBo)
                .orElseThrow()
                .cards())
        .containsExactly("cy", "dee");
    assertThat(
            Proposers.riskWithoutOwnApproval(
                ring, four, "operator", adaAndBo.with("cy"::equals, SurvivalEvidence.Sign.SHOWN)))
        .isEmpty();
    assertThat(Proposers.riskWithoutOwnApproval(ring, three, "operator", adaAndBo)).isEmpty();
  }

  @Test
  void aTeamOfTwoIsNotAdvisedToDoWithoutOneApproval() throws Exception {
    addOperator("ada", "bo");

    assertThat(SafeDefaults.likelyOperator(ring)).isEmpty();
  }
}
