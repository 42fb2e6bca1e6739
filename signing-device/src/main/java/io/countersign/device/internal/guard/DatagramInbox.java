package io.countersign.device.internal.guard;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Bounds the datagrams of one port that wait in the guard's mailbox, and drops the excess (I8).
 * Thread-safe.
 */
public final class DatagramInbox {
  private static final int MOST = 1000;

  private final Consumer<? super GuardMessage.Arrived> reader;
  private final AtomicInteger waiting = new AtomicInteger();

  public DatagramInbox(Consumer<? super GuardMessage.Arrived> reader) {
    this.reader = reader;
  }

  /** Passes a datagram to the guard unless too many wait. Runs on the listener's thread. */
  public void take(byte[] datagram) {
    if (waiting.incrementAndGet() > MOST) {
      waiting.decrementAndGet();
      return;
    }
    reader.accept(new GuardMessage.Arrived(Octets.of(datagram), this));
  }

  /** Frees the slot of a datagram that the guard has read. */
  public void taken() {
    waiting.decrementAndGet();
  }
}
