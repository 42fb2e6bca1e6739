package io.countersign.deploy.ceremony;

import java.util.concurrent.CompletableFuture;

/** A group of ceremony participants on this machine, in this process or in a child. Thread-safe. */
interface ParticipantGroup extends AutoCloseable {
  /** Returns a future that completes when they finish, and fails if they keep failing. */
  CompletableFuture<Boolean> over();

  /**
   * Passes the operator's answer about the roster to all of them, in the syntax of {@link
   * TypedAnswer}.
   */
  void answer(String line);

  /** Stops them if they are running. They write nothing after this returns. */
  @Override
  void close();
}
