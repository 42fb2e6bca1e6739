package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.drill.FakeTime;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/** Process faults: kill, pause and wall-clock jump. */
final class ProcessFaults {
  private static final int MOST_SECONDS = 3600;

  private final RingFolder ring;
  private final Path clocks;

  /** Creates the faults; {@code clocks} holds one libfaketime offset file for each node. */
  ProcessFaults(RingFolder ring, Path clocks) {
    this.ring = ring;
    this.clocks = clocks;
  }

  /** Sends a signal to a node if it is running. */
  static void signal(NodeProcess node, String name) throws IOException, InterruptedException {
    Optional<ProcessHandle> process = node.alive();
    if (process.isPresent()) {
      try {
        SystemCommand.run("kill", "-" + name, Long.toString(process.get().pid()));
      } catch (IOException e) {
        if (process.get().isAlive()) {
          throw e;
        }
      }
    }
  }

  /** Kills the node with SIGKILL. Its supervisor restarts it. */
  ActiveFault kill(String node, Random random) throws IOException {
    boolean ran = new NodeProcess(ring.node(node)).kill();
    return new ActiveFault(List.of(node), ran ? "kill -9" : "was down already", Undo.NOTHING);
  }

  /** Pauses the process with SIGSTOP. */
  ActiveFault pause(String node, Random random) throws IOException, InterruptedException {
    NodeProcess process = new NodeProcess(ring.node(node));
    // A stopped node would not notice that the drill was terminated, and would keep its ports.
    Optional<ProcessHandle> handle = process.alive();
    Thread killer =
        new Thread(() -> handle.ifPresent(ProcessHandle::destroyForcibly), "end-paused");
    Runtime.getRuntime().addShutdownHook(killer);
    signal(process, "STOP");
    return new ActiveFault(
        List.of(node),
        "stopped",
        () -> {
          signal(process, "CONT");
          Runtime.getRuntime().removeShutdownHook(killer);
        });
  }

  /** Returns the environment variables that let the drill set a node's clock. */
  Map<String, String> clock(FakeTime library, String node) throws IOException {
    Path file = clocks.resolve(node);
    FakeTime.set(file, 0);
    Map<String, String> environment = new HashMap<>(library.environment(file, false));
    // Cache the offset: rereading the file on every clock call would dominate the run.
    environment.remove("FAKETIME_NO_CACHE");
    environment.put("FAKETIME_CACHE_DURATION", "1");
    environment.put("NO_FAKE_STAT", "1");
    return environment;
  }

  /** Shifts the node's wall clock until the fault is undone. */
  ActiveFault jump(String node, Random random) throws IOException {
    int seconds = (1 + random.nextInt(MOST_SECONDS)) * (random.nextBoolean() ? 1 : -1);
    FakeTime.set(clocks.resolve(node), seconds);
    return new ActiveFault(
        List.of(node),
        "clock " + (seconds > 0 ? "+" : "") + seconds + " s",
        () -> FakeTime.set(clocks.resolve(node), 0));
  }
}
