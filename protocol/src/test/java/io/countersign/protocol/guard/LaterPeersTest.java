package io.countersign.protocol.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.testing.TestParty;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.HeadStatement;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LaterPeersTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String DEVICE = "device-1";
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final Ring ring = MADE.freshRing();

  private DerivedKey pair(TestParty peer) {
    return PairSecret.of(
        ring.name(), peer.agreement(), ring.party(DEVICE).orElseThrow().agreement());
  }

  private byte[] beat(TestParty source) {
    try (BeatSealer sealer =
        new BeatSealer(
            source.name(),
            source.serial(),
            Octets.of(new byte[16]),
            Beat.EPOCH,
            Octets.of(new byte[32]),
            source.identity()::sign)) {
      sealer.add(DEVICE, pair(source));
      return sealer.beat(DEVICE, Beat.Kind.SIGNED, 1);
    }
  }

  @Test
  void aDeviceHearsAnAddedSourceAndOnlyItsLatestKey() throws Exception {
    try (BeatOpener opener = new BeatOpener(DEVICE)) {
      opener.follow(ring, MADE.agreement(DEVICE));
      TestParty first = TestParty.put(MADE, ring, "beat", Role.HEARTBEAT, "127.0.0.1:1");
      assertThat(opener.open(beat(first)).source()).isEqualTo("beat");

      TestParty second = TestParty.put(MADE, ring, "beat", Role.HEARTBEAT, "127.0.0.1:1");
      assertThatThrownBy(() -> opener.open(beat(first))).hasMessageContaining("beat:source");
      assertThat(opener.open(beat(second)).source()).isEqualTo("beat");
    }
  }

  @Test
  void aDeviceAsksAnAddedSatelliteUnderItsLatestKey() throws Exception {
    try (SatelliteAsker asker =
        new SatelliteAsker(
            DEVICE,
            ring.party(DEVICE).orElseThrow().serial(),
            ring.genesis(),
            satellite -> false)) {
      asker.follow(ring, MADE.agreement(DEVICE));
      byte[] former =
          answer(asker, TestParty.put(MADE, ring, "sat", Role.SATELLITE, "127.0.0.1:1"));
      assertThat(asker.open(former).on()).isTrue();

      TestParty second = TestParty.put(MADE, ring, "sat", Role.SATELLITE, "127.0.0.1:1");
      assertThatThrownBy(() -> asker.open(former)).hasMessageContaining("satellite:source");
      assertThat(asker.open(answer(asker, second)).on()).isTrue();
    }
  }

  private byte[] answer(SatelliteAsker asker, TestParty satellite) throws BeatRefused {
    try (SatelliteResponder responder =
        new SatelliteResponder(
            "sat",
            satellite.serial(),
            ring.genesis(),
            satellite.identity()::sign,
            new SecureRandom())) {
      responder.add(ring.party(DEVICE).orElseThrow(), pair(satellite));
      return responder.answer(
          responder.open(asker.ask("sat", Octets.of(new byte[16]))),
          true,
          0,
          HeadStatement.sign(
              new NodeIdentity("sat", satellite.serial()),
              new LogHead(2, "aa".repeat(32)),
              satellite.identity()::sign));
    }
  }

  @Test
  void peopleOperateASatelliteAndTheVoteOfAReplacedCardIsVoid() {
    TestPeople people = new TestPeople(MADE);
    people.take(ring, people.handOver(ring, "ada", "ben", "eve"));
    SatelliteBook book =
        new SatelliteBook("sat", ring, new SatelliteOperators(List.of("ada", "ben"), 2));
    SatelliteBook.State state =
        book.take(SatelliteBook.State.NEW, off(people, "ada", 1), NOW).state();
    assertThat(book.take(state, off(people, "ben", 2), NOW).state().isOn("device-2")).isFalse();

    people.take(
        ring, people.add(RingChange.of(ring), "ada", List.of("device-1", "device-2", "device-3")));

    assertThat(book.take(state, off(people, "ben", 2), NOW).state().isOn("device-2")).isTrue();
  }

  private SignedSatelliteOrder off(TestPeople people, String by, long number) {
    SatelliteOrder order =
        new SatelliteOrder(
            1,
            ring.name(),
            "sat",
            "device-2",
            "off",
            by,
            number,
            NOW.getEpochSecond(),
            NOW.getEpochSecond() + 600);
    return SignedSatelliteOrder.authentic(
        SignedSatelliteOrder.byCard(order, ring.agent(by).orElseThrow().serial(), people.signer(by))
            .datagram(),
        ring,
        "sat");
  }
}
