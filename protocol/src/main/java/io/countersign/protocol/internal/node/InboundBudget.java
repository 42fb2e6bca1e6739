package io.countersign.protocol.internal.node;

import io.countersign.protocol.wire.SealedEnvelope;

/**
 * A bound on the envelopes that have arrived but are not yet processed. Opening an envelope costs
 * more than sending one, so any party could otherwise fill the heap. Excess envelopes are dropped
 * unopened and counted; their senders retry. A bounded mailbox would not do: it counts messages
 * instead of bytes, and also drops the node's internal messages. Thread-safe.
 */
public final class InboundBudget {
  /** The assumed size of an envelope's objects and mailbox entry. */
  private static final int OVERHEAD_BYTES = 1024;

  private final long maxBytes;
  private final int maxEnvelopes;
  private final int overheadBytes;
  private long bytes;
  private int envelopes;
  private long dropped;
  private boolean overflowing;

  /** The outcome of offering an envelope. */
  public enum Admission {
    ADMITTED,
    /** Dropped, as the first one since the budget was last unused. */
    FIRST_DROP,
    /** Dropped, in an overload that {@link #FIRST_DROP} has already reported. */
    FURTHER_DROP
  }

  /** Creates a budget that charges each envelope its {@link #cost}. */
  public InboundBudget(long maxBytes) {
    this(maxBytes, Integer.MAX_VALUE, OVERHEAD_BYTES);
  }

  /** Creates a budget that charges each envelope its length and bounds their number separately. */
  public InboundBudget(long maxBytes, int maxEnvelopes) {
    this(maxBytes, maxEnvelopes, 0);
  }

  private InboundBudget(long maxBytes, int maxEnvelopes, int overheadBytes) {
    this.maxBytes = maxBytes;
    this.maxEnvelopes = maxEnvelopes;
    this.overheadBytes = overheadBytes;
  }

  /** Returns the envelope's length plus a fixed overhead, so that empty envelopes count too. */
  public static long cost(SealedEnvelope envelope) {
    return OVERHEAD_BYTES + (long) envelope.length();
  }

  /** Returns true if the envelope fits. The caller must then {@link #release} it exactly once. */
  public boolean admit(SealedEnvelope envelope) {
    return offer(envelope) == Admission.ADMITTED;
  }

  /** Works like {@link #admit}, for a caller that reports each overload only once. */
  public synchronized Admission offer(SealedEnvelope envelope) {
    long charge = overheadBytes + (long) envelope.length();
    if (envelopes >= maxEnvelopes || bytes + charge > maxBytes) {
      Admission drop = overflowing ? Admission.FURTHER_DROP : Admission.FIRST_DROP;
      overflowing = true;
      dropped++;
      return drop;
    }
    envelopes++;
    bytes += charge;
    return Admission.ADMITTED;
  }

  /** Returns an admitted envelope's bytes to the budget. */
  public synchronized void release(SealedEnvelope envelope) {
    envelopes--;
    bytes -= overheadBytes + (long) envelope.length();
    overflowing = overflowing && envelopes > 0;
  }

  /** Returns the number of envelopes dropped since the last call. */
  public synchronized long takeDropped() {
    long count = dropped;
    dropped = 0;
    return count;
  }
}
