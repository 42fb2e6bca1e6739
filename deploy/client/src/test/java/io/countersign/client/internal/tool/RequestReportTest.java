package io.countersign.client.internal.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.SignatureException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestReportTest {
  private static final Octets DIGEST = Octets.EMPTY.sha256();

  private final List<String> lines = new ArrayList<>();
  private final RequestReport report =
      new RequestReport("main", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, DIGEST, lines::add);

  private static RequestStatus collecting(String missing) {
    return new RequestStatus("12ab", "collecting", missing, "", true);
  }

  @Test
  void givesTheDigestOnceAndEachChangeOnce() {
    report.pending(collecting("ada, bo"));
    report.pending(collecting("ada, bo"));
    report.pending(collecting("bo\033[2J"));
    assertThat(lines)
        .containsExactly(
            "request 12ab is pending: key main, SHA-256 digest " + DIGEST.hex(),
            "request 12ab waits: ada, bo",
            "request 12ab waits: bo?[2J");
  }

  @Test
  void aTimeOutAndARefusalNameTheRequest() {
    assertThatThrownBy(() -> end(collecting("bo")))
        .isInstanceOf(SignatureException.class)
        .hasMessageStartingWith("request 12ab is still pending after 5 minutes (bo)");
    assertThatThrownBy(() -> end(new RequestStatus("12ab", "refused", "", "bo said no", false)))
        .hasMessage("request 12ab is refused: bo said no");
  }

  private void end(RequestStatus status) throws SignatureException {
    report.signature(new SigningResult(status, Optional.empty()), Duration.ofMinutes(5));
  }
}
