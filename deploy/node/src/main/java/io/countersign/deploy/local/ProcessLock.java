package io.countersign.deploy.local;

import io.countersign.protocol.internal.io.OpenLockFile;
import java.io.IOException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * An exclusive lock between processes, held as an operating system file lock and so released
 * however the process ends. The file is never deleted, because that would admit a second holder.
 */
public final class ProcessLock implements AutoCloseable {
  private final OpenLockFile lock;

  private ProcessLock(OpenLockFile lock) {
    this.lock = lock;
  }

  /** Takes the lock, or returns empty if it is held, even by this process. */
  public static Optional<ProcessLock> tryAcquire(Path file) throws IOException {
    Optional<OpenLockFile> lock = OpenLockFile.open(file);
    boolean locked = false;
    try {
      locked = lock.isPresent() && lock.get().tryLock();
      return locked ? lock.map(ProcessLock::new) : Optional.empty();
    } finally {
      if (!locked && lock.isPresent()) {
        lock.get().close();
      }
    }
  }

  /**
   * Takes the lock, waiting until no other process holds it.
   *
   * @param waiting runs once if the call has to wait
   */
  public static ProcessLock acquire(Path file, Runnable waiting) throws IOException {
    String heldHere = file + " is held by this process already";
    OpenLockFile lock = OpenLockFile.open(file).orElseThrow(() -> new IOException(heldHere));
    boolean locked = false;
    try {
      if (!lock.tryLock()) {
        waiting.run();
        var _ = lock.channel().lock();
      }
      locked = true;
      return new ProcessLock(lock);
    } catch (OverlappingFileLockException e) {
      throw new IOException(heldHere, e);
    } finally {
      if (!locked) {
        lock.close();
      }
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
