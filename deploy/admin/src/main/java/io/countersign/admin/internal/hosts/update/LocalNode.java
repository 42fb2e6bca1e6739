package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.internal.hosts.NodeStop;
import io.countersign.admin.internal.hosts.RunningCommand;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ProcessExit;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** A node that runs as a process of this machine. */
record LocalNode(Ring.Party party, RingFolder.NodeFolder folder) implements SupervisedNode {
  private static final Duration STOP_GRACE = Duration.ofSeconds(20);

  private record LocalProcess(ProcessHandle handle) implements Instance {
    @Override
    public boolean isAlive() {
      return ProcessExit.isRunning(handle);
    }

    @Override
    public boolean runs(Path build) {
      return RunningCommand.of(handle).runs(build);
    }

    @Override
    public boolean isTooOld() {
      return RunningCommand.of(handle).isTooOld();
    }
  }

  @Override
  public Ring ownRing() throws IOException {
    return choice().ring();
  }

  @Override
  public Optional<Instance> process() throws IOException {
    return new NodeProcess(folder).find().map(LocalProcess::new);
  }

  /** Ends the node's process with SIGTERM and, if that takes too long, SIGKILL. */
  @Override
  public void stop() throws IOException {
    NodeProcess node = new NodeProcess(folder);
    NodeStop.stop(node, STOP_GRACE);
    if (!node.held()) {
      node.release(); // The supervisor may have given up.
    }
  }

  @Override
  public long logBytes() throws IOException {
    Path log = NodeConfigReader.read(folder.config()).log();
    if (!Files.isDirectory(log)) {
      return 0;
    }
    try (Stream<Path> files = Files.list(log)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
