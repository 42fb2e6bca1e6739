package io.countersign.protocol.internal.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

class TrustAnchorTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = RING.freshRing();
  private final String first = revoke(ring, TestRing.VISITOR);
  private final Ring state = ring.snapshot();
  private final List<String> all = List.of(RING.text(), first, revoke(ring, "agent-1-1"));
  private final List<String> later = TrustAnchor.shorten(all, state);

  private static String revoke(Ring ring, String name) {
    String text = RING.next(ring, RingChange.of(ring).revoke(name));
    ring.take(ring.next(text));
    return text;
  }

  @Test
  void aStateVerifiesShortAndFullEvidence() {
    TrustAnchor anchor = TrustAnchor.of(state);
    assertThat(later).containsExactly("after:1:" + state.hash().hex(), all.get(2));
    for (List<String> records : List.of(later, all, later)) {
      assertThat(anchor.verify(records).hash()).isEqualTo(ring.hash());
    }
    assertThatThrownBy(() -> anchor.verify(List.of(later.get(0), first)))
        .hasMessageStartingWith("ring-record:sequence");
  }

  @Test
  void evidenceFromBeforeTheStateStaysWhole() {
    assertThat(TrustAnchor.shorten(all.subList(0, 2), ring)).isEqualTo(all.subList(0, 2));
  }

  @Test
  void shortEvidenceNeedsItsState() {
    for (TrustAnchor other : List.of(TrustAnchor.of(RING.pin()), TrustAnchor.of(ring))) {
      assertThatThrownBy(() -> other.verify(later)).hasMessageContaining("the state at record 1");
    }
  }

  @Test
  void aStateOfAnotherHistoryIsRefused() {
    Ring fork = RING.freshRing();
    revoke(fork, "agent-2-1");
    for (List<String> records : List.of(later, all)) {
      assertThatThrownBy(() -> TrustAnchor.of(fork).verify(records))
          .hasMessageStartingWith("ring-record:pin");
    }
    assertThatThrownBy(() -> TrustAnchor.shorten(all, fork))
        .hasMessageStartingWith("ring-record:pin");
  }
}
