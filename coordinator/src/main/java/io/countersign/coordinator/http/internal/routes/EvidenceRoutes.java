package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.VerifiedSignature;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Serves {@code /v1/requests/ID/evidence}: who requested, approved and signed a document. */
final class EvidenceRoutes {
  private final RecordTaker.Keeper records;
  private final Executor disk;

  /**
   * @param records the store of configuration records, including number 0
   * @param disk the executor for blocking reads
   */
  EvidenceRoutes(RecordTaker.Keeper records, Executor disk) {
    this.records = records;
    this.disk = disk;
  }

  /**
   * A caller that states with {@code known} the number of records that the evidence needs gets it
   * without these, and without the list of a long batch.
   */
  CompletionStage<Reply> show(
      Request request, CoordinatorCommand.Found found, MandateCalls mandates) {
    VerifiedSignature signature = RequestLookup.signed(found);
    String needed = String.valueOf(signature.evidence().ringRecord() + 1);
    if (request.query().get("known").equals(Optional.of(needed))) {
      return CompletableFuture.completedFuture(response(signature.evidence().file()));
    }
    return CompletableFuture.supplyAsync(() -> withRecords(signature), disk)
        .thenCompose(mandates::withList)
        .thenApplyAsync(EvidenceRoutes::response, disk);
  }

  private static Reply response(EvidenceFile file) {
    return Reply.ok(Reply.JSON, file.octets());
  }

  private EvidenceFile withRecords(VerifiedSignature signature) {
    try {
      return signature.evidence().complete(records);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
