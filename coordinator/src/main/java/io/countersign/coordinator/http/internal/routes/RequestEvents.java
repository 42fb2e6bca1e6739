package io.countersign.coordinator.http.internal.routes;

import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.BodySource;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Streams each change of a signing request to an API client as a server-sent event, until the
 * request ends. It polls the request once a second.
 */
final class RequestEvents implements BodySource {
  private static final Executor AFTER_A_SECOND =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  /** A comment follows this many polls without a change, to keep the connection open. */
  private static final int POLLS_PER_KEEP_ALIVE = 15;

  /** The id of the event with a request's final state; the others have none. */
  private static final String LAST_EVENT = "end";

  private final Supplier<CompletionStage<CoordinatorCommand.Found>> poll;
  private Optional<RequestView> sent = Optional.empty();

  private RequestEvents(Supplier<CompletionStage<CoordinatorCommand.Found>> poll) {
    this.poll = poll;
  }

  /**
   * Returns the reply that streams a request's events, or 204 if the client already has the last
   * one.
   */
  static Reply stream(
      Request request, CoordinatorCommand.Found now, RequestLookup lookup, String requester) {
    // An EventSource reconnects whenever a stream ends, until it is answered with 204.
    if (now.view().over() && request.header("Last-Event-ID").equals(Optional.of(LAST_EVENT))) {
      return new Reply(204, "", Octets.EMPTY);
    }
    Octets id = now.request().id();
    var events = new RequestEvents(() -> lookup.found(id, requester, Duration.ZERO));
    return new Reply(200, "text/event-stream", Octets.EMPTY)
        .streaming(new Body(OptionalLong.empty(), events));
  }

  @Override
  public CompletableFuture<Optional<ByteBuffer>> next() {
    if (sent.filter(RequestView::over).isPresent()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return nextText(POLLS_PER_KEEP_ALIVE)
        .thenApply(text -> Optional.of(StandardCharsets.UTF_8.encode(text)));
  }

  /**
   * Polls until the request changes, and returns that event, or a keep-alive comment after the last
   * poll.
   */
  private CompletableFuture<String> nextText(int pollsLeft) {
    if (pollsLeft == 0) {
      return CompletableFuture.completedFuture(":\n\n");
    }
    return CompletableFuture.supplyAsync(poll, sent.isEmpty() ? Runnable::run : AFTER_A_SECOND)
        .thenCompose(found -> found)
        .thenCompose(found ->
            sent.equals(Optional.of(found.view()))
                ? nextText(pollsLeft - 1)
                : CompletableFuture.completedFuture(event(found.view())));
  }

  private String event(RequestView view) {
    sent = Optional.of(view);
    String json = new String(Json.write(view), StandardCharsets.UTF_8);
    String id = view.over() ? "id: " + LAST_EVENT + "\n" : "";
    return "event: request\ndata: " + json + "\n" + id + "\n";
  }
}
