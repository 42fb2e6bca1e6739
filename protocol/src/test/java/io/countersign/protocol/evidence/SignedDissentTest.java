package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests each check on a signed refusal or withdrawal. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class SignedDissentTest {
  private static final TestRing RING = Rings.SMALL;
  private static final Instant NOW = Instant.now();
  private static final String ADA = "agent-1-1";
  private static final SignedRequest REQUEST =
      RING.request(
          "document".getBytes(StandardCharsets.US_ASCII),
          SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
          "any",
          NOW,
          new byte[16]);

  private final Ring ring = RING.freshRing();

  @Test
  void isOfOneRequest() {
    Dissent good = dissent(REQUEST.id().hex(), "device-1");

    assertThat(verify(good, ADA, NOW)).isEqualTo("good");
    assertThat(verify(dissent("0".repeat(64), "device-1"), ADA, NOW)).isEqualTo("dissent:request");
  }

  @Test
  void isSignedByTheCardOfARegisteredAgentOfTheDevice() {
    assertThat(verify(dissent(REQUEST.id().hex(), "device-1"), "agent-1-2", NOW))
        .isEqualTo("dissent:signature");
    assertThat(verify(dissent(REQUEST.id().hex(), "device-2"), ADA, NOW))
        .isEqualTo("dissent:agent");
  }

  @Test
  void countsWhileTheCardDoes() {
    Dissent good = dissent(REQUEST.id().hex(), "device-1");

    assertThat(verify(good, ADA, NOW.plus(Duration.ofDays(400)))).isEqualTo("dissent:expired");
    assertThat(verify(good, ADA, NOW.minusSeconds(121))).isEqualTo("dissent:clock");
    RING.take(ring, RingChange.of(ring).revoke(ADA));
    assertThat(verify(good, ADA, NOW)).isEqualTo("dissent:revoked");
  }

  private static Dissent dissent(String request, String device) {
    return new Dissent(
        Dissent.VERSION,
        request,
        device,
        REQUEST.request().digest(),
        ADA,
        Dissent.REFUSE,
        "wrong draft",
        NOW.getEpochSecond());
  }

  /** The failed check, or {@code good}. */
  private String verify(Dissent dissent, String signer, Instant now) {
    String serial = ring.agent(signer).orElseThrow().serial();
    String text = SignedDissent.sign(dissent, serial, RING.cardSigner(signer)).jws().text();
    EvidenceException refused =
        catchThrowableOfType(
            EvidenceException.class, () -> SignedDissent.verified(text, REQUEST, ring, now));
    return refused == null ? "good" : refused.check();
  }
}
