package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.evidence.SigningRequest.LAST_SECOND;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.assertRefused;
import static io.countersign.protocol.testing.Variants.assertTakes;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Each check of a batch, a grant, their uses and a machine's rule on its own, and at its limits.
 */
class MandateChecksTest {
  private static final TestRing MADE = PeopleRingFixture.MADE;
  private static final Instant AT = Instant.parse("2026-11-21T12:00:00Z");
  private static final TestMandates MAKE = new TestMandates(MADE, AT);
  private static final Mandate BATCH = MAKE.batch("a", "b");
  private static final Mandate GRANT = MAKE.grant(5);
  private static final Grant TERMS = (Grant) GRANT.terms();
  private static final SigningRequest USE = MAKE.use(GRANT, "a").request();
  private static final MachineRule ANY =
      new MachineRule(List.of(), List.of(), List.of(), List.of(), 0);

  private static void assertUnread(String reason, SignedRequest parent, Octets content) {
    assertThatThrownBy(() -> Mandate.of(parent, content)).hasMessageContaining(reason);
  }

  @Test
  void aGrantAndABatchHaveTheirForm() {
    assertRefused((Batch) BATCH.terms(), "v", "version", 2);
    assertRefused(TERMS, "v", "version", 2);
    assertRefused(TERMS, "purposes", "each once", List.of(), List.of("cms", "cms"));
    assertRefused(TERMS, "purposes", "cannot cover", List.of("other"), List.of("unwrap"));
    assertRefused(TERMS, "notBefore", "end after", 0L, TERMS.notAfter());
    assertRefused(TERMS, "notAfter", "end after", LAST_SECOND + 1);
    assertRefused(TERMS, "count", "1 to 10000", 0, 10_001);
    assertTakes(TERMS, "notAfter", LAST_SECOND);
    assertTakes(TERMS, "count", 1, 10_000);
  }

  @Test
  void aMandateIsEnclosedInARequestOfItsPurposeKeyAndTime() {
    Octets content = GRANT.content();
    assertUnread("no batch or grant", MAKE.parent(MAIN, "document", content), content);
    assertUnread("admin key", MAKE.parent(SWA, Grant.PURPOSE, content), content);
    assertUnread("name the key", MAKE.parent("other", Grant.PURPOSE, content), content);
    assertUnread("enclosed", MADE.byDigest(GRANT.parent(), content.length()), content);
    Octets early = with(TERMS, "notBefore", TERMS.notBefore() - 1).encode();
    assertUnread("within", MAKE.parent(MAIN, Grant.PURPOSE, early), early);
  }

  @Test
  void aMandateHasAtMostOneMebibyte() {
    assertUnread("request:", GRANT.parent(), Octets.of(new byte[Mandate.MAX_BYTES]));
    assertUnread("at most 1 MiB", GRANT.parent(), Octets.of(new byte[Mandate.MAX_BYTES + 1]));
  }

  @Test
  void aBatchYieldsItsRequestsInTheFormOfTheirEntries() {
    Batch.Entry bare = TestMandates.entry("a");
    Mandate mixed =
        MAKE.of(
            Batch.PURPOSE,
            Batch.of(List.of(bare, with(bare, "content", TestMandates.content("a")))));
    assertThat(mixed.entries())
        .extracting(SigningRequest::form)
        .containsExactly(SigningRequest.FORM_DIGEST, SigningRequest.FORM_CONTENT);
  }

  @Test
  void aUseOfABatchIsItsEntryInEveryField() {
    SigningRequest use = BATCH.entries().get(0);
    BATCH.requireFits(use, 0);
    for (SigningRequest other :
        List.of(
            with(use, "name", "b"),
            with(use, "purpose", "cms"),
            with(use, "alg", SignatureAlgorithm.RSASSA_PSS_SHA256.label()),
            with(use, "size", 2L),
            with(use, "digest", "ab".repeat(32)))) {
      assertThatThrownBy(() -> BATCH.requireFits(other, 0)).hasMessageStartingWith("mandate:entry");
    }
  }

