package io.countersign.coordinator.internal.node;

import io.countersign.protocol.wire.SealedEnvelope;

/**
 * Bounds the envelopes that have arrived but are not yet opened. Opening costs more than sending,
 * so without a bound any enrolled party could fill the heap. A dropped reply is requested again.
 * Thread-safe.
 */
public final class InboundBudget {
  /** Most envelopes that may wait. */
  static final int ENVELOPES_MAX = 8192;

  /** Most bytes of envelopes that may wait. */
  static final long BYTES_MAX = 16L * 1024 * 1024;

  private int envelopes;
  private long bytes;
  private boolean full;

  /** The decision about one envelope. */
  public enum Taken {
    /** Admitted. */
    YES,
    /** Dropped, as the first of an overload. */
    FULL,
    /** Dropped during a continuing overload. */
    STILL_FULL
  }

  public synchronized Taken take(SealedEnvelope envelope) {
    long length = envelope.length();
    if (envelopes >= ENVELOPES_MAX || bytes + length > BYTES_MAX) {
      Taken taken = full ? Taken.STILL_FULL : Taken.FULL;
      full = true;
      return taken;
    }
    envelopes++;
    bytes += length;
    return Taken.YES;
  }

  synchronized void opened(SealedEnvelope envelope) {
    envelopes--;
    bytes -= envelope.length();
    full = full && envelopes > 0;
  }
}
