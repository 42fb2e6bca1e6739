package io.countersign.protocol.log;

import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.log.LogVerification.Damaged;
import io.countersign.protocol.log.LogVerification.Result;
import io.countersign.protocol.log.LogVerification.Sound;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Moves the segments that a node no longer reads to another directory, and verifies what stays. The
 * node may be running.
 *
 * <p>The first segment stays too, because it names the log's owner. So the archive is by itself a
 * sound log. An empty file {@code archived-NNNNNN} names the last segment that was moved; it needs
 * no space on a full disk.
 */
public final class LogArchive {
  /** The subdirectory of a log that {@link #moveOlder} moves segments to. */
  public static final String FOLDER = "archive";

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
   * As {@link LogVerification#of}, for a log whose archived segments may have been taken to other
   * directories. A missing segment is damage, and so is a second copy that differs.
   */
  public static Result verifyWhole(
      Path folder,
      List<Path> archives,
      NodeIdentity identity,
      LogVerifier verifier,
      LogVerification.Visitor visitor)
      throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder, archives)) {
      Result result = LogVerification.of(store, identity, verifier, ReplayStart.FIRST, visitor);
      if (result instanceof Sound sound) {
        int last = marked(folder);
        for (int segment = 1; segment <= last; segment++) {
          List<Path> copies = store.copies(segment);
          for (int i = 1; i < copies.size(); i++) {
            if (differs(copies.get(0), copies.get(i))) {
              return new Damaged(
                  copies.get(i).toString(),
                  0,
                  0,
                  sound.head(),
                  "it is not a copy of the verified segment of that name");
            }
          }
        }
      }
      return result;
    } catch (LogDamaged e) {
      return new Damaged(e.file(), e.line(), 0, ReplayStart.FIRST.before(), e.reason());
    }
  }

  private static boolean differs(Path file, Path copy) throws IOException {
    try {
      return !Files.isRegularFile(copy, LinkOption.NOFOLLOW_LINKS)
          || Files.mismatch(file, copy) >= 0;
    } catch (NoSuchFileException movedMeanwhile) {
      return false;
    }
  }

  /** Returns the archived files that are not in the log's {@link #FOLDER}. */
  public static List<Path> absent(Path folder) throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      Set<Integer> present = Set.copyOf(store.segments());
      return IntStream.rangeClosed(2, marked(folder))
          .filter(n -> !present.contains(n))
          .mapToObj(store::find)
          .toList();
    }
  }

  /** Returns the number of segments that {@link #moveOlder} would move. */
  public static int due(
      Path folder, NodeIdentity identity, LogVerifier verifier, Instant now, Duration age)
      throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      int kept = ReplayStart.of(store, identity, verifier, now.minus(age)).segment();
      return old(store, identity, kept, now, age).size();
    }
  }

  /**
   * Moves segments to the log's {@link #FOLDER}: those before the last snapshot that has the given
   * age, up to the first that ended more recently. After a crash, call it again.
   *
   * @return the number of segments that have left the log's directory
   * @throws LogDamaged if they are not what the node wrote, or one is missing
   */
  public static int moveOlder(
      Path folder, NodeIdentity identity, LogVerifier verifier, Instant now, Duration age)
      throws IOException {
    return moveOlder(folder, identity, verifier, now, age, () -> {});
  }

  /**
   * @param step runs after each change of the disk, so that tests can crash there
   */
  static int moveOlder(
      Path folder,
      NodeIdentity identity,
      LogVerifier verifier,
      Instant now,
      Duration age,
      Runnable step)
      throws IOException {
    try (FileLogStore store = FileLogStore.readOnly(folder)) {
      ReplayStart kept = ReplayStart.of(store, identity, verifier, now.minus(age));
      List<Integer> leaving = old(store, identity, kept.segment(), now, age);
      if (leaving.isEmpty()) {
        return 0;
      }
      int next = Math.max(marked(folder), 1) + 1;
      if (leaving.get(0) > next) {
        throw LogDamaged.at(store.name(next), 0, "the segment is missing");
      }
      // The snapshot's seal covers all lines that link up to it.
      ReplayStart from = ReplayStart.claimed(store, leaving.get(0)).orElse(ReplayStart.FIRST);
      LogScan scan =
          LogScan.over(store, identity, from, kept.segment(), (records, seal, head) -> {});
      LogScan.Flaw flaw = scan.flaw();
      if (flaw != null) {
        throw LogDamaged.at(store.name(flaw.segment()), flaw.line(), flaw.reason());
      }
      if (!scan.head().equals(kept.before())) {
        throw LogDamaged.at(store.name(kept.segment()), 1, MalformedLine.wrongLink().reason());
      }
      Path archive = folder.resolve(FOLDER);
      FileLogStore.createFolder(archive);
      if (Files.isSameFile(archive, folder)) {
        throw new IOException(archive + " links to the log's own directory: link it to another");
      }
      step.run();
      transfer(folder, leaving, archive, step);
      return leaving.size();
    }
  }

  /**
   * A clock that was behind makes a new snapshot look old, so each segment's own end counts too. An
   * end far in the future does not: it would stop archiving until then.
   */
  private static List<Integer> old(
      FileLogStore store, NodeIdentity identity, int kept, Instant now, Duration age)
      throws IOException {
    for (int segment : before(store, kept)) {
      Optional<ReplayStart> start = ReplayStart.claimed(store, segment);
      if (start.isPresent()) {
        LogRecord last =
            LogScan.over(store, identity, start.get(), segment + 1, (records, seal, head) -> {})
                .lastSeal();
        if (last != null && Duration.between(last.at(), now).abs().compareTo(age) < 0) {
          return before(store, segment);
        }
      }
    }
    return before(store, kept);
  }

  private static List<Integer> before(FileLogStore store, int kept) throws IOException {
    return store.live().stream().filter(n -> n > 1 && n < kept).toList();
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
      List<Integer> leaving = before(store, kept);
      if (leaving.isEmpty()) {
        return 0;
      }
      FileLogStore.createFolder(archive);
      if (archive.toRealPath().startsWith(folder.toRealPath())) {
        throw new IOException(archive + " is in the log's own directory: name another");
      }
      transfer(folder, leaving, archive, () -> {});
      return leaving.size();
    }
  }

  /** Moves one at a time, to need little space, and ascending, so that what stays is one chain. */
  private static void transfer(Path folder, List<Integer> leaving, Path archive, Runnable step)
      throws IOException {
    for (int segment : leaving) {
      if (Files.exists(FileLogStore.file(archive, segment), LinkOption.NOFOLLOW_LINKS)) {
        requireCopy(FileLogStore.file(folder, segment), FileLogStore.file(archive, segment));
      }
    }
    copy(FileLogStore.file(folder, 1), archive, step);
    for (int segment : leaving) {
      Path file = FileLogStore.file(folder, segment);
      copy(file, archive, step);
      mark(folder, segment);
      step.run();
      Files.delete(file);
      DurableFiles.syncDirectory(folder);
      step.run();
    }
  }

  private static void copy(Path file, Path archive, Runnable step) throws IOException {
    Path target = archive.resolve(String.valueOf(file.getFileName()));
    if (Files.notExists(target)) {
      Path partial = archive.resolve("." + file.getFileName() + ".part");
      try {
        Files.copy(file, partial, StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel written = FileChannel.open(partial, StandardOpenOption.WRITE)) {
          written.force(true);
        }
      } catch (IOException e) {
        Files.deleteIfExists(partial); // On a full disk the log needs the space.
        throw e;
      }
      step.run();
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      step.run();
    }
    DurableFiles.syncDirectory(archive);
    requireCopy(file, target);
  }

  private static void requireCopy(Path file, Path target) throws IOException {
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
      int next = store.live().stream().filter(n -> n > 1).findFirst().orElse(0);
      return next <= 2 || next > marked(folder) + 1
          ? Optional.empty()
          : ReplayStart.claimed(store, next);
    } catch (LogDamaged reportedByVerification) {
      return Optional.empty();
    }
  }
}
