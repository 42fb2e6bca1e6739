package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import java.util.List;

/** The precondition of drills and measurements that kill or measure single processes. */
final class SeparateProcesses {
  private SeparateProcesses() {}

  static RingFolder require(RingFolder ring) {
    require(ring.nodeNames().stream().map(ring::node).toList());
    return ring;
  }

  static void require(List<RingFolder.NodeFolder> nodes) {
    if (nodes.stream().map(NodeProcess::new).anyMatch(NodeProcess::sharesProcess)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "this needs a process for each node: run countersign down, then up without --one-process");
    }
  }
}
