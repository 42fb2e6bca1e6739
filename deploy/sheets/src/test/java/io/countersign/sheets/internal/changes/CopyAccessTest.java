package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CopyAccessTest {
  private static final TestRing MADE = TestRing.shared(2, 4, 2, 2);
  private static final List<Custody.Custodian> OUTSIDERS =
      Stream.of("eve", "mal")
          .map(name -> new Custody.Custodian(name, Octets.of(P256Keys.generate().spki()).hex()))
          .toList();
  private static final String ENOUGH = "with the copies, these are enough: eve, mal";
  private final Configuration start = MADE.ring().configuration();

  @Test
  void anOrderOntoCopiedDevicesNamesTheirCustodians() {
    for (String kind : List.of(RenewingBackups.KIND, Custody.Copy.HOT_STANDBY)) {
      Configuration before = copied(start, kind, "new-1", "new-2");
      assertThat(told(start, before)).isEmpty();
      assertThat(told(before, ordered(before, 2, "device-1", "new-1", "new-2"))).contains(ENOUGH);
    }
  }

  @Test
  void aReplacementNamesItsCustodiansBelowTheThresholdToo() {
    Configuration before = copied(start, RenewingBackups.KIND, "device-1", "new-1");
    assertThat(told(before, ordered(before, 2, "new-1", "device-2", "device-3")))
        .contains("renewing backup of new-1: opened by 2 of eve, mal")
        .doesNotContain(ENOUGH);
    assertThat(told(before, ordered(before, 2, "new-1", "device-1", "device-3"))).contains(ENOUGH);
  }

  @Test
  void theOrderedThresholdDecides() {
    Configuration before = copied(start, RenewingBackups.KIND, "new-1", "new-2");
    Configuration high = ordered(before, 3, "device-1", "new-1", "new-2");
    assertThat(told(before, high)).doesNotContain(ENOUGH);
    assertThat(told(high, ordered(high, 2, "device-1", "new-1", "new-2"))).contains(ENOUGH);
  }

  @Test
  void copiesThatAreAddedDuringAnOrderCountIfTheyGetItsShares() {
    Configuration open = ordered(start, 2, "device-1", "new-1", "new-2");
    assertThat(told(open, copied(open, RenewingBackups.KIND, "new-1", "new-2"))).contains(ENOUGH);
    assertThat(told(open, copied(open, RenewingBackups.KIND, "device-2", "device-3")))
        .contains(ENOUGH);
    assertThat(told(open, copied(open, Custody.Copy.BACKUP, "new-1", "new-2"))).isEmpty();
    // Shares of two epochs do not combine.
    assertThat(told(open, copied(open, RenewingBackups.KIND, "new-1", "device-2")))
        .doesNotContain(ENOUGH);
  }

  @Test
  void removingALockWarnsButAddingOneOrRefreshingDoesNot() {
    Configuration plain = copied(start, RenewingBackups.KIND, "device-1", "device-2");
    Configuration locked = with(plain, all -> all.withUnlock("main", Custody.Storage.ARMING));
    assertThat(told(locked, plain))
        .contains(ENOUGH, "they could sign outside the ring, with no approval and no log");
    assertThat(told(plain, locked)).isEmpty();
    assertThat(told(plain, ordered(plain, 2, "device-1", "device-2", "device-3", "device-4")))
        .doesNotContain(ENOUGH);
  }

  @Test
  void aNewKeyCountsHotStandbys() {
    Configuration without =
        RingChange.of(MADE.ring()).deleteKey("main").configuration(Instant.now());
    Configuration after = copied(start, Custody.Copy.HOT_STANDBY, "device-1", "device-2");
    assertThat(told(new Configuration(without.record(), after.policy()), after)).contains(ENOUGH);
  }

  private static Configuration copied(Configuration from, String kind, String... devices) {
    Configuration result = from;
    for (String device : devices) {
      result =
          with(
              result,
              all ->
                  all.with(
                      new Custody.Copy("of-" + device, device, kind, 2, OUTSIDERS, List.of())));
    }
    return result;
  }

  private static Configuration ordered(Configuration from, int threshold, String... devices) {
    var holders = Stream.of(devices).map(one -> new Custody.Holder(one, 2, List.of())).toList();
    return with(from, all -> all.with(new Custody.Reshare("main", 1, threshold, holders)));
  }

  private static Configuration with(Configuration from, UnaryOperator<Custody> change) {
    return new Configuration(from.record(), from.policy().custody(change));
  }

  private static List<String> told(Configuration before, Configuration after) {
    return CustodyNotes.between(before, after).stream()
        .filter(note -> note.names().contains("main"))
        .flatMap(note -> note.details().stream())
        .toList();
  }
}
