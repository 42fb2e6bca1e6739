package io.countersign.protocol.evidence.internal.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingState;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests which tokens devices, approvers and evidence accept in a request. */
class JobRequestsTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final MockIssuer ISSUER = new MockIssuer();
  private static final byte[] DOCUMENT = {1, 2, 3};
  private final Instant now = Instant.now();
  private final Ring ring = MADE.freshRing();

  JobRequestsTest() throws Exception {
    ISSUER.register(MADE, ring);
  }

  private SignedRequest request(Map<String, ?> claims) throws Exception {
    return ISSUER.job(ring, now, claims).request(DOCUMENT, now);
  }

  private void demandKeyBinding() {
    var jobs =
        new OidcIdentity(
            ISSUER.identity().issuer(),
            ISSUER.identity().keys(),
            Map.ofEntries(JobCredential.keyBinding(ring.genesis())));
    var rights = new AccessPolicy.Requester(MockIssuer.REQUESTER, "", List.of(TestRing.MAIN), jobs);
    new TestPeople(MADE).take(ring, RingChange.of(ring).policy(policy -> policy.with(rights)));
  }

  private void refused(Jws jws, String check) {
    fails(() -> SignedRequest.verified(jws.text(), ring).requireRequesterIn(ring), check);
  }

  private static void fails(Runnable step, String check) {
    assertThatThrownBy(step::run)
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo(check));
  }

  @Test
  void namesTheCommitAlsoFromAStoredState() throws Exception {
    SignedRequest signed =
        SignedRequest.verified(
            request(Map.of()).jws().text(), RingState.decodeTrusted(RingState.encode(ring)));
    assertThat(JobFacts.line(JobFacts.facts(signed)))
        .startsWith("repository acme/app, branch main, commit " + MockIssuer.COMMIT);
  }

  @Test
  void readsTheClaimsOfGitLab() throws Exception {
    Map<String, String> claims =
        Map.of(
            "repository",
            "",
            "run_id",
            "",
            "project_path",
            "acme/tool",
            "ref",
            "v1",
            "ref_path",
            "refs/tags/v1",
            "pipeline_source",
            "push",
            "pipeline_id",
            "7",
            "user_login",
            "ada");
    assertThat(JobFacts.facts(request(claims)))
        .containsAllEntriesOf(
            Map.of(
                "repository",
                "acme/tool",
                "tag",
                "v1",
                "event",
                "push",
                "run",
                "7",
                "actor",
                "ada"));
  }

  @Test
  void aListMatchesByOneElement() throws Exception {
    SignedRequest.verified(
        request(Map.of("repository", List.of("acme/x", "acme/app"))).jws().text(), ring);

    assertThatThrownBy(() ->
            SignedRequest.verified(
                request(Map.of("repository", List.of("a", "b"))).jws().text(), ring))
        .hasMessageContaining("is the list 'a, b'");
    assertThatThrownBy(() ->
            SignedRequest.verified(
                request(Map.of("repository", Map.of("name", "acme/app"))).jws().text(), ring))
        .hasMessageContaining("is an object");
  }

  @Test
  void namesTheLimitOfALongToken() throws Exception {
    MockIssuer.Job job = ISSUER.job(ring, now, Map.of("groups", "g".repeat(5550)));
    SigningRequest fits =
        SignedRequest.verified(job.request(DOCUMENT, now).jws().text(), ring).request();

    assertThatThrownBy(() -> job.sign(fits.withNote("\u20ac".repeat(256))))
        .hasMessageContaining("the token is too long");
    assertThatThrownBy(() -> request(Map.of("groups", "g".repeat(7000))))
        .hasMessageContaining("the token is too long");
    assertThatThrownBy(() -> IdToken.parse("")).hasMessageContaining("the token is empty");
  }

  @Test
  void theStepsOfOneBuildkiteBuildAreOneRun() throws Exception {
    assertThat(buildkite(7, "build").isSameRun(buildkite(7, "collect"))).isTrue();
    assertThat(buildkite(7, "build").isSameRun(buildkite(8, "build"))).isFalse();
    assertThat(buildkite(7, "build").facts()).containsEntry("tag", "v1").containsEntry("run", "7");
  }

  @Test
  void twoJenkinsJobsWithOneBuildNumberAreTwoRuns() throws Exception {
    List<TokenClaims> jobs = new ArrayList<>();
    for (String job : List.of("main", "PR-5")) {
      jobs.add(
          IdToken.parse(
                  ISSUER.token(ring, now, Map.of("run_id", "", "build_number", 7, "sub", job)))
              .claims());
    }

    assertThat(jobs.get(0).isSameRun(jobs.get(1))).isFalse();
  }

  private TokenClaims buildkite(int build, String step) throws Exception {
    return IdToken.parse(
            ISSUER.token(
                ring,
                now,
                Map.of(
                    "run_id",
                    "",
                    "pipeline_id",
                    "0184990a",
                    "pipeline_slug",
                    "app",
                    "build_number",
                    build,
                    "build_tag",
                    "v1",
                    "sub",
                    "step:" + step)))
        .claims();
  }

  @Test
  void refusesForeignAndExpiredTokens() throws Exception {
    refused(request(Map.of("repository", "acme/app2")).jws(), "oidc:claim");
    refused(request(Map.of("ref", "refs/pull/1/merge")).jws(), "oidc:claim");
    refused(request(Map.of("iss", "https://other.example")).jws(), "oidc:issuer");
    refused(request(Map.of("aud", "vault")).jws(), "oidc:audience");
    refused(
        request(Map.of("aud", List.of(JobCredential.audience(ring.genesis()), "vault"))).jws(),
        "oidc:audience");
    refused(request(Map.of("exp", now.getEpochSecond())).jws(), "oidc:expired");
    refused(request(Map.of("nbf", now.getEpochSecond() + 121)).jws(), "oidc:not-yet");
    refused(
        new MockIssuer().job(ring, now, Map.of()).request(DOCUMENT, now).jws(), "oidc:signature");
    IdToken foreign = IdToken.parse(new MockIssuer().token(ring, now, Map.of()));
    fails(
        () -> foreign.verify(ISSUER.identity(), JobCredential.audience(ring.genesis()), now),
        "oidc:signature");
  }

  @Test
  void aStolenTokenServesNoOtherKeyIfTheRecordSaysSo() throws Exception {
    IdentitySigner key = MADE.identity(TestRing.REQUESTER);
    var named = Map.of("aud", JobCredential.audience(ring.genesis(), key.publicKey()));
    demandKeyBinding();

    JobCredential credential =
        IdToken.credential(
            IdToken.parse(ISSUER.token(ring, now, named)),
            List.copyOf(ISSUER.identity().keys().values()),
            key.publicKey());
    Jws own = new MockIssuer.Job(credential, key).request(DOCUMENT, now).jws();
    SignedRequest.verified(own.text(), ring).requireRequesterIn(ring);
    refused(request(named).jws(), "oidc:audience");
    refused(request(Map.of()).jws(), "oidc:audience");
  }

  @Test
  void aNodeThatKnowsOnlyThePlainAudienceThenAcceptsNoToken() throws Exception {
    demandKeyBinding();
    var identity = JobRequests.identity(ring.policy(), MockIssuer.REQUESTER).orElseThrow();
    String plain = JobCredential.audience(ring.genesis());

    IdToken unbound = IdToken.parse(ISSUER.token(plain, now, Map.of()));
    fails(() -> unbound.verify(identity, plain, now), "oidc:claim");
    IdToken bound = IdToken.parse(ISSUER.token(plain + ":00", now, Map.of()));
    fails(() -> bound.verify(identity, plain, now), "oidc:audience");
  }

  @Test
  void aSeenCredentialServesNoOtherKey() throws Exception {
    MockIssuer.Job job = ISSUER.job(ring, now, Map.of());
    IdentitySigner other = MADE.identity(TestRing.REQUESTER);
    refused(
        new MockIssuer.Job(job.credential(), other).request(DOCUMENT, now).jws(), "oidc:signature");
    byte[] seen = job.credential().after(new byte[0]);
    ByteBuffer.wrap(seen).put(other.publicKey().spki());
    UnaryOperator<byte[]> append =
        first -> ByteBuffer.allocate(first.length + seen.length).put(first).put(seen).array();
    SigningRequest asked = job.request(DOCUMENT, now).request();
    refused(
        Jws.sign(
            "ES256",
            SigningRequest.TYPE,
            "oidc",
            Json.write(asked),
            input -> append.apply(other.sign(append.apply(input)))),
        "oidc:signature");
    refused(
        SignedRequest.sign(asked, other.publicKey().serial(), other::sign).jws(), "oidc:requester");
    refused(SignedRequest.sign(asked, "oidc", other::sign).jws(), "oidc:token");
  }

  @Test
  void zerosProveNothing() {
    BigInteger modulus = new BigInteger(ISSUER.identity().keys().values().iterator().next(), 16);
    byte[] challenges =
        SignatureProof.challenges(modulus, Octets.EMPTY, Collections.nCopies(8, BigInteger.ZERO));
    assertThat(
            SignatureProof.holds(
                modulus, BigInteger.TWO, Octets.EMPTY, Arrays.copyOf(challenges, 16 + 8 * 256)))
        .isFalse();
  }

  @Test
  void approvalsDoNotPassToAnotherCommit() throws Exception {
    SignedRequest moved =
        ISSUER.job(ring, now, Map.of("sha", "other")).sign(request(Map.of()).request());
    assertThat(JobFacts.facts(moved)).isEmpty();
    fails(
        () -> SignedApproval.verified("", moved, ring, ring.parties(Role.DEVICE).get(0), now),
        "oidc:binding");
  }

  @Test
  void rotationAndRevocationEndRequests() throws Exception {
    SignedRequest old = request(Map.of());
    MockIssuer rotated = new MockIssuer();
    rotated.register(MADE, ring);
    fails(() -> old.requireRequesterIn(ring), "oidc:signature");
    new TestPeople(MADE).takeInVersion4(ring, RingChange.of(ring).revoke(MockIssuer.REQUESTER));
    refused(rotated.job(ring, now, Map.of()).request(DOCUMENT, now).jws(), "request:revoked");
  }

  @Test
  void aRecordKeepsTheIdentityAndWithholdsTheAdminKey() {
    Map.of(
            "cannot change between",
            new AccessPolicy.Requester(MockIssuer.REQUESTER, "", List.of("main")),
            "admin key",
            new AccessPolicy.Requester(MockIssuer.REQUESTER, "", List.of("swa"), ISSUER.identity()))
        .forEach((why, entry) ->
            assertThatThrownBy(() ->
                    RingChange.of(ring).policy(policy -> policy.with(entry)).configuration(now))
                .hasMessageContaining(why));
  }

  private void acceptAndCall(MockIssuer.Job job, SignedRequest signed) {
    SignedRequest read = SignedRequest.verified(signed.jws().text(), ring);
    read.requireRequesterIn(ring);
    JobRequests.requireApprovable(read);
    assertThat(JobFacts.facts(read)).isNotEmpty();
    assertThat(call(job, now).owns(read)).isTrue();
  }

  private JobCall.Caller call(MockIssuer.Job job, Instant arrival) {
    var call = new JobCall(JobCall.VERSION, "c", "", "GET", "/", now.getEpochSecond());
    return JobCall.verify(
        String.join("", call.sign(job.credential(), job.key()::sign)),
        ring,
        "c",
        "GET",
        "/",
        arrival);
  }

  private void allow(
      List<String> keys, Map<String, String> issuerKeys, Map<String, String> claims) {
    var jobs = new OidcIdentity(ISSUER.identity().issuer(), issuerKeys, claims);
    var rights = new AccessPolicy.Requester(MockIssuer.REQUESTER, "", keys, jobs);
    new TestPeople(MADE).take(ring, RingChange.of(ring).policy(policy -> policy.with(rights)));
  }

  @Test
  void verifiesOneProofForAJobAndOneSignatureForARequest() throws Exception {
    MockIssuer.Job job = ISSUER.job(ring, now, Map.of());
    long matches = JobCredential.MATCHED.computed();
    long proofs = JobCredential.PROVEN.computed();
    long signatures = JobRequests.SIGNERS.computed();

    for (byte file = 0; file < 20; file++) {
      SignedRequest signed = job.request(new byte[] {file}, now);
      acceptAndCall(job, signed);
      acceptAndCall(job, signed);
    }

    assertThat(JobCredential.PROVEN.computed() - proofs).isOne();
    assertThat(JobCredential.MATCHED.computed() - matches).isOne();
    assertThat(JobRequests.SIGNERS.computed() - signatures).isEqualTo(20);
  }

  @Test
  void aKnownJobIsJudgedByEachNewRecord() throws Exception {
    MockIssuer.Job job = ISSUER.job(ring, now, Map.of());
    SignedRequest signed = job.request(DOCUMENT, now);
    List<String> main = List.of(TestRing.MAIN);
    Map<String, String> keys = ISSUER.identity().keys();
    Map<String, String> claims = ISSUER.identity().claims();
    Map<String, Runnable> changes =
        new TreeMap<>(
            Map.of(
                "oidc:claim", () -> allow(main, keys, Map.of("repository", "acme/other")),
                "oidc:key", () -> allow(main, Map.of("next", keys.get("mock")), claims),
                "oidc:signature", () -> allow(main, new MockIssuer().identity().keys(), claims),
                "oidc:audience", this::demandKeyBinding));

    changes.forEach((check, change) -> {
      acceptAndCall(job, signed);
      change.run();
      refused(signed.jws(), check);
      fails(() -> call(job, now), check);
      allow(main, keys, claims);
    });
    allow(List.of(), keys, claims);
    refused(signed.jws(), "request:rights");
    new TestPeople(MADE).takeInVersion4(ring, RingChange.of(ring).revoke(MockIssuer.REQUESTER));
    refused(signed.jws(), "request:revoked");
    fails(() -> call(job, now), "oidc:requester");
  }

  @Test
  void aKnownJobGetsNoMoreTimeAndLendsNobodyItsProof() throws Exception {
    MockIssuer.Job job = ISSUER.job(ring, now, Map.of());
    SignedRequest signed = job.request(DOCUMENT, now);
    acceptAndCall(job, signed);

    refused(job.request(DOCUMENT, now.plusSeconds(300)).jws(), "oidc:expired");
    fails(() -> call(job, now.plusSeconds(121)), "oidc:call");
    var thief = new MockIssuer.Job(job.credential(), MADE.identity(TestRing.REQUESTER));
    refused(thief.sign(signed.request()).jws(), "oidc:signature");
    byte[] changed = job.credential().encoded().toByteArray();
    changed[changed.length - 1] ^= 1;
    var unproven = new MockIssuer.Job(JobCredential.decode(Octets.of(changed)), job.key());
    refused(unproven.request(DOCUMENT, now).jws(), "oidc:signature");
  }

  @Test
  void showsAReusableWorkflowOnlyIfOneWasCalled() throws Exception {
    for (String called : List.of("own.yml", "shared.yml")) {
      MockIssuer.Job job =
          ISSUER.job(ring, now, Map.of("workflow_ref", "own.yml", "job_workflow_ref", called));
      Map<String, String> facts = JobFacts.facts(job.request(DOCUMENT, now));
      assertThat(facts).containsEntry("workflow", "own.yml");
      assertThat(facts.get("reusable-workflow"))
          .isEqualTo(called.equals("own.yml") ? null : called);
    }
  }
}
