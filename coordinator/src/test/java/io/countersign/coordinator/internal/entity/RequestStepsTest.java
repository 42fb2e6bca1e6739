package io.countersign.coordinator.internal.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import io.countersign.coordinator.Scheduling;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the weight of an attempt. */
class RequestStepsTest {
  @ParameterizedTest
  @CsvSource({"parallel,65536,1", "any,1,1", "parallel,65537,2", "serial,1,2"})
  void aLongOrSerialAttemptTakesTwoSlots(String mode, int octets, int slots) {
    SignedRequest request =
        Rings.LARGE.request(
            new byte[octets], SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, mode, Instant.now());

    assertThat(RequestSteps.weight(request.request(), Rings.LARGE.ring())).isEqualTo(slots);
  }

  @Test
  void aRecordPrecedesTheMostUrgentKey() {
    var scheduling = new Scheduling(Map.of("main", 9), Map.of(), Set.of());
    var record = Rings.SMALL.adminRequest(new byte[1], Instant.now()).request();

    assertThat(RequestSteps.priority(record, scheduling)).isGreaterThan(9);
  }
}
