package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.request.ReleaseView;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the batches of a release for an approver of any of them. A release is a set of files that
 * are approved together, with one batch request for each key. Its id is a hash over all batches, so
 * an approver needs the signed requests for other keys too. The batches' lists of files are not
 * needed for that check, and are not returned.
 */
record ReleaseLookup(Asker asker) {
  /**
   * The most claims returned for one release. A claim is a request whose name says that it belongs
   * to the release; the approver verifies that. The oldest are kept, so that later requests cannot
   * displace the release's own batches.
   */
  private static final int MOST_CLAIMS = 2 * ReleasePart.MAX_PARTS;

  /**
   * Returns the signed requests of a batch's release, and of the release that it follows if the
   * caller may see that one.
   *
   * @param id the id of a batch, or a unique prefix
   * @param inbox the requests that the caller may see
   */
  CompletionStage<ReleaseView> find(String id, List<RequestView> inbox) {
    return asker
        .ask((ActorRef<CoordinatorCommand.RequestList> to) -> new CoordinatorCommand.ListAll(to))
        .thenCompose(all -> among(all.requests(), id, inbox));
  }

  private CompletionStage<ReleaseView> among(
      List<RequestView> all, String id, List<RequestView> inbox) {
    Set<List<String>> visible =
        inbox.stream().flatMap(view -> release(view).stream()).collect(Collectors.toSet());
    List<RequestView> named =
        all.stream()
            .filter(view ->
                view.id().startsWith(id) && release(view).filter(visible::contains).isPresent())
            .toList();
    if (named.size() != 1) {
      throw Problem.notFound("no release of yours has this request");
    }
    String requester = named.get(0).requester();
    ReleasePart part = claim(named.get(0)).orElseThrow();
    List<String> previous = List.of(requester, part.after());
    return signed(all, List.of(requester, part.release()))
        .thenCombine(
            signed(visible.contains(previous) ? all : List.of(), previous), ReleaseView::new);
  }

  private CompletionStage<List<String>> signed(List<RequestView> views, List<String> release) {
    List<RequestView> claims =
        views.stream()
            .filter(view -> release(view).filter(release::equals).isPresent())
            .sorted(Comparator.comparingLong(RequestView::accepted))
            .limit(MOST_CLAIMS)
            .toList();
    CompletionStage<Stream<String>> texts = CompletableFuture.completedFuture(Stream.empty());
    for (RequestView view : claims) {
      texts = texts.thenCombine(text(view), Stream::concat);
    }
    return texts.thenApply(Stream::toList);
  }

  private CompletionStage<Stream<String>> text(RequestView view) {
    return asker
        .ask((ActorRef<CoordinatorCommand.Reply> to) ->
            new CoordinatorCommand.Show(
                Octets.ofHex(view.id()), view.requester(), Duration.ZERO, to))
        .thenApply(reply ->
            reply instanceof CoordinatorCommand.Found found
                    && ReleasePart.of(found.request().request()).isPresent()
                ? Stream.of(found.request().jws().text())
                : Stream.empty());
  }

  /** Returns the requester and the id of the release that a request's name claims. */
  private static Optional<List<String>> release(RequestView view) {
    return claim(view).map(part -> List.of(view.requester(), part.release()));
  }

  private static Optional<ReleasePart> claim(RequestView view) {
    return ReleasePart.of(Batch.PURPOSE, view.name());
  }
}
