package io.countersign.admin.internal.hosts;

import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.internal.ProcessExit;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Stops a node of this machine before its settings, program or files are replaced. */
public final class NodeStop {
  private static final Duration AFTER_KILL = Duration.ofSeconds(5);

  private NodeStop() {}

  /**
   * Sends SIGTERM and waits for the exit, and sends SIGKILL after {@code grace}. A node that shares
   * a process is stopped inside it, because a signal would end the other nodes too.
   */
  public static void stop(NodeProcess node, Duration grace) throws IOException {
    if (node.sharesProcess()) {
      node.kill();
      return;
    }
    Optional<ProcessHandle> found = node.find();
    if (found.isPresent()) {
      ProcessHandle process = found.get();
      process.destroy();
      if (!awaitExit(process, grace)) {
        process.destroyForcibly();
        awaitExit(process, AFTER_KILL);
      }
    }
  }

  /** Returns true as soon as the process has exited, or false at the timeout. */
  public static boolean awaitExit(ProcessHandle process, Duration timeout) {
    return ProcessExit.of(process)
        .thenApply(ended -> true)
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }
}
