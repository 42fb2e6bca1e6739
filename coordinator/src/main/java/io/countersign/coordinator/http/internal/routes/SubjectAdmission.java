package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.request.SubjectMark;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides whether the coordinator accepts requests with a subject, the field that describes the
 * file behind the bytes to sign. They are refused while the ring may have older nodes or approvers,
 * which would reject them as malformed.
 */
record SubjectAdmission(Asker asker, Ring ring) {
  /** Returns why a request that passed the other checks of its content is refused. */
  CompletionStage<Optional<EvidenceException>> refusal(
      SignedRequest signed, Optional<Octets> content) {
    if (Feature.SUBJECTS.in(ring.formatVersion()) || !hasSubject(signed, content)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return areTaken()
        .thenApply(taken ->
            taken
                ? Optional.empty()
                : Optional.of(
                    new EvidenceException(
                        "request",
                        "the members of this ring may not read a subject: ask again without one, or run 'countersign ring upgrade'")));
  }

  private static boolean hasSubject(SignedRequest signed, Optional<Octets> content) {
    return signed.request().subject() != null
        || (Mandate.isMandate(signed.request())
            && Mandate.of(signed, content.orElseThrow()).terms() instanceof Batch batch
            && batch.v() == Batch.WITH_SUBJECTS);
  }

  CompletionStage<Boolean> areTaken() {
    return asker.ask(CoordinatorCommand.GetFormatVersions::new).thenApply(this::areTakenBy);
  }

  /**
   * Returns true if the ring accepts requests with subjects.
   *
   * @param nodes the record version that each node has announced
   */
  boolean areTakenBy(Map<String, Integer> nodes) {
    return Feature.SUBJECTS.in(ring.formatVersion())
        || (isMarked()
            && nodes.entrySet().stream()
                .allMatch(
                    node -> Feature.SUBJECTS.in(node.getValue()) || ring.revokes(node.getKey())));
  }

  private boolean isMarked() {
    String journal =
        CaStorageSettings.of(asker.system().classicSystem())
            .getOrDefault(CaStorageSettings.JOURNAL_DIR, "");
    return !journal.isEmpty() && Files.exists(SubjectMark.in(Path.of(journal)));
  }
}
