package io.countersign.deploy.chaos;

import java.io.IOException;
import java.util.List;
import java.util.Random;

/** One way to harm a node. */
@FunctionalInterface
interface Harm {
  /**
   * What was done.
   *
   * @param victims names of all nodes that it concerns
   * @param detail for people
   */
  record Done(List<String> victims, String detail, Undo undo) {}

  /** Begins it; it lasts until it is undone. */
  Done begin(String node, Random random) throws IOException, InterruptedException;
}
