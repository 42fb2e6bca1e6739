package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.deploy.tls.PinningException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CheckCodesTest {
  @Test
  void aCodeThatAnExplanationQuotesDoesNotCount() {
    assertThat(CheckCodes.of(refused("ca:crl-order: too late"))).isEqualTo("ca:crl-order");
    assertThat(CheckCodes.of(refused("declined: ca:crl-order: no"))).isEqualTo("declined");
    assertThat(CheckCodes.of(refused("ann said ca:crl-order: no"))).isEmpty();
  }

  @Test
  void onlyARefusalHasACode() {
    assertThat(CheckCodes.of(new ClientException("refused", 422, "request: size")))
        .isEqualTo("request");
    assertThat(CheckCodes.of(new ClientException("busy", 503, "request: size"))).isEmpty();
  }

  @Test
  void aTlsCodeComesFromTheCauseAndNotFromAMessage() {
    assertThat(CheckCodes.ofTls(new IOException(new PinningException("tls:pin", "unknown"))))
        .isEqualTo("tls:pin");
    assertThat(CheckCodes.ofTls(new IOException("tls:pin: unknown"))).isEmpty();
  }

  private static RequestStatus refused(String reason) {
    return new RequestStatus("id", "refused", "", reason, false);
  }
}
