package io.countersign.deploy.local;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A temporary home directory in which a local ring is built before it is moved into place. It holds
 * keys and passphrases, so it is deleted on failure, on a signal or, after SIGKILL, by the next
 * attempt.
 *
 * <p>A lock on the ring's name admits one builder at a time, so any such directory that the holder
 * finds is abandoned.
 */
public final class MakingFolder implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 20;

  private final Path path;
  private final ProcessLock lock;
  private final Consumer<String> progress;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread atExit;

  private MakingFolder(Path path, ProcessLock lock, Consumer<String> progress) {
    this.path = path;
    this.lock = lock;
    this.progress = progress;
    Thread maker = Thread.currentThread();
    this.atExit = new Thread(() -> endWithProcess(maker), "delete-making");
  }

  /**
   * Creates the directory, first waiting for any other process that is building the same ring.
   *
   * @throws FileAlreadyExistsException if the ring or a ceremony for it exists
   */
  public static MakingFolder begin(RingFolder target, Consumer<String> progress)
      throws IOException {
    requireAbsent(target);
    String ring = target.path().getFileName().toString();
    Path rings = PrivateFiles.folder(target.path().resolveSibling(""));
    ProcessLock lock =
        ProcessLock.acquire(
            rings.resolve("." + ring + ".lock"),
            () -> progress.accept("another process is creating ring " + ring + ": waiting for it"));
    boolean begun = false;
    try {
      String prefix = "." + ring + ".making-";
      sweep(rings, prefix);
      requireAbsent(target);
      MakingFolder made = new MakingFolder(PrivateFiles.temporary(rings, prefix), lock, progress);
      Runtime.getRuntime().addShutdownHook(made.atExit);
      begun = true;
      return made;
    } finally {
      if (!begun) {
        lock.close();
      }
    }
  }

  private static void requireAbsent(RingFolder target) throws FileAlreadyExistsException {
    if (Files.exists(target.path())) {
      throw new FileAlreadyExistsException(
          target.path().toString(), null, "a ring of this name exists: choose another name");
    }
    if (Files.exists(target.ceremony())) {
      throw new FileAlreadyExistsException(
          target.ceremony().toString(),
          null,
          "a ceremony is creating the ring of this name: finish it, or run countersign ring ceremony"
              + " abort");
    }
  }

  private static void sweep(Path rings, String prefix) throws IOException {
    try (DirectoryStream<Path> left = Files.newDirectoryStream(rings, prefix + "*")) {
      for (Path folder : left) {
        PrivateFiles.deleteTree(folder);
      }
    }
  }

  /** Returns the directory that stands in for {@code COUNTERSIGN_HOME} during the build. */
  public Path home() {
    return path;
  }

  /** Moves the finished ring into place atomically. */
  public void become(RingFolder target) throws IOException {
    String ring = String.valueOf(target.path().getFileName());
    PrivateFiles.move(RingFolder.of(path, ring).path(), target.path());
  }

  /** Deletes whatever was not moved into place. */
  @Override
  public void close() throws IOException {
    try {
      PrivateFiles.deleteTree(path);
    } finally {
      lock.close();
      closed.countDown();
      forgetExit();
    }
  }

  private void forgetExit() {
    try {
      Runtime.getRuntime().removeShutdownHook(atExit);
    } catch (IllegalStateException e) {
      // The JVM is shutting down, and the hook has seen that this is closed.
    }
  }

  /**
   * Shutdown hook: interrupts the building thread, waits for it, and deletes the directory. A
   * signal runs no finally block.
   */
  private void endWithProcess(Thread maker) {
    maker.interrupt();
    try {
      var _ = closed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      PrivateFiles.deleteTree(path);
    } catch (IOException | InterruptedException e) {
      progress.accept("delete " + path + " by hand, it holds private keys: " + Causes.of(e));
    }
  }
}