  @Test
  void aUseStaysWithinTheSlotsAndTheTimeOfItsGrant() {
    GRANT.requireFits(USE, 4);
    for (int slot : List.of(-1, 5)) {
      assertThatThrownBy(() -> GRANT.requireFits(USE, slot)).hasMessageStartingWith("mandate:slot");
    }
    assertThatThrownBy(() -> GRANT.requireFits(with(USE, "notAfter", TERMS.notAfter() + 1), 0))
        .hasMessageStartingWith("mandate:validity");
    Mandate later = MAKE.of(Grant.PURPOSE, with(TERMS, "notBefore", TERMS.notBefore() + 1));
    assertThatThrownBy(() -> later.requireFits(MAKE.use(later, "a").request(), 0))
        .hasMessageStartingWith("mandate:validity");

    SignedRequest use = MAKE.use(GRANT, "a").sign();
    Use first = TestMandates.slot(GRANT, 0);
    Instant last = Instant.ofEpochSecond(TERMS.notAfter());
    first.check(use, MADE.ring(), AT.minusSeconds(SignedRequest.CLOCK_SKEW_SECONDS));
    first.check(use, MADE.ring(), last);
    assertThatThrownBy(() -> first.check(use, MADE.ring(), last.plusSeconds(1)))
        .hasMessageStartingWith("mandate:expired");
  }

  @Test
  void anEndIsForOneBatchOrGrant() {
    IdentitySigner requester = MADE.identity(TestRing.REQUESTER);
    String serial = requester.publicKey().serial();
    String end = MandateEnd.sign(GRANT.parent(), serial, requester::sign);
    SignedRequest plain = MAKE.use(GRANT, "a").sign();
    MandateEnd.verify(end, GRANT.parent(), MADE.ring());
    assertThatThrownBy(() -> MandateEnd.verify(end, BATCH.parent(), MADE.ring()))
        .hasMessageContaining("not for this");
    assertThatThrownBy(() ->
            MandateEnd.verify(MandateEnd.sign(plain, serial, requester::sign), plain, MADE.ring()))
        .hasMessageContaining("not for this");
  }

  @Test
  void aRuleMatchesWholeNames() {
    Map.of(
            "a.jar",
            List.of("a.jar"),
            "a*",
            List.of("a", "a.jar", "a.jarx", "aa", "a-b-b"),
            "a*a",
            List.of("aa"),
            "*-*-*",
            List.of("a-b-b"),
            "*x*",
            List.of("x", "a.jarx"),
            "*.jar",
            List.of("a.jar"))
        .forEach((pattern, matching) ->
            assertThat(
                    Stream.of("a", "a.jar", "a.jarx", "aa", "a-b-b", "b-b", "x")
                        .filter(with(ANY, "names", List.of(pattern))::allowsName))
                .as(pattern)
                .containsExactlyInAnyOrderElementsOf(matching));
    assertThat(with(ANY, "names", List.of("b")).mismatch(USE)).contains("the document's name");
  }

  @Test
  void aRuleAllowsTheAdminKeyRevisionsUnwrappingAndGrantsOnlyByName() {
    MachineRule main = with(ANY, "keys", List.of(MAIN));
    MachineRule admin = with(ANY, "keys", List.of(SWA));
    SigningRequest revision = with(USE, "purpose", "admin");
    SigningRequest record = with(revision, "key", SWA);
    SigningRequest unwrap = with(USE, "purpose", "unwrap");
    SigningRequest grant = GRANT.parent().request();
    List<SigningRequest> all = List.of(USE, revision, record, unwrap, grant);

    assertThat(all.stream().filter(ANY::allows)).containsExactly(USE);
    assertThat(all.stream().filter(main::allows)).containsExactly(USE, unwrap);
    assertThat(all.stream().filter(admin::allows)).containsExactly(record);
    assertThat(all.stream().filter(with(ANY, "purposes", List.of("admin", "grant"))::allows))
        .containsExactly(revision, grant);
    assertThat(ANY.excludedByDefault()).containsExactly("admin", "grant", "unwrap");
    assertThat(main.excludedByDefault()).containsExactly("admin", "grant");
    assertThat(admin.excludedByDefault()).containsExactly("grant");
  }

  @Test
  void aRuleLimitsRequestersAndThePurposesOfAGrant() {
    assertThat(with(ANY, "requesters", List.of("other")).mismatch(USE))
        .contains("requester operator");
    assertThat(with(ANY, "requesters", List.of("operator")).mismatch(USE)).isEmpty();
    assertThat(with(ANY, "purposes", List.of("cms")).allows(BATCH.parent().request())).isTrue();
    List<String> purposes = List.of("document", "cms");
    assertThat(purposes.stream().filter(ANY::grants)).isEmpty();
    assertThat(purposes.stream().filter(with(ANY, "purposes", List.of("grant"))::grants))
        .containsExactly("document", "cms");
    assertThat(purposes.stream().filter(with(ANY, "purposes", List.of("grant", "cms"))::grants))
        .containsExactly("cms");
  }
}
