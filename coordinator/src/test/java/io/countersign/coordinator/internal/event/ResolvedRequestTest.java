package io.countersign.coordinator.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how a request is resolved to its key. */
class ResolvedRequestTest {
  /**
   * Otherwise its stored signature would no longer verify, and its evidence would be unreadable.
   */
  @Test
  void aRecordThatAFormerSwaKeySignedStaysItsOwn() {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    Ring ring = made.freshRing();
    Instant now = Instant.now();
    Ring.KeySet former = ring.swa();
    SignedRequest before = revoking(made, ring, now);
    Octets document = document(ring, now);
    List<String> people =
        List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");

    FurtherKey successor = FurtherKey.of(ring, "swa", "admin");
    made.take(ring, successor.addedTo(made, ring, people, made.identity(TestRing.REQUESTER)));

    assertThat(ResolvedRequest.of(before, Optional.of(document), ring).key()).isEqualTo(former);
    Octets next = document(ring, now);
    assertThat(ResolvedRequest.of(revoking(made, ring, now), Optional.of(next), ring).key())
        .isEqualTo(ring.swa())
        .isNotEqualTo(former);
  }

  private static Octets document(Ring ring, Instant now) {
    return Octets.of(
        RingChange.unsigned(ring, RingChange.of(ring).revoke(TestRing.VISITOR).record(now))
            .octets());
  }

  private static SignedRequest revoking(TestRing made, Ring ring, Instant now) {
    return made.adminRequest(document(ring, now).toByteArray(), now);
  }
}
