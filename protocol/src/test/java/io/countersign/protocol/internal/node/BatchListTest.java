package io.countersign.protocol.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PrepareUse;
import io.countersign.protocol.wire.Refusal;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a batch's list travels once, and that a device gets back only what was left out. */
class BatchListTest {
  private static final String COORDINATOR = "coordinator-1";
  private static final String DEVICE = "device-1";

  private final BatchListSender sender = new BatchListSender();
  private final BatchListReceiver receiver = new BatchListReceiver();

  private static PrepareUse entry(int batch, int slot) {
    return entry(batch, slot, BatchListReceiver.SHORT_BYTES + 1);
  }

  private static PrepareUse entry(int batch, int slot, int length) {
    byte[] list = new byte[length];
    Arrays.fill(list, (byte) batch);
    var plan = new DeviceProtocol.Plan(1, "parallel", Octets.EMPTY, 0, 0, List.of(1, 2));
    return new PrepareUse(
        new DeviceProtocol.Prepare(Octets.EMPTY, "use" + slot, null, plan, Octets.EMPTY, List.of()),
        new Use("batch" + batch, Octets.of(list), slot));
  }

  private PrepareUse sent(PrepareUse entry) {
    return (PrepareUse) sender.shortened(DEVICE, entry);
  }

  /** Passes an entry through both ends, and returns true if its list travelled. */
  private boolean travels(PrepareUse entry) {
    PrepareUse sent = sent(entry);
    assertThat(receiver.completed(COORDINATOR, sent)).contains(entry);
    return sent.use().content().length() > 0;
  }

  @Test
  void eachDeviceIsSentEachListOnce() {
    assertThat(travels(entry(1, 0))).isTrue();
    assertThat(travels(entry(2, 0))).isTrue();
    assertThat(travels(entry(1, 1))).isFalse();
    assertThat(travels(entry(2, 1))).isFalse();
    assertThat(sender.shortened("device-2", entry(1, 2))).isEqualTo(entry(1, 2));
  }

  @Test
  void shortContentAlwaysTravels() {
    assertThat(travels(entry(1, 0, BatchListReceiver.SHORT_BYTES))).isTrue();
    assertThat(travels(entry(1, 1, BatchListReceiver.SHORT_BYTES))).isTrue();
  }

  @Test
  void bothEndsDropTheListThatWasUnusedLongest() {
    for (int batch = 0; batch < BatchListReceiver.KEPT; batch++) {
      assertThat(travels(entry(batch, 0))).isTrue();
    }
    assertThat(travels(entry(0, 1))).isFalse();
    assertThat(travels(entry(BatchListReceiver.KEPT, 0))).isTrue();
    assertThat(receiver.completed(COORDINATOR, entry(1, 1, 0))).isEmpty();
    assertThat(travels(entry(0, 2))).isFalse();
    assertThat(travels(entry(1, 1))).isTrue();
  }

  @Test
  void aListServesOnlyItsOwnBatchAndSender() {
    assertThat(travels(entry(1, 0))).isTrue();
    assertThat(receiver.completed(COORDINATOR, entry(2, 1, 0))).isEmpty();
    assertThat(receiver.completed("coordinator-2", entry(1, 1, 0))).isEmpty();
  }

  @Test
  void oneSenderCannotDisplaceTheListOfAnother() {
    assertThat(travels(entry(1, 0))).isTrue();
    for (int batch = 0; batch < BatchListReceiver.KEPT; batch++) {
      assertThat(receiver.completed("coordinator-2", entry(batch, 0))).isPresent();
    }
    assertThat(travels(entry(1, 1))).isFalse();
  }

  @Test
  void aDeviceThatLacksAListIsSentItAgain() {
    assertThat(sent(entry(1, 0))).isEqualTo(entry(1, 0)); // This message is lost.
    sender.received(DEVICE, refused(Refusal.busy("full", 1)));
    assertThat(receiver.completed(COORDINATOR, sent(entry(1, 1)))).isEmpty();

    sender.received(DEVICE, refused(BatchListReceiver.lacking(DEVICE)));

    assertThat(travels(entry(1, 1))).isTrue();
  }

  private static DeviceProtocol refused(Refusal refusal) {
    return new DeviceProtocol.Refused(Octets.EMPTY, 1, DEVICE, refusal);
  }
}
