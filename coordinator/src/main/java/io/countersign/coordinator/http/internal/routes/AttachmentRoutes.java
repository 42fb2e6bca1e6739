package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;

import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.coordinator.internal.status.PolicyDetails;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/attachments}: texts that records name by their SHA-256. They are stored beside
 * the CA database and never deleted, so that the history can show them.
 */
final class AttachmentRoutes {
  static final int MAX_BYTES = 256 * 1024;

  /** New attachments that one requester may store in a day. */
  static final int MAX_PER_DAY = 100;

  private static final String FOLDER = "attachments";

  private final CaService service;
  private final Ring ring;
  private final Clock clock;
  private final BodyReader bodies;

  /** The count of {@link #day}. Only the storage's writing thread uses these two. */
  private final Map<String, Integer> uploads = new HashMap<>();

  private long day;

  /** The body of {@code POST /v1/attachments}, and the answer to {@code GET}. */
  record AttachmentBody(Octets content) {}

  record StoredView(String sha256) {}

  AttachmentRoutes(CaService service, HttpSetup setup, BodyReader bodies) {
    this.service = service;
    this.ring = setup.ring();
    this.clock = setup.clock();
    this.bodies = bodies;
  }

  Route routes(Request request, String requester) {
    return concat(
        pathEnd(() ->
            onPost(() ->
                bodies
                    .read(request, AttachmentBody.class)
                    .thenCompose(body -> store(requester, body.content())))),
        path("HASH", sha256 -> onGet(() -> show(sha256))));
  }

  CompletionStage<Reply> show(String sha256) {
    if (!Hex.spells(sha256, 32)) {
      throw Problem.notFound("an attachment's name is its SHA-256: 64 lower-case hex digits");
    }
    return CaRoutes.orUnwritable(service.reading(storage -> intact(storage, sha256)))
        .thenApply(content ->
            Routes.ok(
                new AttachmentBody(
                    content.orElseThrow(
                        () -> Problem.notYet("there is no attachment " + sha256)))));
  }

  private CompletionStage<Reply> store(String requester, Octets content) {
    if (content.length() > MAX_BYTES) {
      throw Problem.tooLarge("an attachment has at most " + MAX_BYTES + " bytes");
    }
    String sha256 = content.sha256().hex();
    requireRight(requester, sha256);
    return CaRoutes.orUnwritable(
        service.writing(storage -> {
          if (intact(storage, sha256).isEmpty()) {
            count(requester);
            storage.write(FOLDER, sha256, content.toByteArray());
          }
          return Routes.ok(new StoredView(sha256));
        }));
  }

  private void requireRight(String requester, String sha256) {
    if (!PolicyDetails.exist(ring)) {
      throw refused(
          "attachment:version",
          "attachments need records of version 3: run 'countersign ring upgrade' first");
    }
    boolean named =
        ring.policy().services().domains().stream()
            .anyMatch(domain -> domain.policyHash().equals(sha256));
    if (!named && !RequesterRights.hasKey(ring.policy(), requester, RingRecord.SWA)) {
      throw refused(
          "request:rights",
          "the requester %s may not propose records: ask for the right with 'countersign member rights'"
              .formatted(requester));
    }
  }

  private static Problem refused(String check, String detail) {
    return Problem.refused(new EvidenceException(check, detail), Optional.empty());
  }

  private void count(String requester) {
    long today = Duration.ofMillis(clock.millis()).toDays();
    if (today != day) {
      day = today;
      uploads.clear();
    }
    if (uploads.getOrDefault(requester, 0) >= MAX_PER_DAY) {
      throw refused(
          "attachment:limit",
          "%s has stored %d attachments today: try again after midnight UTC"
              .formatted(requester, MAX_PER_DAY));
    }
    uploads.merge(requester, 1, Integer::sum);
  }

  /** Treats damaged content as absent, so that another upload repairs it. */
  private static Optional<Octets> intact(CaStorage storage, String sha256) throws IOException {
    return storage
        .read(FOLDER, sha256)
        .map(Octets::of)
        .filter(content -> content.sha256().hex().equals(sha256));
  }
}
