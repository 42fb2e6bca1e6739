package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.RosterView;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The person of a seat, or the flag that stands for him. */
@FunctionalInterface
public interface Person {
  /**
   * Shows him who takes part, and asks whether it is right.
   *
   * @return why he refuses; empty if he agrees
   */
  CompletionStage<Optional<String>> agrees(RosterView roster);
}
