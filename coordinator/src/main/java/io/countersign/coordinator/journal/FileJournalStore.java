package io.countersign.coordinator.journal;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.internal.io.FreeSpace;
import io.countersign.protocol.log.FolderLock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Journal storage in the file {@code events.journal}, in a locked directory that only its owner can
 * access.
 */
public final class FileJournalStore implements JournalStore {
  /** Name of the journal file. */
  public static final String NAME = "events.journal";

  private static final String SUCCESSOR = NAME + ".next";
  private static final String ARCHIVE = "archive-";

  /** Disk space kept free for logs and the live journal during compaction. */
  static final long RESERVE_BYTES = 256L << 20;

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path folder;
  private final Path file;
  private final FolderLock lock;
  private FileChannel tail;
  private long length;

  /** True if the journal file was replaced and the directory has not been synced since. */
  private boolean renamed;

  private FileJournalStore(Path folder, FolderLock lock, FileChannel tail) {
    this.folder = folder;
    this.file = folder.resolve(NAME);
    this.lock = lock;
    this.tail = tail;
  }

  /**
   * Opens and locks a directory, creating it and the file if needed.
   *
   * @throws io.countersign.protocol.log.LogInUse if another process has it
   * @throws JournalDamaged if the directory or the file is a link
   * @throws IOException if they cannot be opened
   */
  public static FileJournalStore open(Path folder) throws IOException {
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectory(folder, FileAccess.privateDirectory(folder));
      DurableFiles.syncParent(folder);
    }
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      throw new JournalDamaged(
          folder.toString(),
          0,
          "is not a folder but a link or a file",
          "Put the folder itself there");
    }
    Path file = folder.resolve(NAME);
    if (Files.isSymbolicLink(file)) {
      throw new JournalDamaged(file.toString(), 0, "is a link", "Put the file itself there");
    }
    FolderLock lock = FolderLock.acquire(folder.resolve("journal.lock"));
    boolean opened = false;
    try {
      clear(folder, file);
      FileChannel tail =
          FileChannel.open(
              file,
              Set.of(
                  StandardOpenOption.CREATE,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  LinkOption.NOFOLLOW_LINKS),
              FileAccess.privateFile(file));
      opened = true;
      return new FileJournalStore(folder, lock, tail);
    } finally {
      if (!opened) {
        lock.close();
      }
    }
  }

  /** Deletes the leftovers of an interrupted compaction. */
  private static void clear(Path folder, Path file) throws IOException {
    Files.deleteIfExists(folder.resolve(SUCCESSOR));
    try (DirectoryStream<Path> archives = Files.newDirectoryStream(folder, ARCHIVE + "*")) {
      for (Path archive : archives) {
        deleteIfLive(archive, file);
      }
    }
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public Optional<Path> folder() {
    return Optional.of(folder);
  }

  @Override
  public SeekableByteChannel read() throws IOException {
    return FileChannel.open(file, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
  }

  @Override
  public void resume(long settled, long end) throws IOException {
    ByteBuffer again = ByteBuffer.allocate(Math.toIntExact(end - settled));
    for (int n = 0; n >= 0 && again.hasRemaining(); ) {
      n = tail.read(again, settled + again.position());
    }
    if (again.hasRemaining() || tail.size() != end) {
      throw new JournalDamaged(name(), settled, "the file changed while it was opened");
    }
    writeAt(tail, again.flip(), settled);
    tail.force(true);
    DurableFiles.syncDirectory(folder);
    length = end;
  }

  @Override
  public String setAside(long cut, Instant now) throws IOException {
    Path copy = freeName("torn-" + TIME.format(now), ".bin");
    try (FileChannel to =
        FileChannel.open(
            copy,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            FileAccess.privateFile(copy))) {
      for (long at = cut; at < tail.size(); ) {
        at += tail.transferTo(at, tail.size() - at, to);
      }
      to.force(true);
    }
    DurableFiles.syncDirectory(folder);
    rewind(cut);
    return copy.toString();
  }

  private Path freeName(String stem, String end) {
    Path name = folder.resolve(stem + end);
    for (int again = 1; Files.exists(name, LinkOption.NOFOLLOW_LINKS); again++) {
      name = folder.resolve(stem + "-" + again + end);
    }
    return name;
  }

  @Override
  public void write(byte[] octets) throws IOException {
    writeAt(tail, ByteBuffer.wrap(octets), length);
    length += octets.length;
  }

  @Override
  public void sync() throws IOException {
    if (renamed) {
      DurableFiles.syncDirectory(folder);
      renamed = false;
    }
    tail.force(false);
  }

  @Override
  public Optional<Successor> successor() throws IOException {
    Path next = folder.resolve(SUCCESSOR);
    Files.deleteIfExists(next);
    long free = FreeSpace.of(folder);
    if (free - RESERVE_BYTES < length) {
      throw new IOException(
          "a copy may need " + (length + RESERVE_BYTES) + " bytes, and " + free + " are free");
    }
    return Optional.of(
        new Next(
            next,
            FileChannel.open(
                next,
                Set.of(
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE),
                FileAccess.privateFile(next))));
  }

  private final class Next implements Successor {
    private final Path path;
    private final FileChannel to;
    private long end;

    /** The channel to close: the new file's, or the old file's once it has been replaced. */
    private FileChannel idle;

    private Next(Path path, FileChannel to) {
      this.path = path;
      this.to = to;
      this.idle = to;
    }

    @Override
    public void write(byte[] octets) throws IOException {
      writeAt(to, ByteBuffer.wrap(octets), end);
      end += octets.length;
    }

    @Override
    public void sync() throws IOException {
      to.force(true);
    }

    @Override
    public void takeOver() throws IOException {
      Files.move(path, file, StandardCopyOption.ATOMIC_MOVE);
      idle = tail;
      tail = to;
      length = end;
      renamed = true;
    }

    @Override
    public void close() throws IOException {
      idle.close();
      Files.deleteIfExists(path);
    }
  }

  /**
   * Deletes an archive that is still a hard link to the live journal, since changing it would
   * change the journal. An interrupted compaction of an earlier release can have left one.
   */
  private static void deleteIfLive(Path archive, Path file) throws IOException {
    if (Files.exists(archive) && Files.exists(file) && Files.isSameFile(archive, file)) {
      Files.delete(archive);
    }
  }

  @Override
  public void rewind(long end) throws IOException {
    tail.truncate(end);
    tail.force(true);
    length = end;
  }

  @Override
  public void close() throws IOException {
    try {
      tail.close();
    } finally {
      lock.close();
    }
  }

  private static void writeAt(FileChannel to, ByteBuffer octets, long at) throws IOException {
    long position = at;
    while (octets.hasRemaining()) {
      position += to.write(octets, position);
    }
  }
}
