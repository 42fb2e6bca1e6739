package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.RingRecord.PartyEntry;
import io.countersign.protocol.testing.RingForge;
import io.countersign.protocol.testing.TestRing;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests the guard policies in the ring's configuration record (I3). */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class GuardPolicyTest {
  private static final TestRing RING = TestRing.withThreeCoordinators(2, 3);
  private static final RingForge FORGE = new RingForge(RING);
  private static final Instant NOW = Instant.now();
  private static final String DEVICE = "device-1";
  private static final String SOURCE = TestRing.VISITOR;
  private static final String SATELLITE = "coordinator-2";

  private static final GuardPolicy HEARD = policy(DEVICE, SOURCE);
  private static final GuardPolicy ASKING = HEARD.asking(satellites(SATELLITE));

  private static GuardPolicy policy(String device, String source) {
    return GuardPolicy.of(
        device,
        new HeartbeatPolicy(1, List.of(source), Duration.ofSeconds(5), Duration.ofHours(1)));
  }

  private static SatellitePolicy satellites(String name) {
    return new SatellitePolicy(
        1, List.of(name), Duration.ofSeconds(5), Duration.ofSeconds(1), false);
  }

  /** A ring in which two parties are a heartbeat source and a satellite. */
  private static Ring ring(GuardPolicy... guards) {
    return FORGE.open(
        FORGE.withGuards(
            parties ->
                Rings.change(
                    Rings.change(
                        parties, p -> p.name().equals(SOURCE), p -> inRole(p, Role.HEARTBEAT)),
                    p -> p.name().equals(SATELLITE),
                    p -> inRole(p, Role.SATELLITE)),
            List.of(guards)));
  }

  private static PartyEntry inRole(PartyEntry p, Role role) {
    return new PartyEntry(
        p.name(),
        role.label(),
        "127.0.0.1:9",
        p.identity(),
        p.agreement(),
        p.tls(),
        p.formerTls(),
        p.revoked());
  }

  private static void refused(String check, String detail, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            EvidenceException.class, e -> assertThat(e.check()).isEqualTo(check))
        .hasMessageContaining(detail);
  }

  @Test
  void theRecordSaysWhatADeviceNeedsToHearAndWhichHaveNoGuard() {
    Ring ring = ring(ASKING);
    assertThat(ring.guard(DEVICE)).contains(ASKING);
    assertThat(ring.guard(DEVICE).orElseThrow().asked()).contains(satellites(SATELLITE));
    assertThat(ring.guard(DEVICE).orElseThrow().heartbeat()).isEqualTo(HEARD.heartbeat());
    assertThat(ring.guard("device-2")).isEmpty();
  }

  @Test
  void refusesAGuardOfNoDeviceOfTwoOrOfSourcesAndSatellitesThatAreNone() {
    refused("ring-record", "no device agents-1", () -> ring(policy("agents-1", SOURCE)));
    refused("ring-record", "device-1 is listed twice", () -> ring(HEARD, ASKING));
    refused("ring-record", "no heartbeat", () -> ring(policy(DEVICE, SATELLITE)));
    refused("ring-record", "no satellite", () -> ring(HEARD.asking(satellites(SOURCE))));
  }

  @Test
  void refusesLimitsThatNoGuardCanKeep() {
    refused(
        "ring-record",
        "need must be 1 to",
        () -> new GuardPolicy(DEVICE, List.of(SOURCE), 2, 5000, 9000, List.of(), 0, 0, 0, false));
    refused(
        "ring-record",
        "disarm-after must be",
        () -> new GuardPolicy(DEVICE, List.of(SOURCE), 1, 0, 9000, List.of(), 0, 0, 0, false));
    refused(
        "ring-record",
        "names no satellite",
        () ->
            new GuardPolicy(
                DEVICE, List.of(SOURCE), 1, 5000, 9000, List.of(), 1, 5000, 1000, false));
  }

  @Test
  void theNextRecordMayChangeWhatADeviceNeedsToHear() {
    Ring ring = ring(HEARD);
    RingRecord next = RingChange.of(ring).guard(ASKING).record(NOW);
    ring.take(ring.next(signed(next)));
    assertThat(ring.guard(DEVICE)).contains(ASKING);
  }

  @Test
  void noRecordTakesAGuardAwayOrGivesOne() {
    Ring ring = ring(HEARD);
    RingChange change = RingChange.of(ring);
    refused(
        "ring-record:change",
        "is not a device with a guard",
        () -> change.guard(policy("device-2", SOURCE)));
    RingRecord good = change.revoke("agent-1-1").record(NOW);
    assertThatCode(() -> ring.next(signed(good))).doesNotThrowAnyException();
    for (List<GuardPolicy> guards :
        List.of(
            List.<GuardPolicy>of(),
            List.of(HEARD, policy("device-2", SOURCE)),
            List.of(policy("device-2", SOURCE)))) {
      RingRecord other =
          new RingRecord(
              good.v(),
              good.ring(),
              good.sequence(),
              good.previous(),
              good.issued(),
              good.parties(),
              good.agents(),
              good.keys(),
              guards);
      refused("ring-record:change", "takes one away", () -> ring.next(signed(other)));
    }
  }

  @Test
  void noRecordLeavesADeviceWithoutTheSourcesOrSatellitesThatItNeeds() {
    Ring ring = ring(ASKING);
    refused(
        "ring-record:change",
        "leaves device-1 with 0 heartbeat sources",
        () -> RingChange.of(ring).revoke(SOURCE).record(NOW));
    refused(
        "ring-record:change",
        "leaves device-1 with 0 satellites",
        () -> RingChange.of(ring).revoke(SATELLITE).record(NOW));
    // A revoked device needs no source, and a satellite that no device polls can be revoked.
    assertThat(RingChange.of(ring).revoke(SOURCE).revoke(DEVICE).record(NOW).sequence())
        .isEqualTo(1);
    assertThat(RingChange.of(ring).guard(HEARD).revoke(SATELLITE).record(NOW).sequence())
        .isEqualTo(1);
  }

  private static String signed(RingRecord record) {
    return FORGE.signed(Json.write(record)).text();
  }
}
