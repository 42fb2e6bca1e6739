package io.countersign.coordinator.http.internal.routes;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.countersign.coordinator.RequestView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The body of {@code POST /v1/requests/range}: entries of a batch that share one call. Each is
 * checked, stored and answered as if it had come alone.
 */
record RangeBody(@JsonDeserialize(as = Bounded.class) List<SubmitBody> entries) {
  static final int MAX_ENTRIES = 128;

  /** The response: for each entry in order, a {@link RequestView} or a {@link Problem.Document}. */
  record Results(List<Object> entries) {}

  /** A list that enforces its limits during parsing. */
  static final class Bounded extends ArrayList<SubmitBody> {
    private static final long serialVersionUID = 1L;

    @Override
    public boolean add(SubmitBody entry) {
      if (size() >= MAX_ENTRIES) {
        throw new IllegalArgumentException("a range has at most " + MAX_ENTRIES + " entries");
      }
      if (entry == null || entry.slot().isEmpty() || !entry.approvals().isEmpty()) {
        throw new IllegalArgumentException("each entry of a range needs a slot, and no approvals");
      }
      return super.add(entry);
    }
  }

  /** Submits all entries at once. One entry's problem is reported, and does not stop the others. */
  CompletionStage<Results> submit(
      Function<SubmitBody, CompletionStage<RequestView>> submit, Consumer<Problem> report) {
    List<CompletableFuture<Object>> results =
        entries.stream()
            .map(entry ->
                CompletableFuture.completedFuture(entry)
                    .thenCompose(submit)
                    .<Object>thenApply(view -> view)
                    .exceptionallyCompose(failure -> described(failure, report)))
            .toList();
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> new Results(results.stream().map(CompletableFuture::join).toList()));
  }

  private static CompletionStage<Object> described(Throwable failure, Consumer<Problem> report) {
    if (failure.getCause() instanceof Problem problem) {
      report.accept(problem);
      return CompletableFuture.completedFuture(problem.document());
    }
    return CompletableFuture.failedFuture(failure);
  }
}
