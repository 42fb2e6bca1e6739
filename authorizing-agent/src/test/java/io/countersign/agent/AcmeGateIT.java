package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.NOW;
import static io.countersign.agent.Asking.RING;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.agent.ApprovalPolicy.Approve;
import io.countersign.agent.ApprovalPolicy.Decision;
import io.countersign.agent.ApprovalPolicy.Defer;
import io.countersign.agent.ApprovalPolicy.Refuse;
import io.countersign.agent.ApprovalPolicy.VerifiedRequest;
import io.countersign.agent.internal.Validator;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests a validator's machine on a CA key without the limit {@code acme}. */
class AcmeGateIT {
  private static final Validator SET_UP =
      new Validator() {
        @Override
        public boolean isSetUp() {
          return true;
        }

        @Override
        public Finding answer(AcmeTerms terms, Octets question) {
          return Finding.FINE;
        }

        @Override
        public boolean hasCleared(AccessPolicy.Limits terms, Octets certificate) {
          return false;
        }
      };

  private final Ring ring = RING.freshRing();

  AcmeGateIT() {
    TestPurposes.revise(RING, ring, false, "x509", "crl");
    approveFor("main");
  }

  @Test
  void approvesNothingThatYieldsACertificateOrCrl() {
    new TestPeople(RING).upgrade(ring, 6);
    for (String purpose : List.of("x509", "crl", "grant")) {
      assertThat(decide(AgentPolicy.AUTO, SET_UP, purpose))
          .as(purpose)
          .isInstanceOfSatisfying(
              Refuse.class,
              refusal -> assertThat(refusal.reason()).contains("key limits main --acme"));
    }
  }

  @Test
  void leavesOtherWorkAndOtherApproversAlone() {
    new TestPeople(RING).upgrade(ring, 6);
    assertThat(decide(AgentPolicy.AUTO, SET_UP, "document")).isEqualTo(new Approve());
    assertThat(decide(AgentPolicy.AUTO, SET_UP, "admin")).isEqualTo(new Approve());
    assertThat(decide(AgentPolicy.AUTO, Validator.NONE, "x509")).isEqualTo(new Approve());
    assertThat(decide(request -> new Defer(), SET_UP, "x509")).isEqualTo(new Defer());
    approveFor("main", "swa");
    assertThat(decide(AgentPolicy.AUTO, SET_UP, "x509")).isEqualTo(new Approve());
  }

  @Test
  void servesOtherAuthoritiesInAnOlderRing() {
    new TestPeople(RING).upgrade(ring, 5);
    assertThat(decide(AgentPolicy.AUTO, SET_UP, "x509")).isEqualTo(new Approve());
  }

  @Test
  void refusesForAKeyThatOnceHadTheLimit() {
    new TestPeople(RING).upgrade(ring, 5);
    limit(
        List.of("dns:example.org", "url:http://ca.example.org"),
        Map.of("acme", 1, "max-lifetime", 86_400, "max-crl-validity", 86_400));
    limit(List.of(), Map.of());
    assertThat(decide(AgentPolicy.AUTO, SET_UP, "x509")).isInstanceOf(Refuse.class);
    approveFor("main", "swa");
    assertThat(decide(AgentPolicy.AUTO, Validator.NONE, "x509"))
        .isInstanceOfSatisfying(
            Refuse.class, refusal -> assertThat(refusal.reason()).contains("former ACME key"));
  }

  private void limit(List<String> permitted, Map<String, Integer> bounds) {
    AccessPolicy.Limits limits = new AccessPolicy.Limits("main", permitted, List.of(), bounds);
    new TestPeople(RING).take(ring, RingChange.of(ring).policy(policy -> policy.with(limits)));
  }

  private void approveFor(String... keys) {
    MachineRule rule = new MachineRule(List.of(), List.of(keys), List.of(), List.of(), 0);
    AccessPolicy.Machine machine = new AccessPolicy.Machine(AGENT, List.of(rule), "");
    new TestPeople(RING).take(ring, RingChange.of(ring).policy(policy -> policy.with(machine)));
  }

  private Decision decide(ApprovalPolicy inner, Validator validator, String purpose) {
    Asking.Draft draft = new Asking.Draft();
    draft.purpose = purpose;
    return new AcmeGate(inner, validator)
        .decide(
            new VerifiedRequest(
                ring,
                ring.agent(AGENT).orElseThrow(),
                draft.sign(),
                Optional.of(Octets.of(Asking.DOCUMENT)),
                NOW));
  }
}
