package io.countersign.device;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.AdvanceUnlock;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A device gets a fully approved unlock request before the record that it names. */
class AdvanceUnlockIT {
  @Test
  void aShareThatIsOpenForItsOrderCanStillBeArmed(@TempDir Path folder) throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, "arming");
    device.people.upgrade(device.ring, 6);
    device.take(RingChange.of(device.ring).refresh(MAIN));
    String order = ReshareOrder.pending(device.ring, MAIN, Bench.NOW).orElseThrow().id().hex();
    device.ask(device.unlockRequest(MAIN, order, "ada", "bo"), Unlocking.class);
    assertThat(device.state().state()).isEqualTo(LockState.HELD);

    device.ask(device.unlockRequest(MAIN, "", "ada", "bo"), Unlocking.class);

    assertThat(device.state().state()).isEqualTo(LockState.ARMED);
  }

  @ParameterizedTest
  @CsvSource({"request, true", "arming, true", "request, false", "arming, false"})
  void opensOnlyForTheOrderOfExactlyThatRecord(String mode, boolean same, @TempDir Path folder)
      throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, mode);
    Ring ring = device.ring;
    device.people.upgrade(ring, 6);
    Jws.Unsigned named = TestPeople.draft(ring, RingChange.of(ring).refresh(MAIN));
    Jws.Unsigned other =
        TestPeople.draft(ring, RingChange.of(ring).refresh(MAIN).revoke(TestRing.VISITOR));
    DeviceProtocol.Unlock unlock =
        device.unlockRequest(MAIN, AdvanceUnlock.hashOf(Octets.of(named.octets())), "ada", "bo");
    assertThat(device.ask(unlock, Unlocking.class).problem()).contains("not pending");
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);

    ring.take(ring.next(device.people.signed(same ? named : other)));

    var answersOnly =
        new DeviceProtocol.Unlock(
            unlock.request(),
            unlock.signedRequest(),
            unlock.content(),
            List.of(),
            unlock.answers());
    assertThat(device.ask(answersOnly, Unlocking.class).problem()).isEmpty();
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
    assertThat(device.ask(unlock, Unlocking.class).open()).isEqualTo(same);
    ReshareOrder order = ReshareOrder.pending(ring, MAIN, Bench.NOW).orElseThrow();
    assertThat(device.locks.required(MAIN).isOpenFor(order)).isEqualTo(same);
    device.take(RingChange.of(ring).cancelReshare(MAIN));
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
  }
}
