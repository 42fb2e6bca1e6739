package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import org.jspecify.annotations.Nullable;

/**
 * The keys, counters and sequence state that a {@link BeatOpener} keeps for one source. Holds secrets; not thread-safe.
 */
final class BeatPeer implements AutoCloseable {
  final Ring.Party party;
  final DerivedKey pair;
  Octets life = Octets.EMPTY;
  @Nullable DerivedKey chain;
  long position;
  long last = Long.MIN_VALUE;
  long lastHead = Long.MIN_VALUE;

  /**
   * The AES-GCM key of the most recently authenticated incarnation.
   */
  @Nullable DerivedKey sealing;

  Octets sealingLife = Octets.EMPTY;

  /**
   * The sequence state of a new incarnation, until one of its heartbeats is accepted.
   */
  private @Nullable Begun begun;

  BeatPeer(Ring.Party party, DerivedKey pair) {
    this.party = party;
    this.pair = pair;
  }

  /**
   * Takes ownership of the state for the next position. Another incarnation's state stays pending until its heartbeat is accepted, so an old heartbeat cannot displace the current sequence.
   */
  void expect(Octets ofLife, long counter, long next, DerivedKey state) {
    if (chain == null || ofLife.equals(life)) {
      forget();
      life = ofLife;
      chain = state;
      position = next;
    } else {
      forgetBegun();
      begun = new Begun(ofLife, counter, next, state);
    }
  }

  /**
   * Notes the last accepted counter, and switches to the pending incarnation if it is that one's.
   */
  void accepted(long counter) {
    last = Math.max(last, counter);
    Begun now = begun;
    if (now != null && now.counter() == counter) {
      forget();
      life = now.life();
      chain = now.chain();
      position = now.position();
      begun = null;
    }
  }

  /**
   * Takes ownership of the key of an incarnation that has sent an authentic datagram.
   */
  void sealedUnder(Octets ofLife, DerivedKey key) {
    forgetSealing();
    sealingLife = ofLife;
    sealing = key;
  }

  private void forgetSealing() {
    if (sealing != null) {
      sealing.close();
    }
  }

  private void forget() {
    if (chain != null) {
      chain.close();
    }
  }

  private void forgetBegun() {
    if (begun != null) {
      begun.chain().close();
      begun = null;
    }
  }

  @Override
  public void close() {
    pair.close();
    forgetSealing();
    forget();
    forgetBegun();
  }

  /**
   * The secret sequence state of an incarnation with no accepted heartbeat yet.
   * @param counter of the heartbeat from which it was derived
   * @param position the next expected position
   */
  private record Begun(Octets life, long counter, long position, DerivedKey chain) {
    @Override
    public String toString() {
      return "Begun[redacted]";
    }
  }
}
