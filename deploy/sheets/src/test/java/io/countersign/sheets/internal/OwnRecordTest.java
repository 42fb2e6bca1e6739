package io.countersign.sheets.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OwnRecordTest {
  @Test
  void aRequestOutlivesItsIssuersKeyButOneThatNoRecordAcceptedDoesNot() throws Exception {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    Ring ring = made.ring();
    Instant now = Instant.now();
    MockIssuer first = new MockIssuer();
    List<String> records = new ArrayList<>(List.of(made.text()));
    records.add(first.register(made, ring));
    long own = ring.sequence();
    String request = first.job(ring, now, Map.of()).request(new byte[1], now).jws().text();
    String foreign =
        first
            .job(ring, now, Map.of("repository", "else/app"))
            .request(new byte[1], now)
            .jws()
            .text();
    records.add(new MockIssuer().register(made, ring));

    assertThatThrownBy(() -> SignedRequest.verified(request, ring)).hasMessageContaining("oidc:");
    assertThat(OwnRecord.find(request, records, ring.genesis()))
        .map(found -> found.ring().sequence())
        .contains(own);
    assertThat(OwnRecord.find(foreign, records, ring.genesis())).isEmpty();
  }
}
