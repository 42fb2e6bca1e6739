package io.countersign.web.internal;

import io.countersign.web.internal.BodyException.Reason;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * The pieces of a request's body, as Jetty reads them from the network. Thread-safe, because a
 * deadline may end the exchange while another thread reads.
 */
final class NetworkSource implements BodySource {
  /** How far the body has been read. */
  enum State {
    UNTOUCHED,
    /** A route has read a part, and asks for no more. */
    PARTLY_READ,
    /** A piece was asked for, and has not come. */
    WAITING,
    ENDED,
    /** It failed, or the exchange is over. */
    CLOSED
  }

  private final Content.Source source;
  private final Runnable onProgress;
  private final Executor threads;
  private final BooleanSupplier listening;
  private State state;
  private long piecesRequested;

  /**
   * Creates the source of one request's body.
   *
   * @param onProgress runs after each piece
   * @param listening false once the listener is closing
   */
  NetworkSource(
      Content.Source source,
      boolean empty,
      Executor threads,
      Runnable onProgress,
      BooleanSupplier listening) {
    this.listening = listening;
    this.threads = threads;
    this.source = source;
    this.onProgress = onProgress;
    this.state = empty ? State.ENDED : State.UNTOUCHED;
  }

  synchronized State state() {
    return state;
  }

  @Override
  public CompletableFuture<Optional<ByteBuffer>> next() {
    CompletableFuture<Optional<ByteBuffer>> piece = new CompletableFuture<>();
    if (++piecesRequested % MAX_IN_A_ROW == 0) {
      threads.execute(() -> deliver(piece));
    } else {
      deliver(piece);
    }
    return piece;
  }

  /** Completes the piece outside the lock, because that runs its reader's code. */
  private void deliver(CompletableFuture<Optional<ByteBuffer>> piece) {
    try {
      ByteBuffer bytes = readOrAwait(() -> deliver(piece));
      if (bytes != null) {
        piece.complete(Optional.of(bytes).filter(ByteBuffer::hasRemaining));
      }
    } catch (BodyException e) {
      piece.completeExceptionally(e);
    }
  }

  /**
   * Returns a copy of what has arrived, which is empty at the end; or null after asking for more.
   */
  private synchronized @Nullable ByteBuffer readOrAwait(Runnable onArrival) throws BodyException {
    while (state != State.ENDED) {
      if (state == State.CLOSED) {
        throw new BodyException(Reason.CUT_OFF);
      }
      Content.Chunk chunk = source.read();
      if (chunk == null) {
        state = State.WAITING;
        source.demand(onArrival);
        return null;
      }
      if (Content.Chunk.isFailure(chunk)) {
        state = State.CLOSED;
        throw new BodyException(reasonFor(chunk.getFailure()));
      }
      ByteBuffer bytes = ByteBuffer.wrap(BufferUtil.toArray(chunk.getByteBuffer()));
      chunk.release();
      state = chunk.isLast() ? State.ENDED : State.PARTLY_READ;
      if (bytes.hasRemaining()) {
        onProgress.run();
        return bytes;
      }
    }
    return BufferUtil.EMPTY_BUFFER;
  }

  /** Blames the caller only if Jetty's parser did, and not while the listener ends connections. */
  private Reason reasonFor(Throwable failure) {
    if (!listening.getAsBoolean()) {
      return Reason.CUT_OFF;
    }
    return switch (failure) {
      case TimeoutException _ -> Reason.TOO_SLOW;
      case HttpException _ -> Reason.BROKEN;
      default -> Reason.CUT_OFF;
    };
  }

  /** Ends all reading, and returns the state before. */
  synchronized State stop() {
    State before = state;
    state = State.CLOSED;
    return before;
  }
}
