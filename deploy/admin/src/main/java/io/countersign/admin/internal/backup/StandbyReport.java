package io.countersign.admin.internal.backup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status file of a process that keeps a hot standby or renewing backups current. The process
 * writes its problem there, or nothing, and {@code status} and {@code doctor} read it. The process
 * holds a file lock, so they see at once if it has died.
 */
public final class StandbyReport {
  /** The time without progress after which a process, or the file that it writes, is overdue. */
  public static final Duration OVERDUE = Duration.ofMinutes(15);

  private static final Duration LOCK_WAIT = Duration.ofSeconds(1);

  private final Path file;
  private final String command;
  private final String success;
  private Optional<String> last = Optional.empty();

  private StandbyReport(RingFolder folder, String name, String command) {
    this(folder, name, command, "the hot standby's copy is current");
  }

  private StandbyReport(RingFolder folder, String name, String command, String success) {
    this.success = success;
    this.file = directory(folder).resolve(name);
    this.command = "'countersign backup " + command + "'";
  }

  public static Path directory(RingFolder folder) {
    return folder.restoring().resolve("standby");
  }

  public static StandbyReport feed(RingFolder folder, String copy) {
    return new StandbyReport(folder, copy + ".feed", "seal --follow");
  }

  public static StandbyReport watch(RingFolder folder, String copy) {
    return new StandbyReport(folder, copy + ".watch", "restore --when-down");
  }

  public static StandbyReport renewal(RingFolder folder) {
    return new StandbyReport(
        folder, "renewal", "seal --follow", "the renewing backups are current");
  }

  /** Notes that the process should run on this machine. */
  public void expect() throws IOException {
    if (!Files.exists(file)) {
      PrivateFiles.folder(file.resolveSibling(""));
      PrivateFiles.replace(file, "");
    }
  }

  /** Takes the lock, which a reader holds only for a moment. */
  public ProcessLock begin() throws IOException, InterruptedException {
    expect();
    return Deadline.after(LOCK_WAIT)
        .poll(LOCK_WAIT.dividedBy(10), this::tryLock, Optional::isPresent)
        .orElseThrow(() ->
            new AdminException(Reason.LOCAL, command + " runs here already: stop that one first"));
  }

  private Optional<ProcessLock> tryLock() throws IOException {
    return ProcessLock.tryAcquire(file.resolveSibling(file.getFileName() + ".lock"));
  }

  /** Stores a problem, or the empty string, and shows it if it is new. */
  public void write(String problem, Listener listener) throws IOException {
    if (last.equals(Optional.of(problem))) {
      Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
      return;
    }
    PrivateFiles.replace(file, problem);
    last = Optional.of(problem);
    listener.progress(problem.isEmpty() ? success : problem);
  }

  /** Returns the time of the last report. */
  public Instant time() throws IOException {
    return Files.getLastModifiedTime(file).toInstant();
  }

  /** Returns the problem, or the empty string. */
  public String problem() {
    if (!Files.exists(file)) {
      return "";
    }
    try {
      Optional<ProcessLock> free = tryLock();
      if (free.isPresent()) {
        free.get().close();
        return command + " is not running on this machine: start it";
      }
      return isOverdue(time())
          ? command + " hangs: check its directory, and restart it"
          : Files.readString(file);
    } catch (IOException e) {
      return "its report cannot be read: " + Causes.of(e);
    }
  }

  public static boolean isOverdue(Instant since) {
    return since.plus(OVERDUE).isBefore(Instant.now());
  }

  /** Returns a hot standby's state, which is stale if its process on this machine has a problem. */
  public static CopyState judge(RingFolder folder, CopyState copy) {
    if (!copy.kind().equals(Custody.Copy.HOT_STANDBY) || !copy.current()) {
      return copy;
    }
    StandbyReport watch = watch(folder, copy.id());
    return Stream.of(feed(folder, copy.id()), watch)
        .map(StandbyReport::problem)
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .map(problem -> copy.with(CopyState.STALE, problem))
        .orElse(Files.exists(watch.file) ? copy.with(CopyState.CURRENT, "") : copy);
  }

  /** Returns the hot standbys that this machine fails to keep current. It needs no requester. */
  public static List<CopyState> failing(RingFolder folder) throws IOException {
    if (!Files.isDirectory(directory(folder))) {
      return List.of();
    }
    return KnownRing.offline(folder).map(CopyState::all).orElse(List.of()).stream()
        .filter(CopyState::current)
        .map(copy -> judge(folder, copy))
        .filter(copy -> !copy.current())
        .toList();
  }
}
