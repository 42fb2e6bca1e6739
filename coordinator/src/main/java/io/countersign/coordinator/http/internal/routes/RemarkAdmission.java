package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.Remarks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The check that keeps notes and comments from nodes that would take them for malformed. */
record RemarkAdmission(Asker asker, Ring ring) {
  /** Returns why a request, or an approval that comes with it, is refused. */
  CompletionStage<Optional<EvidenceException>> refusal(
      SignedRequest signed, List<String> approvals) {
    return signed.request().note().isEmpty() ? refusal(approvals.stream()) : unreadable("note");
  }

  /** Returns why these unverified approvals are refused. */
  CompletionStage<Optional<EvidenceException>> refusal(Stream<String> approvals) {
    return ring.formatVersion() < Remarks.READERS && approvals.anyMatch(RemarkAdmission::hasComment)
        ? unreadable("comment")
        : CompletableFuture.completedFuture(Optional.empty());
  }

  /** Anything but an approval is left to the checks that follow. */
  private static boolean hasComment(String text) {
    try {
      return !SignedApproval.again(text).comments().isEmpty();
    } catch (EvidenceException other) {
      return false;
    }
  }

  private CompletionStage<Optional<EvidenceException>> unreadable(String what) {
    return asker
        .ask(CoordinatorCommand.GetFormatVersions::new)
        .thenApply(versions -> unreadable(versions, what));
  }

  private Optional<EvidenceException> unreadable(Map<String, Integer> versions, String what) {
    List<String> old =
        versions.entrySet().stream()
            .filter(node -> node.getValue() < Remarks.READERS && !ring.revokes(node.getKey()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(Remarks.unreadableBy(String.join(", ", old), what));
  }
}
