package io.countersign.coordinator.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.Rings;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which request events produce audit entries, and their contents (I7). */
class AuditEntriesTest {
  private static final TestRing RING = Rings.SMALL;
  private static final byte[] DOCUMENT = "A tally.".getBytes(StandardCharsets.UTF_8);

  private final SignedRequest request =
      RING.request(
          DOCUMENT, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", Instant.now());
  private final RequestState accepted =
      RequestState.EMPTY.apply(
          new RequestEvent.Accepted(request.jws().text(), Octets.of(DOCUMENT), 1), RING.ring());

  @Test
  void namesEachCulpritAndNobodyWhoOnlyRefused() {
    RequestEvent failed =
        new RequestEvent.AttemptFailed(
            3,
            "two devices failed",
            List.of(
                new RequestEvent.Exclusion(1, "partial:proof", true),
                new RequestEvent.Exclusion(2, "request:purpose", false)),
            1);

    assertThat(records(failed))
        .containsExactly(
            LogEntry.of(
                "culprit-found",
                request.id().hex(),
                Map.of("attempt", 3, "device", "device-1", "check", "partial:proof")));
  }

  @Test
  void saysHowARequestEndedUnsigned() {
    assertThat(records(new RequestEvent.Failed("fewer than 2 devices", 1)))
        .containsExactly(
            LogEntry.of(
                "request-refused", request.id().hex(), Map.of("reason", "fewer than 2 devices")));
    assertThat(records(new RequestEvent.Expired(1)))
        .singleElement()
        .satisfies(entry -> assertThat(entry.kind()).isEqualTo("request-expired"));
  }

  @Test
  void namesTheDevicesOfAPlanInTheOrderInWhichTheySign() {
    RequestEvent plan =
        new RequestEvent.AttemptPlanned(
            2,
            "serial",
            Octets.of(new byte[32]),
            0,
            1,
            List.of(1, 3),
            List.of(3, 1),
            Octets.of(new byte[32]),
            1);

    assertThat(records(plan))
        .singleElement()
        .satisfies(entry -> {
          assertThat(entry.kind()).isEqualTo("attempt-planned");
          assertThat(entry.body()).containsEntry("devices", List.of("device-3", "device-1"));
          assertThat(entry.body()).containsEntry("attempt", 2L).containsEntry("mode", "serial");
        });
  }

  @Test
  void whatPeopleSaidIsInTheJournalAlone() {
    assertThat(
            records(
                new RequestEvent.AgentDeclined("agent-1-1", "device-1", "says no", 1),
                new RequestEvent.ApprovalsGathered("device-1", List.of(), 1)))
        .isEmpty();
  }

  @Test
  void aReleaseFollowsFromTheJournalAlone() {
    Octets hash = Octets.of(new byte[32]);
    var plan =
        new RequestEvent.AttemptPlanned(
            2, "serial", hash, 0, 1, List.of(1, 3), List.of(3, 1), hash, 1);
    var made =
        new RequestEvent.Combined(
            2, hash, Octets.EMPTY, List.of(), List.of(), List.of(), 4, List.of("ada: no"), 9);

    assertThat(records(made)).isEmpty();
    assertThat(
            AuditEntries.handout(accepted.apply(plan, RING.ring()).apply(made, RING.ring())).body())
        .isEqualTo(
            Map.of(
                "attempt",
                2L,
                "devices",
                List.of("device-3", "device-1"),
                "signature",
                Octets.EMPTY.sha256().hex(),
                "record",
                4L,
                "combined",
                9L,
                "refused",
                List.of("ada: no")));
  }

  private List<LogEntry> records(RequestEvent... events) {
    return AuditEntries.of(List.of(events), accepted);
  }
}
