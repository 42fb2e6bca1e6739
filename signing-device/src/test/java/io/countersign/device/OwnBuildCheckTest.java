package io.countersign.device;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.PrepareChecks;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.Software;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the devices that sign a record can also sign the next one. */
class OwnBuildCheckTest {
  private static final String OWN = "a".repeat(64);
  private static final Software.Build BROKEN =
      new Software.Build("b".repeat(64), "2.0", "c".repeat(64), 1);

  private final Octets before = Octets.ofHex(RunningBuild.hash());
  private final Ring ring = Bench.TEST_RING.freshRing();

  @AfterEach
  void restoreTheBuild() {
    RunningBuild.set(before);
  }

  @Test
  void signsNoRecordThatOmitsItsBuild() {
    RunningBuild.set(Octets.ofHex(OWN));

    assertThat(check(Software.of(BROKEN, List.of(Software.Build.running(OWN))))).isEqualTo(1);
    assertThatThrownBy(() -> check(Software.of(BROKEN, List.of())))
        .hasMessageStartingWith("record:software");
  }

  private long check(Software next) {
    RingChange change = RingChange.of(ring).policy(policy -> policy.with(next));
    String record = new TestPeople(Bench.TEST_RING).take(ring.snapshot(), change);
    byte[] document = record.substring(0, record.lastIndexOf('.')).getBytes(US_ASCII);
    SignedRequest request = Bench.TEST_RING.adminRequest(document, Bench.NOW);
    Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4);
    Prepare prepare = Bench.prepare(request, plan, Octets.of(document), List.of());
    PrepareChecks checks =
        new PrepareChecks(ring, Bench.party(1), keyId -> true, DeviceLimits.DEFAULT);
    return checks.ringRecord(checks.check(prepare, Optional.empty(), Bench.NOW), prepare.content());
  }
}
