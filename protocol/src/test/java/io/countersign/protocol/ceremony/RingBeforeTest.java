package io.countersign.protocol.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestRing;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a plan's excerpt of an existing ring must match the devices' own configuration record.
 */
class RingBeforeTest {
  private static final Ring RING = TestRing.shared(2, 3).ring();
  private static final RingRecord RECORD = RING.record();

  private final RingBefore told =
      new RingBefore(
          RING.sequence(),
          RING.hash().hex(),
          RECORD.parties().subList(0, 2),
          RECORD.agents().subList(1, 3),
          RING.keys().stream().map(Ring.KeySet::name).toList());

  @Test
  void anExcerptOfTheRecordIsOfIt() {
    assertThat(told.isOf(RING)).isTrue();
  }

  @Test
  void itOutlastsOnlyRecordsThatLeaveItTrue() {
    TestRing made = TestRing.shared(2, 3);
    Ring later = made.freshRing();

    made.take(later, RingChange.of(later).revoke("device-3"));
    assertThat(told.devices()).extracting(RingRecord.PartyEntry::name).doesNotContain("device-3");
    assertThat(told.isOf(later)).isTrue();

    made.take(later, RingChange.of(later).revoke(told.agents().getFirst().name()));
    assertThat(told.isOf(later)).isFalse();
  }

  @Test
  void anotherHashIsNot() {
    assertThat(with("0".repeat(64), told.devices(), told.agents(), told.keys()).isOf(RING))
        .isFalse();
  }

  /** A correct hash does not show that the excerpt beside it is correct. */
  @Test
  void aDeviceAnAgentOrAKeyThatTheRecordHasNotIsNot() {
    RingRecord.PartyEntry one = told.devices().get(0);
    RingRecord.PartyEntry other =
        new RingRecord.PartyEntry(
            one.name(),
            one.role(),
            one.address(),
            told.devices().get(1).identity(),
            one.agreement(),
            one.tls(),
            one.formerTls(),
            false);
    RingRecord.AgentEntry his = told.agents().get(0);
    RingRecord.AgentEntry otherCard =
        new RingRecord.AgentEntry(
            his.name(), his.device(), his.node(), "00", his.notAfter(), false, his.keys());

    assertThat(with(told.hash(), List.of(other), told.agents(), told.keys()).isOf(RING)).isFalse();
    assertThat(with(told.hash(), told.devices(), List.of(otherCard), told.keys()).isOf(RING))
        .isFalse();
    assertThat(with(told.hash(), told.devices(), told.agents(), List.of("swa")).isOf(RING))
        .isFalse();
  }

  private static RingBefore with(
      String hash,
      List<RingRecord.PartyEntry> devices,
      List<RingRecord.AgentEntry> agents,
      List<String> keys) {
    return new RingBefore(RING.sequence(), hash, devices, agents, keys);
  }
}
