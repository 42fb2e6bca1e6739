package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewDeviceHoldTest {
  @ParameterizedTest
  @CsvSource({"6, true, 72", "6, false, 1", "5, true, 1"})
  void onlyAnOrderWithANewDeviceIsHeldForDays(int version, boolean joins, int hours) {
    Ring ring = Bench.RING.snapshot();
    TestPeople people = new TestPeople(Bench.TEST_RING);
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, version);
    RingChange change = RingChange.of(ring);
    List<Custody.Holder> holders =
        new ArrayList<>(ReshareOrder.holders(ring.configuration(), ring.swa().record()));
    if (joins) {
      change.put(new TestResharing(Bench.TEST_RING).newDevice("garnet"));
      for (String name : List.of("ada", "bo")) {
        RingRecord.AgentEntry card =
            ring.record().agents().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        change.put(
            new RingRecord.AgentEntry(
                name, "garnet", "", card.userKey(), card.notAfter(), false, List.of()));
      }
      holders.set(0, new Custody.Holder("garnet", 2, List.of("ada", "bo")));
    }
    people.take(ring, change.reshare(RingRecord.SWA, 3, holders));
    String order = ReshareOrder.pending(ring, Bench.NOW).get(0).id().hex();
    OrderHold hold =
        OrderHold.ofUnlock(
                ring,
                UnlockDocument.of(ring, RingRecord.SWA, LockedDevice.DEVICES, order),
                Bench.NOW)
            .orElseThrow()
            .start(Bench.NOW);
    Instant end = Bench.NOW.plus(Duration.ofHours(hours));

    assertThat(hold.isOver(ring, Bench.NOW)).isFalse();
    assertThat(hold.isOver(ring, end)).isFalse();
    assertThat(hold.isOver(ring, end.plusSeconds(1))).isTrue();
  }
}
