package io.countersign.deploy.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/** Injects one kind of fault into a node. */
@FunctionalInterface
interface FaultInjector {
  /**
   * An injected fault.
   *
   * @param victims the names of all affected nodes
   * @param detail a human-readable description
   */
  record ActiveFault(List<String> victims, String detail, Undo undo) {}

  /** Starts the fault, which lasts until it is undone. */
  ActiveFault begin(String node, Random random) throws IOException, InterruptedException;
}
