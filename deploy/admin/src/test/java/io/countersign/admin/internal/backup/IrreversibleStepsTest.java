package io.countersign.admin.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.RenewalReport;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IrreversibleStepsTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";
  private final Ring ring = MADE.freshRing();
  private final Custody.Copy renewing;
  private final Custody.Copy single;

  IrreversibleStepsTest() {
    TestPeople people = new TestPeople(MADE);
    people.upgrade(ring, 6);
    var custodians =
        Stream.of("ada", "ben")
            .map(name -> new Custody.Custodian(name, Octets.of(P256Keys.generate().spki()).hex()))
            .toList();
    renewing = CopyEntries.renewing(ring, DEVICE, 2, custodians);
    single =
        CopyEntries.draft(
            ring, ring.party(DEVICE).orElseThrow(), Custody.Copy.BACKUP, 2, custodians);
    people.take(ring, RingChange.of(ring).custody(all -> all.with(single).with(renewing)));
  }

  @Test
  void aRefreshWarnsUnlessBackupsReachTheirStore() {
    assertThat(refresh(reported(), DeviceToken.WORKS)).isEmpty();
    for (CopyReceipts bad :
        List.of(
            CopyReceipts.NONE,
            reported(RenewalReport.Condition.STORE_FULL),
            reported(RenewalReport.Condition.DAMAGED))) {
      assertThat(refresh(bad, DeviceToken.WORKS))
          .anyMatch(line -> line.contains("backup of device-1 is"));
    }
  }

  @Test
  void aRefreshWarnsOfAFailedTokenButNotOfASlowOne() {
    assertThat(refresh(reported(), "absent")).anyMatch(line -> line.contains("fails at device-1,"));
    assertThat(refresh(reported(), "slow")).isEmpty();
  }

  @Test
  void forgettingWarnsOfTheLastConfirmedBackupUnderAToken() {
    IrreversibleSteps check = new IrreversibleSteps(ring, reported(), List.of());
    assertThat(check.forgetting(List.of(renewing.id()), Set.of(DEVICE)))
        .anyMatch(line -> line.contains("lost with its token"));
    assertThat(check.forgetting(List.of(single.id()), Set.of(DEVICE))).hasSize(1);
    assertThat(check.forgetting(List.of(renewing.id()), Set.of())).hasSize(1);
    assertThat(check.forgetting(List.of("unlisted"), Set.of(DEVICE))).isEmpty();
  }

  private List<String> refresh(CopyReceipts receipts, String token) {
    return new IrreversibleSteps(ring, receipts, List.of(new DeviceToken(DEVICE, token, "", "")))
        .resharing(
            RingChange.of(ring).refresh("main").configuration(Instant.now()).policy().custody());
  }

  private CopyReceipts reported(RenewalReport.Condition... conditions) {
    String tag = CopyEntries.contentTag(ring, renewing);
    String file = new RenewalReport(tag, Set.of(conditions), "00" + tag).text();
    return CopyReceipts.NONE.with(
        ring,
        List.of(
            CopyReceipt.sign(
                ring, renewing.id(), file, DEVICE, MADE.identity(DEVICE), Instant.now())));
  }
}
