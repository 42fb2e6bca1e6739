package io.countersign.protocol.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The form of batches and grants, what fits them, and the evidence of a use. */
class MandateTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 3, 2);
  private static final Instant AT = Instant.parse("2026-11-21T12:00:00Z");
  private static final TestMandates MAKE = new TestMandates(MADE, AT);
  private static final Mandate BATCH = MAKE.batch("a", "b");
  private static final Mandate GRANT = MAKE.grant(5);

  private static Optional<SigningRule.Violation> check(String purpose, Mandate.Terms terms) {
    SignedRequest parent = MAKE.parent(TestRing.MAIN, purpose, terms.encode());
    return SigningRule.check(MADE.ring().key(TestRing.MAIN).orElseThrow(), parent, terms.encode());
  }

  private static String fault(String purpose, Mandate.Terms terms) {
    return check(purpose, terms).orElseThrow().detail();
  }

  private static Batch single(String name, String purpose, String content) {
    Batch.Entry a = TestMandates.entry("a");
    return Batch.of(
        List.of(
            new Batch.Entry(
                name,
                purpose,
                a.alg(),
                a.size(),
                a.digest(),
                TestMandates.content(content),
                null)));
  }

  private static void assertMisfit(Consumer<TestMandates.Draft> change, String check) {
    TestMandates.Draft draft = MAKE.use(GRANT, "a");
    change.accept(draft);
    assertThatThrownBy(() -> GRANT.requireFits(draft.request(), 0)).hasMessageStartingWith(check);
  }

  /** Returns the evidence of a request whose signers hold the approvals of a mandate. */
  private static EvidenceFile evidence(SignedRequest use, Mandate approved) {
    return evidence(use, approved, OptionalInt.empty());
  }

  private static EvidenceFile evidence(SignedRequest use, Mandate approved, OptionalInt grantSlot) {
    EvidenceFile own = TestEvidence.of(MADE, use, AT, grantSlot);
    List<EvidenceFile.Signer> signers =
        own.signers().stream()
            .map(s ->
                new EvidenceFile.Signer(
                    s.device(),
                    approvals(approved, s.device()),
                    s.vote(),
                    s.y(),
                    s.proof(),
                    s.signature()))
            .toList();
    return new EvidenceFile(
        own.type(),
        own.v(),
        own.records(),
        own.request(),
        1,
        own.mode(),
        own.row(),
        signers,
        own.log());
  }

  private static List<String> approvals(Mandate mandate, int device) {
    return MADE.ring().agentsOf("device-" + device).stream()
        .map(agent -> TestEvidence.approval(MADE, mandate.parent(), agent, AT))
        .toList();
  }

  private static EvidenceReport report(EvidenceFile file) {
    return EvidenceCheck.report(EvidenceFile.parse(file.octets()), MADE.pin());
  }

  @Test
  void aBatchHasOneToAThousandEntries() {
    List<Batch.Entry> most =
        IntStream.range(0, 1000).mapToObj(i -> TestMandates.entry("file-" + i)).toList();
    assertThat(check(Batch.PURPOSE, Batch.of(most))).isEmpty();
    for (int size : List.of(0, 1001)) {
      assertThatThrownBy(() -> Batch.of(Collections.nCopies(size, most.get(0))))
          .hasMessageContaining("1 to 1000");
    }
  }

  @Test
  void eachEntryIsCheckedAsARequest() {
    assertThat(check(Batch.PURPOSE, single("a", "document", "a"))).isEmpty();
    assertThat(fault(Batch.PURPOSE, single("a", "document", "b")))
        .contains("entry 1: request:digest");
    assertThat(fault(Batch.PURPOSE, single("../a", "document", "a"))).contains("no '/'");
    assertThat(fault(Batch.PURPOSE, single("a", "x509", "a"))).contains("not for x509");
    assertThatThrownBy(() -> single("a", "x509", "")).hasMessageContaining("needs its content");
    for (String purpose : List.of("admin", "batch", "grant")) {
      assertThatThrownBy(() -> single("a", purpose, "a")).hasMessageContaining("cannot cover");
    }
  }

  @Test
  void aGrantAgreesWithItsRequestAndItsKey() {
    String own = TestRing.REQUESTER;
    assertThat(check(Grant.PURPOSE, MAKE.terms(own, "document", 3600, 1))).isEmpty();
    assertThat(fault(Grant.PURPOSE, MAKE.terms(own, "document", 3601, 1))).contains("within");
    assertThat(fault(Grant.PURPOSE, MAKE.terms("other", "document", 60, 1))).contains("requester");
    assertThat(fault(Grant.PURPOSE, MAKE.terms(own, "x509", 60, 1))).contains("not for x509");
    assertThat(fault(Batch.PURPOSE, GRANT.terms())).contains("not a Batch");
  }

  @Test
  void aMandateThatWasReadTakesNoOtherContent() {
    assertThat(Mandate.of(GRANT.parent(), GRANT.content()).terms()).isEqualTo(GRANT.terms());
    byte[] changed = GRANT.content().toByteArray();
    changed[changed.length - 2] ^= 1;
    assertThatThrownBy(() -> Mandate.of(GRANT.parent(), Octets.of(changed)))
        .hasMessageStartingWith("request:digest");
  }

  @Test
  void aLaterVersionSaysSo() {
    Octets later = TestMandates.content("{\"v\":2}");
    assertThatThrownBy(() -> Mandate.of(MAKE.parent(TestRing.MAIN, Grant.PURPOSE, later), later))
        .hasMessageContaining("upgrade Countersign");
  }

  @Test
  void aUseHasTheGrantsRequesterKeyAndTime() {
    assertMisfit(use -> use.requester = "other", "mandate:foreign");
    assertMisfit(use -> use.key = RingRecord.SWA, "mandate:foreign");
    assertMisfit(use -> use.purpose = "admin", "mandate:purpose");
    assertMisfit(use -> use.notBefore--, "mandate:validity");
    SignedRequest use = MAKE.use(GRANT, "a").sign();
    assertThatThrownBy(
            () -> TestMandates.slot(GRANT, 0).check(use, MADE.ring(), AT.minusSeconds(121)))
        .hasMessageStartingWith("mandate:not-yet");
  }

  @Test
  void evidenceShowsTheGrantAndWhoApprovedIt() {
    EvidenceFile file =
        evidence(MAKE.use(GRANT, "a").sign(), GRANT, OptionalInt.of(2))
            .under(TestMandates.slot(GRANT, 2));
    EvidenceReport report = report(file);
    assertThat(file.v()).isEqualTo(2);
    assertThat(report.cover())
        .contains(
            new EvidenceReport.Cover(
                "grant", GRANT.parent().id().hex(), 3, 5, GRANT.notBefore(), GRANT.notAfter(), ""));
    assertThat(report.findings().devices().get(0).approved()).contains("agent-1-1", "agent-1-2");
  }

  @Test
  void evidenceCannotClaimAnotherSlotThanTheDevicesVotedFor() {
    EvidenceFile file = evidence(MAKE.use(GRANT, "a").sign(), GRANT, OptionalInt.of(2));
    assertThatThrownBy(() -> report(file.under(TestMandates.slot(GRANT, 3))))
        .hasMessageStartingWith("vote:signature");
  }

  @Test
  void evidenceNeedsTheEntryAndTheApprovalsOfItsBatch() {
    SignedRequest use = MAKE.use(BATCH, "b").sign();
    EvidenceFile bare = evidence(use, BATCH);
    assertThat(report(bare.under(TestMandates.slot(BATCH, 1))).cover()).isPresent();
    assertThatThrownBy(() -> report(bare)).hasMessageStartingWith("approval:request");
    assertThatThrownBy(() -> report(bare.under(TestMandates.slot(BATCH, 0))))
        .hasMessageStartingWith("mandate:entry");
    assertThatThrownBy(() -> report(evidence(use, GRANT).under(TestMandates.slot(BATCH, 1))))
        .hasMessageStartingWith("approval:request");
  }

  @Test
  void aDamagedMandateInEvidenceIsNamed() {
    EvidenceFile f =
        evidence(MAKE.use(BATCH, "b").sign(), BATCH).under(TestMandates.slot(BATCH, 1));
    for (String request :
        List.of(f.signedRequest(), f.request() + "x", f.request().replaceAll("~1$", "~01"))) {
      EvidenceFile damaged =
          new EvidenceFile(
              f.type(), 2, f.records(), request, 1, f.mode(), f.row(), f.signers(), f.log());
      assertThatThrownBy(() -> report(damaged)).hasMessageContaining("batch or grant is damaged");
    }
  }
}
