package io.countersign.device.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.ledger.Pauses;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the limit on the pauses that a device takes on another device's receipt. */
class PauseMessagesTest {
  private static final TestRing MADE = TestRing.of(2, 3);

  private final Ring ring = MADE.ring().snapshot();

  @Test
  void aReceiptNoLongerSufficesOnceAThousandPausesAreInForce() {
    new TestPeople(MADE).upgrade(ring, 6);
    Pauses.Known earlier = new Pauses.Known(byInventedCard(0), false, Set.of(), 0, Set.of());
    Map<String, Pauses.Known> known = new HashMap<>();
    for (int i = 0; i < 999; i++) {
      known.put("pause-" + i, earlier);
    }
    Step nearlyFull =
        Step.of(CoreState.EMPTY.with(AttemptLedger.EMPTY.with(new Pauses(known, List.of()))));

    Step full = holdOnReceipt(nearlyFull, byInventedCard(1));

    assertThat(full.state().ledger().pauses().inForce()).hasSize(1000);
    assertThatThrownBy(() -> holdOnReceipt(full, byInventedCard(2)))
        .hasMessageStartingWith("pause:right");
  }

  private SignedPause byInventedCard(int number) {
    String serial = "%032x".formatted(number);
    Pause pause = new Pause(1, ring.genesis().hex(), "eve", true, Pause.RING, "", "", 1, serial);
    return SignedPause.read(pause.sign(serial, bytes -> new byte[256]));
  }

  private Step holdOnReceipt(Step step, SignedPause pause) {
    var hold =
        new PauseMessage.Hold(
            pause.text(), TestPauses.receipt(MADE, "device-2", pause.id(), false));
    return new PauseMessages(ring, ring.party("device-1").orElseThrow(), Octets::sha256)
        .answer(step, TestRing.COORDINATOR, hold, Instant.EPOCH);
  }
}
