package io.countersign.client.internal.formats;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Syncs a large result on a second thread while it is verified, so that publishing it is quick. */
final class EarlySync implements AutoCloseable {
  private static final long WORTH_A_THREAD = 16 << 20;

  private final CompletableFuture<?> done;

  EarlySync(Path file) throws IOException {
    done =
        Files.size(file) < WORTH_A_THREAD
            ? CompletableFuture.completedFuture(file)
            : CompletableFuture.runAsync(() -> sync(file));
  }

  private static void sync(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits, and passes a failure on: Linux would not report it to a later sync again. */
  @Override
  public void close() throws IOException {
    try {
      done.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException unwritten) {
        throw Objects.requireNonNull(unwritten.getCause());
      }
      throw e;
    }
  }
}
