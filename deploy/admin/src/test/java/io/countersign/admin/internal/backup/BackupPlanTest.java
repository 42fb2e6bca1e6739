package io.countersign.admin.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BackupPlanTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  @BeforeEach
  void addPeople() {
    people.take(ring, people.handOver(ring, "ada", "ben", "cy"));
  }

  private List<Custody.Copy> copies(String... custodians) throws IOException {
    return new BackupPlan(
            List.of("device-1"), List.of(custodians), Optional.empty(), Optional.empty())
        .copies(ring, BackupPlan.WordsCheck.NONE);
  }

  @Test
  void aMajorityOpensACopyAndARenewalKeepsItsCustodians() throws IOException {
    Custody.Copy first = copies("ada", "ben", "cy").get(0);
    assertThat(first.need()).isEqualTo(2);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(first)));

    assertThat(copies()).extracting(Custody.Copy::custodians).containsExactly(first.custodians());
  }

  @Test
  void aRequesterForCiJobsHasNothingToBackUp() throws Exception {
    new MockIssuer().register(MADE, ring);
    List<String> custodians = List.of("ada", "ben");
    var all = new BackupPlan(List.of(), custodians, Optional.empty(), Optional.empty());
    var named =
        new BackupPlan(
            List.of(MockIssuer.REQUESTER), custodians, Optional.empty(), Optional.empty());

    assertThat(all.copies(ring, BackupPlan.WordsCheck.NONE))
        .extracting(Custody.Copy::party)
        .contains("device-1")
        .doesNotContain(MockIssuer.REQUESTER);
    assertThatThrownBy(() -> named.copies(ring, BackupPlan.WordsCheck.NONE))
        .hasMessageContaining("has no files");
  }

  @Test
  void itsCopyThatAnEarlierReleaseListedNeedsNoFile() throws Exception {
    new MockIssuer().register(MADE, ring);
    Custody.Copy device = copies("ada", "ben").get(0);
    Ring.Party jobs = ring.party(MockIssuer.REQUESTER).orElseThrow();
    Custody.Copy listed = CopyEntries.draft(ring, jobs, device.kind(), 2, device.custodians());
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(device).with(listed)));

    assertThat(CopyState.best(ring)).extracting(CopyState::party).containsExactly("device-1");
  }

  @Test
  void refusesCustodiansWhoAreTooFewOrUnknown() {
    assertThatThrownBy(() -> copies()).hasMessageContaining("no copy to renew");
    assertThatThrownBy(() -> copies("ada")).hasMessageContaining("at least 2");
    assertThatThrownBy(() -> copies("ada", "ada")).hasMessageContaining("one card twice");
    assertThatThrownBy(() -> copies("ada", "nobody")).hasMessageContaining("neither a person");
  }
}
