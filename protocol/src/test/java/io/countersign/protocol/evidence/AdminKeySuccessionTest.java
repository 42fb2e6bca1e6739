package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.TestRing.REQUESTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.RingRecord.AgentEntry;
import io.countersign.protocol.testing.FurtherKey;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a version 1 record with a new admin key may change the rights to that key alone. */
class AdminKeySuccessionTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String AGENT = "agent-1-3";
  private static final FurtherKey SUCCESSOR = FurtherKey.of(MADE.ring(), SWA, Purposes.ADMIN);

  private final Instant now = Instant.now();

  @Test
  void anApproverMayGainOrLoseTheRightToTheNewAdminKey() {
    for (boolean gains : List.of(true, false)) {
      Ring ring = ringWhereAgentHas(gains ? List.of(MAIN) : List.of(SWA, MAIN));
      RingRecord next = succeed(ring, gains ? List.of(MAIN, SWA) : List.of(MAIN)).record(now);

      assertThat(agent(next).keys().contains(SWA)).isEqualTo(gains);
      assertThat(RingSuccession.versionFor(ring.view(), new Configuration(next, ring.policy())))
          .isEqualTo(1);
    }
  }

  @Test
  void noApproverGainsTheRightToTheCurrentAdminKey() {
    Ring ring = ringWhereAgentHas(List.of(MAIN));

    refused(
        "would gain the right to approve for the existing key swa",
        RingChange.of(ring).put(agent(ring.record()).entitled(SWA, true)));
  }

  @Test
  void noApproverGainsAnotherKeyWithTheNewAdminKey() {
    refused(
        "would gain the right to approve for the existing key main",
        succeed(ringWhereAgentHas(List.of(SWA)), List.of(SWA, MAIN)));
  }

  @Test
  void losingAnotherKeyWithTheNewAdminKeyTakesVersion3() {
    Ring ring = MADE.freshRing();
    RingChange change = succeed(ring, List.of(SWA));

    refused("or fewer keys", change);
    assertThat(RingSuccession.versionFor(ring.view(), change.configuration(now))).isEqualTo(3);
  }

  @Test
  void aStateKeepsTheFormerAdminKey() {
    Ring ring = MADE.freshRing();
    Ring.KeySet former = ring.swa();
    ring.take(ring.next(MADE.next(ring, succeed(ring, agent(ring.record()).keys()))));

    assertThat(RingState.decodeTrusted(RingState.encode(ring)).retiredKeys())
        .containsExactly(former);
  }

  private void refused(String reason, RingChange change) {
    assertThatThrownBy(() -> change.record(now))
        .hasMessageStartingWith("ring-record:change")
        .hasMessageContaining(reason);
  }

  private static Ring ringWhereAgentHas(List<String> keys) {
    RingForge forge = new RingForge(MADE);
    return forge.open(forge.withRights(AGENT, keys));
  }

  /** Replaces the admin key, and gives one approver exactly these rights. */
  private static RingChange succeed(Ring ring, List<String> rights) {
    List<String> all = List.copyOf(ring.record().cards().keySet());
    return SUCCESSOR
        .addedTo(MADE, ring, all, MADE.identity(REQUESTER))
        .put(RingForge.entitled(agent(ring.record()), rights));
  }

  private static AgentEntry agent(RingRecord record) {
    return record.agents().stream().filter(a -> a.name().equals(AGENT)).findFirst().orElseThrow();
  }
}
