package io.countersign.coordinator.journal;

import akka.actor.setup.Setup;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Actor system setup that wraps or replaces the journal's storage, for fault injection and
 * simulation, and that disposes of a corrupt journal. Without it the journal uses its file
 * directly.
 */
public final class JournalSetup extends Setup {
  private final UnaryOperator<JournalStore> between;
  private final Optional<JournalStore> own;
  private final Disposal disposal;

  /** Decides what becomes of a journal that is found corrupt when it is opened. */
  @FunctionalInterface
  public interface Disposal {
    /** Returns true if it has moved the file away, so that an empty journal takes its place. */
    boolean setAside(String damage) throws IOException;
  }

  public JournalSetup(UnaryOperator<JournalStore> between) {
    this(between, damage -> false);
  }

  public JournalSetup(UnaryOperator<JournalStore> between, Disposal disposal) {
    this.between = between;
    this.disposal = disposal;
    this.own = Optional.empty();
  }

  /** Creates a setup that uses this store instead of a directory. */
  public JournalSetup(JournalStore own) {
    this.between = UnaryOperator.identity();
    this.own = Optional.of(own);
    this.disposal = damage -> false;
  }

  Disposal disposal() {
    return disposal;
  }

  Optional<JournalStore> own() {
    return own;
  }

  JournalStore apply(JournalStore store) {
    return between.apply(store);
  }
}
