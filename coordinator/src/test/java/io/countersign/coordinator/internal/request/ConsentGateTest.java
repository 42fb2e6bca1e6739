package io.countersign.coordinator.internal.request;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.Rings;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestConsents;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A record and its key's consent are requested together, and decided in any order. */
class ConsentGateTest {
  private final TestRing made = Rings.SMALL.copy();
  private final Ring ring = made.ring();
  private final TestConsents change = new TestConsents(made, ring);
  private final RequestBench record =
      submitted(made.adminRequest(change.record.octets(), Instant.now()), change.record.octets());

  @Test
  void anApprovedRecordWaitsForTheConsentAndCarriesIt() {
    approve(record);
    assertThat(record.attempts()).isZero();
    assertThat(record.view().missing()).contains("approvers of key " + MAIN, "consent");

    note(signedConsent());

    assertThat(((DeviceProtocol.Prepare) record.questions().get("device-1")).approvals())
        .contains(record.stored.consentSuffix());
    assertFinishes();
  }

  @Test
  void aConsentThatCameFirstOutlivesARestart() {
    note(signedConsent());
    record.consents = new ConsentBook();
    record.restart();

    approve(record);
    assertFinishes();
  }

  @Test
  void theOwnersRefusalEndsTheRecordUnlessTheyAreAskedAgain() {
    RequestBench again = consent(TestRing.REQUESTER);
    note(again);
    note(refused(consent(TestRing.REQUESTER)));
    assertThat(record.stored.isOpen()).isTrue();

    note(refused(again));

    assertThat(record.view().state()).isEqualTo(RequestView.REFUSED);
    assertThat(record.view().reason()).isEqualTo("key main has not consented: ada vetoed it");
  }

  @Test
  void anotherRequesterCannotEndTheRecord() {
    note(refused(consent(TestRing.VISITOR)));

    assertThat(record.stored.isOpen()).isTrue();
  }

  @Test
  void aBoundDeviceSuppliesTheConsentIfItIsGenuine() {
    approve(record);
    promise(change.suffix(1));
    assertThat(record.attempts()).isZero();

    promise(change.suffix(1, 2));
    assertFinishes();
  }

  private void promise(String suffix) {
    record.consents.promised(List.of(change.record.input() + suffix));
    record.tick(Duration.ZERO);
  }

  private void assertFinishes() {
    sign(record);
    String text = record.stored.signature().flatMap(record.stored::ringRecord).orElseThrow();
    assertThat(record.last.effects()).contains(new RequestEffect.ApplyRecord(text));
    assertThat(ring.next(text).sequence()).isEqualTo(ring.sequence() + 1);
  }

  private void note(RequestBench consent) {
    record.consents.note(consent.stored);
    record.tick(Duration.ZERO);
  }

  private RequestBench signedConsent() {
    RequestBench consent = consent(TestRing.REQUESTER);
    approve(consent);
    sign(consent);
    return consent;
  }

  private RequestBench refused(RequestBench consent) {
    consent.stored = consent.stored.apply(new RequestEvent.Failed("ada vetoed it", 1), ring);
    return consent;
  }

  private RequestBench consent(String requester) {
    return submitted(change.request(requester), change.consent.unsigned().octets());
  }

  private RequestBench submitted(SignedRequest request, byte[] document) {
    RequestBench bench = new RequestBench(made);
    bench.feed(new RequestInput.Submitted(request, Optional.of(Octets.of(document)), List.of()));
    return bench;
  }

  private static void approve(RequestBench bench) {
    bench.agree(1);
    bench.agree(2);
  }

  private static void sign(RequestBench bench) {
    bench.play(Duration.ofMinutes(1), bench.honestBut((device, question) -> Optional.empty()));
  }
}
