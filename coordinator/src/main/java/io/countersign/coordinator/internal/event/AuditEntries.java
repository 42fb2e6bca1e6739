package io.countersign.coordinator.internal.event;

import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.internal.request.Refusals;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.offline.Handout;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps a request's events to audit log entries (I7). Approvals, and failed attempts without a
 * culprit, are kept only in the journal. A request that is signed at the first attempt produces
 * three entries, in at most three batches. Pure.
 */
public final class AuditEntries {
  /** Entry kind: a request was accepted. */
  static final String ACCEPTED = "request-accepted";

  /** Entry kind: devices are about to be asked to sign. */
  static final String PLANNED = "attempt-planned";

  /** Entry kind: the coordinator found a device's value to be wrong. */
  static final String CULPRIT = "culprit-found";

  /** Entry kind: a committed signature is about to be handed out. */
  static final String HANDED_OUT = Handout.KIND;

  /** Entry kind: a request will not be signed. */
  static final String REFUSED = "request-refused";

  /** Entry kind: a request expired unsigned. */
  static final String EXPIRED = "request-expired";

  /** Entry kind: an approver refused, or withdrew their approval. */
  static final String DISSENTED = "agent-dissented";

  /** Entry kind: a request was accepted under a batch or grant. */
  static final String COVERED = "mandate-used";

  /** Entry kind: every entry of a batch is signed. */
  static final String COMPLETED = "batch-completed";

  /** Entry kind: an unlock request has opened its devices. */
  static final String UNLOCKED = "unlock-completed";

  private AuditEntries() {}

  /**
   * Returns the audit entries that precede the events of one step.
   *
   * @param events the step's events, not yet persisted
   * @param after the state after them
   */
  public static List<LogEntry> of(List<RequestEvent> events, RequestState after) {
    List<LogEntry> entries = new ArrayList<>();
    for (RequestEvent event : events) {
      switch (event) {
        case RequestEvent.Covered e -> {
          String id = after.mandate().cover().orElseThrow().mandate().id().hex();
          Map<String, Object> body = new HashMap<>(Map.of("mandate", id, "slot", e.slot()));
          after.resolved().slice().ifPresent(slice -> body.put("entries", slice.lines()));
          entries.add(entry(COVERED, after.resolved(), body));
        }
        case RequestEvent.Expired _ when after.history().answers().completed() -> {
          List<String> devices = after.history().answers().opened().stream().sorted().toList();
          entries.add(entry(UNLOCKED, after.resolved(), Map.of("devices", devices)));
        }
        case RequestEvent.Expired _ when after.isCompleteBatch() ->
            entries.add(
                entry(COMPLETED, after.resolved(), Map.of("entries", after.mandate().used())));
        default -> add(entries, event, after.resolved());
      }
    }
    return entries;
  }

  /**
   * Returns the entry for the handout of a committed signature. It follows from the journal alone,
   * so every coordinator that repeats it after a crash logs the same.
   */
  public static LogEntry handout(RequestState committed) {
    RequestEvent.Combined made = committed.combined().orElseThrow();
    List<String> devices = names(committed.last().orElseThrow().order(), committed.resolved());
    Map<String, Object> body =
        Handout.body(made.attempt(), devices, made.signature(), made.ringRecord());
    body.put(Handout.COMBINED, made.at());
    body.put(Refusals.FIELD, made.refused());
    return entry(HANDED_OUT, committed.resolved(), body);
  }

  private static void add(List<LogEntry> entries, RequestEvent event, ResolvedRequest resolved) {
    if (event instanceof RequestEvent.Accepted) {
      entries.add(entry(ACCEPTED, resolved, accepted(resolved)));
    } else if (event instanceof RequestEvent.Dissented e) {
      entries.add(entry(DISSENTED, resolved, dissented(e)));
    } else if (event instanceof RequestEvent.AttemptPlanned e) {
      entries.add(entry(PLANNED, resolved, planned(e, resolved)));
    } else if (event instanceof RequestEvent.AttemptFailed e) {
      e.excluded().stream()
          .filter(RequestEvent.Exclusion::culprit)
          .forEach(x -> entries.add(entry(CULPRIT, resolved, culprit(e.attempt(), x, resolved))));
    } else if (event instanceof RequestEvent.Failed e) {
      entries.add(entry(REFUSED, resolved, Map.of("reason", e.reason())));
    } else if (event instanceof RequestEvent.Expired) {
      entries.add(entry(EXPIRED, resolved, Map.of("notAfter", resolved.request().notAfter())));
    } else if (!(event instanceof RequestEvent.ApprovalsGathered
        || event instanceof RequestEvent.AgentDeclined
        || event instanceof RequestEvent.Combined
        || event instanceof RequestEvent.Signed
        || event instanceof RequestEvent.Sliced
        || event instanceof RequestEvent.SlotUsed
        || event instanceof RequestEvent.AnswerGiven
        || event instanceof RequestEvent.AnswersChecked
        || event instanceof RequestEvent.Unlocked
        || event instanceof RequestEvent.Consented
        || event instanceof RequestEvent.MandateEnded)) {
      throw new IllegalStateException("no handler for " + event.getClass());
    }
  }

  private static LogEntry entry(String kind, ResolvedRequest resolved, Map<String, Object> body) {
    return LogEntry.of(kind, resolved.id().hex(), body);
  }

  private static Map<String, Object> accepted(ResolvedRequest resolved) {
    Map<String, Object> fields =
        new HashMap<>(
            Map.of(
                "key", resolved.key().name(),
                "purpose", resolved.request().purpose(),
                "requester", resolved.request().requester(),
                "digest", resolved.request().digest(),
                "notAfter", resolved.request().notAfter()));
    FileSubject file = resolved.request().subject();
    if (file != null) {
      fields.putAll(
          Map.of("file", file.name(), "fileSize", file.size(), "fileSha256", file.sha256()));
    }
    return fields;
  }

  private static Map<String, Object> dissented(RequestEvent.Dissented event) {
    Octets evidence = Octets.of(event.evidence().getBytes(StandardCharsets.US_ASCII));
    Map<String, Object> fields =
        Map.of(
            "agent", event.agent(),
            "device", event.device(),
            "act", event.act(),
            "reason", event.reason(),
            "evidence", evidence.sha256().hex());
    return SignedDissent.again(event.evidence())
        .acting()
        .map(acting -> With.entry(fields, "by", acting.names()))
        .orElse(fields);
  }

  private static Map<String, Object> planned(
      RequestEvent.AttemptPlanned event, ResolvedRequest resolved) {
    return Map.of(
        "attempt", event.attempt(),
        "mode", event.mode(),
        "devices", names(event.order(), resolved),
        "header", event.header().hex());
  }

  private static Map<String, Object> culprit(
      int attempt, RequestEvent.Exclusion culprit, ResolvedRequest resolved) {
    return Map.of(
        "attempt", attempt, "device", resolved.nameOf(culprit.device()), "check", culprit.check());
  }

  private static List<String> names(List<Integer> devices, ResolvedRequest resolved) {
    return devices.stream().map(resolved::nameOf).toList();
  }
}
