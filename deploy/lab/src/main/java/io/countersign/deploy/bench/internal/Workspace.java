package io.countersign.deploy.bench.internal;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary directory, and the commands and rings that run in it. Closing it ends them and
 * removes the directory, and so does the end of this process by a signal such as Ctrl-C.
 *
 * <p>Runs one command at a time. Any thread may close it.
 */
public final class Workspace implements AutoCloseable {
  /** Long enough for a first build on a slow machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Time for a command to clean up after SIGTERM. */
  private static final Duration GRACE = Duration.ofSeconds(35);

  private static final int SHOWN_LINES = 5;
  private static final Set<String> NOT_SOURCES = Set.of("target", ".git", "node_modules");

  /**
   * Keeps the terminal's Ctrl-C from a command, which would end before its children are known here.
   */
  private static final List<String> OWN_SESSION =
      Stream.of("/usr/bin/setsid", "/bin/setsid")
          .filter(path -> new File(path).canExecute())
          .limit(1)
          .toList();

  private final Path directory;
  private final Consumer<String> warnings;
  private final List<RingFolder> rings = new ArrayList<>();
  private final List<Runnable> closers = new ArrayList<>();
  private @Nullable Process running;
  private boolean closed;

  /**
   * A command that has ended.
   *
   * @param output its standard output
   * @param errors its standard error
   */
  public record Ended(String command, int exit, double seconds, String output, String errors) {
    /** Returns this, unless the command failed. */
    public Ended successfully() throws StepFailedException {
      if (exit != 0) {
        throw failure();
      }
      return this;
    }

    StepFailedException failure() {
      List<String> lines = errors.lines().toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
      return new StepFailedException(
          command + " ended with exit code " + exit + ": " + String.join(" | ", last));
    }
  }

  private Workspace(Path directory, Consumer<String> warnings) {
    this.directory = directory;
    this.warnings = warnings;
  }

  /** Creates a workspace. The consumer is told of anything that could not be cleaned up. */
  public static Workspace create(Consumer<String> warnings) throws IOException {
    Workspace workspace = new Workspace(Files.createTempDirectory("countersign-bench-"), warnings);
    Runtime.getRuntime().addShutdownHook(new Thread(workspace::close, "bench-cleanup"));
    return workspace;
  }

  /** Adds an action that closing runs before it removes anything. */
  public synchronized void closeFirst(Runnable action) throws InterruptedException {
    requireOpen();
    closers.add(action);
  }

  /** Creates an empty directory. */
  public synchronized Path newDirectory(String prefix) throws IOException, InterruptedException {
    requireOpen();
    return Files.createTempDirectory(directory, prefix + "-");
  }

  /** Copies a tree into an existing directory, without anything that was built or fetched. */
  synchronized void copySources(Path from, Path to) throws IOException, InterruptedException {
    requireOpen();
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (NOT_SOURCES.contains(name) || entry.equals(directory)) {
          continue;
        }
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
          copySources(entry, Files.createDirectory(to.resolve(name)));
        } else {
          Files.copy(
              entry,
              to.resolve(name),
              StandardCopyOption.COPY_ATTRIBUTES,
              LinkOption.NOFOLLOW_LINKS);
        }
      }
    }
  }

  /** Returns the place for a ring that is stopped when the workspace closes. */
  synchronized RingFolder newRing() throws IOException, InterruptedException {
    RingFolder ring = RingFolder.of(newDirectory("home"), "local");
    rings.add(ring);
    return ring;
  }

  /** Runs a command of a build, with the given ring as its default, and times the process. */
  public Ended run(Build build, RingFolder ring, Path where, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(OWN_SESSION);
    command.add(build.launcher().toString());
    command.addAll(arguments);
    Path output = directory.resolve("output");
    Path errors = directory.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(where.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectError(errors.toFile())
            .redirectOutput(output.toFile());
    Path home = ring.path().resolve("../..").normalize();
    builder.environment().put("COUNTERSIGN_HOME", home.toString());
    builder.environment().put("COUNTERSIGN_RING", ring.path().getFileName().toString());
    String name = "'" + arguments.get(0) + "' of " + build.label();

    long begun = System.nanoTime();
    Process process = start(builder);
    try {
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new StepFailedException(name + " did not end in " + TIMEOUT.toMinutes() + " minutes");
      }
      double seconds = (System.nanoTime() - begun) / 1e9;
      return new Ended(name, process.exitValue(), seconds, read(output), read(errors));
    } finally {
      end(process);
    }
  }

  private synchronized Process start(ProcessBuilder builder)
      throws IOException, InterruptedException {
    requireOpen();
    running = builder.start();
    return running;
  }

  private synchronized String read(Path output) throws IOException, InterruptedException {
    requireOpen();
    return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
  }

  private void requireOpen() throws InterruptedException {
    if (closed) {
      throw new InterruptedException("the benchmark was stopped");
    }
  }

  /** Ends a command that is still running, and the processes that it has started. */
  private static void end(Process process) throws InterruptedException {
    if (!process.isAlive()) {
      return;
    }
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    children.forEach(ProcessHandle::destroy); // A shell handles a signal only once they have ended.
    try {
      var _ = process.waitFor(GRACE.toSeconds(), TimeUnit.SECONDS);
    } finally {
      Stream.concat(Stream.of(process.toHandle()), children.stream())
          .flatMap(one -> Stream.concat(Stream.of(one), one.descendants()))
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    closers.forEach(Runnable::run);
    try {
      if (running != null) {
        end(running);
      }
      for (RingFolder ring : rings) {
        TrialRing.stop(ring);
      }
      PrivateFiles.deleteTree(directory);
    } catch (IOException e) {
      warnings.accept("could not clean up " + directory + ": " + e.getMessage());
    } catch (InterruptedException e) {
      warnings.accept("interrupted while cleaning up " + directory);
      Thread.currentThread().interrupt();
    }
  }
}
