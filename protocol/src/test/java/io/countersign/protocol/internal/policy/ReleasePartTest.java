package io.countersign.protocol.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.testing.TestKeySignatures;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReleasePartTest {
  private static final TestRing RING = TestRing.shared(2, 3);
  private static final String ID =
      ReleasePart.id(List.of(batch("a", "11", "draft", ""), batch("b", "22", "draft", "")), "");
  private static final SignedRequest FIRST =
      batch("a", "11", new ReleasePart(ID, 1, 2, "").name(), "");
  private static final String SECOND = new ReleasePart(ID, 2, 2, "").name();

  private static SignedRequest batch(String key, String digest, String name, String note) {
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            key,
            "batch",
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label(),
            "parallel",
            digest.repeat(32),
            100,
            name,
            SigningRequest.FORM_CONTENT,
            TestRing.REQUESTER,
            1_800_000_000,
            1_800_003_600,
            "0".repeat(32));
    var signer = RING.identity(TestRing.REQUESTER);
    return SignedRequest.sign(request.withNote(note), signer.publicKey().serial(), signer::sign);
  }

  @Test
  void theBatchesOfAReleaseAreSorted() {
    SignedRequest second = batch("b", "22", SECOND, "");
    assertThat(ReleasePart.whole(List.of(second, FIRST))).containsExactly(FIRST, second);
  }

  @Test
  void noBatchCanBeLeftOutOrReplaced() {
    assertThatThrownBy(() -> ReleasePart.whole(List.of(FIRST))).hasMessageContaining("2 batches");
    for (SignedRequest other :
        List.of(
            FIRST,
            batch("b", "33", SECOND, ""),
            batch("c", "22", SECOND, ""),
            batch("b", "22", SECOND, "another note"),
            batch("b", "22", SECOND + " after " + ID, ""),
            batch("b", "22", "batch of 1", ""))) {
      assertThatThrownBy(() -> ReleasePart.whole(List.of(FIRST, other)))
          .hasMessageStartingWith("batch:release");
    }
  }

  @Test
  void anAgendaHoldsSignaturesOverKeysAndNoFile() {
    TestMandates make = new TestMandates(TestRing.shared(2, 3, 2, 2), Instant.now());
    Batch.Entry key =
        TestMandates.enclosing(TestKeySignatures.NAME, TestKeySignatures.ofType(0x18));
    Mandate mixed = make.partOf(ReleasePart.Kind.AGENDA, key, TestMandates.entry("a.jar"));
    Mandate files = make.partOf(ReleasePart.Kind.AGENDA, TestMandates.entry("a.jar"));

    assertThat(BatchRule.objection(make.partOf(ReleasePart.Kind.AGENDA, key))).isEmpty();
    assertThat(BatchRule.objection(mixed).orElseThrow())
        .contains("entry 2", "cannot be part of an agenda");
    assertThatThrownBy(() -> BatchRule.require(mixed, 0, key.enclosed()))
        .hasMessageStartingWith("mandate:purpose");
    assertThatThrownBy(() -> BatchRule.require(files, 0, Optional.empty()))
        .hasMessageContaining("cannot be part of an agenda");
  }

  @Test
  void onlyABatchWithAPossiblePlaceClaimsOne() {
    ReleasePart last = new ReleasePart(ID, 16, 16, ID);
    assertThat(ReleasePart.of("batch", last.name())).contains(last);
    assertThat(ReleasePart.of("grant", last.name())).isEmpty();
    assertThat(ReleasePart.of("batch", new ReleasePart(ID, 3, 2, "").name())).isEmpty();
    assertThat(ReleasePart.of("batch", new ReleasePart(ID, 1, 17, "").name())).isEmpty();
  }
}
