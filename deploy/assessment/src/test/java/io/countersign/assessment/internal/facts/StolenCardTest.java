package io.countersign.assessment.internal.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Step;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.record.SafeDefaults;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import org.junit.jupiter.api.Test;

class StolenCardTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  private StolenCard team(String operator, String... names) {
    people.take(ring, people.handOver(ring, names).revoke(TestRing.VISITOR));
    people.upgrade(ring, 6);
    people.take(
        ring,
        SafeDefaults.withSelfApproval(TestPeople.link(ring, operator), ring, names.length < 4));
    return new StolenCard(ring);
  }

  @Test
  void aLinkedRequesterNeedsBothOthersUnlessItsOwnPersonWasRobbed() {
    StolenCard team = team("ada", "ada", "bo", "cy", "dee");
    assertThat(team.revocation("dee").orElseThrow().approvers())
        .matches("each of bo.* cy, but not by ada");
    assertThat(team.revocation("ada").orElseThrow().approvers())
        .matches("a quorum of bo, cy.* dee");
    assertThat(team.precaution().orElseThrow())
        .contains("member rights " + TestRing.REQUESTER + " --person \"\"");
  }

  @Test
  void anyTwoRevokeThroughAnUnlinkedRequester() {
    StolenCard team = team("", "ada", "bo", "cy", "dee");
    Step step = team.revocation("dee").orElseThrow();
    assertThat(step.command()).containsExactly("member", "revoke", "dee");
    assertThat(step.node()).isEqualTo(TestRing.REQUESTER);
    assertThat(step.approvers()).matches("a quorum of ada, bo.* cy");
    assertThat(team.precaution()).isEmpty();
    people.take(ring, RingChange.of(ring).revoke("dee"));
    assertThat(new StolenCard(ring).advice("dee")).isEmpty();
  }

  @Test
  void aFifthCardBearsAnAbsence() {
    assertThat(team("ada", "ada", "bo", "cy", "dee", "eve").precaution()).isEmpty();
  }

  @Test
  void unlinkingDoesNotHelpThreePeople() {
    assertThat(team("ada", "ada", "bo", "cy").precaution().orElseThrow())
        .doesNotContain("member rights");
  }

  @Test
  void oneOfTwoIsGivenNoCommand() {
    assertThat(team("", "ada", "bo").revocation("bo").orElseThrow().command()).isEmpty();
  }
}
