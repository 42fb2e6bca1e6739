package io.countersign.admin.internal.hosts.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.findings.IssuerFindings;
import io.countersign.protocol.evidence.OidcIdentity;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IssuerSurveyIT {
  @Test
  void anIssuerThatNeverAnswersIsUnknown() throws Exception {
    try (ServerSocket silent =
        new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      OidcIdentity identity =
          new OidcIdentity("http://127.0.0.1:" + silent.getLocalPort(), Map.of(), Map.of());
      assertThat(
              IssuerFindings.of(
                  IssuerSurvey.of(Map.of("pipeline", identity), Duration.ofMillis(50))))
          .map(Finding::state)
          .containsExactly(Finding.State.UNKNOWN);
    }
  }
}
