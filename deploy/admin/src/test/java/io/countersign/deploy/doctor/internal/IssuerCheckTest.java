package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.testing.MockIssuer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class IssuerCheckTest {
  @Test
  void anIssuerThatNeverAnswersIsOnlyANote() throws Exception {
    OidcIdentity mock = new MockIssuer().identity();
    try (ServerSocket silent =
        new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      OidcIdentity identity =
          new OidcIdentity("http://127.0.0.1:" + silent.getLocalPort(), mock.keys(), mock.claims());
      Diagnosis found = IssuerCheck.compare("pipeline", identity, Duration.ofMillis(50));
      assertThat(found.verdict()).isEqualTo(Diagnosis.Verdict.NOTE);
      assertThat(found.text()).contains("its keys were not compared", "cannot be reached");
    }
  }
}
