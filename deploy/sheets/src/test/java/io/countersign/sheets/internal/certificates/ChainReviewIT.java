package io.countersign.sheets.internal.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.testing.TestCrls;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.Reviewer;
import io.countersign.sheets.internal.documents.WholeContent;
import java.io.IOException;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.junit.jupiter.api.Test;

/** Tests which imports of a chain reach the approvers, and what they then read. */
class ChainReviewIT {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final String TITLE = ChainApproval.title(TestRing.MAIN);

  private final TestRing made = TestRing.shared(2, 3);
  private final Ring ring = made.freshRing();
  private final PublicKey key = ring.key(TestRing.MAIN).orElseThrow().verificationKey();

  @Test
  void theSheetHasEachCertificateAndTheTopmostFingerprint() throws IOException {
    TestPurposes.revise(made, ring, false, "x509");
    Octets own = certificate(key);
    byte[] content = content(NOW, own);
    SignedRequest request = request(TITLE, content);

    Review review = Reviewer.review(ring, request.request(), Octets.of(content), false);

    assertThat(violation(TITLE, content)).isEmpty();
    assertThat(review.items())
        .extracting(item -> item.label() + ": " + item.text())
        .contains(
            "last certificate's SHA-256: " + own.sha256().hex(),
            "certificate 1: CN=Test CA",
            "certificate 1's SHA-256: " + own.sha256().hex());
    assertThat(review.warnings()).singleElement().asString().contains("ends before its root");
    assertThat(WholeContent.isShown(ring, request.request(), Octets.of(content), review)).isTrue();
  }

  @Test
  void onlyACaKeyApprovesAndOnlyAChainOfItsOwn() throws IOException {
    Octets own = certificate(key);
    assertThat(violation(TITLE, content(NOW, own))).get().asString().contains("purpose x509");

    TestPurposes.revise(made, ring, false, "x509");
    Octets foreign = certificate(ring.swa().verificationKey());
    assertThat(unseen(content(NOW, foreign))).contains("not for key");
    assertThat(unseen(content(NOW, own, foreign))).contains("issued by");
    assertThat(violation("a test", content(NOW, own))).get().asString().contains("form");
    assertThat(violation(TITLE, content(NOW.plusSeconds(1L << 30), own)))
        .get()
        .asString()
        .contains("dated after");
  }

  /** Returns the sheet of a chain that approvers cannot approve as seen. */
  private String unseen(byte[] content) {
    Review review =
        Reviewer.review(ring, request(TITLE, content).request(), Octets.of(content), false);
    assertThat(review.kind()).isEqualTo("unseen");
    return review.items().toString();
  }

  private Optional<String> violation(String name, byte[] content) {
    return SigningRule.check(
            ring.key(TestRing.MAIN).orElseThrow(), request(name, content), Octets.of(content))
        .map(SigningRule.Violation::detail);
  }

  private SignedRequest request(String name, byte[] content) {
    return TestPurposes.request(made, TestRing.MAIN, "admin", name, content, NOW);
  }

  private byte[] content(Instant issued, Octets... chain) {
    return ChainApproval.of(issued.getEpochSecond(), List.of(chain)).unsigned(key).octets();
  }

  /** Returns a CA certificate whose signature is nobody's. */
  private static Octets certificate(PublicKey subject) throws IOException {
    TBSCertificate fields = TBSCertificate.getInstance(TestCrls.root(subject));
    ASN1Encodable[] parts = {fields, fields.getSignature(), new DERBitString(new byte[256])};
    return Octets.of(new DERSequence(parts).getEncoded());
  }
}
