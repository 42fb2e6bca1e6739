package io.countersign.protocol.internal.io;

import java.io.IOException;
import java.nio.channels.Channel;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A file for an operating-system lock, which this process has open at most once. POSIX releases a
 * process's lock when it closes any descriptor of the file, so a second attempt in the same process
 * must be refused without opening it. Thread-safe.
 */
public final class OpenLockFile implements Channel {
  /** The open files by their identity, which is the same under every name of a file. */
  private static final Map<Object, OpenLockFile> OPEN = new HashMap<>();

  private final Object identity;
  private final FileChannel channel;

  private OpenLockFile(Object identity, FileChannel channel) {
    this.identity = identity;
    this.channel = channel;
  }

  /**
   * Opens the file for writing without locking it, and creates it if it is missing.
   *
   * @return empty if this process has it open already
   */
  public static Optional<OpenLockFile> open(Path file, OpenOption... further) throws IOException {
    Set<OpenOption> options = new HashSet<>(List.of(further));
    options.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    synchronized (OPEN) {
      if (isOpenAlready(file)) {
        return Optional.empty();
      }
      FileChannel channel = FileChannel.open(file, options, FileAccess.privateFile(file));
      try {
        OpenLockFile opened = new OpenLockFile(identity(file), channel);
        OPEN.put(opened.identity, opened);
        return Optional.of(opened);
      } catch (IOException e) {
        channel.close();
        throw e;
      }
    }
  }

  private static boolean isOpenAlready(Path file) throws IOException {
    try {
      return OPEN.containsKey(identity(file));
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Returns the device and inode, or the real path on Windows, where Java has no such key. */
  private static Object identity(Path file) throws IOException {
    Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    return key == null ? file.toRealPath() : key;
  }

  /** Takes the lock unless it is held, and returns true if it did. */
  public boolean tryLock() throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // A copy of this class in another class loader holds it.
    }
  }

  /** Returns the channel, which only {@link #close} may close. */
  public FileChannel channel() {
    return channel;
  }

  @Override
  public boolean isOpen() {
    return channel.isOpen();
  }

  /** Releases the lock, if it was taken. */
  @Override
  public void close() throws IOException {
    synchronized (OPEN) {
      OPEN.remove(identity, this);
      channel.close();
    }
  }
}
