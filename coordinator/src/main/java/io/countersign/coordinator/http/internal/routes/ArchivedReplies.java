package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.ArchivedRequest;
import io.countersign.coordinator.CoordinatorCommand.NotFound;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.retention.ArchiveBatch;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Answers from the history for a request that has no events of its own in the journal: one that is
 * archived, or an entry of a slice.
 *
 * @param disk the executor for blocking work
 */
record ArchivedReplies(HttpSetup setup, RequestHistory history, Executor disk) {
  /** Returns the requester's ended request in place of {@link NotFound}, if there is one. */
  CompletionStage<Reply> orArchived(Reply reply, String requester) {
    if (!(reply instanceof NotFound missing) || !history.isFollowing()) {
      return CompletableFuture.completedFuture(reply);
    }
    return HistoryRoutes.available(history.ended(requester, missing.id().hex()))
        .thenApplyAsync(
            ended ->
                ended
                    .filter(one -> one.entry().requester().equals(requester))
                    .map(one -> found(one, missing.id()))
                    .orElse(reply),
            disk);
  }

  /** Returns the requester's ended requests with this id prefix. */
  CompletionStage<List<RequestIds.Match>> startingWith(String prefix, String requester) {
    if (!history.isFollowing()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return HistoryRoutes.available(history.startingWith(requester, prefix, RequestIds.MATCHES_MAX))
        .thenApply(entries ->
            entries.stream()
                .map(one -> new RequestIds.Match(one.id(), one.name(), one.state()))
                .distinct()
                .toList());
  }

  /**
   * Submits a request unless it is in an archive. A clock that was ahead can have archived one that
   * is still valid, and it must not be signed again (I6).
   */
  CompletionStage<Reply> unlessArchived(
      SignedRequest signed, Supplier<CompletionStage<Reply>> submit) {
    long earliestEnd = signed.request().notBefore() - SignedRequest.CLOCK_SKEW_SECONDS;
    if (!history.mayHaveArchivedSince(earliestEnd)) {
      return submit.get();
    }
    // They do not queue behind the requester's own searches.
    String caller = "submissions of " + signed.request().requester();
    return HistoryRoutes.available(history.ended(caller, signed.id().hex()))
        .thenComposeAsync(
            ended ->
                ended
                    .filter(one -> !isOfFailedSlice(one.entry(), signed))
                    .map(one ->
                        (CompletionStage<Reply>)
                            CompletableFuture.completedFuture(found(one, signed.id())))
                    .orElseGet(submit),
            disk);
  }

  /** Such an entry has had no request of its own, and may be asked for alone. */
  private static boolean isOfFailedSlice(HistoryEntry row, SignedRequest asked) {
    return row.slice() != null
        && !Slice.isOrder(asked.request())
        && !row.state().equals(RequestView.SIGNED);
  }

  private Reply found(RequestHistory.Ended ended, Octets id) {
    if (ended.events().isEmpty()) {
      throw gone(ended.entry());
    }
    return ArchivedRequest.found(ended.events(), id, setup.ring(), setup.clock().instant());
  }

  static Problem gone(HistoryEntry entry) {
    return Problem.notFound(
        "request %s%s. Its name is %s or later"
            .formatted(entry.id(), HistoryRoutes.GONE, ArchiveBatch.stem(entry.ended())));
  }
}
