package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery of a configuration record that was signed but not applied (I3, I6). */
class SignedRecordIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(40);

  private final TestRing made = TestRing.shared(2, 3, 2, 2);
  private final Ring ring = made.ring();
  private final MemoryRecords records = new MemoryRecords();

  @Test
  void theNextStartTakesItIntoForce(@TempDir Path folder) {
    byte[] document =
        RingChange.unsigned(
                ring, RingChange.of(ring).revoke(TestRing.VISITOR).record(Instant.now()))
            .octets();
    SignedRequest request = made.adminRequest(document, Instant.now());
    try (FakeNet net = new FakeNet(made)) {
      records.fill(true);
      try (TestCoordinator first = TestCoordinator.start(made, net, folder, records)) {
        first.submit(request, document);
        assertThat(first.found(request.id(), TIMEOUT).view().state()).isEqualTo("signed");
        assertThat(ring.sequence()).isZero();
      }
      records.fill(false);
      try (TestCoordinator next = TestCoordinator.start(made, net, folder, records)) {
        Instant until = Instant.now().plus(TIMEOUT);
        while (ring.sequence() == 0 && Instant.now().isBefore(until)) {
          next.status();
        }
      }
    }
    assertThat(ring.sequence()).isOne();
  }
}
