package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.form.Index;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.Work;
import io.countersign.protocol.thresholdrsa.Octets;
import java.lang.ref.WeakReference;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a record costs little for the approvers and keys that it leaves alone. */
class RingGrowthTest extends PeopleRingFixture {
  @Test
  void aRecordCopiesNoIndexEntryOfAnUnchangedApprover() {
    long perApprover = (workOfRevocation(500) - workOfRevocation(50)) / 450;

    // Each array of references takes 4 bytes for an approver, and each hash map about 40.
    assertThat(perApprover).isLessThan(100);
  }

  private long workOfRevocation(int more) {
    List<AgentEntry> agents = new ArrayList<>(ring.record().agents());
    AgentEntry like = agents.get(0);
    for (int i = 0; i < more; i++) {
      BigInteger modulus = BigInteger.valueOf(2L * i + 1).setBit(2047);
      String card =
          Octets.of(RecordKeys.rsa(modulus, BigInteger.valueOf(65537)).getEncoded()).hex();
      agents.add(
          new AgentEntry(
              "more-" + i, like.device(), like.node(), card, inAYear(), false, List.of()));
    }
    RingView first =
        RingView.first(
            content(ring.record().parties(), agents, ring.policy()).record(), ring.hash());
    Configuration next = RingChange.of(new Ring(first)).revoke("more-0").configuration(now);
    return Work.of(() -> first.next(next, Octets.EMPTY, AccessPolicy.RECORD_VERSION));
  }

  @Test
  void aChangedEntryCannotTakeTheCardOfAnEarlierOrALaterOne() {
    for (int other : List.of(0, 2)) {
      List<AgentEntry> agents = new ArrayList<>(ring.record().agents());
      AgentEntry was = agents.get(1);
      String card = agents.get(other).userKey();
      agents.set(
          1,
          new AgentEntry(
              was.name(), was.device(), was.node(), card, was.notAfter(), false, was.keys()));
      RingRecord record = content(ring.record().parties(), agents, ring.policy()).record();
      Configuration next =
          new Configuration(RingSuccession.following(ring.view(), record), ring.policy());

      assertThatThrownBy(() -> ring.view().next(next, Octets.EMPTY, AccessPolicy.RECORD_VERSION))
          .hasMessageContaining("have the same card");
    }
  }

  @Test
  void findingAPersonDoesNotScanThePolicy() {
    int[] reads = {0};
    Index<String> index =
        Index.by(name -> {
          reads[0]++;
          return name;
        });
    List<String> names = index.copyOf(IntStream.range(0, 500).mapToObj(i -> "p" + i).toList());

    names.forEach(name -> assertThat(index.first(index.copyOf(names), name)).contains(name));

    assertThat(index.first(names, "nobody")).isEmpty();
    assertThat(reads[0]).isEqualTo(500);
  }

  @Test
  void onlyTheKeysOfChangedRegistrationsAreComparedUnlessMoreChanges() {
    handOver();
    take(person(change(), "dee", "", DEVICES, List.of(SWA)));

    assertThat(affected(person(change(), "eve", "", DEVICES, List.of(MAIN)))).containsExactly(MAIN);
    assertThat(affected(change().revoke("dee"))).containsExactly(SWA);
    assertThat(affected(change().put(rights("ada", "device-1", List.of(SWA))))).contains(MAIN);
    assertThat(affected(change().deleteKey(MAIN))).isEmpty();
    assertThat(affected(change().revoke(TestRing.VISITOR))).containsExactly(SWA, MAIN);
  }

  @Test
  void aRenewalAffectsKeysOnlyWhereExpiryCounts() {
    AgentEntry first = ring.record().agents().get(0);
    RingChange renewal = change().put(first.until(first.notAfter() + 1));

    assertThat(affected(renewal)).isNotEmpty();
    assertThat(AffectedKeys.ignoringExpiry(ring.configuration(), renewal.configuration(now)))
        .isEmpty();
  }

  @Test
  void aRoleHoldersNewCardAffectsTheKeysOfTheRole() {
    handOver();
    take(person(change(), "dee", "", DEVICES, List.of(SWA)));
    take(new TestDelegation(people, ring).addRole(change(), "desk", DEVICES, "dee"));

    assertThat(affected(person(change(), "dee", "", DEVICES, List.of(SWA)))).contains(MAIN);
  }

  @Test
  void cachedMetadataCannotBeChangedByACaller() {
    assertThat(ring.record().keys().get(0).metadata().algorithms().values())
        .isNotEmpty()
        .allSatisfy(labels -> assertThat(labels).isUnmodifiable());
  }

  private List<String> affected(RingChange change) {
    return AffectedKeys.of(ring.configuration(), change.configuration(now)).stream()
        .map(KeyRecord::name)
        .toList();
  }

  @Test
  void anOldSnapshotDoesNotRetainLaterRecords() {
    Ring old = ring.snapshot();
    take(change().revoke("agent-1-1"));
    WeakReference<RingView> between = new WeakReference<>(ring.view());
    take(change().revoke("agent-2-1"));

    for (int i = 0; i < 5 && between.get() != null; i++) {
      System.gc();
    }

    assertThat(between.get()).isNull();
    assertThat(old.sequence()).isZero();
  }
}
