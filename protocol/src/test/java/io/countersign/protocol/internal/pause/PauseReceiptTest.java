package io.countersign.protocol.internal.pause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests whose receipts count, and how many it takes to stop a key. */
class PauseReceiptTest {
  private static final TestRing MADE = TestRing.of(2, 3);
  private static final String ID = "a".repeat(64);

  private final Ring ring = MADE.ring().snapshot();

  @Test
  void onlyAnUnrevokedDeviceConfirms() {
    MADE.take(ring, RingChange.of(ring).revoke("device-3"));

    assertThat(verified("device-1").pause()).isEqualTo(ID);
    for (String party : List.of("device-3", TestRing.COORDINATOR)) {
      assertThatThrownBy(() -> verified(party)).hasMessageContaining("not a device in force");
    }
  }

  @Test
  void aKeyInTheScopeIsStoppedOnceFewerThanAThresholdCouldSign() {
    assertThat(unstopped(Pause.RING, "", "device-1")).containsExactly(TestRing.MAIN);
    assertThat(unstopped(Pause.KEY, TestRing.MAIN, "device-1")).containsExactly(TestRing.MAIN);
    assertThat(unstopped(Pause.KEY, "other")).isEmpty();
    assertThat(unstopped(Pause.RING, "", "device-1", "device-2")).isEmpty();
  }

  @Test
  void aRevokedDeviceAndADeletedKeyNeedNoReceipt() {
    MADE.take(ring, RingChange.of(ring).revoke("device-3"));
    assertThat(unstopped(Pause.RING, "", "device-1")).isEmpty();
    MADE.take(ring, RingChange.of(ring).deleteKey(TestRing.MAIN));
    assertThat(unstopped(Pause.RING, "")).isEmpty();
  }

  private PauseReceipt verified(String party) {
    return PauseReceipt.verified(TestPauses.receipt(MADE, party, ID, false), ring);
  }

  private List<String> unstopped(String scope, String name, String... confirmed) {
    return PauseReceipt.unstopped(
        ring, new Pause(1, ID, "ada", true, scope, name, "", 1, "0".repeat(32)), Set.of(confirmed));
  }
}
