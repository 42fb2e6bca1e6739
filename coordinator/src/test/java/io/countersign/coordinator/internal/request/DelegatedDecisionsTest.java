package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests delegates and roles in a 2-of-3 ring where two of ada, bo and cy decide every device. */
class DelegatedDecisionsTest {
  private static final List<String> ALL = List.of("device-1", "device-2", "device-3");

  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final TestPeople people = new TestPeople(made);
  private final TestDelegation delegation = new TestDelegation(people, ring);
  private final RequestBench bench = new RequestBench(made);
  private final String certificate;

  DelegatedDecisionsTest() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    certificate = delegation.plain("ada", "bo", bench.now.plusSeconds(120));
    bench.delegations = new DelegationBook(List.of(DelegationBook.Entry.of(certificate)));
  }

  @Test
  void aDelegateCountsOnceAndAnotherPersonCompletesTheQuorum() {
    bench.submit("parallel");
    assertThat(bench.view().missing()).contains("; can approve: bo for ada, until ");

    assertThat(approve("ada", boForAda())).isEmpty();
    bench.restart();
    assertThat(bench.view().people().text()).contains("1 of 2", "; approved by bo for ada, until ");
    assertThat(bench.view().missing()).endsWith("waits for cy");
    assertThat(bench.last.quorumView().awaited().wantedPeople()).containsOnlyKeys("cy");
    assertThat(approve("bo", Via.NONE))
        .contains("approval:twice", "bo counts at device-1 already (bo for ada");

    assertThat(approve("cy", Via.NONE)).isEmpty();
    assertSigned();
  }

  @Test
  void aDelegateWhoApprovedInPersonCannotAlsoStandIn() {
    bench.submit("parallel");
    assertThat(approve("bo", Via.NONE)).isEmpty();
    assertThat(bench.view().missing()).doesNotContain("can approve");
    assertThat(approve("ada", boForAda())).contains("approval:twice", "(in person)");
    assertThat(bench.view().people().approved()).containsExactly("bo");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void thePrincipalsApprovalFreesTheDelegate(boolean chained) {
    var key = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, chained, false);
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(key)));
    bench.submit("parallel");
    assertThat(approve("ada", boForAda())).isEmpty();
    assertThat(refuse("cy", Via.NONE)).isEmpty();
    assertThat(bench.view().state()).isEqualTo("collecting");
    assertThat(bench.view().canSucceed()).isFalse();

    assertThat(approve("ada", Via.NONE)).isEmpty();
    assertThat(refuse("ada", boForAda())).contains("delegation:overridden");
    assertThat(approve("bo", Via.NONE)).isEmpty();
    assertSigned();
  }

  @Test
  void aDelegatesRefusalBindsTheDelegateButNotThePrincipal() {
    bench.submit("parallel");
    assertThat(refuse("ada", boForAda())).isEmpty();
    assertThat(approve("ada", boForAda())).contains("approval:refused");
    assertThat(approve("ada", Via.NONE)).isEmpty();
    bench.restart();
    assertThat(bench.view().people().declined()).isEmpty();
    assertThat(bench.view().people().approved()).containsExactly("ada");
  }

  @Test
  void thePrincipalsRefusalIsFinalEvenAfterTheDelegates() {
    bench.submit("parallel");
    assertThat(refuse("ada", boForAda())).isEmpty();
    assertThat(refuse("ada", Via.NONE)).isEmpty();
    assertThat(approve("ada", boForAda())).contains("delegation:overridden");
    assertThat(approve("ada", Via.NONE)).contains("approval:refused");
  }

  @ParameterizedTest
  @ValueSource(strings = {"expired", "revoked", "record"})
  void anApprovalLapsesWithItsDelegation(String how) {
    bench.submit("parallel");
    assertThat(approve("ada", boForAda())).isEmpty();
    assertThat(bench.last.wake().orElseThrow()).isBefore(bench.now.plusSeconds(120));
    DelegationBook.Entry entry = DelegationBook.Entry.of(certificate);
    switch (how) {
      case "expired" -> bench.now = bench.now.plusSeconds(121);
      case "revoked" ->
          bench.delegations =
              new DelegationBook(List.of(entry.revokedBy(delegation.revocation(certificate))));
      default ->
          people.take(
              ring, RingChange.of(ring).policy(p -> p.delegations(d -> d.revoke(entry.id()))));
    }
    bench.tick(Duration.ZERO);

    assertThat(bench.view().people().approved()).isEmpty();
    assertThat(bench.last.quorumView().awaited().wantedPeople())
        .containsOnlyKeys("ada", "bo", "cy");
    assertThat(approve("ada", boForAda()))
        .contains(how.equals("expired") ? "delegation:expired" : "delegation:revoked");
  }

  @Test
  void aRevocationDuringAnAttemptKeepsTheSignatureBack() {
    bench.submit("parallel");
    assertThat(approve("ada", boForAda())).isEmpty();
    assertThat(approve("cy", Via.NONE)).isEmpty();
    bench.delegations =
        new DelegationBook(
            List.of(
                DelegationBook.Entry.of(certificate)
                    .revokedBy(delegation.revocation(certificate))));
    play();
    assertThat(bench.view().state()).isEqualTo("collecting");
  }

  @Test
  void aHolderCountsForTheRoleOnlyWhereTheyDoNotCountInPerson() {
    people.take(ring, people.add(RingChange.of(ring), "di", List.of("device-3")));
    people.take(ring, delegation.addRole(RingChange.of(ring), "desk", ALL, "di"));
    bench.submit("parallel");
    assertThat(bench.last.quorumView().awaited().wantedPeople())
        .containsEntry("desk", "desk")
        .containsEntry("di", "di");
    assertThat(approve("di", Via.NONE)).isEmpty();
    assertThat(bench.last.quorumView().awaited().wantedPeople()).containsEntry("di", "desk");

    assertThat(approve("desk", delegation.via(Statement.APPROVE, "desk", "", request(), "di")))
        .isEmpty();
    assertThat(bench.last.quorumView().approvals("device-3")).containsOnlyKeys("di");
    assertThat(bench.view().people().approved()).contains("desk");
    assertThat(approve("cy", Via.NONE)).isEmpty();
    assertSigned();
  }

  @Test
  void aRequestFailsWhenOnlyOnePersonAndTheirRoleAreLeft() {
    people.take(ring, delegation.addRole(RingChange.of(ring), "desk", ALL, "bo"));
    bench.submit("parallel");
    assertThat(refuse("ada", Via.NONE)).isEmpty();
    assertThat(bench.view().canSucceed()).isTrue();
    assertThat(refuse("cy", Via.NONE)).isEmpty();
    assertThat(bench.view().state()).isEqualTo("refused");
  }

  private Via boForAda() {
    return new Via(certificate, List.of());
  }

  private SignedRequest request() {
    return bench.stored.resolved().signed();
  }

  private void play() {
    bench.play(Duration.ofSeconds(5), bench.honestBut((device, question) -> Optional.empty()));
  }

  private void assertSigned() {
    play();
    assertThat(bench.view().state()).isEqualTo("signed");
  }

  /** Approves at all of an agent's devices, and returns the objection or an empty string. */
  private String approve(String agent, Via via) {
    StringJoiner approvals = new StringJoiner(" ");
    bench
        .last
        .quorumView()
        .chainsOf(agent, via.equals(Via.NONE))
        .forEach((device, chain) -> {
          String after =
              chain.isEmpty() || !ring.settings(TestRing.MAIN).chained()
                  ? ""
                  : SignedApproval.again(chain.get(chain.size() - 1)).link();
          approvals.add(delegation.approve(agent, device, request(), after, via).jws().text());
        });
    return decide(agent, Approval.TYPE, approvals.toString());
  }

  private String refuse(String agent, Via via) {
    return decide(
        agent, Dissent.TYPE, delegation.refuse(agent, "device-1", request(), via).jws().text());
  }

  private String decide(String agent, String type, String evidence) {
    Decisions.Outcome outcome =
        new Decisions(ring, bench.stored, bench.last.quorumView(), bench.now)
            .of(request().id(), agent, type, evidence);
    bench.feed(new RequestInput.Decided(outcome.events()));
    return outcome
        .refused()
        .map(no -> ((CoordinatorCommand.NotTaken) no).why().getMessage())
        .orElse("");
  }
}
