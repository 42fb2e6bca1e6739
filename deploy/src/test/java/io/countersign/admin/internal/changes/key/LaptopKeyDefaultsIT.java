package io.countersign.admin.internal.changes.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.assessment.internal.LaptopRecords;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The key {@code main} stands for a new key, which no laptop may request yet. */
class LaptopKeyDefaultsIT {
  private static final String KEY = TestRing.MAIN;
  private static final Laptop EXCLUDED = Laptop.of("cy");

  private final LaptopRecords records = new LaptopRecords();

  private static RingChange withoutRights(Ring ring) {
    RingChange change = RingChange.of(ring);
    for (Laptop laptop : LaptopRecords.LAPTOPS) {
      var rights =
          new AccessPolicy.Requester(laptop.requester(), laptop.holder(), List.of(RingRecord.SWA));
      change.policy(policy -> policy.with(rights));
    }
    return change.revoke(EXCLUDED.requester());
  }

  private static RingChange defaults(Ring ring) {
    RingChange change = RingChange.of(ring);
    LaptopKeyDefaults.applyTo(change, ring, KEY);
    return change;
  }

  @Test
  void eachLaptopThatMayMeetCanRequestTheKey() {
    Ring before = records.change(records.founded(), "before", LaptopKeyDefaultsIT::withoutRights);

    AccessPolicy policy = records.change(before, "after", LaptopKeyDefaultsIT::defaults).policy();

    assertThat(policy.key(KEY).orElseThrow().selfApproval()).isTrue();
    assertThat(LaptopRecords.LAPTOPS)
        .filteredOn(laptop ->
            policy.requester(laptop.requester()).stream()
                .anyMatch(rights -> rights.keys().contains(KEY)))
        .containsExactly(Laptop.of("ada"), Laptop.of("bo"));
  }
}
