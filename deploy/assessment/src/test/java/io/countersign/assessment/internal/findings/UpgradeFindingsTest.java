package io.countersign.assessment.internal.findings;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import org.junit.jupiter.api.Test;

class UpgradeFindingsTest {
  @Test
  void advisesARingUntilItIsUpgraded() {
    TestRing made = TestRing.shared(2, 3);
    TestPeople people = new TestPeople(made);
    Ring ring = made.freshRing();
    TestPurposes.revise(made, ring, false, "x509", "crl");
    assertThat(UpgradeFindings.of(ring).orElseThrow().sentence())
        .contains("stolen disk", "countersign ring upgrade")
        .doesNotContain("key swa");

    people.upgrade(ring);
    Finding atFive = UpgradeFindings.of(ring).orElseThrow();
    assertThat(atFive.state()).isEqualTo(Finding.State.ADVICE);
    assertThat(atFive.sentence())
        .contains("version 5", "what was compared", "ring upgrade")
        .doesNotContain("stolen disk", "lost requester", "--record-version");

    String name = ring.agentsOf("device-1").get(0).name();
    assertThat(UpgradeFindings.of(ring).orElseThrow().sentence())
        .contains("certificates of key main unvalidated", name, "key limits main --acme");
    people.upgrade(ring, 6);
    assertThat(UpgradeFindings.of(ring)).isEmpty();
  }
}
