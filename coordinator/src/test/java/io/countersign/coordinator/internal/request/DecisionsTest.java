package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests manual decisions by both agents of device 1, and in some tests of device 3. */
class DecisionsTest {
  private static final String ADA = "agent-1-1";
  private static final String BORIS = "agent-1-2";

  private final RequestBench bench = new RequestBench(Rings.SMALL);

  /**
   * Sets up device 2 with an automatic quorum, device 3 down, and device 1 awaiting both approvers.
   */
  private void waitingForPeople() {
    decideThemselves("agents-1", ADA, BORIS);
    bench.submit("parallel");
    bench.down("device-3");
    bench.agree(2);
  }

  private void decideThemselves(String node, String... people) {
    List<String> words = Arrays.stream(people).map(name -> name + " ask").toList();
    AgentProtocol.AgentState state = new AgentProtocol.AgentState(1, node, words, 0, 1);
    bench.nodeHealth.put(node, new Health.Node(true, bench.now, bench.now, state));
  }

  @Test
  void asksNobodyWhoDecidesHimselfAndSaysForWhomItWaits() {
    waitingForPeople();

    for (int day = 0; day < 3; day++) {
      bench.now = bench.now.plus(Duration.ofMinutes(15));
      bench.feed(new RequestInput.Tick());
      assertThat(bench.asked()).doesNotContain(ADA, BORIS);
    }
    assertThat(bench.view().missing()).endsWith("waits for " + ADA + ", " + BORIS);
    assertThat(bench.view().canSucceed()).isTrue();
    assertThat(bench.last.wake().orElseThrow()).isAfter(bench.now);
  }

  @Test
  void waitsForPeopleWhoseNodeWentAway() {
    waitingForPeople();

    bench.nodeHealth.put("agents-1", bench.nodeHealth.get("agents-1").at(false, bench.now));

    assertThat(bench.view().canSucceed()).isTrue();
    assertThat(bench.view().missing()).endsWith("waits for " + ADA + ", " + BORIS);
  }

  @Test
  void asksMachinesAtOnceWhereAPersonWouldBeEnough() {
    decideThemselves("agents-1", ADA, BORIS);

    bench.submit("parallel");

    assertThat(bench.asked()).containsExactly("agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");
  }

  @Test
  void storesEachYesAtOnceAndSignsWithTheLast() {
    waitingForPeople();

    assertThat(counts(ADA, approval(ADA, 0))).isTrue();
    assertThat(bench.lastEvent(RequestEvent.ApprovalsGathered.class).approvals()).hasSize(1);
    bench.restart();
    assertThat(bench.view().people().approved()).contains(ADA);
    bench.down("device-3");
    bench.agree(2);
    assertThat(counts(BORIS, approval(BORIS, 0))).isTrue();

    assertThat(bench.plan().signers()).containsExactly(1, 2);
    DeviceProtocol.Prepare asked = (DeviceProtocol.Prepare) bench.questions().get("device-1");
    assertThat(asked.approvals()).hasSize(2);
  }

  @Test
  void takesTheSameYesTwiceAsOne() {
    waitingForPeople();
    String approval = approval(ADA, 0);
    counts(ADA, approval);

    assertThat(decide(ADA, Approval.TYPE, approval))
        .isEqualTo(new Decisions.Outcome(List.of(), Optional.empty()));
  }

