package io.countersign.deploy.cli.internal.lab;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SharedProcess;

/** The precondition of drills and measurements that kill or measure single processes. */
final class SeparateProcesses {
  private SeparateProcesses() {}

  static RingFolder require(RingFolder ring) {
    if (SharedProcess.notice(ring).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "this needs a process for each node: run countersign down, then up without --one-process");
    }
    return ring;
  }
}
