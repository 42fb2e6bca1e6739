package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import org.jspecify.annotations.Nullable;

/** What a {@link BeatOpener} keeps of one source. Secrets: as there. Thread: one. */
final class BeatPeer implements AutoCloseable {
  final Ring.Party party;
  final DerivedKey pair;
  Octets life = Octets.EMPTY;
  @Nullable DerivedKey chain;
  long position;
  long last = Long.MIN_VALUE;
  long lastHead = Long.MIN_VALUE;

  /** Under which messages of a life are sealed; of the life that was authentic last. */
  @Nullable DerivedKey sealing;

  Octets sealingLife = Octets.EMPTY;

  /** Of a life that begins, until one of its beats is accepted. */
  private @Nullable Begun begun;

  BeatPeer(Ring.Party party, DerivedKey pair) {
    this.party = party;
    this.pair = pair;
  }

  /**
   * Takes the state of the next position over; if it is another life's, once its beat counts: a
   * beat of a life that is over must not cost the one that goes on its place.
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

  /** The last beat that counts. */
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

  /** Takes a key over whose life has said something authentic. */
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
   * The sequence of a life of which no beat was accepted yet. Secrets: the state.
   *
   * @param counter of the beat that it was taken from
   * @param position which comes next
   */
  private record Begun(Octets life, long counter, long position, DerivedKey chain) {
    @Override
    public String toString() {
      return "Begun[redacted]";
    }
  }
}
