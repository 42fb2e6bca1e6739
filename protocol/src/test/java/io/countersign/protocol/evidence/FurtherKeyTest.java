package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.evidence.RingRecord.KeyEntry;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests adding and deleting keys, and replacing the admin key. */
class FurtherKeyTest {
  private static final TestRing RING = Rings.SMALL;
  private static final RingForge FORGE = new RingForge(RING);
  private final Instant now = Instant.now();
  private static final FurtherKey RELEASE = FurtherKey.of(RING.ring(), "release", "document");
  private static final List<String> PEOPLE =
      List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2", "agent-3-1", "agent-3-2");

  private final Ring ring = RING.freshRing();
  private final IdentitySigner asking = RING.identity(TestRing.REQUESTER);

  @Test
  void aKeyIsAddedWithItsPeopleAndSignsFromThenOn() {
    RING.take(ring, RELEASE.addedTo(RING, ring, PEOPLE, asking));

    Ring.KeySet key = ring.key("release").orElseThrow();
    assertThat(key.record()).isEqualTo(RELEASE.record());
    assertThat(key.deleted()).isFalse();
    assertThat(ring.keysOf("device-1"))
        .extracting(Ring.KeySet::name)
        .containsExactly("swa", "main", "release");
    assertThat(ring.agentsOf("device-2", "release")).hasSize(2);
    assertThat(ring.key("main")).isEqualTo(RING.ring().key("main"));
  }

  @Test
  void aDeletedKeyStaysAsEvidenceAndForGood() {
    RING.take(ring, RELEASE.addedTo(RING, ring, PEOPLE, asking));
    RING.take(ring, RingChange.of(ring).deleteKey("release"));

    assertThat(ring.key("release").orElseThrow().deleted()).isTrue();
    assertThat(ring.keysOf("device-1")).extracting(Ring.KeySet::name).doesNotContain("release");
    assertThat(ring.retiredKeys()).extracting(Ring.KeySet::name).containsExactly("release");
    refused("was deleted", () -> next(keys -> keys.set(2, alive(keys.get(2)))));
    refused("deleted already", () -> RingChange.of(ring).deleteKey("release"));
    refused("there is no key", () -> RingChange.of(ring).deleteKey("nothing"));
    refused("a key release already", () -> RELEASE.addedTo(RING, ring, PEOPLE, asking));
  }

