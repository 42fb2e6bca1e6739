package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests admission with expired credentials. The test ring's certificates last a day, its cards a
 * year.
 */
class ExpiryCheckTest {
  private static final TestRing MADE = Rings.SMALL;
  private static final Ring RING = MADE.ring();
  private static final Instant MADE_AT = Instant.ofEpochSecond(RING.record().issued());
  private static final Instant YEARS_LATER = MADE_AT.plus(Duration.ofDays(1000));
  private static final byte[] DOCUMENT = {'a'};

  @Test
  void namesTheNextStepWhenCardsHaveExpired() {
    assertThatThrownBy(() -> admit(document(YEARS_LATER), DOCUMENT, YEARS_LATER))
        .hasMessageStartingWith("request:cards-expired")
        .hasMessageContaining("countersign ring renew --all");
  }

  @Test
  void refusesARequesterWhoseCertificateHasExpired() {
    Instant now = MADE_AT.plus(Duration.ofDays(2));

    assertThatThrownBy(() -> admit(document(now), DOCUMENT, now))
        .hasMessageStartingWith("request:certificate-expired")
        .hasMessageContaining("countersign ring renew --all");
  }

  @Test
  void admitsARenewalWhenEverythingHasExpired() {
    byte[] record =
        RingChange.unsigned(RING, RecordRequests.extendAll(RING, YEARS_LATER).record(YEARS_LATER))
            .octets();
    SignedRequest request = RecordRequests.named(MADE, RecordRequests.RENEWAL, record, YEARS_LATER);

    assertThatCode(() -> admit(request, record, YEARS_LATER)).doesNotThrowAnyException();
  }

  @Test
  void tellsARequesterThatItsClockIsAhead() {
    assertThatThrownBy(() -> admit(document(MADE_AT.plusSeconds(600)), DOCUMENT, MADE_AT))
        .hasMessageStartingWith("request:not-yet")
        .hasMessageContaining("the requester's clock is 600 s ahead");
  }

  private static SignedRequest document(Instant now) {
    return MADE.request(DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "any", now);
  }

  private static void admit(SignedRequest request, byte[] content, Instant now) {
    Admission.check(request.jws().text(), Optional.of(Octets.of(content)), RING, now);
  }
}
