package io.countersign.device;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.Consumer;

/** A listener for heartbeat datagrams. */
@FunctionalInterface
public interface Beats {
  /**
   * Starts listening.
   *
   * @param sink receives each datagram, on the listener's thread
   * @return a handle that stops the listener
   * @throws IOException if the address cannot be bound
   */
  Closeable listen(Consumer<byte[]> sink) throws IOException;
}
