package io.countersign.client.internal.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A response body as a stream whose reads time out. Java's own waits for ever if the server stalls.
 * One thread reads it.
 */
public final class StreamedBody extends InputStream
    implements HttpResponse.BodySubscriber<InputStream> {
  /** How many deliveries may wait, so that the network goes on while the reader works. */
  private static final int AHEAD = 64;

  private final Duration silence;
  private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();

  /** An empty list marks the end. */
  private final BlockingQueue<List<ByteBuffer>> arrived = new LinkedBlockingQueue<>();

  private volatile @Nullable Throwable failure;
  private Iterator<ByteBuffer> delivery = Collections.emptyIterator();
  private ByteBuffer current = ByteBuffer.allocate(0);
  private boolean ended;

  /**
   * @param silence how long the server may send nothing
   */
  public StreamedBody(Duration silence) {
    this.silence = silence;
  }

  @Override
  public CompletionStage<InputStream> getBody() {
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription.complete(given);
    given.request(AHEAD);
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    arrived.add(buffers.isEmpty() ? List.of(ByteBuffer.allocate(0)) : buffers);
  }

  @Override
  public void onError(Throwable cause) {
    failure = cause;
    onComplete();
  }

  @Override
  public void onComplete() {
    arrived.add(List.of());
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? Byte.toUnsignedInt(current.get()) : -1;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (length > 0 && !hasMore()) {
      return -1;
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return count;
  }

  private boolean hasMore() throws IOException {
    while (!current.hasRemaining()) {
      if (delivery.hasNext()) {
        current = delivery.next();
      } else if (!ended) {
        awaitDelivery();
      } else if (failure != null) {
        throw new IOException("the answer broke off", failure);
      } else {
        return false;
      }
    }
    return true;
  }

  private void awaitDelivery() throws IOException {
    try {
      List<ByteBuffer> next = arrived.poll(silence.toNanos(), TimeUnit.NANOSECONDS);
      if (next == null) {
        throw new HttpTimeoutException("it has stopped sending");
      }
      ended = next.isEmpty();
      if (!ended) {
        delivery = next.iterator();
        subscription.join().request(1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the download was interrupted");
    }
  }

  @Override
  public void close() {
    var _ = subscription.thenAccept(Flow.Subscription::cancel);
  }
}
