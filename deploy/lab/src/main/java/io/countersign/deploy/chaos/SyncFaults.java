package io.countersign.deploy.chaos;

import io.countersign.deploy.chaos.FaultInjector.ActiveFault;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Makes a node's fsync and fdatasync calls fail or stall, with strace. */
final class SyncFaults {
  static final List<String> NEEDS = List.of("strace strace");

  private static final long POLL_MILLIS = 100;

  private SyncFaults() {}

  static ActiveFault fail(NodeFolder node) throws IOException, InterruptedException {
    return inject(node, "error=EIO", "its disk gives input/output errors");
  }

  static ActiveFault stall(NodeFolder node) throws IOException, InterruptedException {
    return inject(node, "delay_enter=4s", "each sync takes 4 s");
  }

  private static ActiveFault inject(NodeFolder node, String effect, String detail)
      throws IOException, InterruptedException {
    List<String> victims = List.of(node.name());
    Optional<ProcessHandle> process = new NodeProcess(node).alive();
    if (process.isEmpty()) {
      return new ActiveFault(victims, "was down already", Undo.NOTHING);
    }
    String pid = Long.toString(process.get().pid());
    Process tracer =
        SystemCommand.start(
            "strace",
            "-f",
            "-qq",
            "-o",
            "/dev/null",
            "-p",
            pid,
            "-e",
            "trace=fdatasync,fsync",
            "-e",
            "inject=fdatasync,fsync:" + effect);
    do {
      if (tracer.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        return new ActiveFault(victims, "strace could not attach, or the node ended", Undo.NOTHING);
      }
    } while (!isTraced(pid));
    return new ActiveFault(
        victims,
        detail,
        () -> {
          tracer.destroy();
          tracer.waitFor();
        });
  }

  private static boolean isTraced(String pid) {
    try {
      return !Files.readAllLines(Path.of("/proc", pid, "status")).contains("TracerPid:\t0");
    } catch (IOException ended) {
      return false;
    }
  }
}
