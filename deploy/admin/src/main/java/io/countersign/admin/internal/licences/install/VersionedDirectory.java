package io.countersign.admin.internal.licences.install;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory with a current version and the one before it, locked against other processes while it
 * is open. It knows neither licences nor an order of versions.
 *
 * <pre>
 * current  -> .countersign-install/state/current
 * previous -> .countersign-install/state/previous
 * .countersign-install/state -> a or b   renaming this link switches everything at once
 * .countersign-install/a/{current,previous}   links into versions
 * .countersign-install/a/state.json
 * .countersign-install/versions/NAME-HASH/   never changed once it has this name
 * </pre>
 *
 * Opening and closing delete all that the state does not name, such as the remains of a killed run
 * or a version that was staged but not switched to. Other files in the directory are left alone.
 */
public final class VersionedDirectory implements AutoCloseable {
  private static final String HOME = ".countersign-install";
  private static final String STATE = "state";
  private static final String STATE_FILE = "state.json";
  private static final String VERSIONS = "versions";
  private static final String LOCK = "lock";
  private static final List<String> LINKS = List.of("current", "previous");
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A version's name, and its package's SHA-256 hash in lower-case hex. */
  public record Version(String name, String sha256) {
    public Version {
      Objects.requireNonNull(name);
      if (!sha256.matches("[0-9a-f]{64}")) {
        throw new IllegalArgumentException("a SHA-256 hash has 64 lower-case hex digits");
      }
    }

    private String folder() {
      return name.replaceAll("[^A-Za-z0-9._+-]", "_") + "-" + sha256.substring(0, 16);
    }
  }

  /**
   * The installed versions.
   *
   * @param notes the caller's own data, which changes atomically with the versions
   */
  public record State(Version current, @Nullable Version previous, Map<String, String> notes) {
    public State {
      Objects.requireNonNull(current);
      notes = Map.copyOf(notes);
    }

    private List<Version> versions() {
      return previous == null ? List.of(current) : List.of(current, previous);
    }
  }

  /** Writes a package, and throws if it was not the expected one. */
  interface CheckedSource {
    void copyTo(OutputStream out) throws IOException;
  }

  private final Path directory;
  private final Path home;
  private final ProcessLock lock;
  private final Consumer<String> steps;

  private VersionedDirectory(Path directory, ProcessLock lock, Consumer<String> steps) {
    this.directory = directory;
    this.home = directory.resolve(HOME);
    this.lock = lock;
    this.steps = steps;
  }

  /**
   * Opens or creates the directory, and cleans it up.
   *
   * @param waiting runs once if another process has it open; the call then waits
   */
  public static VersionedDirectory open(Path directory, Runnable waiting) throws IOException {
    return open(directory, waiting, step -> {});
  }

