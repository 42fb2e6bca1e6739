package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.member.OidcRequester;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FirstRecordTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final List<String> KEYS = List.of(TestRing.MAIN);

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  /** No test here may add this requester, which would call its issuer. */
  private static SetupBlock.Ci ci(SetupBlock.CiSystem system) {
    return new SetupBlock.Ci(system, "", "42", "", "", "");
  }

  private static SetupBlock setup(List<String> custodians, Optional<SetupBlock.Ci> ci) {
    return new SetupBlock(
        List.of("rpm"),
        "Example",
        custodians,
        RecommendedRing.REFRESH,
        Optional.empty(),
        Optional.empty(),
        ci);
  }

  @Test
  void onlyTheTagsOfOneRepositoryMayAsk() {
    OidcRequester github = FirstRecord.requester(ci(SetupBlock.CiSystem.GITHUB), KEYS);
    assertThat(github.claims()).containsExactly("repository_id=42", "ref=refs/tags/*");
    assertThat(github.bindKey()).contains(true);
    assertThat(github.keys()).isEqualTo(KEYS);
    OidcRequester gitlab = FirstRecord.requester(ci(SetupBlock.CiSystem.GITLAB), KEYS);
    assertThat(gitlab.claims())
        .containsExactly("project_id=42", "ref_type=tag", "ref_protected=true");
    assertThat(gitlab.bindKey()).contains(false);
  }

  @Test
  void addsBackupsAndRemindersOnce() throws Exception {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, 6);
    FirstRecord record = new FirstRecord(setup(List.of("bo", "cy"), Optional.empty()), List.of());
    people.take(ring, record.change(ring, KEYS));
    assertThat(ring.policy().custody().copiesOf("device-1")).hasSize(1);
    assertThat(ring.keys()).allMatch(key -> ReshareOrder.nextRefresh(ring, key).isPresent());
    assertThat(record.change(ring, KEYS).changesNothing()).isTrue();
  }

  /** Sets the ring up with two custodians, and returns its policies so far. */
  private List<AccessPolicy> setUpWithBackups() throws Exception {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    people.upgrade(ring, 6);
    people.take(
        ring,
        new FirstRecord(setup(List.of("bo", "cy"), Optional.empty()), List.of())
            .change(ring, KEYS));
    return List.of(ring.policy());
  }

  @Test
  void removedBackupsAndRemindersAreReportedButNotProposedAgain() throws Exception {
    FirstRecord record =
        new FirstRecord(setup(List.of("bo", "cy"), Optional.empty()), setUpWithBackups());
    assertThat(record.differences(ring, KEYS)).isEmpty();
    String copy = ring.policy().custody().copiesOf("device-1").get(0).id();
    people.take(
        ring,
        RingChange.of(ring)
            .custody(all ->
                all.withoutCopy(copy)
                    .with(new Custody.Storage(TestRing.MAIN, Custody.Storage.FILE, 0))));
    assertThat(record.change(ring, KEYS).changesNothing()).isTrue();
    assertThat(String.join("\n", record.differences(ring, KEYS)))
        .contains("backups of device-1 were removed", "refresh main were changed");
  }

  @Test
  void aCorrectedScheduleIsProposedAndCorrectedCustodiansAreRefused() throws Exception {
    List<AccessPolicy> earlier = setUpWithBackups();
    Duration month = Duration.ofDays(30);
    FirstRecord record =
        new FirstRecord(
            new SetupBlock(
                List.of("rpm"),
                "Example",
                List.of("cy", "bo"),
                month,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            earlier);
    record.review(ring, KEYS, Listener.SILENT);
    people.take(ring, record.change(ring, KEYS));
    assertThat(ring.policy().custody().storage(TestRing.MAIN).refreshEvery())
        .isEqualTo(month.toSeconds());
    FirstRecord others = new FirstRecord(setup(List.of("ada", "bo"), Optional.empty()), earlier);
    assertThatThrownBy(() -> others.review(ring, KEYS, Listener.SILENT))
        .hasMessageContaining("custodians bo, cy, but setup.custodians names ada, bo");
  }

  private Optional<OidcRequester> proposed(
      SetupBlock.CiSystem system, String issuer, String id, List<String> keys) {
    return new FirstRecord(
            setup(List.of(), Optional.of(new SetupBlock.Ci(system, "", id, issuer, "", ""))),
            List.of())
        .ciRequesterToPropose(ring, keys);
  }

  @Test
  void anotherRepositoryIssuerSystemOrKeyIsProposed() throws Exception {
    MockIssuer mock = new MockIssuer();
    mock.register(MADE, ring);
    String issuer = mock.identity().issuer();
    OidcIdentity first =
        new OidcIdentity(
            issuer, mock.identity().keys(), Map.of("repository_id", "4171", "ref", "refs/tags/v*"));
    people.take(
        ring,
        RingChange.of(ring)
            .policy(all ->
                all.with(new AccessPolicy.Requester(MockIssuer.REQUESTER, "", KEYS, first))));
    SetupBlock.CiSystem github = SetupBlock.CiSystem.GITHUB;
    assertThat(proposed(github, issuer, "4171", KEYS)).isEmpty();
    assertThat(proposed(github, issuer, "4711", KEYS).orElseThrow().claims())
        .containsExactly("ref=refs/tags/v*", "repository_id=4711");
    assertThat(proposed(github, issuer + "/acme", "4171", KEYS).orElseThrow().issuer())
        .endsWith("/acme");
    assertThat(proposed(SetupBlock.CiSystem.GITLAB, issuer, "4171", KEYS).orElseThrow().claims())
        .containsExactly("project_id=4171", "ref_type=tag", "ref_protected=true");
    assertThat(proposed(github, issuer, "4171", List.of("code")).orElseThrow().keys())
        .containsExactly(TestRing.MAIN, "code");
    assertThat(
            new FirstRecord(setup(List.of(), Optional.empty()), List.of()).differences(ring, KEYS))
        .anyMatch(line -> line.contains("repository_id=4171"));
  }

  @Test
  void aRevokedPipelineStaysRevoked() throws Exception {
    new MockIssuer().register(MADE, ring);
    people.take(ring, RingChange.of(ring).revoke(RecommendedRing.CI_REQUESTER));
    people.upgrade(ring, 6);
    people.take(
        ring,
        new FirstRecord(setup(List.of(), Optional.of(ci(SetupBlock.CiSystem.GITHUB))), List.of())
            .change(ring, KEYS));
    assertThat(ring.revokes(RecommendedRing.CI_REQUESTER)).isTrue();
  }

  @Test
  void aRingWithoutAKeyForAFormatIsToldHowToAddOne() {
    SetupBlock setup = setup(List.of(), Optional.empty());
    assertThatThrownBy(() -> SetupRun.keys(setup, ring))
        .hasMessageContaining("key add NAME --as openpgp");
    TestLimits.limit(people, ring, "format=openpgp");
    assertThat(SetupRun.keys(setup, ring)).isEqualTo(Map.of(FormatGroup.OPENPGP, TestRing.MAIN));
  }
}
