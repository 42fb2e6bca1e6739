package io.countersign.protocol.evidence.internal.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.OwnRequests;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.UnsignedRequests;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how closely approvers must check a request for a key that is limited to a format. */
class ComparisonDemandTest {
  private static final TestRing MADE = TestRing.of(2, 3);
  private static final TestMandates MAKE =
      new TestMandates(MADE, Instant.parse("2030-01-02T03:00:00Z"));
  private static final Octets FILE = TestMandates.content("app");
  private static final Ring DIGESTS = limited("format=raw");
  private static final Ring ALWAYS = limited("format=raw compare=always");

  @Test
  void aFileMustBeComparedIfDevicesSeeOnlyItsHash() {
    assertThat(groupsToCompare(KeyType.RSA, true)).containsExactly(FormatGroup.MINISIGN);
    assertThat(groupsToCompare(KeyType.ED25519, true))
        .containsExactly(FormatGroup.OPENPGP, FormatGroup.MINISIGN);
    assertThat(groupsToCompare(KeyType.RSA, false)).containsExactly(FormatGroup.values());
  }

  @Test
  void theDemandFollowsTheLimitAndTheKindOfRequest() {
    List<SigningRequest> requests =
        List.of(
            UnsignedRequests.document("app", FILE),
            UnsignedRequests.byDigest("app", FILE),
            UnsignedRequests.document(OwnRequests.CSR_NAME + "CN=a", FILE),
            UnsignedRequests.enclosing("admin", "consent", UnsignedRequests.RSA, FILE));

    assertThat(requests)
        .map(one -> Comparison.of(MADE.ring(), one).needed())
        .containsOnly(Seen.NOTHING);
    assertThat(requests)
        .map(one -> Comparison.of(DIGESTS, one).needed())
        .containsExactly(Seen.NOTHING, Seen.MATCHED, Seen.NOTHING, Seen.NOTHING);
    assertThat(requests)
        .map(one -> Comparison.of(ALWAYS, one).needed())
        .containsExactly(Seen.MATCHED, Seen.MATCHED, Seen.SHOWN, Seen.NOTHING);
  }

  @Test
  void aBatchMustBeComparedIfOneEntryCannotBeEnclosed() {
    assertThat(ofBatchWith(0).needed()).isEqualTo(Seen.NOTHING);
    assertThat(ofBatchWith(Mandate.MAX_BYTES).needed()).isEqualTo(Seen.NOTHING);
    assertThat(ofBatchWith(Mandate.MAX_BYTES + 1)).isEqualTo(demand(Seen.MATCHED));
    assertThat(ofBatchWith(SigningRequest.SIZE_UNKNOWN)).isEqualTo(demand(Seen.MATCHED));
  }

  @Test
  void onlyTheContentOfALimitedKeysBatchIsParsed() {
    SignedRequest document = MAKE.parent(TestRing.MAIN, "document", FILE);
    SignedRequest batch = MAKE.parent(TestRing.MAIN, Batch.PURPOSE, FILE);

    assertThat(Comparison.of(ALWAYS, document, Optional.of(FILE)).needed()).isEqualTo(Seen.MATCHED);
    assertThat(Comparison.of(ALWAYS, batch, Optional.empty()).needed()).isEqualTo(Seen.NOTHING);
    assertThat(Comparison.of(MADE.ring(), batch, Optional.of(FILE)).needed())
        .isEqualTo(Seen.NOTHING);
  }

  @Test
  void anApprovalCountsIfItStatesAtLeastTheDemand() {
    SignedApproval shown = approval("document", Seen.SHOWN);

    assertThat(Stream.of(Seen.values()).filter(needed -> demand(needed).isMetBy(shown)))
        .containsExactly(Seen.NOTHING, Seen.SHOWN);
    demand(Seen.SHOWN).require(shown);
    assertThatThrownBy(() -> demand(Seen.MATCHED).require(shown))
        .hasMessageContaining("compared 'app'");
    assertThatThrownBy(() -> demand(Seen.SHOWN).require(Seen.NOTHING))
        .hasMessageContaining("shown all of 'app'");
  }

  @Test
  void aGrantMeetsNoDemand() {
    assertThat(demand(Seen.SHOWN).isMetBy(approval("grant", Seen.MATCHED))).isFalse();
    demand(Seen.NOTHING).requireGrantable();
    assertThatThrownBy(demand(Seen.SHOWN)::requireGrantable)
        .hasMessageContaining("ask without the grant");
  }

  private static Ring limited(String terms) {
    Ring ring = MADE.ring().snapshot();
    TestLimits.limit(new TestPeople(MADE), ring, terms);
    return ring;
  }

  private static Stream<FormatGroup> groupsToCompare(KeyType type, boolean enclosed) {
    return Stream.of(FormatGroup.values())
        .filter(group ->
            Comparison.isDemanded(
                new FileLimits(group, FileLimits.Compare.DIGESTS, List.of()), type, enclosed));
  }

  private static Comparison demand(Seen needed) {
    return new Comparison(TestRing.MAIN, "app", needed);
  }

  private static Comparison ofBatchWith(long size) {
    Batch.Entry small = TestMandates.entry("small");
    var sized =
        new Batch.Entry(
            "app", "document", small.alg(), size, FILE.sha256().hex(), Octets.EMPTY, null);
    Mandate batch = MAKE.of(Batch.PURPOSE, Batch.of(List.of(small, sized)));
    return Comparison.of(DIGESTS, batch.parent(), Optional.of(batch.content()));
  }

  private static SignedApproval approval(String purpose, Seen seen) {
    String hash = FILE.sha256().hex();
    String serial = MADE.ring().party("device-1").orElseThrow().serial();
    var plain =
        new Approval(
            Approval.VERSION,
            hash,
            "device-1",
            serial,
            hash,
            TestRing.MAIN,
            purpose,
            "agent-1-1",
            1,
            2);
    return ApprovalV2.of(plain, AgentKind.MACHINE, "", Via.NONE)
        .withSeen(seen)
        .sign(serial, MADE.cardSigner("agent-1-1"));
  }
}
