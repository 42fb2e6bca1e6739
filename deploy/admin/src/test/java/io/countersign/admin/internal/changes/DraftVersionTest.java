package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DraftVersionTest {
  private static final TestRing MADE = TestRing.shared(2, 3);

  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);
  private final Instant now = Instant.now();
  private final Drafts drafts;
  private final DraftVersion versions;

  DraftVersionTest(@TempDir Path folder) {
    drafts = new Drafts(folder, Clock.systemUTC());
    versions = new DraftVersion(drafts, Wire.MAX_CONTENT);
  }

  private int versionOf(RingChange change) throws IOException {
    return versions.of(ring, change.configuration(now));
  }

  private void refused(int needed, ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContainingAll(
            "needs records of version " + needed,
            "has version " + ring.formatVersion(),
            "run 'countersign ring upgrade'")
        .isInstanceOfSatisfying(
            AdminException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REFUSED));
  }

  private void handOver() {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
  }

  @Test
  void anOldRingWritesItsOwnVersion() throws IOException {
    assertThat(versionOf(RingChange.of(ring).revoke("device-3"))).isEqualTo(1);
    handOver();
    assertThat(versionOf(RingChange.of(ring).revoke("cy"))).isEqualTo(3);
  }

  @Test
  void aNewerFeatureWaitsForTheUpgrade() throws IOException {
    refused(2, () -> versions.require(ring, 2));
    refused(3, () -> versionOf(people.handOver(ring, "ada", "bo", "cy")));

    people.upgrade(ring, 6);

    versions.require(ring, 2);
    assertThat(versionOf(people.handOver(ring, "ada", "bo", "cy"))).isEqualTo(6);
  }

  @Test
  void aRefreshWaitsUntilItOutdatesStolenCopies() {
    handOver();

    refused(4, () -> versionOf(RingChange.of(ring).refresh(TestRing.MAIN)));
  }

  @Test
  void aConsentWaitsForTheUpgradeUnlessItIsPartOfIt() throws IOException {
    handOver();
    var owned = new AccessPolicy.Key(TestRing.MAIN, Map.of(), false, false, false, true);
    people.take(ring, RingChange.of(ring).policy(policy -> policy.with(owned)));
    RingChange wider = people.add(RingChange.of(ring), "dee", List.of("device-1"));

    refused(4, () -> versionOf(wider));
    versions.raiseTo(4);
    assertThat(versionOf(wider)).isEqualTo(4);
  }

  @Test
  void aChangeThatAnEarlierReleaseBeganKeepsItsVersion() throws IOException {
    Configuration begun = people.handOver(ring, "ada", "bo", "cy").configuration(now);
    drafts.keep(ring, begun, 4);

    versions.require(ring, 3);

    assertThat(versions.of(ring, begun)).isEqualTo(4);
    refused(3, () -> versionOf(people.handOver(ring, "dee", "eve", "fay")));
  }

  @Test
  void aRestoreNeedsNoUpgradeBeforeIt() throws IOException {
    handOver();
    List<Custody.Custodian> cards =
        Stream.of("ada", "bo")
            .map(
                name -> new Custody.Custodian(name, Octets.of(people.agreement(name).spki()).hex()))
            .toList();
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party("device-1").orElseThrow(), Custody.Copy.BACKUP, 2, cards);
    people.take(ring, RingChange.of(ring).custody(custody -> custody.with(copy)));
    var restore = new Custody.Restore("ab".repeat(16), "device-1", copy.id());

    RingChange listing =
        RingChange.of(ring)
            .custody(custody -> HotStandbys.withRestore(custody, restore))
            .refresh(TestRing.MAIN);

    assertThat(versionOf(listing)).isEqualTo(3);
  }

  @Test
  void onlyARenewalMayOutgrowVersion1() throws IOException {
    String card = ring.agentsOf("device-1").get(0).name();
    RingChange renewal = RingChange.of(ring).extend(card, now.plus(Duration.ofDays(9000)));
    assertThat(versionOf(renewal)).isEqualTo(1);

    DraftVersion tight = new DraftVersion(drafts, 4000);

    assertThat(tight.of(ring, renewal.configuration(now))).isEqualTo(2);
    refused(2, () -> tight.of(ring, RingChange.of(ring).revoke("device-3").configuration(now)));
  }
}
