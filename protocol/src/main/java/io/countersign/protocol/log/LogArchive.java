package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Moves the segments that a node no longer reads to another directory, and verifies what stays. It
 * is for logs that no other node witnesses. The node may be running.
 *
 * <p>The first segment stays too, because it names the log's owner. So the archive is by itself a
 * sound log. An empty file {@code archived-NNNNNN} names the last segment that was moved; it needs
 * no space on a full disk.
 */
public final class LogArchive {
  private static final String MARK = "archived-";
  private static final Pattern MARKED = Pattern.compile(MARK + "[0-9]{6}");

  private LogArchive() {}

  /** Returns true for the name of the file that an archiving leaves. */
  public static boolean isMark(String name) {
    return MARKED.matcher(name).matches();
  }

  /**
   * Returns the head at which the archive must end, or empty if nothing is archived. It is
   * authentic only if {@link #verify} finds the log sound.
   */
  public static Optional<LogHead> end(Path folder) throws IOException {
    return resumption(folder).map(ReplayStart::before);
  }

  /** As {@link LogVerification#of}, but passes over the segments that were archived. */
  public static Result verify(
      Path folder, NodeIdentity identity, LogVerifier verifier, LogVerification.Visitor visitor)
      throws IOException {
    Optional<ReplayStart> rest = resumption(folder);
    if (rest.isEmpty()) {
      return LogVerification.of(folder, identity, verifier, visitor);
    }
    try (FileLogStore first = FileLogStore.readOnly(folder, 1);
        FileLogStore all = FileLogStore.readOnly(folder)) {
      Result start = LogVerification.of(first, identity, verifier, ReplayStart.FIRST, visitor);
      if (!(start instanceof Sound before)) {
        return start;
      }
      if (before.unsealedOctets() > 0) {
        return new Damaged(
            first.name(1), 0, 0, before.head(), "the first file ends with unsealed entries");
      }
      Result end = LogVerification.of(all, identity, verifier, rest.get(), visitor);
      return end instanceof Sound after
          ? new Sound(
              after.head(),
              before.records() + after.records(),
              before.seals() + after.seals(),
              after.unsealedOctets())
          : end;
    } catch (LogDamaged e) {
      return new Damaged(e.file(), e.line(), 0, ReplayStart.FIRST.before(), e.reason());
    }
  }

  /** Verifies a log without reading its entries. */
  public static Result verify(Path folder, NodeIdentity identity, LogVerifier verifier)
      throws IOException {
    return verify(folder, identity, verifier, LogVerification.NO_VISITOR);
  }

  /**
   * Moves the segments before the last snapshot. After a crash, call it again.
   *
   * @param keepFrom the first segment that must stay for another reason
   * @return the number of segments that have left the log's directory
   * @throws LogDamaged if the log is not sound
   * @throws IOException also if the archive has another file of the same name
   */
  public static int move(Path folder, LogOwner owner, Instant now, int keepFrom, Path archive)
      throws IOException {
    if (verify(folder, owner.identity(), owner.verifier()) instanceof Damaged damage) {
      throw LogDamaged.at(damage.file(), damage.line(), damage.reason());
    }
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      int kept = Math.min(keepFrom, ReplayStart.of(store, owner, now).segment());
      List<Integer> leaving = store.segments().stream().filter(n -> n > 1 && n < kept).toList();
      if (leaving.isEmpty()) {
        return 0;
      }
      FileLogStore.createFolder(archive);
      if (archive.toRealPath().startsWith(folder.toRealPath())) {
        throw new IOException(archive + " is in the log's own directory: name another");
      }
      copy(Path.of(store.name(1)), archive);
      for (int segment : leaving) {
        copy(Path.of(store.name(segment)), archive);
      }
      mark(folder, kept - 1);
      // In ascending order, so that what stays is always one chain.
      for (int segment : leaving) {
        Files.delete(Path.of(store.name(segment)));
        DurableFiles.syncDirectory(folder);
      }
      return leaving.size();
    }
  }

  private static void copy(Path file, Path archive) throws IOException {
    Path target = archive.resolve(String.valueOf(file.getFileName()));
    if (Files.notExists(target)) {
      Path partial = archive.resolve("." + file.getFileName() + ".part");
      Files.copy(file, partial, StandardCopyOption.REPLACE_EXISTING);
      try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      DurableFiles.move(partial, target);
    }
    if (Files.isSymbolicLink(target) || Files.mismatch(file, target) >= 0) {
      throw new IOException(
          target
              + " is not a copy of "
              + file
              + ": give each log its own archive. After a restore, start a new one with the files up to the log's mark archived-NNNNNN");
    }
  }

  private static void mark(Path folder, int segment) throws IOException {
    int was = marked(folder);
    if (was == 0) {
      Files.createFile(markOf(folder, segment), FileAccess.privateFile(folder));
    } else if (was < segment) {
      Files.move(markOf(folder, was), markOf(folder, segment), StandardCopyOption.ATOMIC_MOVE);
    }
    DurableFiles.syncDirectory(folder);
  }

  private static Path markOf(Path folder, int segment) {
    return folder.resolve(MARK + String.format(Locale.ROOT, "%06d", segment));
  }

  /** Returns the number of the last segment that was archived, or 0. */
  public static int marked(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> String.valueOf(file.getFileName()))
          .filter(LogArchive::isMark)
          .mapToInt(name -> Integer.parseInt(name.substring(MARK.length())))
          .max()
          .orElse(0);
    }
  }

  /** Returns where the log goes on after a gap that the mark explains. */
  private static Optional<ReplayStart> resumption(Path folder) throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      int next = store.segments().stream().filter(n -> n > 1).findFirst().orElse(0);
      if (next <= 2 || next > marked(folder) + 1) {
        return Optional.empty();
      }
      try (InputStream in = store.read(next, 0)) {
        LineReader.Line line = new LineReader(in).next();
        if (line == null) {
          return Optional.empty();
        }
        LogRecord first = LogLines.parse(line.octets);
        return Optional.of(new ReplayStart(next, new LogHead(first.n() - 1, first.prev()), 0));
      }
    } catch (LogDamaged | MalformedLine reportedByVerification) {
      return Optional.empty();
    }
  }
}
