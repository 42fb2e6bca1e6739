package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.member.OidcRequester;
import io.countersign.coordinator.internal.assessment.RecommendedRing;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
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
        List.of("rpm"), "Example", custodians, RecommendedRing.REFRESH, Optional.empty(), ci);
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
    FirstRecord record = new FirstRecord(setup(List.of("bo", "cy"), Optional.empty()));
    people.take(ring, record.change(ring, KEYS));
    assertThat(ring.policy().custody().copiesOf("device-1")).hasSize(1);
    assertThat(ring.keys()).allMatch(key -> ReshareOrder.nextRefresh(ring, key).isPresent());
    assertThat(record.change(ring, KEYS).changesNothing()).isTrue();
  }

  @Test
  void aRevokedPipelineStaysRevoked() throws Exception {
    new MockIssuer().register(MADE, ring);
    people.take(ring, RingChange.of(ring).revoke(RecommendedRing.CI_REQUESTER));
    people.upgrade(ring, 6);
    people.take(
        ring,
        new FirstRecord(setup(List.of(), Optional.of(ci(SetupBlock.CiSystem.GITHUB))))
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