  @Test
  void believesNoCallerWhoBringsAnothersApproval() {
    waitingForPeople();

    assertThat(refusal(BORIS, Approval.TYPE, approval(ADA, 0))).startsWith("approval:agent");
    assertThat(refusal(BORIS, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 0)))
        .startsWith("dissent:agent");
  }

  @Test
  void countsAnApprovalNoMoreThatWasTakenBack() {
    waitingForPeople();
    String approval = approval(ADA, 0);
    counts(ADA, approval);
    bench.now = bench.now.plusSeconds(5);

    assertThat(take(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0))).isTrue();
    assertThat(bench.view().people().approved()).doesNotContain(ADA);
    bench.restart();
    assertThat(bench.view().people().approved()).doesNotContain(ADA);

    assertThat(refusal(ADA, Approval.TYPE, approval)).startsWith("approval:withdrawn");
    bench.now = bench.now.plusSeconds(1);
    assertThat(counts(ADA, approval(ADA, 0))).isTrue();
  }

  @Test
  void doesNotAskTheMachineAgainOfWhoTookHisApprovalBack() {
    bench.submit("parallel");
    bench.approve(ADA);
    bench.now = bench.now.plusSeconds(1);

    assertThat(take(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0))).isTrue();
    bench.tick(Duration.ofMinutes(20));

    assertThat(bench.asked()).contains(BORIS).doesNotContain(ADA);
    bench.approve(ADA);
    assertThat(bench.view().people().approved()).doesNotContain(ADA);
  }

  @Test
  void takesNothingBackOnceADeviceMayHaveVoted() {
    waitingForPeople();
    counts(ADA, approval(ADA, 0));
    counts(BORIS, approval(BORIS, 0));

    assertThat(refusal(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0)))
        .startsWith("dissent:too-late");
    assertThat(bench.view().people().approved()).contains(ADA, BORIS);
  }

  @Test
  void takesBackOnlyWhatWasGiven() {
    waitingForPeople();

    assertThat(refusal(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0)))
        .startsWith("dissent:nothing");
  }

  @Test
  void keepsARefusalWithItsReason() {
    waitingForPeople();
    String refusal = dissent(ADA, Dissent.REFUSE, 0);

    assertThat(take(ADA, Dissent.TYPE, refusal)).isTrue();

    RequestEvent.Dissented stored = bench.lastEvent(RequestEvent.Dissented.class);
    assertThat(stored.evidence()).isEqualTo(refusal);
    assertThat(bench.view().people().declined())
        .containsExactly(new RequestView.DeclinedView(ADA, "device-1", true, "wrong draft"));
    assertThat(refusal(ADA, Approval.TYPE, approval(ADA, 0))).startsWith("approval:refused");
  }

  /** The approver's node may have approved automatically before it learned of this. */
  @Test
  void anApprovalThatComesAfterARefusalCountsNoMore() {
    bench.submit("parallel");
    bench.down("device-3");
    bench.agree(2);
    assertThat(take(ADA, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 0))).isTrue();

    bench.agree(1);

    assertThat(bench.view().attempts()).isZero();
  }

  @Test
  void refusesTheRequestWhenTooFewCanStillAgree() {
    decideThemselves("agents-1", ADA, BORIS);
    decideThemselves("agents-3", "agent-3-1", "agent-3-2");
    bench.submit("parallel");

    take(ADA, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 0));
    assertThat(bench.view().state()).isEqualTo("collecting");
    take("agent-3-1", Dissent.TYPE, dissent("agent-3-1", Dissent.REFUSE, 0));

    assertThat(bench.view().state()).isEqualTo("refused");
    assertThat(bench.view().reason()).contains("agent-3-1 declined (wrong draft)");
    assertThat(refusal(BORIS, Approval.TYPE, approval(BORIS, 0))).startsWith("request:ended");
  }

  @Test
  void takesAnApprovalBackWithARefusal() {
    waitingForPeople();
    counts(ADA, approval(ADA, 0));

    assertThat(take(ADA, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 0))).isTrue();

    assertThat(bench.view().people().approved()).doesNotContain(ADA);
    assertThat(bench.view().people().declined()).hasSize(1);
  }

  /** An approver who keeps changing their mind must not fill the journal. */
  @Test
  void takesBackOneApprovalOfEachAgent() {
    waitingForPeople();
    counts(ADA, approval(ADA, 0));
    take(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0));
    bench.now = bench.now.plusSeconds(1);
    counts(ADA, approval(ADA, 0));

    assertThat(refusal(ADA, Dissent.TYPE, dissent(ADA, Dissent.WITHDRAW, 0)))
        .startsWith("dissent:again");
    assertThat(take(ADA, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 0))).isTrue();
  }

  @Test
  void refusesEvidenceOfTheFuture() {
    waitingForPeople();

    assertThat(refusal(ADA, Dissent.TYPE, dissent(ADA, Dissent.REFUSE, 300)))
        .startsWith("dissent:clock");
    assertThat(refusal(ADA, Approval.TYPE, approval(ADA, 300))).startsWith("approval:expired");
  }

  private boolean counts(String agent, String approval) {
    return take(agent, Approval.TYPE, approval);
  }

  /** Returns true if the decision was accepted and changed the state. */
  private boolean take(String agent, String type, String evidence) {
    Decisions.Outcome outcome = decide(agent, type, evidence);
    assertThat(outcome.refused()).isEmpty();
    if (!outcome.events().isEmpty()) {
      bench.feed(new RequestInput.Decided(outcome.events()));
    }
    return !outcome.events().isEmpty();
  }

  /** Returns why the decision is rejected. */
  private String refusal(String agent, String type, String evidence) {
    Decisions.Outcome outcome = decide(agent, type, evidence);
    assertThat(outcome.events()).isEmpty();
    CoordinatorCommand.NotTaken no = (CoordinatorCommand.NotTaken) outcome.refused().orElseThrow();
    return String.valueOf(no.why().getMessage());
  }

  private Decisions.Outcome decide(String agent, String type, String evidence) {
    Octets id = bench.stored.resolved().id();
    return new Decisions(bench.ring.ring(), bench.stored, bench.last.quorumView(), bench.now)
        .of(id, agent, type, evidence);
  }

  private String approval(String agent, long later) {
    SigningRequest request = bench.stored.resolved().request();
    Ring.Agent known = bench.ring.ring().agent(agent).orElseThrow();
    Approval approval =
        new Approval(
            Approval.VERSION,
            bench.stored.resolved().id().hex(),
            known.device(),
            bench.ring.ring().party(known.device()).orElseThrow().serial(),
            request.digest(),
            request.key(),
            request.purpose(),
            agent,
            seconds(later),
            request.notAfter());
    return SignedApproval.sign(approval, known.serial(), bench.ring.cardSigner(agent)).jws().text();
  }

  private String dissent(String agent, String act, long later) {
    Ring.Agent known = bench.ring.ring().agent(agent).orElseThrow();
    Dissent dissent =
        new Dissent(
            Dissent.VERSION,
            bench.stored.resolved().id().hex(),
            known.device(),
            bench.stored.resolved().request().digest(),
            agent,
            act,
            "wrong draft",
            seconds(later));
    return SignedDissent.sign(dissent, known.serial(), bench.ring.cardSigner(agent)).jws().text();
  }

  private long seconds(long later) {
    Instant at = bench.now.plusSeconds(later);
    return at.getEpochSecond();
  }
}
