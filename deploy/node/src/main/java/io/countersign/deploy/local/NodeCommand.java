package io.countersign.deploy.local;

import java.io.IOException;

/** A way to start a node's process. */
@FunctionalInterface
public interface NodeCommand {
  /** Starts the node, with its output going to {@code run/node.out} in its directory. */
  Process start(RingFolder.NodeFolder node) throws IOException;
}
