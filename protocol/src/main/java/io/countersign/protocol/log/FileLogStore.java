package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A log store that keeps segments as files ({@code log-000001.jsonl}, ...) in one directory. Each
 * batch costs one write and one fdatasync, and the directory is synced when a file is created.
 * Holds the directory's lock unless opened read-only. Segments that have moved to the {@link
 * LogArchive#FOLDER} are read from there. That directory may be a symbolic link.
 */
public final class FileLogStore implements LogStore {
  private static final Pattern SEGMENT = Pattern.compile("log-([0-9]{6})\\.jsonl");
  private static final DateTimeFormatter TORN =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path folder;
  private final @Nullable FolderLock lock;
  private List<Path> archives;
  private Optional<Duration> segmentAge = Optional.empty();
  private boolean settles = true;
  private int marked;
  private int last = Integer.MAX_VALUE;
  private @Nullable FileChannel tail;
  private long length;

  private FileLogStore(Path folder, @Nullable FolderLock lock) {
    this.folder = folder;
    this.lock = lock;
    this.archives = List.of(folder.resolve(LogArchive.FOLDER));
  }

  /** Returns true if the directory holds at least one segment. */
  public static boolean exists(Path folder) throws IOException {
    return Files.isDirectory(folder) && !new FileLogStore(folder, null).live().isEmpty();
  }