  @Test
  void theSwaKeyIsReplacedByOneThatItSignedAndNeverDeleted() {
    refused("never deleted", () -> RingChange.of(ring).deleteKey("swa").record(now));
    Ring.KeySet former = ring.swa();
    FurtherKey successor = FurtherKey.of(ring, "swa", "admin");
    RING.take(ring, successor.addedTo(RING, ring, PEOPLE, asking));

    assertThat(ring.swa().record()).isEqualTo(successor.record());
    assertThat(ring.retiredKeys()).containsExactly(former);
    // Its shares are destroyed, although its devices' receipts still verify.
    FurtherKey again = new FurtherKey(former.record(), RING.dealing("swa"));
    refused(
        "had a key with the modulus", () -> again.addedTo(RING, ring, PEOPLE, asking).record(now));
    // Records signed by the former admin key are no longer accepted.
    RingChange change = RingChange.of(ring).revoke(TestRing.VISITOR);
    assertThatThrownBy(() -> RING.take(ring, change))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo("ring-record:signature"));
  }

  @Test
  void nobodyAddsAKeyWithoutAPartysWordOrWithAPurposeThatIsNotItsOwn() {
    RingRecord good = RELEASE.addedTo(RING, ring, PEOPLE, asking).record(now);
    KeyEntry entry = good.keys().get(2);
    KeyEntry bySwa =
        new KeyEntry(FORGE.signedKey(RELEASE.record()), entry.families(), entry.holders(), false);
    assertThatThrownBy(() -> ring.next(signed(withKey(good, bySwa))))
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo("key-record:signature"));
    FurtherKey wrong = FurtherKey.of(ring, "swa", "document");
    refused("purpose must be admin", () -> wrong.addedTo(RING, ring, PEOPLE, asking).record(now));
  }

  /** Otherwise the requester could generate the key alone and become the admin. */
  @Test
  void nobodyPassesAKeyOffThatItsDevicesDoNotHold() {
    FurtherKey own = FurtherKey.of(ring, "swa", "admin");
    refused(
        "share receipts from 0 devices",
        () -> own.addedTo(ring, List.of(), PEOPLE, asking).record(now));
    List<String> good = own.receipts(RING);
    for (int i = 0; i < good.size(); i++) {
      List<String> forged = new ArrayList<>(good);
      String device = own.record().devices().get(i).name();
      byte[] receipt = own.record().receipt(ring.name(), device).toByteArray();
      forged.set(i, Octets.of(asking.sign(receipt)).hex());
      refused(device, () -> own.addedTo(ring, forged, PEOPLE, asking).record(now));
    }
    List<String> another = RELEASE.receipts(RING);
    refused("device-1 has not", () -> own.addedTo(ring, another, PEOPLE, asking).record(now));
  }

  @Test
  void nobodyGetsOrLosesARightToAKeyThatWasThere() {
    TestRing three = TestRing.shared(2, 2, 3, 2);
    Ring owned = three.freshRing();
    FurtherKey key = FurtherKey.of(owned, "release", "document");
    List<String> people = List.of("agent-1-1", "agent-1-2", "agent-2-1", "agent-2-2");
    three.take(owned, key.addedTo(three, owned, people, three.identity(TestRing.REQUESTER)));
    assertThat(owned.agentsOf("device-1", "release")).hasSize(2);

    for (String agent : List.of("agent-1-3", "agent-1-1")) {
      List<String> others = List.of("swa", "main");
      List<String> rights = agent.equals("agent-1-3") ? List.of("swa", "main", "release") : others;
      RingRecord next = RingChange.of(owned).revoke(TestRing.VISITOR).record(now);
      List<AgentEntry> agents =
          Rings.change(
              next.agents(), a -> a.name().equals(agent), a -> RingForge.entitled(a, rights));
      RingForge forge = new RingForge(three);
      String text =
          forge
              .signed(
                  Json.write(
                      new RingRecord(
                          next.v(),
                          next.ring(),
                          next.sequence(),
                          next.previous(),
                          next.issued(),
                          next.parties(),
                          agents,
                          next.keys(),
                          next.guards())))
              .text();
      refused(agent, () -> owned.next(text));
    }
  }

  private interface Change {
    void of(List<KeyEntry> keys);
  }

  private Ring.Next next(Change change) {
    List<KeyEntry> keys = new ArrayList<>(ring.record().keys());
    change.of(keys);
    RingRecord next = RingChange.of(ring).revoke(TestRing.VISITOR).record(now);
    return ring.next(
        signed(
            new RingRecord(
                next.v(),
                next.ring(),
                next.sequence(),
                next.previous(),
                next.issued(),
                next.parties(),
                next.agents(),
                keys,
                next.guards())));
  }

  private static KeyEntry alive(KeyEntry key) {
    return new KeyEntry(key.record(), key.families(), key.holders(), false);
  }

  private static RingRecord withKey(RingRecord r, KeyEntry third) {
    List<KeyEntry> keys = new ArrayList<>(r.keys());
    keys.set(2, third);
    List<AgentEntry> agents = r.agents();
    return new RingRecord(
        r.v(),
        r.ring(),
        r.sequence(),
        r.previous(),
        r.issued(),
        r.parties(),
        agents,
        keys,
        r.guards());
  }

  private static String signed(RingRecord record) {
    return FORGE.signed(Json.write(record)).text();
  }

  private static void refused(String words, ThrowingCallable call) {
    assertThatThrownBy(call).isInstanceOf(EvidenceException.class).hasMessageContaining(words);
  }
}
