package io.countersign.client.internal.http;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/**
 * A response body that fails, and closes its connection, if it is too long or too slow. Runs on the
 * HTTP client's thread and never blocks.
 */
public final class BoundedBody implements HttpResponse.BodySubscriber<Octets> {
  private final int most;
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final CompletableFuture<Octets> body;

  /**
   * @param most the limit in bytes
   */
  public BoundedBody(int most, Duration timeout) {
    this.most = most;
    this.body = new CompletableFuture<Octets>().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public CompletionStage<Octets> getBody() {
    return body;
  }

  @Override
  public void onSubscribe(Flow.Subscription subscription) {
    CompletionStage<Octets> _ =
        body.whenComplete((whole, failure) -> {
          if (failure != null) {
            subscription.cancel();
          }
        });
    subscription.request(Long.MAX_VALUE);
  }

  @Override
  public void onNext(List<ByteBuffer> pieces) {
    for (ByteBuffer piece : pieces) {
      byte[] octets = new byte[Math.min(piece.remaining(), most - received.size())];
      piece.get(octets);
      received.writeBytes(octets);
      if (piece.hasRemaining()) {
        onError(new IOException("the answer has more than " + most + " bytes"));
        return;
      }
    }
  }

  @Override
  public void onError(Throwable failure) {
    body.completeExceptionally(failure);
  }

  @Override
  public void onComplete() {
    body.complete(received());
  }

  /** Returns what has arrived so far, also after a failure. */
  Octets received() {
    return Octets.of(received.toByteArray());
  }
}
