package io.countersign.device;

import static io.countersign.device.Refusals.assertRefuses;
import static io.countersign.protocol.testing.RecordRequests.RENEWAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.RecordRequests;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Plan;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal.Code;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a device lets expired cards approve a renewal and nothing else. */
class ExpiredCardsTest {
  private static final Instant LATER = Bench.NOW.plus(Duration.ofDays(3 * 365));

  private final Ring ring = Bench.TEST_RING.freshRing();
  private final CoreDevice device = new CoreDevice(1, DeviceLimits.DEFAULT, Bench.vault(1), ring);

  ExpiredCardsTest() {
    device.now = LATER;
  }

  @Test
  void signsARenewal() {
    byte[] record = document(renewal().record(LATER));
    SignedRequest request = RecordRequests.named(Bench.TEST_RING, RENEWAL, record, LATER);

    device.ask(prepare(request, record), Voted.class);
    device.ask(new TestAttempt(request, plan(request)).signPartially(), PartiallySigned.class);
  }

  @Test
  void signsNoDocument() {
    SignedRequest request = Bench.TEST_RING.request(Bench.DOCUMENT, Bench.PKCS1, "any", LATER);

    assertThat(
            assertRefuses(device, prepare(request, Bench.DOCUMENT), Code.NOT_AUTHORIZED, "quorum")
                .detail())
        .contains("has expired");
  }

  @Test
  void signsNoRecordThatDoesMoreUnderEitherName() {
    List<RingChange> changes =
        List.of(
            renewal().revoke("agent-5-1"),
            renewal().revoke(TestRing.VISITOR),
            renewal().deleteKey(TestRing.MAIN));
    for (RingChange change : changes) {
      RingRecord record = change.record(LATER);
      assertRefuses(device, prepare(RENEWAL, record), Code.BAD_REQUEST, "ring-record:change");
      assertRefuses(device, prepare("record-1-of-test", record), Code.NOT_AUTHORIZED, "quorum");
    }
  }

  @Test
  void aRevokedCardDoesNotCountForARenewal() {
    Bench.TEST_RING.take(ring, RingChange.of(ring).revoke("agent-1-1"));

    assertRefuses(
        device,
        prepare("renewal-2-of-test", renewal().record(LATER)),
        Code.NOT_AUTHORIZED,
        "quorum");
  }

  @Test
  void refusesABackdatedRecordThatEndsCardsInThePast() {
    device.now = Bench.NOW.plus(Duration.ofDays(100));
    RingRecord honest = RingChange.of(ring).revoke(TestRing.VISITOR).record(Bench.NOW);
    RingRecord shortening =
        new RingRecord(
            honest.v(),
            honest.ring(),
            honest.sequence(),
            honest.previous(),
            honest.issued(),
            honest.parties(),
            honest.agents().stream().map(agent -> agent.until(honest.issued() + 1)).toList(),
            honest.keys(),
            honest.guards());

    assertRefuses(device, prepare("record", shortening), Code.EXPIRED, "ring-record:date");
    device.ask(prepare("record", honest), Voted.class);
  }

  @Test
  void theRecordThatItIsBoundToStaysSignableAfterADateInItHasPassed() {
    device.now = Bench.NOW;
    Instant soon = Bench.NOW.plus(Duration.ofDays(1));
    RingRecord honest = RingChange.of(ring).revoke(TestRing.VISITOR).record(Bench.NOW);
    RingRecord record =
        new RingRecord(
            honest.v(),
            honest.ring(),
            honest.sequence(),
            honest.previous(),
            honest.issued(),
            honest.parties(),
            honest.agents().stream()
                .map(a -> a.name().equals("agent-5-1") ? a.until(soon.getEpochSecond()) : a)
                .toList(),
            honest.keys(),
            honest.guards());
    byte[] document = document(record);
    SignedRequest first = RecordRequests.named(Bench.TEST_RING, "record", document, device.now);
    device.ask(prepare(first, document), Voted.class);
    device.ask(new TestAttempt(first, plan(first)).signPartially(), PartiallySigned.class);

    device.now = soon.plus(Duration.ofDays(30));

    device.ask(prepare("record", record), Voted.class);
  }

  @Test
  void refusesARecordDatedInTheFuture() {
    device.now = Bench.NOW;
    RingRecord ahead =
        RingChange.of(ring).revoke(TestRing.VISITOR).record(Bench.NOW.plus(Duration.ofDays(300)));

    assertRefuses(device, prepare("record", ahead), Code.EXPIRED, "ring-record:date");
  }

  private RingChange renewal() {
    return RecordRequests.extendAll(ring, LATER);
  }

  private byte[] document(RingRecord record) {
    return RingChange.unsigned(ring, record).octets();
  }

  private Prepare prepare(String name, RingRecord record) {
    byte[] document = document(record);
    return prepare(RecordRequests.named(Bench.TEST_RING, name, document, device.now), document);
  }

  private static Prepare prepare(SignedRequest request, byte[] content) {
    List<String> approvals =
        Stream.of("agent-1-1", "agent-1-2")
            .map(agent -> RecordRequests.approval(Bench.TEST_RING, agent, request))
            .toList();
    return Bench.prepare(request, plan(request), Octets.of(content), approvals);
  }

  private static Plan plan(SignedRequest request) {
    return Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 4);
  }
}
