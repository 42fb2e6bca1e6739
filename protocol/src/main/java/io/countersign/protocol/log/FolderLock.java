package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.ChannelScope;
import io.countersign.protocol.internal.io.OpenLockFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An exclusive lock on a directory: an operating-system lock on a small file, released however the
 * process ends. The file holds the process id, for error messages only.
 */
public final class FolderLock implements Closeable {
  private static final int PID_OCTETS = 20;

  private final OpenLockFile lock;

  private FolderLock(OpenLockFile lock) {
    this.lock = lock;
  }

  /**
   * Acquires the lock without waiting.
   *
   * @param file the lock file, created if missing
   * @throws LogInUse if the lock is held, by this process or another; the message names the process
   * @throws IOException if the file is a symbolic link or cannot be opened
   */
  public static FolderLock acquire(Path file) throws IOException {
    String self = Long.toString(ProcessHandle.current().pid());
    OpenLockFile lock =
        OpenLockFile.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)
            .orElseThrow(() -> inUse(file, self));
    boolean locked = false;
    try {
      if (!lock.tryLock()) {
        throw inUse(file, holder(lock.channel()));
      }
      lock.channel().truncate(0);
      lock.channel().write(StandardCharsets.US_ASCII.encode(self + "\n"), 0);
      locked = true;
      ChannelScope.register(lock);
      return new FolderLock(lock);
    } finally {
      if (!locked) {
        lock.close();
      }
    }
  }

  private static LogInUse inUse(Path file, String holder) {
    return new LogInUse(
        file
            + " is held by process "
            + holder
            + ", and two processes must not write one log: stop that process, or use it");
  }

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(PID_OCTETS);
    channel.read(pid, 0);
    String text = StandardCharsets.US_ASCII.decode(pid.flip()).toString().strip();
    return text.matches("[0-9]+") ? text : "(unknown)";
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    lock.close();
  }
}
