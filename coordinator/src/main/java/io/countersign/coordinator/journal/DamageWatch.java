package io.countersign.coordinator.journal;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.function.Consumer;

/**
 * Tells a listener when a read finds the open journal damaged, whichever reader it is. One of
 * several coordinators then stops serving, and copies another's journal. Thread-safe.
 */
final class DamageWatch {
  private volatile Consumer<String> listener = damage -> {};

  /** A read of the journal's file. */
  @FunctionalInterface
  interface Read<T> {
    T run() throws IOException;
  }

  void listen(Consumer<String> listener) {
    this.listener = listener;
  }

  /** Runs a read, and reports the damage that it throws. */
  <T> T during(Read<T> read) throws IOException {
    try {
      return read.run();
    } catch (JournalDamaged e) {
      listener.accept(e.damage());
      throw e;
    } catch (ClosedChannelException stopping) {
      throw stopping;
    } catch (IOException badSector) {
      listener.accept("the journal cannot be read: " + Causes.of(badSector));
      throw badSector;
    }
  }
}
