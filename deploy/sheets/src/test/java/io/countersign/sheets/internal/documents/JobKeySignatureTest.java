package io.countersign.sheets.internal.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobKeySignatureTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Instant NOW = Instant.parse("2030-01-02T03:00:00Z");
  private static final TestMandates MAKE = new TestMandates(MADE, NOW);
  private static final Octets BINDING = TestKeySignatures.ofType(0x18);

  @Test
  void theSheetSaysFirstThatAJobAsksForASignatureOverAKey() throws GeneralSecurityException {
    MockIssuer.Job job = new MockIssuer().job(MADE.ring(), NOW, Map.of());
    Mandate batch = MAKE.batch(TestMandates.enclosing(TestKeySignatures.NAME, BINDING));

    assertLeads(job.request(BINDING.toByteArray(), NOW), BINDING, true);
    assertLeads(job.sign(batch.parent().request()), batch.content(), true);
    assertLeads(batch.parent(), batch.content(), false);
    Mandate files = MAKE.batch("a");
    assertLeads(job.sign(files.parent().request()), files.content(), false);
  }

  private static void assertLeads(SignedRequest signed, Octets content, boolean expected) {
    Review review = Reviewer.reviewAnyKind(MADE.ring(), signed, content, CrlContext.NONE, false);
    String lead = "a CI job asks for a signature over";

    assertThat(Headline.of(signed.request(), review).sentence().startsWith(lead))
        .isEqualTo(expected);
    assertThat(review.warnings().get(0).startsWith(lead)).isEqualTo(expected);
  }
}
