package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterimCoordinatorTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private final Ring ring = Ring.pinned(MADE.text(), MADE.ring().genesis());

  private static RingRecord.PartyEntry entry(String name, Role role) {
    RingRecord.PartyEntry keys = new TestResharing(MADE).newDevice(name);
    return new RingRecord.PartyEntry(
        name,
        role.label(),
        keys.address(),
        keys.identity(),
        keys.agreement(),
        keys.tls(),
        "",
        false);
  }

  @Test
  void takesTheLostOnesPlaceOnlyUntilARecordReplacesThat() throws Exception {
    Ring.Party lost = ring.party(TestRing.COORDINATOR).orElseThrow();
    RingRecord.PartyEntry entry = entry(TestRing.COORDINATOR, Role.COORDINATOR);
    InterimCoordinator interim =
        InterimCoordinator.parse(InterimCoordinator.of(ring, entry).text());
    byte[] tls = Octets.ofHex(entry.tls()).toByteArray();
    ring.accept(interim);
    TestPeople people = new TestPeople(MADE);
    people.take(ring, RingChange.of(ring).revoke(TestRing.VISITOR));

    assertThat(ring.snapshot().partyOfTls(tls)).isPresent().isEqualTo(ring.party(lost.name()));
    assertThat(ring.partyOfTls(lost.tls().getEncoded())).isEmpty();
    assertThat(ring.history(lost.name())).hasSize(2).startsWith(lost);
    assertThat(ring.record().parties()).doesNotContain(entry);

    people.take(ring, RingChange.of(ring).put(entry(TestRing.COORDINATOR, Role.COORDINATOR)));
    assertThat(ring.interimCoordinator()).isEmpty();
    ring.accept(interim);
    assertThat(ring.partyOfTls(tls)).isEmpty();
  }

  @Test
  void takesThePlaceOfNoOtherParty() {
    Ring.Party device = ring.parties(Role.DEVICE).get(0);
    RingRecord.PartyEntry entry = entry(device.name(), Role.COORDINATOR);
    assertThatThrownBy(() -> InterimCoordinator.of(ring, entry))
        .hasMessageContaining("name of a lost coordinator");
    assertThatThrownBy(() -> InterimCoordinator.of(ring, entry(TestRing.COORDINATOR, Role.DEVICE)))
        .hasMessageContaining("is no coordinator");

    ring.accept(new InterimCoordinator(entry, List.of(device.serial())));
    assertThat(ring.party(device.name())).contains(device);
  }
}
