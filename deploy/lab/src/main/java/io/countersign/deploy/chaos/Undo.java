package io.countersign.deploy.chaos;

import java.io.IOException;

/** Ends an injected fault. */
@FunctionalInterface
interface Undo {
  Undo NOTHING = () -> {};

  void run() throws IOException, InterruptedException;
}
