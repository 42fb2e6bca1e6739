package io.countersign.protocol.guard;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.evidence.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The peers with which a device or satellite shares a pairwise secret, indexed by name and by
 * identity key serial. Holds the secrets until {@link #close}. Not thread-safe.
 *
 * @param <P> the state kept per peer
 */
final class PairPeers<P extends PairPeers.Peer> implements AutoCloseable {
  private final Map<String, P> byName = new HashMap<>();
  private final Map<String, P> bySerial = new HashMap<>();

  /** A party and the secret shared with it. */
  interface Peer {
    Ring.Party party();

    DerivedKey pair();
  }

  /**
   * Registers a peer and takes ownership of its secret, closing it on failure.
   *
   * @throws IllegalArgumentException if the peer is already registered
   */
  void add(P peer) {
    String name = peer.party().name();
    if (byName.containsKey(name)) {
      peer.pair().close();
      throw new IllegalArgumentException(name + " is already registered");
    }
    byName.put(name, peer);
    bySerial.put(peer.party().serial(), peer);
  }

  /** Like {@link #add}, but first removes a peer of the same name and erases its secret. */
  void replace(P peer) {
    P before = byName.remove(peer.party().name());
    if (before != null) {
      bySerial.remove(before.party().serial());
      before.pair().close();
    }
    add(peer);
  }

  Optional<P> named(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /**
   * @throws BeatRefused {@code satellite:source} if no peer has this serial
   */
  P ofSerial(String serial) throws BeatRefused {
    P peer = bySerial.get(serial);
    if (peer == null) {
      throw new BeatRefused("satellite:source", "serial " + serial);
    }
    return peer;
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    byName.values().forEach(peer -> peer.pair().close());
    byName.clear();
    bySerial.clear();
  }
}
