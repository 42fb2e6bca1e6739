package io.countersign.deploy.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock between processes, held as an operating system file lock and so released
 * however the process ends. The file is never deleted, because that would admit a second holder.
 */
public final class ProcessLock implements AutoCloseable {
  private final FileChannel channel;

  private ProcessLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Takes the lock, or returns empty if it is held, even by this process. */
  public static Optional<ProcessLock> tryAcquire(Path file) throws IOException {
    FileChannel channel = PrivateFiles.lockFile(file);
    boolean locked = false;
    try {
      locked = tryLock(channel) != null;
      return locked ? Optional.of(new ProcessLock(channel)) : Optional.empty();
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  /**
   * Takes the lock, waiting until no other process holds it.
   *
   * @param waiting runs once if the call has to wait
   */
  public static ProcessLock acquire(Path file, Runnable waiting) throws IOException {
    FileChannel channel = PrivateFiles.lockFile(file);
    boolean locked = false;
    try {
      if (tryLock(channel) == null) {
        waiting.run();
        FileLock unused = channel.lock();
      }
      locked = true;
      return new ProcessLock(channel);
    } catch (OverlappingFileLockException e) {
      throw new IOException(file + " is held by this process already", e);
    } finally {
      if (!locked) {
        channel.close();
      }
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
