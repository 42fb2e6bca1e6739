package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import org.jspecify.annotations.Nullable;

/**
 * The keys, counters and sequence state that a {@link BeatOpener} keeps for one source. Holds
 * secrets; not thread-safe.
 */
final class SourceState implements AutoCloseable {
  final Ring.Party party;
  final DerivedKey pair;
  Octets life = Octets.EMPTY;
  @Nullable DerivedKey chain;
  long position;
  long last = Long.MIN_VALUE;
  long lastHead = Long.MIN_VALUE;

  /** The AES-GCM key of the most recently authenticated incarnation. */
  @Nullable DerivedKey sealing;

  Octets sealingLife = Octets.EMPTY;

  /** The sequence state of a new incarnation, until one of its heartbeats is accepted. */
  private @Nullable PendingSequence pending;

  SourceState(Ring.Party party, DerivedKey pair) {
    this.party = party;
    this.pair = pair;
  }

  /**
   * Takes ownership of the state for the next position. Another incarnation's state stays pending
   * until its heartbeat is accepted, so an old heartbeat cannot displace the current sequence.
   */
  void expect(Octets incarnation, long counter, long next, DerivedKey state) {
    if (chain == null || incarnation.equals(life)) {
      closeChain();
      life = incarnation;
      chain = state;
      position = next;
    } else {
      closePending();
      pending = new PendingSequence(incarnation, counter, next, state);
    }
  }

  /**
   * Notes the last accepted counter, and switches to the pending incarnation if it is that one's.
   */
  void accepted(long counter) {
    last = Math.max(last, counter);
    PendingSequence now = pending;
    if (now != null && now.counter() == counter) {
      closeChain();
      life = now.life();
      chain = now.chain();
      position = now.position();
      pending = null;
    }
  }

  /** Takes ownership of the key of an incarnation that has sent an authentic datagram. */
  void sealedUnder(Octets incarnation, DerivedKey key) {
    closeSealingKey();
    sealingLife = incarnation;
    sealing = key;
  }

  private void closeSealingKey() {
    if (sealing != null) {
      sealing.close();
    }
  }

  private void closeChain() {
    if (chain != null) {
      chain.close();
    }
  }

  private void closePending() {
    if (pending != null) {
      pending.chain().close();
      pending = null;
    }
  }

  @Override
  public void close() {
    pair.close();
    closeSealingKey();
    closeChain();
    closePending();
  }

  /**
   * The secret sequence state of an incarnation with no accepted heartbeat yet.
   *
   * @param counter of the heartbeat from which it was derived
   * @param position the next expected position
   */
  private record PendingSequence(Octets life, long counter, long position, DerivedKey chain) {
    @Override
    public String toString() {
      return "PendingSequence[redacted]";
    }
  }
}
