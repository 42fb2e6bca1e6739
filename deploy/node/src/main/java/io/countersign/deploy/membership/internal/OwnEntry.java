package io.countersign.deploy.membership.internal;

import io.countersign.protocol.evidence.Ring;
import java.util.Optional;

/**
 * The entry in the configuration record with which a node started. Sockets and keys are set up only
 * once, so the node restarts when a record changes them. Thread-safe.
 */
public final class OwnEntry {
  private final Ring ring;
  private final Ring.Party started;
  private final boolean hadServer;

  public OwnEntry(Ring ring, String node) {
    this.ring = ring;
    this.hadServer = ring.messageServerOf(node).isPresent();
    this.started = ring.party(node).orElseThrow();
  }

  /** Returns why the node must restart, if it must. */
  public Optional<String> change() {
    Ring.Party now = ring.party(started.name()).orElseThrow();
    if (!now.serial().equals(started.serial())) {
      return Optional.of(
          "the ring's configuration gives this node new keys: run 'countersign node install' where"
              + " they were made");
    }
    if (!hadServer && ring.messageServerOf(started.name()).isPresent()) {
      return Optional.of(
          "the ring's configuration gives this device a message server, its only peer from its next start");
    }
    return now.address().equals(started.address())
        ? Optional.empty()
        : Optional.of(
            "the ring's configuration moves this node to "
                + now.address()
                + ", where it listens from its next start");
  }
}
