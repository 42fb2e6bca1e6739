package io.countersign.agent;

import static io.countersign.agent.Asking.AGENT;
import static io.countersign.agent.Asking.DEVICE;
import static io.countersign.agent.Asking.RING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests that an expired card can approve a renewal and nothing else. */
class ExpiredCardTest {
  private static final Instant LATER = Asking.NOW.plus(Duration.ofDays(3 * 365));

  private final Ring ring = RING.ring();
  private final OwnHand hand = new OwnHand(ring, Card.of(AGENT, RING.card(AGENT)), () -> LATER);
  private final byte[] renewal = document(RecordRequests.extendAll(ring, LATER));

  @Test
  void approvesOrRefusesARenewal() {
    SignedRequest request = RecordRequests.named(RING, RecordRequests.RENEWAL, renewal, LATER);
    String text = request.jws().text();

    SignedApproval yes = hand.approve(request.id(), text, Octets.of(renewal));
    SignedDissent no = hand.dissent(request.id(), text, Dissent.REFUSE, "not now");

    Ring.Party device = ring.party(DEVICE).orElseThrow();
    assertThat(SignedApproval.verified(yes.jws().text(), request, ring, device, LATER).approval())
        .isEqualTo(yes.approval());
    assertThat(SignedDissent.verified(no.jws().text(), request, ring, LATER).dissent())
        .isEqualTo(no.dissent());
  }

  @Test
  void approvesNoOtherRecordWhateverItIsCalled() {
    byte[] more = document(RecordRequests.extendAll(ring, LATER).revoke(TestRing.VISITOR));

    assertThatThrownBy(() -> approve(RecordRequests.RENEWAL, more))
        .hasMessageContaining("named as a renewal");
    assertThatThrownBy(() -> approve("record-1-of-test", more))
        .hasMessageStartingWith("agent:expired");
  }

  private void approve(String name, byte[] document) {
    SignedRequest request = RecordRequests.named(RING, name, document, LATER);
    hand.approve(request.id(), request.jws().text(), Octets.of(document));
  }

  private byte[] document(RingChange change) {
    return RingChange.unsigned(ring, change.record(LATER)).octets();
  }
}