  /** Also reports each change on disk, so that a test can see what a crash would leave. */
  static VersionedDirectory open(Path named, Runnable waiting, Consumer<String> steps)
      throws IOException {
    Path directory = named.toAbsolutePath();
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new AdminException(Reason.LOCAL, named + " is not a directory: name another");
    }
    for (String name : LINKS) {
      Path link = directory.resolve(name);
      if (Files.exists(link, NOFOLLOW_LINKS)
          && !(Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(target(name)))) {
        throw new AdminException(
            Reason.LOCAL,
            link + " was not made by an installation: move it away, or name another directory");
      }
    }
    Path home = directory.resolve(HOME);
    if (!Files.exists(home.resolve(LOCK))) {
      Files.setAttribute(Files.createDirectories(home.resolve(VERSIONS)), "unix:mode", 0755);
      Files.setAttribute(home, "unix:mode", 0755);
      DurableFiles.syncParent(directory);
    }
    ProcessLock lock = ProcessLock.acquire(home.resolve(LOCK), waiting);
    try {
      VersionedDirectory opened = new VersionedDirectory(directory, lock, steps);
      opened.cleanUp();
      return opened;
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Returns the state, or empty if nothing is installed. */
  public Optional<State> state() throws IOException {
    Path link = home.resolve(STATE);
    if (!Files.exists(link, NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    Path file = link.resolve(STATE_FILE);
    try {
      return Optional.of(JSON.readValue(Files.readAllBytes(file), State.class));
    } catch (JacksonException e) {
      throw new AdminException(
          Reason.INTEGRITY, file + " is damaged: restore it, or install into a new directory");
    }
  }

  /** Returns the directory of a staged or installed version, which no switch moves. */
  public Path path(Version version) {
    return home.resolve(VERSIONS).resolve(version.folder());
  }

  /**
   * Copies a package to a private file, and unpacks that copy beside the installed versions. A
   * version that is there already is copied, so that its source checks it, but not unpacked again.
   *
   * @param fileName the name for a package that is not an archive
   * @return the version's {@link #path}
   */
  Path stage(
      Version version,
      CheckedSource source,
      String fileName,
      Unpacker.Limits limits,
      Listener listener)
      throws IOException {
    Path staging = PrivateFiles.temporary(home, "staging-");
    Path copy = staging.resolve("package");
    try (OutputStream out = Files.newOutputStream(copy)) {
      source.copyTo(out);
    }
    steps.accept("copied");
    Path path = path(version);
    if (!Files.exists(path)) {
      Path files = staging.resolve("files");
      String notice = Unpacker.unpack(copy, files, fileName, limits).notice();
      if (!notice.isEmpty()) {
        listener.progress(notice);
      }
      steps.accept("unpacked");
      DurableFiles.move(files, path);
      steps.accept("staged");
    }
    PrivateFiles.deleteTree(staging);
    return path;
  }

  /**
   * Makes a staged version current, and the current one previous. If it is current already, only
   * the notes change.
   */
  public State switchTo(Version version, Map<String, String> notes) throws IOException {
    State old = state().orElse(null);
    Version previous =
        old == null ? null : old.current().equals(version) ? old.previous() : old.current();
    State next = new State(version, previous, notes);
    if (!Files.isDirectory(path(version))) {
      throw new AdminException(Reason.LOCAL, path(version) + " is missing: install it again");
    }
    if (!next.equals(old)) {
      commit(next);
    }
    return next;
  }

  /** Exchanges the current and the previous version, and keeps the notes. */
  public State goBack() throws IOException {
    State state = state().orElse(null);
    Version previous = state == null ? null : state.previous();
    if (state == null || previous == null) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED, directory + " holds no previous version to go back to");
    }
    return switchTo(previous, state.notes());
  }

  private void commit(State next) throws IOException {
    Path slot = home.resolve(slot().equals("a") ? "b" : "a");
    PrivateFiles.deleteTree(slot);
    TreeWriter.createDirectory(slot);
    DurableFiles.create(slot.resolve(STATE_FILE), JSON.writeValueAsBytes(next));
    steps.accept("state written");
    List<Version> versions = next.versions();
    for (int i = 0; i < versions.size(); i++) {
      String name = LINKS.get(i);
      Files.createSymbolicLink(
          slot.resolve(name), Path.of("..", VERSIONS, versions.get(i).folder()));
      if (!Files.isSymbolicLink(directory.resolve(name))) {
        Files.createSymbolicLink(directory.resolve(name), target(name));
      }
      steps.accept(name + " linked");
    }
    Path link = Files.createSymbolicLink(home.resolve("state.new"), home.relativize(slot));
    for (Path changed : List.of(slot, home, directory)) {
      DurableFiles.syncDirectory(changed);
    }
    steps.accept("synced");
    DurableFiles.move(link, home.resolve(STATE));
    steps.accept("switched");
  }

  private static Path target(String link) {
    return Path.of(HOME, STATE, link);
  }

  private String slot() throws IOException {
    Path link = home.resolve(STATE);
    return Files.isSymbolicLink(link) ? Files.readSymbolicLink(link).toString() : "";
  }

  private void cleanUp() throws IOException {
    Set<Path> kept = new HashSet<>();
    Stream.of(LOCK, STATE, VERSIONS, slot()).map(home::resolve).forEach(kept::add);
    List<Version> versions = state().map(State::versions).orElse(List.of());
    versions.stream().map(this::path).forEach(kept::add);
    for (String name : LINKS.subList(versions.size(), LINKS.size())) {
      Files.deleteIfExists(directory.resolve(name));
    }
    for (Path parent : List.of(home, home.resolve(VERSIONS))) {
      List<Path> unused;
      try (Stream<Path> children = Files.list(parent)) {
        unused = children.filter(child -> !kept.contains(child)).sorted().toList();
      }
      for (Path path : unused) {
        PrivateFiles.deleteTree(path);
        // A dangling link is not a tree.
        Files.deleteIfExists(path);
        steps.accept("deleted");
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      cleanUp();
    }
  }
}
