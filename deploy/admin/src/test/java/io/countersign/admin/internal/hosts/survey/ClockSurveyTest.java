package io.countersign.admin.internal.hosts.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ClockSurveyTest {
  private final Ring ring = TestRing.shared(2, 3).ring();
  private final Ring.Party coordinator = ring.party(TestRing.COORDINATOR).orElseThrow();

  private String onTheRingsSecondDay(Duration ahead) {
    Instant now = coordinator.tls().getNotBefore().toInstant().plus(Duration.ofDays(1));
    Finding found =
        ClockSurvey.finding(
            ring, coordinator, new ClockOffset(ClockOffset.THIS_MACHINE, ahead.toSeconds()), now);
    return found.subject() + ": " + found.text();
  }

  @Test
  void aCoordinatorIsBlamedOnlyForATimeBeforeTheRingsCertificates() {
    assertThat(onTheRingsSecondDay(Duration.ofMinutes(10)))
        .startsWith(
            "this machine: its clock is 10 minutes ahead of that of coordinator coordinator-1");
    assertThat(onTheRingsSecondDay(Duration.ofDays(365)))
        .startsWith("coordinator coordinator-1: its clock is 365 days behind that of this machine");
  }
}
