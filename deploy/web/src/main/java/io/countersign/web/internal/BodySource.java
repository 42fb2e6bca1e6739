package io.countersign.web.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The bytes of a {@link Body}, which come piece by piece. One reader asks for them, and for one
 * piece at a time.
 */
@FunctionalInterface
public interface BodySource {
  /**
   * The maximum size of a piece. Larger writes would make the JDK keep a native buffer of their
   * size for each thread.
   */
  int MAX_BYTES = 32 * 1024;

  /**
   * The most pieces that a listener's thread moves for one connection before it lets others go
   * first. A fast peer could otherwise keep the thread for as long as it likes.
   */
  int MAX_IN_A_ROW = 32;

  /** Returns the next piece, or empty after the last. */
  CompletableFuture<Optional<ByteBuffer>> next();

  /** Frees what the pieces are made from. It may be called twice, or before the last piece. */
  default void close() {}

  /** Returns views of a buffer's parts. */
  static BodySource of(ByteBuffer whole) {
    return () -> {
      ByteBuffer piece = whole.slice(whole.position(), Math.min(whole.remaining(), MAX_BYTES));
      whole.position(whole.position() + piece.remaining());
      return CompletableFuture.completedFuture(Optional.of(piece).filter(ByteBuffer::hasRemaining));
    };
  }

  /**
   * Returns the bytes of a local file's stream, which are read on the asking thread.
   *
   * @param afterClosing runs after the stream is closed
   */
  static BodySource of(InputStream in, Runnable afterClosing) {
    return new BodySource() {
      @Override
      public CompletableFuture<Optional<ByteBuffer>> next() {
        try {
          return CompletableFuture.completedFuture(
              Optional.of(ByteBuffer.wrap(in.readNBytes(MAX_BYTES)))
                  .filter(ByteBuffer::hasRemaining));
        } catch (IOException e) {
          return CompletableFuture.failedFuture(e);
        }
      }

      @Override
      public void close() {
        try {
          in.close();
        } catch (IOException ignored) {
          // Nothing was written to it, so nothing is lost.
        }
        afterClosing.run();
      }
    };
  }
}
