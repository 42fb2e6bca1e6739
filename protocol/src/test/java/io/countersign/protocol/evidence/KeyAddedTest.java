package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The time at which a key entered the ring is part of its OpenPGP fingerprint. */
class KeyAddedTest {
  private static final TestRing RING = Rings.SMALL;

  private final Ring ring = RING.freshRing();

  @Test
  void isTheTimeOfTheFirstRecordWithTheKeyWhateverFollows() {
    Instant founded = Instant.ofEpochSecond(ring.record().issued());
    take(
        FurtherKey.of(ring, "release", "document")
            .addedTo(RING, ring, ring.record().cards().keySet(), RING.identity(TestRing.REQUESTER)),
        founded.plusSeconds(10));
    take(RingChange.of(ring).deleteKey("release"), founded.plusSeconds(20));

    assertThat(ring.added(ring.key(TestRing.MAIN).orElseThrow())).isEqualTo(founded);
    assertThat(ring.added(ring.key("release").orElseThrow())).isEqualTo(founded.plusSeconds(10));
  }

  private void take(RingChange change, Instant time) {
    ring.take(ring.next(new RingForge(RING).signed(Json.write(change.record(time))).text()));
  }
}
