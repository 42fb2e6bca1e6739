package io.countersign.web.internal;

import io.countersign.web.internal.NetworkSource.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.slf4j.LoggerFactory;

/**
 * Handles one HTTP request for a {@link WebListener}. It waits until the {@link ConnectionThrottle}
 * admits the request, calls the service, sends the reply, and then discards what is left of the
 * request's body.
 */
final class Exchange {
  /**
   * How long the rest of a refused body is read. Closing at once would reset the connection, and a
   * client that is still sending would never see the reason.
   */
  private static final Duration LINGER = Duration.ofSeconds(10);

  private final org.eclipse.jetty.server.Request in;
  private final Response out;
  private final Callback done;
  private final WebListener.Service service;
  private final StrictConnection connection;
  private final MeteredSocket socket;
  private final NetworkSource arriving;
  private final Body body;
  private volatile boolean proved;

  Exchange(
      org.eclipse.jetty.server.Request in,
      Response out,
      Callback done,
      WebListener.Service service) {
    this.in = in;
    this.out = out;
    this.done = done;
    this.service = service;
    this.connection = (StrictConnection) in.getConnectionMetaData().getConnection();
    this.socket = connection.socket();
    OptionalLong length =
        in.getHeaders().contains(HttpHeader.TRANSFER_ENCODING)
            ? OptionalLong.empty()
            : OptionalLong.of(Math.max(0, in.getLength()));
    this.arriving =
        new NetworkSource(
            in,
            length.orElse(-1) == 0,
            in.getComponents().getExecutor(),
            socket::progressed,
            this::isListening);
    this.body = new Body(length, arriving);
  }

  private boolean isListening() {
    return connection.getConnector().getServer().isRunning();
  }

  /** A listener that is closing causes failures itself, so it tells the caller to try again. */
  private Reply refusal(int status, String reason) {
    return isListening()
        ? service.refusal(status, reason)
        : service.refusal(HttpStatus.SERVICE_UNAVAILABLE_503, "the server is stopping: try again");
  }

  /** Sends the service's error reply for a request that Jetty could not parse. */
  void reportJettysRefusal() {
    int status = out.getStatus();
    String reason =
        switch (status) {
          case HttpStatus.URI_TOO_LONG_414, HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431 ->
              connection.headLimits();
          default -> Objects.toString(in.getAttribute(ErrorHandler.ERROR_MESSAGE), "");
        };
    Reply refusal = refusal(status, reason);
    connection.afterParsing(() -> ReplySender.send(refusal, in.getMethod(), out, done));
  }

  /** Starts to handle the request, and returns without waiting. */
  void serve() {
    // A route has its own deadlines, so the silence of a long poll must not fail it.
    in.addIdleTimeoutListener(silence -> false);
    Peer peer =
        new Peer(socket.client(), connection.session(), connection.certificates(), this::onProof);
    boolean known = service.isKnown(peer);
    if (known) {
      socket.proved();
      service.ownerOfReservedPlace(peer).ifPresent(socket::reserveFor);
    }
    whenDone(socket.requestArrived(), () -> callService(peer, known));
  }

  private void onProof() {
    proved = true;
    socket.proved();
  }

  /** Passes the request to the service, and sends the reply when it is ready. */
  private void callService(Peer peer, boolean known) {
    socket.answering();
    CompletableFuture<Reply> answer =
        CompletableFuture.completedFuture(peer)
            .thenCompose(this::answer)
            .exceptionally(this::failed);
    whenDone(
        answer,
        () -> {
          Reply reply = answer.join();
          // Without a certificate, only a successful call with credentials protects the connection.
          socket.answered(/* stranger= */ !known && (!proved || reply.isFailure()));
          send(reply);
        });
  }

  private CompletionStage<Reply> answer(Peer peer) {
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    for (HttpField field : in.getHeaders()) {
      headers.add(Map.entry(field.getName(), Objects.toString(field.getValue(), "")));
    }
    Request request;
    try {
      request = Request.of(in.getMethod(), in.getHttpURI().getPathQuery(), headers, body, peer);
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(
          service.refusal(
              HttpStatus.BAD_REQUEST_400, "a percent sign in the URL begins no escape"));
    }
    return service.answer(request);
  }

  private Reply failed(Throwable failure) {
    LoggerFactory.getLogger(WebListener.class).error("a request could not be answered", failure);
    return refusal(HttpStatus.INTERNAL_SERVER_ERROR_500, "see the server's log");
  }

  /**
   * Runs the next step when a stage completes. It uses the listener's threads, so that the actor or
   * log writer that completed the stage does none of this work.
   */
  private void whenDone(CompletableFuture<?> stage, Runnable next) {
    Executor threads = stage.isDone() ? Runnable::run : in.getComponents().getExecutor();
    var _ =
        stage.handleAsync(
            (value, failure) -> {
              try {
                next.run();
              } catch (RuntimeException e) {
                done.failed(e);
              }
              return true;
            },
            threads);
  }

  /** Sends the reply. The connection stays open only if the request's body has a certain end. */
  private void send(Reply reply) {
    State state = arriving.state();
    HttpFields headers = in.getHeaders();
    // A client that waits for "100 Continue" sends no body unless a route asks for it.
    boolean clientStillSends =
        state == State.PARTLY_READ
            || (state == State.UNTOUCHED && !headers.contains(HttpHeader.EXPECT));
    // Only the rest of a body with a stated length is sure to end.
    if (state != State.ENDED && !(clientStillSends && body.length().isPresent())) {
      out.getHeaders().put(HttpFields.CONNECTION_CLOSE);
    }
    Runnable afterSending =
        clientStillSends ? () -> whenDone(body.discard(LINGER), this::finish) : this::finish;
    ReplySender.send(reply, in.getMethod(), out, Callback.from(afterSending, this::abort));
  }

  private void finish() {
    if (arriving.stop() == State.WAITING) {
      done.failed(new EofException("the body did not arrive"));
    } else {
      done.succeeded();
    }
  }

  private void abort(Throwable failure) {
    arriving.stop();
    done.failed(failure);
  }
}
