package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.ChannelScope;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory: an operating-system lock on a small file, released however the
 * process ends. The file holds the process id, for error messages only.
 */
public final class FolderLock implements Closeable {
  private static final int PID_OCTETS = 20;

  private final FileChannel channel;

  private FolderLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Acquires the lock without waiting.
   *
   * @param file the lock file, created if missing
   * @throws LogInUse if the lock is held, by this process or another; the message names the process
   * @throws IOException if the file is a symbolic link or cannot be opened
   */
  public static FolderLock acquire(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(
            file,
            Set.of(
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS),
            FileAccess.privateFile(file));
    boolean locked = false;
    try {
      if (tryLock(channel) == null) {
        throw new LogInUse(
            file
                + " is held by process "
                + holder(channel)
                + ", and two processes must not write one log: stop that process, or use it");
      }
      channel.truncate(0);
      channel.write(StandardCharsets.US_ASCII.encode(ProcessHandle.current().pid() + "\n"), 0);
      locked = true;
      ChannelScope.register(channel);
      return new FolderLock(channel);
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

  private static String holder(FileChannel channel) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(PID_OCTETS);
    channel.read(pid, 0);
    String text = StandardCharsets.US_ASCII.decode(pid.flip()).toString().strip();
    return text.matches("[0-9]+") ? text : "(unknown)";
  }

  /** Releases the lock. */
  @Override
  public void close() throws IOException {
    channel.close();
  }
}
