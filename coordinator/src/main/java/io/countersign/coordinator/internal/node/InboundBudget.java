package io.countersign.coordinator.internal.node;

import io.countersign.protocol.wire.SealedEnvelope;

/**
 * Counts envelopes that arrived and are not opened yet. Opening costs more than sending, so that
 * without a bound any enrolled party could fill the heap; what is dropped is asked for again.
 * Thread: safe for concurrent use.
 */
public final class InboundBudget {
  /** Envelopes that may wait. */
  static final int ENVELOPES_MAX = 8192;

  /** Octets of envelopes that may wait. */
  static final long BYTES_MAX = 16L * 1024 * 1024;

  private int envelopes;
  private long bytes;
  private boolean full;

  /** What became of an envelope. */
  public enum Taken {
    /** It may be opened. */
    YES,
    /** It is dropped, the first after others were taken. */
    FULL,
    /** It is dropped, as others before. */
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
