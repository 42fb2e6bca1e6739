package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.DEVICE;
import static io.countersign.agent.Asking.NOW;
import static io.countersign.agent.Asking.RING;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MachineRulesTest {
  private final Ring ring = RING.freshRing();
  private final TestPeople people = new TestPeople(RING);
  private final Ring.Agent agent = ring.agent(AGENT).orElseThrow();
  private final AgentCore core =
      new AgentCore(ring, agent, AgentPolicy.AUTO, AgentLimits.DEFAULT, Builds.NONE);
  private ApprovalHistory history = emptyHistory();
  private AgentMemory memory = AgentMemory.of(Map.of());

  @Test
  void saysWhyEachRuleFails() {
    rules(
        new MachineRule(List.of(), List.of(), List.of(), List.of("*.jar"), 0),
        new MachineRule(List.of(), List.of("swa"), List.of(), List.of(), 0));
    Declined declined = declined(1, List.of(), NOW);
    assertThat(declined.lasting()).isTrue();
    assertThat(declined.refusal().detail())
        .contains("rule 1 excludes the document's name; rule 2 excludes key main");
  }

  @Test
  void theHourlyLimitSurvivesARestartAndCountsARequestOnce() {
    rules(new MachineRule(List.of(), List.of(), List.of(), List.of("*.txt"), 2));
    SignedApproval first = approve(1, List.of(), NOW);
    memory = AgentMemory.of(Map.of()).withCounted(memory.counted());
    assertThat(approve(1, List.of(), NOW).link()).isEqualTo(first.link());
    approve(2, List.of(), NOW);
    // By now both approvals have expired, and only the count keeps them in the snapshot.
    Instant later = NOW.plusSeconds(3599);
    ApprovalHistory restarted = emptyHistory();
    history.records(later).orElseThrow().forEach(restarted);
    history = restarted;
    memory = history.memoryOf(ring, agent);

    Declined declined = declined(7200, List.of(), later);
    assertThat(declined.refusal().check()).isEqualTo("agent:rate");
    assertThat(declined.lasting()).isFalse();
    approve(7200, List.of(), NOW.plusSeconds(3600));
  }

  @Test
  void followsAVerifiedChainAndSignsAnewForAnother() {
    RingChange change = people.add(RingChange.of(ring), "ada", List.of(DEVICE));
    AccessPolicy.Key key = ring.settings(TestRing.MAIN);
    AccessPolicy.Key chained =
        new AccessPolicy.Key(key.name(), key.quorums(), false, false, true, key.ownerConsent());
    people.take(ring, change.policy(policy -> policy.with(chained)));
    SignedApproval ada = people.approve(ring, "ada", DEVICE, request(1), "");
    SignedApproval other = people.approve(ring, "ada", DEVICE, request(2), "");

    assertThat(approve(1, List.of(), NOW).after()).isEmpty();
    assertThat(declined(1, List.of(other.jws().text()), NOW).refusal().check())
        .isEqualTo("approval:chain");
    assertThat(approve(1, List.of(ada.jws().text()), NOW).after()).isEqualTo(ada.link());
  }

  private void rules(MachineRule... rules) {
    AccessPolicy.Machine machine = new AccessPolicy.Machine(AGENT, List.of(rules), "");
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(machine)));
  }

  /** Returns a request that is valid for a minute plus its number in seconds. */
  private static SignedRequest request(int number) {
    Asking.Draft draft = new Asking.Draft();
    draft.notAfter = NOW.getEpochSecond() + 60 + number;
    return draft.sign();
  }

  private List<Effect> step(Input input) {
    Step step = core.step(memory, input);
    memory = step.memory();
    return step.effects();
  }

  private List<Effect> ask(int number, List<String> chain, Instant now) {
    return step(new Input.Asked(TestRing.COORDINATOR, Asking.ask(request(number)), chain, now));
  }

  private Declined declined(int number, List<String> chain, Instant now) {
    List<Effect> effects = ask(number, chain, now);
    assertThat(effects.get(0)).isInstanceOf(Effect.Note.class);
    return (Declined) ((Effect.Send) effects.get(1)).message();
  }

  private SignedApproval approve(int number, List<String> chain, Instant now) {
    Effect.SignWithCard sign = (Effect.SignWithCard) ask(number, chain, now).get(0);
    String jws =
        new SigningPool(Runnable::run)
            .sign(Card.of(AGENT, RING.card(AGENT)), agent, sign)
            .toCompletableFuture()
            .join();
    Effect logged = step(new Input.CardSigned(sign.request(), sign.approval(), jws, now)).get(0);
    history.accept(LogRecord.of(now, ((Effect.Append) logged).entry()));
    step(new Input.Synced(sign.request(), now));
    return SignedApproval.verified(
        jws, request(number), ring, ring.party(DEVICE).orElseThrow(), now);
  }

  private static ApprovalHistory emptyHistory() {
    return new ApprovalHistory(AgentLimits.DEFAULT, Clock.fixed(NOW, ZoneOffset.UTC));
  }
}
