package io.countersign.coordinator.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Duration;
import java.util.AbstractList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a step sees one configuration, even if the ring changes while the step runs. */
class RingSnapshotTest {
  private final TestRing ring = TestRing.shared(2, 3, 2, 2);
  private final RequestBench bench = new RequestBench(ring);

  @Test
  void aRevocationInMidStepTakesEffectInTheNextStep() {
    SignedRequest request =
        ring.request(
            RequestBench.DOCUMENT,
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            "parallel",
            bench.now);
    Optional<Octets> content = Optional.of(Octets.of(RequestBench.DOCUMENT));

    RequestCore.Step first =
        bench.feed(new RequestInput.Submitted(request, content, revokingWhenRead()));

    assertThat(ring.ring().revokes(TestRing.REQUESTER)).isTrue();
    assertThat(first.quorumView().ring().sequence()).isZero();
    assertThat(first.events()).singleElement().isInstanceOf(RequestEvent.Accepted.class);

    RequestCore.Step second = bench.tick(Duration.ofMillis(1));

    assertThat(second.quorumView().ring().sequence()).isEqualTo(1);
    assertThat(bench.lastEvent(RequestEvent.Failed.class).reason()).contains("is revoked");
  }

  /**
   * Returns an empty list that revokes the requester when it is read. The step reads it after it
   * accepts the request and before it checks for revocation.
   */
  private List<SignedApproval> revokingWhenRead() {
    return new AbstractList<>() {
      @Override
      public int size() {
        if (!ring.ring().revokes(TestRing.REQUESTER)) {
          ring.take(ring.ring(), RingChange.of(ring.ring()).revoke(TestRing.REQUESTER));
        }
        return 0;
      }

      @Override
      public SignedApproval get(int index) {
        throw new IndexOutOfBoundsException(index);
      }
    };
  }
}
