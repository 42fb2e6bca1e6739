package io.countersign.device.internal.admission;

import io.countersign.protocol.wire.SealedEnvelope;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the bytes of the envelopes that wait to be decrypted. The excess is dropped without a
 * reply, because its sender is not known yet. Thread-safe.
 */
public final class ByteBudget {
  /** Bytes charged per message for its objects and its mailbox slot. */
  private static final int OVERHEAD = 1024;

  private final long max;
  private final AtomicLong waiting = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();

  /**
   * @param max bytes that may wait
   */
  public ByteBudget(long max) {
    this.max = max;
  }

  public static long cost(SealedEnvelope sealed) {
    return OVERHEAD + (long) sealed.length();
  }

  /** Charges the envelope to the budget and returns true, or counts it as dropped. */
  boolean admit(SealedEnvelope sealed) {
    long cost = cost(sealed);
    if (waiting.addAndGet(cost) <= max) {
      return true;
    }
    waiting.addAndGet(-cost);
    dropped.incrementAndGet();
    return false;
  }

  /** Returns an admitted envelope's bytes to the budget. */
  public void taken(SealedEnvelope sealed) {
    waiting.addAndGet(-cost(sealed));
  }

  /** Returns the number of envelopes dropped since the last call. */
  public long dropped() {
    return dropped.getAndSet(0);
  }
}
