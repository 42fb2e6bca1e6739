package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whose approvals count in a ring of three people who serve every device. */
class PeopleQuorumTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-2";

  private final TestPeople people = new TestPeople(MADE);
  private final Ring ring = MADE.freshRing();
  private final Instant now = Instant.now();
  private final SignedRequest request =
      MADE.request(new byte[] {1}, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", now);

  @BeforeEach
  void handOver() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  private SignedApproval approve(String name, String after) {
    String text = people.approve(ring, name, DEVICE, request, after).jws().text();
    return SignedApproval.verified(text, request, ring, ring.party(DEVICE).orElseThrow(), now);
  }

  private void set(AccessPolicy.Key settings) {
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(settings)));
  }

  private Quorum quorum() {
    return Quorum.of(ring, request.request(), DEVICE);
  }

  @Test
  void onePersonServesSeveralDevicesAndCountsOnceAtEach() {
    assertThat(ring.formatVersion()).isEqualTo(3);
    assertThat(ring.registrations("ada")).hasSize(3);
    assertThat(quorum().counting(List.of(approve("ada", ""), approve("ada", "")))).hasSize(1);
  }

  @Test
  void aPersonCountsForTheirOwnRequestOnlyIfTheKeyAllowsIt() {
    var linked =
        new AccessPolicy.Requester(TestRing.REQUESTER, "ada", List.of("swa", TestRing.MAIN));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(linked)));
    assertThatThrownBy(() -> approve("ada", "")).hasMessageContaining("approval:own");

    set(new AccessPolicy.Key(TestRing.MAIN, Map.of(), true, false, false, false));
    assertThat(approve("ada", "").approval().agent()).isEqualTo("ada");
  }

  @Test
  void aRequesterUsesOnlyItsKeys() {
    var rights = new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of("swa"));
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(rights)));

    assertThatThrownBy(() -> request.requireRequesterIn(ring))
        .hasMessageContaining("request:rights");
  }

  @Test
  void anAdministratorMayAskAnyKeyForConsentButNoMachineWithoutRulesGivesIt() {
    Ring mixed = MADE.freshRing();
    var rights = new AccessPolicy.Requester(TestRing.REQUESTER, "", List.of("swa"));
    RingChange change = people.add(RingChange.of(mixed), "dee", List.of(DEVICE));
    people.take(mixed, change.policy(policy -> policy.with(rights)));
    SigningRequest r = request.request();
    SigningRequest consent =
        new SigningRequest(
            r.v(),
            r.key(),
            Purposes.ADMIN,
            r.alg(),
            r.mode(),
            r.digest(),
            r.size(),
            r.name(),
            r.form(),
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce());

    assertThat(RequesterRights.allow(mixed.policy(), consent)).isTrue();
    assertThat(RequesterRights.allow(mixed.policy(), r)).isFalse();
    assertThat(Quorum.of(mixed, consent, DEVICE).entitled())
        .extracting(Ring.Agent::name)
        .containsExactly("dee");
  }

  @Test
  void aChainedKeyCountsOnlyAnUnbrokenChain() {
    set(new AccessPolicy.Key(TestRing.MAIN, Map.of(DEVICE, 3), false, false, true, false));
    SignedApproval first = approve("ada", "");
    SignedApproval second = approve("bo", first.link());
    SignedApproval third = approve("cy", second.link());

    assertThat(quorum().need()).isEqualTo(3);
    assertThat(quorum().counting(List.of(third, first, second)))
        .containsExactly(first, second, third);
    assertThat(quorum().counting(List.of(first, third))).containsExactly(first);
    assertThat(quorum().counting(List.of(second, third))).isEmpty();
    assertThat(quorum().counting(List.of(first, approve("bo", "")))).hasSize(1);
  }
}
