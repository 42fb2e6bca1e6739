package io.countersign.deploy.ceremony;

import io.countersign.protocol.ceremony.RosterView;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The confirmation of a ceremony's roster, by a participant's operator or a command-line flag. */
@FunctionalInterface
public interface Person {
  /**
   * Shows the roster and asks whether it is correct.
   *
   * @return the reason for refusing, or empty if the roster is accepted
   */
  CompletionStage<Optional<String>> agrees(RosterView roster);
}
