package io.countersign.deploy.local;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The files through which commands find and stop a node that runs in its supervisor's process. Such
 * a node has no {@code pid} file, because a signal would reach all nodes.
 */
record SharedMark(RingFolder.NodeFolder node) {
  private static final long STOP_SECONDS = 60;
  private static final long POLL_MILLIS = 20;

  /** Returns the shared process, if the node is running in one. */
  Optional<ProcessHandle> process() throws IOException {
    return Files.exists(pidFile())
        ? ProcessId.read(pidFile()).flatMap(ProcessId::alive)
        : Optional.empty();
  }

  /** Marks the node as running in this process. */
  void set() throws IOException {
    PrivateFiles.folder(node.run());
    Files.deleteIfExists(stopFile());
    ProcessId.of(ProcessHandle.current()).write(pidFile());
  }

  void clear() throws IOException {
    Files.deleteIfExists(pidFile());
    Files.deleteIfExists(stopFile());
  }

  boolean isStopRequested() {
    return Files.exists(stopFile());
  }

  /** Asks the supervisor to stop the node, and waits until it has. */
  void stop() throws IOException {
    PrivateFiles.replace(stopFile(), "");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS);
    while (isStopRequested() && process().isPresent()) {
      if (System.nanoTime() > end) {
        throw new IOException(
            node.name() + " does not stop in its shared process: run countersign down");
      }
      try {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while " + node.name() + " was stopping");
      }
    }
  }

  private Path pidFile() {
    return node.run().resolve("shared-pid");
  }

  private Path stopFile() {
    return node.run().resolve("stop");
  }
}
