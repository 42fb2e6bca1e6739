package io.countersign.deploy.fuzz;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.CrlAnswer;
import io.countersign.coordinator.http.internal.routes.BodyParts;
import io.countersign.coordinator.internal.delegation.DelegationParts;
import io.countersign.coordinator.internal.event.EventSerializer;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.pause.PauseParts;
import io.countersign.coordinator.internal.token.TokenParts;
import io.countersign.coordinator.journal.JournalParts;
import io.countersign.coordinator.journal.internal.OfflineActorSystem;
import io.countersign.deploy.guard.MarkParts;
import io.countersign.deploy.local.PidParts;
import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.log.EventReader;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.device.internal.log.LedgerSnapshot;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireParts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Fuzzes what nodes store of requests, and the API's remaining bodies and answers. */
final class Journals {
  private static final String JWS = "a.b.c";

  private Journals() {}

  static Map<String, Entry> parts() throws IOException {
    Map<String, Entry> parts = new HashMap<>(JournalParts.parts());
    try (OfflineActorSystem system = new OfflineActorSystem()) {
      parts.put("journal-event", events(new EventSerializer(system.get())));
      parts.put("token-event", TokenParts.events(system.get()));
      parts.put("pause-event", PauseParts.events(system.get()));
      parts.put("delegation-event", DelegationParts.events(system.get()));
    }
    parts.putAll(MarkParts.parts());
    parts.put("pid-file", PidParts.file());
    parts.put("device-event", deviceEvents());
    parts.put("device-snapshot", deviceSnapshots());
    parts.put("wire", WireParts.messages());
    parts.put("api-body", BodyParts.bodies());
    parts.put(
        "api-answer",
        Part.json(
                Answer::of,
                Map.of(
                    "id",
                    "ab".repeat(32),
                    "state",
                    "signed",
                    "signature",
                    "AAAA",
                    "reason",
                    "",
                    "missing",
                    "",
                    "canSucceed",
                    true))
            .refusing(ClientException.class, EvidenceException.class));
    parts.put("crl-answer", Part.json(CrlAnswer::read, Map.of("crl", "AAAA")).refusing());
    return parts;
  }

  private static Part events(EventSerializer serializer) {
    Octets some = Octets.of(new byte[32]);
    List<Integer> devices = List.of(1, 2);
    List<RequestEvent> all =
        List.of(
            new RequestEvent.Accepted(JWS, some, 1),
            new RequestEvent.ApprovalsGathered("amber", List.of(JWS), 1),
            new RequestEvent.AgentDeclined("ada", "amber", "no", 1),
            new RequestEvent.Dissented("ada", "amber", "refuse", "no", 2, JWS, 1),
            new RequestEvent.AttemptPlanned(1, "parallel", some, 0, 0, devices, devices, some, 1),
            new RequestEvent.AttemptFailed(
                1, "late", List.of(new RequestEvent.Exclusion(1, "proof", true)), 1),
            new RequestEvent.Signed(
                1,
                some,
                some,
                List.of(new DeviceProtocol.Vote(1, some)),
                List.of(new RequestEvent.Partial(1, some, some)),
                List.of(new DeviceProtocol.Hop(1, some, some, some)),
                "line",
                JWS,
                1),
            new RequestEvent.Covered(JWS, some, 0, 1),
            new RequestEvent.SlotUsed(0, "a", 1),
            new RequestEvent.MandateEnded(JWS, 1),
            new RequestEvent.AnswerGiven("amber", "ada", some, some, some, 1),
            new RequestEvent.AnswersChecked("amber", List.of("ada"), List.of(), true, 1),
            new RequestEvent.Unlocked(1),
            new RequestEvent.Consented(0, Octets.ofHex("01"), 1),
            new RequestEvent.Failed("late", 1),
            new RequestEvent.Expired(1));
    return Part.events(serializer, all);
  }

  /** Returns a part for an entry of a ledger's snapshot, which follows one entry of each form. */
  static Part deviceSnapshots() {
    String id = Scene.REQUEST.id().hex();
    String hash = "ab".repeat(32);
    long end = Scene.REQUEST.request().notAfter();
    String signed = new String(Json.write(Scene.REQUEST.request()), StandardCharsets.UTF_8);
    List<Map<String, Object>> bodies =
        List.of(
            Map.of("forgottenUntil", 1),
            Map.of("finished", Scene.base64(new byte[32])),
            Map.of("vetoes", List.of(hash + ":1:ada", "ac".repeat(32) + ":" + end + ":bo")),
            Map.of(
                "slots", 1, "mandateEnd", end, "page", 0, "documents", Scene.base64(new byte[32])),
            Map.of("signed", signed, "upTo", 1, "retired", "00200000"),
            Map.of(
                "record", 1, "digest", hash, "until", end, "given", true, "requests", List.of(id)));
    List<LogRecord> good =
        bodies.stream()
            .map(body -> LogRecord.of(Scene.NOW, LogEntry.of(LedgerSnapshot.KIND, id, body)))
            .toList();
    return Part.of(
            Form.JSON,
            line -> {
              LogRecord record;
              try {
                record = LogRecord.ofLine(new String(line, StandardCharsets.UTF_8));
              } catch (IllegalArgumentException notALine) {
                Part.accepted(false);
                return;
              }
              Part.accepted(record.kind().equals(LedgerSnapshot.KIND));
              LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, Scene.CLOCK);
              good.forEach(replay);
              replay.accept(record);
              Part.accepted(replay.memory().isPresent());
              replay.ledger().forget(Scene.NOW).retired();
            },
            good.stream().map(record -> Scene.utf8(record.line())).toArray(byte[][]::new))
        .refusing();
  }

  private static Part deviceEvents() {
    String hash = "ab".repeat(32);
    Map<String, Object> vote =
        new HashMap<>(
            Map.of(
                "attempt",
                1,
                "signed",
                Scene.REQUEST.jws().text(),
                "mode",
                "parallel",
                "key",
                hash,
                "epoch",
                0,
                "row",
                0,
                "signers",
                List.of("1", "2"),
                "approvals",
                List.of(JWS)));
    vote.putAll(Map.of("header", hash, "device", 1, "signature", hash));
    Map<String, Map<String, Object>> bodies =
        Map.of(
            "vote", vote,
            "release", Map.of("attempt", 1, "header", hash, "votes", List.of("1:" + hash)),
            "hop-answer",
                Map.of("attempt", 1, "device", 1, "y", hash, "proof", hash, "signature", hash));
    return Part.of(
            Form.JSON,
            line -> {
              LogRecord record = LogRecord.ofLine(new String(line, StandardCharsets.UTF_8));
              Part.same(record, LogRecord.ofLine(record.line()));
              try {
                EventReader.read(record);
              } catch (IllegalStateException unreadable) {
                Part.accepted(false);
              }
            },
            new TreeMap<>(bodies)
                .entrySet().stream()
                    .map(one ->
                        Scene.utf8(
                            LogRecord.of(
                                    Scene.NOW,
                                    LogEntry.of(
                                        one.getKey(), Scene.REQUEST.id().hex(), one.getValue()))
                                .line()))
                    .toArray(byte[][]::new))
        .refusing(IllegalArgumentException.class);
  }
}
