package io.countersign.service.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.Beat;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.guard.BeatSealer;
import io.countersign.protocol.guard.PairSecret;
import io.countersign.protocol.guard.Reading;
import io.countersign.protocol.testing.TestParty;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeartbeatGuardTest {
  private static final String NODE = "device-1";
  private static final Octets SOFTWARE = Octets.of(new byte[32]);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private Duration time = Duration.ofDays(1);

  @Test
  void aGapCountsEvenIfHeartbeatsResumeAndAReplayDoesNotCloseIt() throws Exception {
    Ring ring = ServiceRing.MADE.freshRing();
    TestParty source =
        TestParty.put(ServiceRing.MADE, ring, "beat", Role.HEARTBEAT, "beat.example:1");
    GuardPolicy policy =
        GuardPolicy.of(NODE, new HeartbeatPolicy(1, List.of("beat"), LIMIT, HeartbeatPolicy.NEVER));
    BeatOpener opener = new BeatOpener(NODE);
    opener.follow(ring, ServiceRing.MADE.agreement(NODE));
    try (HeartbeatGuard guard =
            new HeartbeatGuard(
                () -> Optional.of(policy),
                opener,
                SOFTWARE,
                () -> new Reading(time, "boot", Instant.EPOCH.plus(time)));
        BeatSealer sealer =
            new BeatSealer(
                "beat",
                source.serial(),
                Octets.of(new byte[16]),
                Beat.EPOCH,
                SOFTWARE,
                source.identity()::sign)) {
      sealer.add(
          NODE,
          PairSecret.of(
              ring.name(), source.agreement(), ring.party(NODE).orElseThrow().agreement()));
      assertThat(guard.silence()).isPresent();
      guard.receive(sealer.beat(NODE, Beat.Kind.SIGNED, time.toMillis()));
      assertThat(guard.silence()).isEmpty();

      time = time.plus(LIMIT);
      byte[] late = sealer.beat(NODE, Beat.Kind.SIGNED, time.toMillis());
      guard.receive(late);
      assertThat(guard.silence()).isPresent();
      assertThat(guard.silence()).isEmpty();

      time = time.plus(LIMIT);
      guard.receive(late);
      assertThat(guard.silence().orElseThrow()).contains("beat:replay");
    }
  }
}
