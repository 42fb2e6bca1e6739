package io.countersign.deploy.local;

import io.countersign.deploy.local.internal.ProcessExit;
import io.countersign.deploy.local.internal.SharedProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Controls a local ring from another process: starts its supervisor in the background, and stops
 * all its processes.
 */
public final class LocalRing {
  private static final int SUPERVISOR_HEAP = 32;
  private static final long TIMEOUT_SECONDS = 25;
  private static final long BEGIN_SECONDS = 60;

  /** Time allowed for a supervisor that holds the lock to write its pid file. */
  private static final long OTHER_SECONDS = 5;

  private static final long POLL_MILLIS = 50;

  private final RingFolder folder;

  public LocalRing(RingFolder folder) {
    this.folder = folder;
  }

  /** Returns the running supervisor, if any. */
  public Optional<ProcessHandle> supervisor() throws IOException {
    return ProcessId.read(folder.supervisorPid()).flatMap(ProcessId::alive);
  }

  /**
   * Starts a detached supervisor unless one is running, and waits for its pid file.
   *
   * @return true if this call started it
   * @throws SupervisionException if no supervisor came up
   */
  public boolean startSupervisor(Path home, String ring, Compilers compilers)
      throws IOException, InterruptedException, SupervisionException {
    return startSupervisor(JavaCommand.idle(SUPERVISOR_HEAP, supervise(home, ring, compilers)));
  }

  /**
   * Like {@link #startSupervisor(Path, String, Compilers)}, but a trial ring's nodes run inside the
   * supervisor.
   */
  public boolean startInOneProcess(Path home, String ring, Compilers compilers)
      throws IOException, InterruptedException, SupervisionException {
    Optional<String> refusal = SharedProcess.refusal(folder);
    if (refusal.isPresent()) {
      throw new SupervisionException(refusal.get());
    }
    List<String> arguments = new ArrayList<>(supervise(home, ring, compilers));
    arguments.add("--one-process");
    return startSupervisor(JavaCommand.shared(compilers, arguments));
  }

  private static List<String> supervise(Path home, String ring, Compilers compilers) {
    return List.of(
        "ring",
        "supervise",
        "--home",
        home.toString(),
        "--ring",
        ring,
        "--compilers",
        compilers.name());
  }

  /** Starts the supervisor with the given command, which must take the {@link Supervision}. */
  boolean startSupervisor(List<String> supervise)
      throws IOException, InterruptedException, SupervisionException {
    if (supervisor().isPresent()) {
      return false;
    }
    PrivateFiles.folder(folder.run());
    List<String> command = new ArrayList<>(detached());
    command.addAll(supervise);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(
                    OutputFiles.rotated(folder.supervisorLog()).toFile()));
    JavaCommand.limitNativeHeap(builder);
    Process process = builder.start();
    return awaitSupervisor(process).pid() == process.pid();
  }

  /** Waits for the started supervisor, or for a competing one that took the lock first. */
  private ProcessHandle awaitSupervisor(Process started)
      throws IOException, InterruptedException, SupervisionException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(BEGIN_SECONDS);
    while (System.nanoTime() < end) {
      Optional<ProcessHandle> found = supervisor();
      if (found.isPresent()) {
        if (found.get().pid() != started.pid()) {
          // Otherwise the loser could still be starting, and take over after `down` stops the
          // winner.
          end(started.toHandle());
        }
        return found.get();
      }
      if (started.isAlive()) {
        var _ = started.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      } else {
        if (started.exitValue() != 0) {
          end = Math.min(end, System.nanoTime() + TimeUnit.SECONDS.toNanos(OTHER_SECONDS));
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }
    started.destroy();
    throw new SupervisionException(
        "the supervisor of this ring did not start: see " + folder.supervisorLog());
  }

  /**
   * Stops the supervisor and all nodes of the ring.
   *
   * @return the number of processes that were running
   * @throws SupervisionException if an unidentified process holds the supervisor lock; no node is
   *     stopped then
   */
  public int stop() throws IOException, InterruptedException, SupervisionException {
    List<NodeProcess> nodes =
        folder.nodeNames().stream().map(name -> new NodeProcess(folder.node(name))).toList();
    Set<String> running = new HashSet<>();
    for (NodeProcess node : nodes) {
      if (node.ownProcess().isPresent()) {
        running.add(node.name());
      }
    }
    HeldLock held = endSupervisors();
    // No supervisor can start while this lock is held.
    try {
      for (NodeProcess node : nodes) {
        if (node.kill()) {
          running.add(node.name());
        }
        node.ended();
      }
      Files.deleteIfExists(folder.supervisorPid());
    } finally {
      held.lock().close();
    }
    return running.size() + held.ended();
  }

  /**
   * The supervisor lock, taken after all supervisors were stopped.
   *
   * @param ended the number of supervisors stopped
   */
  private record HeldLock(ProcessLock lock, int ended) {}

  private HeldLock endSupervisors() throws IOException, InterruptedException, SupervisionException {
    PrivateFiles.folder(folder.run());
    int ended = 0;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(OTHER_SECONDS);
    while (true) {
      Optional<ProcessHandle> supervisor = supervisor();
      if (supervisor.isPresent()) {
        end(supervisor.get());
        ended++;
      }
      Optional<ProcessLock> lock = ProcessLock.tryAcquire(folder.supervisorLock());
      if (lock.isPresent()) {
        return new HeldLock(lock.get(), ended);
      }
      if (System.nanoTime() > end) {
        throw new SupervisionException(
            "a supervisor without a pid file holds "
                + folder.supervisorLock()
                + ", and would restart every node: find its process with 'fuser' or 'lsof' on"
                + " that file, stop it with 'kill PID', and try again; no node was stopped");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  private static void end(ProcessHandle process) throws InterruptedException {
    CompletableFuture<ProcessHandle> gone = ProcessExit.of(process);
    process.destroy();
    try {
      gone.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException | ExecutionException e) {
      process.destroyForcibly();
      gone.join();
    }
  }

  /**
   * Returns {@code setsid} as a command prefix if it is available, so that terminal signals do not
   * reach the child.
   */
  private static List<String> detached() {
    for (String folder : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
      if (!folder.isEmpty() && new File(folder, "setsid").canExecute()) {
        return List.of("setsid");
      }
    }
    return List.of();
  }
}
