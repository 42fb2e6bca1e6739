package io.countersign.deploy.bench;

import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.node.ProcessMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * CPU time and memory of a group of node processes, as reported by the kernel.
 *
 * @param processes the processes, in the order in which the nodes were named
 */
public record ProcessCosts(List<ProcessHandle> processes) {
  /** Index of {@code cutime} after the name in /proc/PID/stat; {@code cstime} follows. */
  private static final int CHILDREN_USER = 13;

  private static final double TICK_MILLIS = 10;

  public ProcessCosts {
    processes = List.copyOf(processes);
  }

  /**
   * Finds the processes of the named nodes.
   *
   * @throws IOException if one of them is not running
   */
  public static ProcessCosts of(RingFolder ring, List<String> names) throws IOException {
    List<ProcessHandle> found = new ArrayList<>();
    for (String name : names) {
      found.add(
          new NodeProcess(ring.node(name))
              .alive()
              .orElseThrow(() ->
                  new IOException(
                      name + " is not running: countersign node start " + name + " starts it")));
    }
    return new ProcessCosts(found);
  }

  /** Finds the processes of those of the named nodes that are running. */
  static ProcessCosts ofRunning(RingFolder ring, List<String> names) throws IOException {
    List<ProcessHandle> found = new ArrayList<>();
    for (String name : names) {
      new NodeProcess(ring.node(name)).alive().ifPresent(found::add);
    }
    return new ProcessCosts(found);
  }

  /** Returns the CPU time of this process and, on Linux, of the children that it has waited for. */
  static double ownAndEndedChildrenMilliseconds() throws IOException {
    double own = new ProcessCosts(List.of(ProcessHandle.current())).cpuMilliseconds();
    Path file = Path.of("/proc/self/stat");
    if (!Files.exists(file)) {
      return own;
    }
    String stat = Files.readString(file);
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long ticks = Long.parseLong(fields[CHILDREN_USER]) + Long.parseLong(fields[CHILDREN_USER + 1]);
    return own + ticks * TICK_MILLIS;
  }

  /** Returns their total CPU time so far, in milliseconds. */
  public double cpuMilliseconds() {
    return processes.stream()
        .map(process -> process.info().totalCpuDuration().orElse(Duration.ZERO))
        .mapToDouble(spent -> spent.toNanos() / 1e6)
        .sum();
  }

  /** Returns the resident memory of the largest process, in MiB. */
  public double largestResidentMebibytes() {
    return processes.stream()
        .mapToDouble(process -> ProcessMemory.residentBytes(process.pid()) / (1024.0 * 1024))
        .max()
        .orElse(0);
  }
}
