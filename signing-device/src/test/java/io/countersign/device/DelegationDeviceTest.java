package io.countersign.device;

import static io.countersign.protocol.evidence.internal.delegation.Statement.APPROVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Delegations;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Revoke;
import io.countersign.protocol.wire.DeviceProtocol.Revoked;
import io.countersign.protocol.wire.DeviceProtocol.Veto;
import io.countersign.protocol.wire.DeviceProtocol.Vetoed;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A device whose quorum is a delegate and a role's holder, and what ends their approvals. */
class DelegationDeviceTest {
  private static final String SELF = "device-1";

  private final TestPeople people = new TestPeople(Bench.TEST_RING);
  private final Ring ring = Bench.RING.snapshot();
  private final TestDelegation acts = new TestDelegation(people, ring);
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);
  private final TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
  private final SignedRequest request = attempt.request();
  private String certificate = "";

  @BeforeEach
  void delegate() {
    RingChange change = RingChange.of(ring);
    List.of("ada", "bo", "cy").forEach(name -> people.add(change, name, List.of(SELF)));
    acts.addRole(change, "desk", List.of(SELF), "bo", "cy");
    var veto = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, true, false, false);
    people.take(ring, change.policy(policy -> policy.with(veto)));
    certificate = acts.plain("ada", "bo", Bench.NOW.plusSeconds(30));
  }

  private Via byDelegate() {
    return new Via(certificate, List.of());
  }

  private Prepare prepare(String holder) {
    Via role = acts.via(APPROVE, "desk", "", request, holder);
    return Bench.prepare(
        request,
        attempt.plan(),
        List.of(
            acts.approve("ada", SELF, request, "", byDelegate()).jws().text(),
            acts.approve("desk", SELF, request, "", role).jws().text()));
  }

  private Revoke revoke() {
    return revoke(acts.revocation(certificate));
  }

  private static Revoke revoke(String revocation) {
    return new Revoke(Octets.ofHex(Revocation.read(revocation).certificate()), revocation);
  }

  /** Returns a revocation of ada's certificate in which a field is not the certificate's. */
  private Revoke revokeAs(String principal, String signer, long later) {
    DelegationCertificate terms = DelegationCertificate.read(certificate);
    return revoke(
        new Revocation(1, terms.ring(), principal, terms.id(), terms.until() + later, 1)
            .sign(ring.agent(principal).orElseThrow().serial(), people.signer(signer)));
  }

  private Veto veto(String principal, Via via) {
    String refusal = acts.refuse(principal, SELF, request, via).jws().text();
    return new Veto(request.id(), request.jws().text(), refusal);
  }

  private Refusal refused(DeviceProtocol message, String check) {
    Refusal refusal = device.ask(message, Refused.class).refusal();
    assertThat(refusal.check()).as(refusal.detail()).isEqualTo(check);
    return refusal;
  }

  private void change(UnaryOperator<Delegations> edit) {
    people.take(ring, RingChange.of(ring).policy(policy -> policy.delegations(edit)));
  }

  private void assertOutdates(Runnable event, String check) {
    device.ask(prepare("cy"), Voted.class);
    event.run();
    device.restart();
    assertThat(refused(attempt.signPartially(), check).code()).isEqualTo(Code.ATTEMPT_USED);
    assertThat(device.kinds()).doesNotContain("release");
  }

  @Test
  void twoHumansSignAndOneDoesNot() {
    assertThat(refused(prepare("bo"), "quorum").detail()).contains("bo counts once");
    device.ask(prepare("cy"), Voted.class);
    device.restart();
    device.ask(attempt.signPartially(), PartiallySigned.class);
  }

  @Test
  void aSignedRevocationEndsTheVote() {
    assertOutdates(() -> device.ask(revoke(), Revoked.class), "delegation:revoked");
  }

  @Test
  void aRevocationInTheRecordEndsTheVote() {
    String id = DelegationCertificate.read(certificate).id();
    assertOutdates(() -> change(all -> all.revoke(id)), "delegation:revoked");
  }

  @Test
  void theEndOfTheCertificateEndsTheVote() {
    assertOutdates(() -> device.timeGoesBy(Duration.ofSeconds(31)), "delegation:expired");
  }

  @Test
  void aDelegatesNewCardEndsTheVote() {
    assertOutdates(
        () -> people.take(ring, people.add(RingChange.of(ring), "bo", List.of(SELF))),
        "delegation:card");
  }

  @Test
  void losingTheRoleEndsTheVote() {
    assertOutdates(
        () -> change(all -> all.with(new Delegations.Role("desk", List.of("bo")))),
        "delegation:holder");
  }

  @Test
  void aRevocationWithholdsAResult() {
    device.holdingComputations().ask(prepare("cy"), Voted.class);
    assertThat(device.ask(attempt.signPartially())).isEmpty();
    device.ask(revoke(), Revoked.class);

    assertThat(device.compute()).singleElement().isInstanceOf(Refused.class);
  }

  @Test
  void aRevocationIsLoggedOnceEvenWhileDisarmed() {
    Optional<Refusal> shut = Optional.of(Gate.ALWAYS.shut(SELF));
    assertThat(device.happens(new Input.Received(Bench.COORDINATOR, revoke(), device.now, shut)))
        .containsExactly(new Revoked(revoke().certificate(), SELF));
    device.restart();
    device.ask(revoke(), Revoked.class);

    assertThat(device.kinds()).containsExactly("revocation");
    assertThat(refused(prepare("cy"), "quorum").detail()).contains("ada revoked this delegation");
    refused(veto("ada", byDelegate()), "delegation:revoked");
  }

  @Test
  void aRevocationOutlivesASnapshotAndAClockThatGoesBack() {
    device.ask(revoke(), Revoked.class);
    AttemptLedger restored = AttemptLedger.EMPTY;
    for (LogEntry entry : LedgerSnapshot.entries(device.state().ledger()).toList()) {
      restored = LedgerSnapshot.restored(restored, LogRecord.of(Bench.NOW, entry));
    }
    AttemptLedger kept = restored;
    AttemptLedger later = kept.forget(Bench.NOW.plusSeconds(3600));
    Acting acting = byDelegate().acting("ada").orElseThrow();

    assertThatThrownBy(() -> kept.requireUnrevoked(acting)).hasMessageContaining("ada revoked");
    assertThat(later.vetoes().all()).isEmpty();
    assertThatThrownBy(() -> later.requireUnrevoked(acting)).hasMessageContaining("ended at");
  }

  @Test
  void onlyThePrincipalRevokes() {
    refused(revokeAs("ada", "cy", 0), "delegation:signature");
    refused(revokeAs("ada", "ada", Duration.ofDays(800).toSeconds()), "delegation:early");
    refused(new Revoke(request.id(), revoke().revocation()), "delegation");
    refused(new Revoke(Octets.EMPTY, "a.b.c"), "message:form");
    device.ask(revokeAs("cy", "cy", 0), Revoked.class);

    device.ask(prepare("cy"), Voted.class);
  }

  @Test
  void aVetoInAnothersNameTakesTheDelegatesRoom() {
    refused(veto("desk", Via.NONE), "delegation:holder");
    device.ask(veto("ada", byDelegate()), Vetoed.class);

    assertThat(refused(prepare("cy"), "request:vetoed").detail()).startsWith("bo vetoed");
  }
}
