package io.countersign.web.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Memory budget for large responses, so that a client that opens many connections and reads nothing
 * cannot exhaust the heap. Thread-safe.
 */
public final class ResponseBudget {
  /** Responses up to this size fit into socket buffers and are not counted. */
  private static final long SHORT_BYTES = 16 * 1024;

  private static final long MAX_BYTES = 32L * 1024 * 1024;

  /** Limit per caller, which leaves a quarter of the budget for others. */
  private static final long MAX_PER_CALLER = MAX_BYTES / 4 * 3;

  /** Time allowed to read a response: 17 KiB per second for 1 MiB. */
  private static final Duration READ_TIMEOUT = Duration.ofMinutes(1);

  private final Supplier<RuntimeException> busy;
  private final Map<String, Long> byCaller = new HashMap<>();
  private long inFlight;

  /**
   * @param busy makes the exception that refuses a response
   */
  public ResponseBudget(Supplier<RuntimeException> busy) {
    this.busy = busy;
  }

  /**
   * Charges a response to the budget until it is written, its connection closes or its time is up.
   *
   * @param caller the authenticated requester, or an address
   */
  public Reply bounded(Reply response, String caller) {
    int length = response.body().length();
    if (length <= SHORT_BYTES) {
      return response;
    }
    begin(caller, length);
    Charged pieces = new Charged(response.body());
    var _ =
        pieces
            .closed
            .completeOnTimeout(true, READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .thenRun(() -> {
              pieces.unread = null;
              end(caller, length);
            });
    return response.streaming(new Body(OptionalLong.of(length), pieces));
  }

  /** Gives out copies, so that the piece that waits for a slow reader does not retain the body. */
  private static final class Charged implements BodySource {
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile @Nullable BodySource unread;

    Charged(Octets body) {
      unread = BodySource.of(body.asBuffer());
    }

    @Override
    public CompletableFuture<Optional<ByteBuffer>> next() {
      BodySource rest = unread;
      return rest == null
          ? CompletableFuture.failedFuture(
              new TimeoutException("the response was not read in time"))
          : rest.next().thenApply(piece -> piece.map(Charged::copy));
    }

    private static ByteBuffer copy(ByteBuffer piece) {
      return ByteBuffer.allocate(piece.remaining()).put(piece).flip();
    }

    @Override
    public void close() {
      closed.complete(true);
    }
  }

  private synchronized void begin(String caller, long bytes) {
    long own = byCaller.getOrDefault(caller, 0L);
    if (inFlight + bytes > MAX_BYTES && inFlight > 0 || own + bytes > MAX_PER_CALLER && own > 0) {
      throw busy.get();
    }
    inFlight += bytes;
    byCaller.put(caller, own + bytes);
  }

  private synchronized void end(String caller, long bytes) {
    inFlight -= bytes;
    byCaller.computeIfPresent(caller, (name, own) -> own > bytes ? (Long) (own - bytes) : null);
  }
}
