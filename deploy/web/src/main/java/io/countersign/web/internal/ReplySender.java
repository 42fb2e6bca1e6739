package io.countersign.web.internal;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.IteratingNestedCallback;

/** Writes a {@link Reply} piece by piece, and asks for a piece only when the last is written. */
final class ReplySender extends IteratingNestedCallback {
  private final BodySource pieces;
  private final Response out;

  /** The bytes that are left, so that the last piece can end the reply without a further write. */
  private long bytesLeft;

  private long piecesRequested;
  private boolean ended;

  private ReplySender(Body body, Response out, Callback done) {
    super(done);
    this.pieces = body.source();
    this.out = out;
    this.bytesLeft = body.length().orElse(Long.MAX_VALUE);
  }

  /**
   * Starts to send a reply's status, headers and body. A HEAD request gets no body.
   *
   * @param method the request's HTTP method
   * @param done is completed after the reply's body is closed
   */
  static void send(Reply reply, String method, Response out, Callback done) {
    Body body = reply.content();
    Callback closing = Callback.from(body.source()::close, done);
    out.setStatus(reply.status());
    reply.headers().forEach(header -> out.getHeaders().add(header.getKey(), header.getValue()));
    boolean hasBody = !HttpStatus.hasNoBody(reply.status());
    if (hasBody) {
      body.length().ifPresent(length -> out.getHeaders().put(HttpHeader.CONTENT_LENGTH, length));
    }
    if (hasBody && !reply.type().isEmpty()) {
      out.getHeaders().put(HttpHeader.CONTENT_TYPE, reply.type());
    }
    if (hasBody && !method.equals("HEAD")) {
      new ReplySender(body, out, closing).iterate();
    } else {
      out.write(/* last= */ true, BufferUtil.EMPTY_BUFFER, closing);
    }
  }

  @Override
  protected Action process() {
    if (ended) {
      return Action.SUCCEEDED;
    }
    Executor threads =
        ++piecesRequested % BodySource.MAX_IN_A_ROW == 0
            ? out.getRequest().getComponents().getExecutor()
            : Runnable::run;
    var _ =
        CompletableFuture.completedFuture(pieces)
            .thenComposeAsync(BodySource::next, threads)
            .thenAccept(this::write)
            .whenComplete((written, failure) -> {
              if (failure != null) {
                failed(failure);
              }
            });
    return Action.SCHEDULED;
  }

  private void write(Optional<ByteBuffer> piece) {
    ByteBuffer bytes = piece.orElse(BufferUtil.EMPTY_BUFFER);
    bytesLeft -= bytes.remaining();
    ended = piece.isEmpty() || bytesLeft == 0;
    out.write(ended, bytes, this);
  }
}
