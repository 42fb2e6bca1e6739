package io.countersign.deploy.local.internal;

import io.countersign.deploy.node.NodeMain;
import io.countersign.deploy.node.internal.ThisProcess;
import java.nio.file.Path;
import java.time.Clock;

/** The start of one node in this process. */
public final class NodeRunner {
  private NodeRunner() {}

  /**
   * Runs the node until it stops, and returns its exit code.
   *
   * @param parent id of a process whose exit halts this one, or 0 for none
   */
  public static int run(Path conf, long parent) {
    return ThisProcess.runNode(conf, parent, () -> NodeMain.run(conf, Clock.systemUTC()));
  }
}
