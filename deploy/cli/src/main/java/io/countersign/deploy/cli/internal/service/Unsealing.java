package io.countersign.deploy.cli.internal.service;

import io.countersign.admin.AdminException;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.node.State;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** Asks a service to unseal, and reports on standard error what that waits for. */
public final class Unsealing {
  static final long PAUSE_MILLIS = 300;

  private Unsealing() {}

  /**
   * Unseals a node that may still be starting.
   *
   * @return the exit code: done, or pending if the wait is over
   * @throws CommandFailure if the node does not answer in time, or unsealing fails
   */
  public static int run(RingOptions options, String node, Duration wait)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + wait.toNanos();
    while (true) {
      try {
        return exit(follow(ServiceTarget.named(node).connect(options), end)).code();
      } catch (AdminException e) {
        if (FailureHandler.exit(e) != ExitCode.REMOTE || System.nanoTime() - end > 0) {
          throw e;
        }
      }
      Thread.sleep(1000);
    }
  }

  /** Returns the status once the service is unsealed, or at {@code end} of System.nanoTime. */
  static Status follow(AdminClient service, long end) throws InterruptedException {
    Status status = service.post("unseal", Map.of(), Calls.State.class).service();
    String shown = "";
    String request = "";
    while (is(status, State.UNSEALING)) {
      request = status.request().isEmpty() ? request : status.request();
      String line = status.reason() + (request.isEmpty() ? "" : " (request " + request + ")");
      if (!line.equals(shown)) {
        Console.say(line);
        shown = line;
      }
      if (System.nanoTime() - end > 0) {
        Console.say("the service goes on waiting: follow it with 'countersign service unseal'");
        return status;
      }
      Thread.sleep(PAUSE_MILLIS);
      status = service.health();
    }
    if (is(status, State.SEALED)) {
      throw new CommandFailure(
          status.reason().contains(" is refused") ? ExitCode.REFUSED : ExitCode.CANNOT_SUCCEED,
          status.node() + " is " + status.reason());
    }
    return status;
  }

  static ExitCode exit(Status status) {
    return is(status, State.UNSEALING) ? ExitCode.PENDING : ExitCode.DONE;
  }

  static boolean is(Status status, State state) {
    return status.state().equals(state.label());
  }
}
