package io.countersign.web.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.BodyException.Reason;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The body of a request or of a streamed reply. It can be read once. A request's body stays in the
 * network until a route reads it, so the route can check its caller first.
 *
 * @param length empty if the body is sent in chunks
 */
public record Body(OptionalLong length, BodySource source) {
  public static Body of(Octets bytes) {
    return new Body(OptionalLong.of(bytes.length()), BodySource.of(bytes.asBuffer()));
  }

  public boolean isEmpty() {
    return length.orElse(-1) == 0;
  }

  /**
   * Collects the whole body without blocking. To stop early, complete the result.
   *
   * @return a future that is already done if the body has arrived, and that fails with {@link
   *     BodyException}
   */
  public CompletableFuture<byte[]> read(long maxBytes, Duration time) {
    return new Reading(source, maxBytes, /* collects= */ true).start(time);
  }

  /** Reads the rest of the body and drops it. The result fails as that of {@link #read} does. */
  CompletableFuture<?> discard(Duration time) {
    return new Reading(source, Long.MAX_VALUE, /* collects= */ false).start(time);
  }

  /**
   * Returns a blocking stream of the body, which throws {@link BodyException}.
   *
   * @param silence the longest wait for a piece
   */
  public InputStream stream(Duration silence) {
    return new Blocking(source, silence);
  }

  private static BodyException asBodyException(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof BodyException known ? known : new BodyException(Reason.CUT_OFF);
  }

  /** Takes pieces until the last. Memory grows as they arrive, and not by the declared length. */
  private static final class Reading {
    private final BodySource pieces;
    private final boolean collects;
    private final ByteArrayOutputStream collected = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private long bytesLeft;
    private long deadline;

    Reading(BodySource pieces, long maxBytes, boolean collects) {
      this.pieces = pieces;
      this.bytesLeft = maxBytes;
      this.collects = collects;
    }

    CompletableFuture<byte[]> start(Duration time) {
      deadline = System.nanoTime() + time.toNanos();
      takeArrived();
      if (!result.isDone()) {
        // The copy completes with the result, which cancels its timer.
        var _ =
            result
                .copy()
                .orTimeout(time.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((bytes, late) -> {
                  if (!result.isDone()) {
                    result.completeExceptionally(new BodyException(Reason.TOO_SLOW));
                  }
                });
      }
      return result;
    }

    /**
     * Takes all pieces that have arrived. It loops, because nested callbacks could overflow the
     * stack.
     */
    private void takeArrived() {
      while (!result.isDone()) {
        CompletableFuture<?> taken = pieces.next().thenAccept(this::take).exceptionally(this::fail);
        if (!taken.isDone()) {
          var _ = taken.thenRun(this::takeArrived);
          return;
        }
      }
    }

    private void take(Optional<ByteBuffer> piece) {
      bytesLeft -= piece.map(ByteBuffer::remaining).orElse(0);
      if (piece.isEmpty()) {
        result.complete(collected.toByteArray());
      } else if (bytesLeft < 0) {
        result.completeExceptionally(new BodyException(Reason.TOO_LARGE));
      } else if (System.nanoTime() - deadline > 0) {
        result.completeExceptionally(new BodyException(Reason.TOO_SLOW));
      } else if (collects) {
        byte[] bytes = new byte[piece.get().remaining()];
        piece.get().get(bytes);
        collected.writeBytes(bytes);
      }
    }

    private @Nullable Void fail(Throwable failure) {
      result.completeExceptionally(asBodyException(failure));
      return null;
    }
  }

  /** Waits for each piece on the reading thread. */
  private static final class Blocking extends InputStream {
    private final BodySource pieces;
    private final Duration silence;
    private Optional<ByteBuffer> piece = Optional.of(ByteBuffer.allocate(0));
    private @Nullable BodyException failure;

    Blocking(BodySource pieces, Duration silence) {
      this.pieces = pieces;
      this.silence = silence;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int from, int wanted) throws IOException {
      while (wanted > 0 && piece.isPresent() && !piece.get().hasRemaining()) {
        piece = awaitPiece();
      }
      if (piece.isEmpty()) {
        return -1;
      }
      int count = Math.min(wanted, piece.get().remaining());
      piece.get().get(into, from, count);
      return count;
    }

    /**
     * Waits for the next piece. A failure is final, because the piece that was asked for may still
     * come.
     */
    private Optional<ByteBuffer> awaitPiece() throws BodyException {
      if (failure == null) {
        try {
          return pieces.next().get(silence.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          failure = new BodyException(Reason.TOO_SLOW);
        } catch (ExecutionException e) {
          failure = asBodyException(e.getCause());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          failure = new BodyException(Reason.CUT_OFF);
        }
      }
      throw failure;
    }
  }
}
