package io.countersign.client.internal.formats;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** A file's size and SHA-256, which a second thread finds while a format reads the same file. */
final class FileDigest {
  private static final long WORTH_A_THREAD = 1 << 20;

  /** A stream would keep its last buffer even when closed, for each of a batch's files. */
  private final ReadableByteChannel in;

  private final CompletableFuture<DocumentDigests> result;

  private FileDigest(ReadableByteChannel in, Executor thread) {
    this.in = in;
    this.result = CompletableFuture.supplyAsync(() -> read(Channels.newInputStream(in)), thread);
  }

  static FileDigest start(Path file) throws IOException {
    Executor thread =
        Files.isRegularFile(file) && Files.size(file) < WORTH_A_THREAD
            ? Runnable::run
            : task -> DaemonThreads.start("file-digest", task);
    return new FileDigest(Files.newByteChannel(file), thread);
  }

  /** Ends the thread, if it still reads. */
  void stop() throws IOException {
    in.close();
  }

  private static DocumentDigests read(InputStream in) {
    try (in) {
      DocumentDigests read = DocumentDigests.read(in, List.of("SHA-256"));
      return new DocumentDigests(read.size(), read.digests(), Optional.empty());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  DocumentDigests await() throws IOException {
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException unread) {
        throw Objects.requireNonNull(unread.getCause());
      }
      throw e;
    }
  }
}
