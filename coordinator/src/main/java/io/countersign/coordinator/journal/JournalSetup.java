package io.countersign.coordinator.journal;

import akka.actor.setup.Setup;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Actor system setup that wraps or replaces the journal's storage, for fault injection and
 * simulation. Without it the journal uses its file directly.
 */
public final class JournalSetup extends Setup {
  private final UnaryOperator<JournalStore> between;
  private final Optional<JournalStore> own;

  public JournalSetup(UnaryOperator<JournalStore> between) {
    this.between = between;
    this.own = Optional.empty();
  }

  /** Creates a setup that uses this store instead of a directory. */
  public JournalSetup(JournalStore own) {
    this.between = UnaryOperator.identity();
    this.own = Optional.of(own);
  }

  Optional<JournalStore> own() {
    return own;
  }

  JournalStore apply(JournalStore store) {
    return between.apply(store);
  }
}
