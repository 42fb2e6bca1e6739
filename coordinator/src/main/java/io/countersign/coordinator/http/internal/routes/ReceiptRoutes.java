package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;

import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CaStorage;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyReceipt;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/backup-receipts}: signed statements that a backup's file exists. They are
 * stored beside the CA database, which standby coordinators share. A site's host has no API
 * credentials, so a receipt's signature authenticates the call. The receipt comes in the query
 * string, so that no unauthenticated body is read.
 */
record ReceiptRoutes(CaService service, Ring ring) {
  static final String PATH = "backup-receipts";
  private static final String FOLDER = "receipts";

  static boolean isDelivery(Request request) {
    return request.isPost()
        && request.body().isEmpty()
        && request.segments().equals(List.of("v1", PATH));
  }

  Route routes(Request request) {
    return concat(
        onGet(() ->
            CaRoutes.orUnwritable(texts())
                .thenApply(CopyReceipts.Listing::new)
                .thenApply(Routes::ok)),
        onPost(() -> take(request)));
  }

  /** Returns the receipts of the listed copies, unverified. */
  CompletionStage<List<String>> texts() {
    List<Custody.Copy> copies = ring.policy().custody().copies();
    return service.reading(storage -> {
      List<String> texts = new ArrayList<>();
      for (Custody.Copy copy : copies) {
        texts.addAll(stored(storage, copy.id()));
      }
      return texts;
    });
  }

  CompletionStage<Reply> take(Request request) {
    String text =
        request
            .query()
            .get("receipt")
            .orElseThrow(() -> Problem.badRequest("the parameter receipt is missing"));
    Ring now = ring.snapshot();
    String copy;
    try {
      copy = CopyReceipt.verified(text, now).copy();
    } catch (EvidenceException e) {
      throw Problem.refused(e, Optional.empty());
    }
    // A replayed receipt never reaches the writing thread, for which signatures wait.
    return CaRoutes.orUnwritable(
            service
                .reading(storage -> merged(storage, now, copy, text))
                .thenCompose(news ->
                    news.isEmpty()
                        ? CompletableFuture.completedFuture(false)
                        : store(now, copy, text)))
        .thenApply(stored -> Routes.ok(Map.of("stored", stored)));
  }

  private CompletionStage<Boolean> store(Ring now, String copy, String text) {
    return service.writing(storage -> {
      Optional<String> lines = merged(storage, now, copy, text);
      if (lines.isPresent()) {
        storage.write(FOLDER, name(copy), lines.get().getBytes(StandardCharsets.US_ASCII));
      }
      return lines.isPresent();
    });
  }

  /** Returns what to store; empty if the receipt is not new, or its copy is unknown. */
  private static Optional<String> merged(CaStorage storage, Ring now, String copy, String text)
      throws IOException {
    List<String> before = stored(storage, copy);
    if (before.contains(text)
        || (before.isEmpty() && now.policy().custody().copy(copy).isEmpty())) {
      return Optional.empty();
    }
    List<String> after = CopyReceipts.NONE.with(now, before).with(now, List.of(text)).texts();
    return after.contains(text) ? Optional.of(String.join("\n", after)) : Optional.empty();
  }

  private static List<String> stored(CaStorage storage, String copy) throws IOException {
    return storage
        .read(FOLDER, name(copy))
        .map(value -> new String(value, StandardCharsets.US_ASCII).lines().toList())
        .orElse(List.of());
  }

  private static String name(String copy) {
    return Octets.of(copy.getBytes(StandardCharsets.UTF_8)).sha256().hex();
  }
}