  /** Creates the directory with mode 0700 if it is missing. Its parent must exist. */
  public static void createFolder(Path folder) throws IOException {
    if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectory(folder, FileAccess.privateDirectory(folder));
      DurableFiles.syncParent(folder);
    }
  }

  /**
   * Locks a directory and opens it for writing.
   *
   * @throws LogDamaged if the directory is missing or is a symbolic link
   * @throws LogInUse if another process holds the lock
   */
  public static FileLogStore open(Path folder) throws IOException {
    requireFolder(folder);
    return new FileLogStore(folder, FolderLock.acquire(folder.resolve("log.lock")));
  }

  /**
   * As {@link #open(Path)}, but a segment also ends at a given age, so that a quiet log can be
   * archived too.
   *
   * @param settles whether the node calls {@link NodeLog#settle} after a restore
   */
  public static FileLogStore open(Path folder, Duration segmentAge, boolean settles)
      throws IOException {
    FileLogStore store = open(folder);
    store.segmentAge = Optional.of(segmentAge);
    store.settles = settles;
    return store;
  }

  /** Opens a directory read-only, without the lock, so its node may be running. Writes throw. */
  public static FileLogStore readOnly(Path folder) throws IOException {
    requireFolder(folder);
    return new FileLogStore(folder, null);
  }

  /** As {@link #readOnly(Path)}, but hides the segments after {@code last}. */
  static FileLogStore readOnly(Path folder, int last) throws IOException {
    FileLogStore store = readOnly(folder);
    store.last = last;
    return store;
  }

  /** As {@link #readOnly(Path)}, but also looks for archived segments in other directories. */
  static FileLogStore readOnly(Path folder, List<Path> archives) throws IOException {
    FileLogStore store = readOnly(folder);
    store.archives = Stream.concat(store.archives.stream(), archives.stream()).toList();
    return store;
  }

  private static void requireFolder(Path folder) throws LogDamaged {
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      boolean link = Files.isSymbolicLink(folder);
      throw new LogDamaged(
          folder.toString(),
          0,
          link ? "is a link, not a folder" : "there is no such folder",
          "Give the real path of this node's log directory");
    }
  }

  @Override
  public List<Integer> segments() throws IOException {
    // In the order in which a segment moves, so that one that is moving is found.
    NavigableSet<Integer> numbers = new TreeSet<>(live());
    int tail = numbers.isEmpty() ? 0 : numbers.last();
    marked = LogArchive.marked(folder);
    if (marked > 0 && tail <= marked) {
      throw LogDamaged.at(
          file(marked + 1).toString(), 0, "the segment after the archived ones is missing");
    }
    for (Path archive : archives) {
      if (Files.isDirectory(archive) && Files.isReadable(archive)) {
        try (Stream<Path> files = Files.list(archive)) {
          files.map(FileLogStore::number).filter(n -> n > 1 && n < tail).forEach(numbers::add);
        }
      }
    }
    return List.copyOf(numbers.headSet(last, true));
  }

  /** Returns the numbers of the segments in the log's own directory, ascending. */
  List<Integer> live() throws IOException {
    List<Integer> numbers = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "log-*.jsonl")) {
      for (Path file : files) {
        int number = number(file);
        if (number == 0) {
          throw LogDamaged.at(
              file.toString(), 0, "not a segment name; expected log-NNNNNN.jsonl, from 000001");
        }
        numbers.add(number);
      }
    }
    numbers.sort(null);
    return numbers;
  }

  private static int number(Path file) {
    Matcher name = SEGMENT.matcher(String.valueOf(file.getFileName()));
    return name.matches() ? Integer.parseInt(name.group(1)) : 0;
  }

  boolean settles() {
    return settles;
  }

  Optional<Duration> segmentAge() {
    return segmentAge;
  }

  /** Returns true if the segment had been archived at the last call of {@link #segments}. */
  boolean isArchived(int segment) {
    return segment > 1 && segment <= marked;
  }

  /** Returns the files that hold a segment. The first is the one that is read. */
  List<Path> copies(int segment) {
    return Stream.concat(Stream.of(folder), archives.stream())
        .map(place -> file(place, segment))
        .filter(file -> Files.exists(file, LinkOption.NOFOLLOW_LINKS))
        .toList();
  }

  /** Returns the file that holds a segment, or else the one that should. */
  Path find(int segment) {
    return copies(segment).stream()
        .findFirst()
        .orElseGet(() -> file(isArchived(segment) ? archives.get(0) : folder, segment));
  }

  @Override
  public String name(int segment) {
    return (segment == 0 ? folder : find(segment)).toString();
  }

  @Override
  public InputStream read(int segment, long from) throws IOException {
    Path file = find(segment);
    FileChannel channel;
    try {
      channel = open(file, Set.of(StandardOpenOption.READ));
    } catch (NoSuchFileException | LogDamaged e) {
      Path moved = find(segment);
      if (moved.equals(file)) {
        throw e;
      }
      channel = open(moved, Set.of(StandardOpenOption.READ));
    }
    channel.position(from);
    return Channels.newInputStream(channel);
  }

  @Override
  public void begin(int segment) throws IOException {
    closeTail();
    FileChannel created =
        FileChannel.open(
            file(segment),
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
            FileAccess.privateFile(file(segment)));
    tail = created;
    if (created.size() != 0) {
      throw LogDamaged.at(name(segment), 0, "the file for a new segment exists and is not empty");
    }
    created.force(true);
    DurableFiles.syncDirectory(folder);
    length = 0;
  }

  @Override
  public void resume(int segment, long settled, long end) throws IOException {
    closeTail();
    FileChannel channel =
        open(file(segment), Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    tail = channel;
    ByteBuffer again = ByteBuffer.allocate(Math.toIntExact(end - settled));
    for (int n = 0; n >= 0 && again.hasRemaining(); ) {
      n = channel.read(again, settled + again.position());
    }
    if (again.hasRemaining() || channel.size() != end) {
      throw LogDamaged.at(name(segment), 0, "the segment changed while it was being opened");
    }
    writeAt(channel, again.flip(), settled);
    channel.force(true);
    DurableFiles.syncDirectory(folder);
    length = end;
  }

  @Override
  public String setAside(int segment, long cut, Instant now) throws IOException {
    Path copy = freeName("torn-" + TORN.format(now));
    try (FileChannel from =
            open(file(segment), Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
        FileChannel to =
            FileChannel.open(
                copy,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                FileAccess.privateFile(copy))) {
      for (long at = cut; at < from.size(); ) {
        at += from.transferTo(at, from.size() - at, to);
      }
      to.force(true);
      DurableFiles.syncDirectory(folder);
      from.truncate(cut);
      from.force(true);
    }
    return copy.toString();
  }

  /**
   * Returns an unused file name. A timestamp can repeat after a clock jump or a retried recovery.
   */
  private Path freeName(String stem) {
    Path name = folder.resolve(stem + ".bin");
    for (int again = 1; Files.exists(name, LinkOption.NOFOLLOW_LINKS); again++) {
      name = folder.resolve(stem + "-" + again + ".bin");
    }
    return name;
  }

  @Override
  public void write(List<byte[]> lines) throws IOException {
    int octets = lines.stream().mapToInt(line -> line.length).sum();
    ByteBuffer batch = ByteBuffer.allocate(octets);
    lines.forEach(batch::put);
    writeAt(tail(), batch.flip(), length);
    length += octets;
  }

  @Override
  public void sync() throws IOException {
    tail().force(false);
  }

  @Override
  public void rewind(long end) throws IOException {
    tail().truncate(end);
    tail().force(true);
    length = end;
  }

  @Override
  public void close() throws IOException {
    try {
      closeTail();
    } finally {
      if (lock != null) {
        lock.close();
      }
    }
  }

  private void closeTail() throws IOException {
    if (tail != null) {
      tail.close();
      tail = null;
    }
  }

  private FileChannel tail() throws IOException {
    if (tail == null) {
      throw new IOException(folder + ": no segment is open for writing");
    }
    return tail;
  }

  private Path file(int segment) {
    return file(folder, segment);
  }

  static Path file(Path folder, int segment) {
    return folder.resolve(String.format(Locale.ROOT, "log-%06d.jsonl", segment));
  }

  private static FileChannel open(Path file, Set<StandardOpenOption> how) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      throw LogDamaged.at(file.toString(), 0, "not an ordinary file but a link or something else");
    }
    Set<OpenOption> options = new HashSet<>(how);
    options.add(LinkOption.NOFOLLOW_LINKS);
    return FileChannel.open(file, options);
  }

  private static void writeAt(FileChannel channel, ByteBuffer octets, long at) throws IOException {
    long position = at;
    while (octets.hasRemaining()) {
      position += channel.write(octets, position);
    }
  }
}
