package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.SigningInput;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Wire;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The admission checks that must wait for an answer: of the CA database, and about node versions.
 */
record ContentAdmission(Asker asker, Ring ring) {
  /**
   * Returns why a verified request is refused: {@code request:size}, or a check of the CA database.
   */
  CompletionStage<Optional<EvidenceException>> refusal(
      SignedRequest signed, Optional<Octets> content) {
    Optional<SigningInput> input =
        ring.key(signed.request().key()).flatMap(key -> SigningInput.of(key, signed, content));
    if (input.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return tooOld(input.get())
        .thenCompose(refusal ->
            refusal.isPresent()
                ? CompletableFuture.completedFuture(refusal)
                : CaService.get(asker.system()).refusal(input.get()));
  }

  private CompletionStage<Optional<EvidenceException>> tooOld(SigningInput input) {
    return input.content().length() <= Wire.MAX_CONTENT
        ? CompletableFuture.completedFuture(Optional.empty())
        : asker.ask(CoordinatorCommand.GetFormatVersions::new).thenApply(ContentAdmission::tooOld);
  }

  static Optional<EvidenceException> tooOld(Map<String, Integer> versions) {
    List<String> old =
        versions.entrySet().stream()
            .filter(node -> node.getValue() < AccessPolicy.RECORD_VERSION)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new EvidenceException(
                "request:size",
                "a CRL over 1 MiB needs a newer release on %s: upgrade every node first"
                    .formatted(String.join(", ", old))));
  }
}
