package io.countersign.deploy.ceremony;

import java.util.concurrent.CompletableFuture;

/** Some seats of a ceremony on this machine, wherever they run. Thread: safe for concurrent use. */
interface Seats extends AutoCloseable {
  /** Completes once they are over; fails if they always fail. */
  CompletableFuture<Boolean> over();

  /** What the person says of the roster, for all of them, as {@link TypedAnswer} has it. */
  void answer(String line);

  /** Ends them, if they run yet; when this returns they write nothing more. */
  @Override
  void close();
}
