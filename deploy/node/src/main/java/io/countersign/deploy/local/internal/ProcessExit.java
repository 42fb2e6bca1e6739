package io.countersign.deploy.local.internal;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tells when a process that is not a child of this one has exited. {@link ProcessHandle} takes a
 * process for alive until it is reaped, and in a container without an init process nothing reaps an
 * orphan.
 */
public final class ProcessExit {
  private static final Duration POLL = Duration.ofMillis(250);

  /** The time that a parent gets to reap the process, so that normally its pid is gone too. */
  private static final Duration REAPING = Duration.ofSeconds(2);

  private ProcessExit() {}

  /** Returns a future that completes when the process has exited, whether or not it is reaped. */
  public static CompletableFuture<ProcessHandle> of(ProcessHandle process) {
    CompletableFuture<ProcessHandle> exit = process.onExit();
    Thread _ =
        DaemonThreads.start(
            "exit-of-" + process.pid(),
            () -> {
              while (!exit.isDone() && isRunning(process)) {
                LockSupport.parkNanos(POLL.toNanos());
              }
              CompletableFuture<ProcessHandle> unusedSame =
                  exit.completeOnTimeout(process, REAPING.toMillis(), TimeUnit.MILLISECONDS);
            });
    return exit;
  }

  /** Returns true until the process has exited. */
  public static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && !isZombie(process.pid());
  }

  /**
   * Returns true if all threads have exited, but nobody has reaped the process. It counts them,
   * because the first can be a zombie while others still hold the process's files and ports.
   */
  private static boolean isZombie(long pid) {
    try {
      String status =
          Files.readString(
              Path.of("/proc", Long.toString(pid), "status"), StandardCharsets.ISO_8859_1);
      return status.contains("\nState:\tZ") && status.contains("\nThreads:\t1\n");
    } catch (IOException unknown) {
      return false;
    }
  }
}
