package io.countersign.admin.internal.signing;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.oidc.IdToken;
import io.countersign.protocol.evidence.internal.oidc.TokenClaims;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.EvidenceReport.Approver;
import io.countersign.protocol.offline.EvidenceReport.Cover;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests whom the demands for approvers count, and what they take from a job's token. */
class DemandsTest {
  private static final TestRing RING = TestRing.shared(2, 3);

  private static Approver person(String name, String... delegates) {
    return new Approver(
        name,
        AgentKind.PERSON,
        "amber",
        Optional.of(List.of(delegates))
            .filter(by -> !by.isEmpty())
            .map(by -> new EvidenceReport.OnBehalf("plain", by, "", 0, "")),
        Map.of(),
        Optional.empty());
  }

  private static List<String> unmet(
      String demand, Optional<Cover> cover, Optional<TokenClaims> job, Approver... approvers) {
    return new Demands(List.of(demand), /* allowSigningInput= */ false)
        .unmet(report(asked -> asked, cover, approvers), job, true);
  }

  private static EvidenceReport report(
      UnaryOperator<SigningRequest> change, Optional<Cover> cover, Approver... approvers) {
    SignedRequest request =
        RING.request(
            new byte[1], SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
    Findings findings =
        new Findings(
            "ring",
            Octets.EMPTY,
            0,
            request.id(),
            change.apply(request.request()),
            "parallel",
            List.of(),
            "hub",
            Instant.EPOCH,
            null);
    return new EvidenceReport(
        findings,
        Map.of("amber", List.of(approvers)),
        cover,
        Map.of("tag", "v2.4"),
        Optional.empty());
  }

  private static boolean isMet(String demand, Approver... approvers) {
    return unmet(demand, Optional.empty(), Optional.empty(), approvers).isEmpty();
  }

  @Test
  void countsEachPersonOnceAndNoMachine() {
    assertThat(isMet("approvers=2", person("ada"), person("bo"))).isTrue();
    assertThat(isMet("approvers=2", person("ada"), person("ada"))).isFalse();
    assertThat(
            isMet(
                "approvers=2",
                person("ada"),
                new Approver(
                    "bot",
                    AgentKind.MACHINE,
                    "amber",
                    Optional.empty(),
                    Map.of(),
                    Optional.empty())))
        .isFalse();
    assertThat(isMet("approvers=2", person("ada", "bo"), person("bo"))).isFalse();
    assertThat(isMet("approvers=2", person("ada", "bo", "cy"))).isFalse();
  }

  @Test
  void aBatchHasApproversAndAGrantHasNone() {
    Optional<Cover> batch = Optional.of(new Cover("batch", "", 1, 1, 0, 0, ""));
    Optional<Cover> grant = Optional.of(new Cover("grant", "", 1, 1, 0, 0, ""));

    assertThat(unmet("approver=ada", batch, Optional.empty(), person("ada"))).isEmpty();
    assertThat(unmet("approver=ada", grant, Optional.empty(), person("ada")))
        .singleElement()
        .asString()
        .contains("under a grant");
  }

  @Test
  void takesFactsAndClaimsFromTheToken() throws Exception {
    String token =
        new MockIssuer().token("any", Instant.EPOCH, Map.of("groups", List.of("dev", "release")));
    Optional<TokenClaims> job = Optional.of(IdToken.parse(token).claims());

    assertThat(unmet("tag=v2.*", Optional.empty(), job)).isEmpty();
    assertThat(unmet("claim.groups=release", Optional.empty(), job)).isEmpty();
    assertThat(unmet("tag=v2", Optional.empty(), job))
        .containsExactly("tag=v2 is demanded, but it is v2.4");
    assertThat(unmet("branch=main", Optional.empty(), job))
        .containsExactly("branch=main is demanded, but there is none");
  }

  @Test
  void noDelegateOrMachineMeetsADemandForSomeoneInPerson() {
    assertThat(isMet("approver=ada", person("ada", "bo"))).isTrue();
    assertThat(isMet("in-person=ada", person("ada", "bo"))).isFalse();
    assertThat(
            isMet(
                "in-person=ada",
                new Approver(
                    "ada",
                    AgentKind.MACHINE,
                    "amber",
                    Optional.empty(),
                    Map.of(),
                    Optional.empty())))
        .isFalse();
    assertThat(isMet("in-person=ada", person("ada"))).isTrue();
  }

  private static Approver built(AgentKind kind, String device, String node) {
    return new Approver(
        "bot",
        kind,
        device,
        Optional.empty(),
        Map.of("bot", "matches the build at " + node),
        Optional.empty());
  }

  @Test
  void countsEachSitesBuildOnceAndOnlyOnAMachinesWord() {
    Approver fra = built(AgentKind.MACHINE, "fra", "one");

    assertThat(isMet("rebuilders=2", fra, built(AgentKind.MACHINE, "ams", "two"))).isTrue();
    assertThat(isMet("rebuilders=2", fra, built(AgentKind.MACHINE, "ams", "one"))).isFalse();
    assertThat(isMet("rebuilders=2", fra, built(AgentKind.MACHINE, "fra", "two"))).isFalse();
    assertThat(isMet("rebuilders=2", fra, built(AgentKind.PERSON, "ams", "two"))).isFalse();
    assertThat(isMet("rebuilder=fra", fra)).isTrue();
    assertThat(
            isMet(
                "rebuilder=ams",
                fra,
                new Approver(
                    "bot", AgentKind.MACHINE, "ams", Optional.empty(), Map.of(), Optional.empty())))
        .isFalse();
  }

  private static Approver stating(Seen seen, Approver one) {
    return new Approver(
        one.name(), one.kind(), one.device(), one.via(), Map.of(), Optional.of(seen));
  }

  @Test
  void onlyDistinctPeopleWhoseCopyMatchedHaveCompared() {
    Approver ada = stating(Seen.MATCHED, person("ada"));

    assertThat(isMet("compared=2", ada, stating(Seen.MATCHED, person("bo")))).isTrue();
    for (Approver other :
        List.of(
            ada,
            person("bo"),
            stating(Seen.SHOWN, person("bo")),
            stating(Seen.NOTHING, person("bo")),
            stating(Seen.MATCHED, person("bo", "ada")),
            stating(Seen.MATCHED, built(AgentKind.MACHINE, "fra", "one")))) {
      assertThat(unmet("compared=2", Optional.empty(), Optional.empty(), ada, other))
          .containsExactly("compared=2 is demanded, but 1 person compared it with their own copy");
    }
    assertThat(unmet("compared=1", Optional.empty(), Optional.empty(), person("bo")).toString())
        .contains("record version 6");
    assertThat(
            unmet(
                    "compared=1",
                    Optional.of(new Cover("grant", "", 1, 1, 0, 0, "")),
                    Optional.empty(),
                    ada)
                .toString())
        .contains("under a grant");
  }

  @ParameterizedTest
  @CsvSource({
    "rpm, rpm, false, true",
    "rpm, openpgp, false, false",
    "rpm, '', false, false",
    "rpm, rpm, true, false",
    "raw, rpm, true, false",
    "raw, '', true, true",
    "raw, raw, true, true",
    "raw, '', false, false"
  })
  void aFormatIsThatOfTheSubjectOrRawForABareSignature(
      String demanded, String stated, boolean bare, boolean met) {
    EvidenceReport report =
        report(
            asked ->
                stated.isEmpty()
                    ? asked
                    : asked.withSubject(new FileSubject("a", 1, "ab".repeat(32), stated, Map.of())),
            Optional.empty());

    assertThat(
            new Demands(List.of("format=" + demanded), /* allowSigningInput= */ false)
                .unmet(report, Optional.empty(), bare))
        .hasSize(met ? 0 : 1);
  }
}
