package io.countersign.deploy.node;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.guard.SatelliteNode;
import io.countersign.deploy.guard.SatellitePort;
import io.countersign.device.SatelliteSetup;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.guard.SatelliteBook;
import io.countersign.protocol.guard.SatelliteResponder;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordMark;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;

/** Assembles a satellite node, and the device-side components that query satellites. */
final class SatelliteParts {
  private static final int NONCE = 16;

  /** A satellite's state, rebuilt by replaying its audit log. */
  private static final class LogReplay {
    private SatelliteBook.State state = SatelliteBook.State.NEW;
    private final RecordMark records = new RecordMark();

    private void take(LogRecord record) {
      state = SatelliteBook.replayed(state, record);
      records.accept(record);
    }
  }

  private SatelliteParts() {}

  /**
   * Creates a device's satellite client. It exists even in a ring without satellites, because a
   * later record may add one. The guard closes its secrets.
   *
   * @throws IllegalArgumentException if a satellite's address is invalid
   */
  static SatelliteSetup setup(NodeConfig config, NodeKeys keys) {
    Ring ring = keys.ring();

    SecureRandom random = new SecureRandom();
    SatelliteAsker asker =
        new SatelliteAsker(
            config.node(),
            ring.party(config.node()).orElseThrow().serial(),
            ring.genesis(),
            ring::revokes);

    try {
      ring.parties(Role.SATELLITE).forEach(party -> Endpoint.parse(party.address()));
      asker.follow(ring, keys.agreement());
    } catch (IllegalArgumentException | IllegalStateException failed) {
      asker.close();
      throw failed;
    }
    return new SatelliteSetup(
        ring.guard(config.node()).flatMap(GuardPolicy::asked),
        asker,
        new SatellitePort(ring),
        () -> {
          byte[] nonce = new byte[NONCE];
          random.nextBytes(nonce);
          return Octets.of(nonce);
        });
  }

  /**
   * Opens a satellite, which the caller must close.
   *
   * @throws IllegalArgumentException if an operator is not an agent of the ring
   * @throws IOException if its log is damaged, in use or cannot be opened
   */
  static SatelliteNode node(
      NodeConfig config, NodeConfig.SatellitePart part, NodeKeys keys, Clock clock)
      throws IOException {
    Ring ring = keys.ring();
    for (String name : part.operators().names()) {
      if (ring.agent(name).isEmpty()) {
        throw new IllegalArgumentException(
            "satellite.operators: the ring has no agent " + name + " with a card");
      }
    }
    LogReplay replay = new LogReplay();
    NodeLog log =
        NodeLog.open(
            config.log(), LogOwners.of(config.node(), keys.identity()), clock, replay::take);
    SatelliteResponder responder =
        new SatelliteResponder(
            config.node(),
            keys.identity().publicKey().serial(),
            ring.genesis(),
            keys.identity()::sign,
            new SecureRandom());
    boolean opened = false;
    try {
      replay.records.agree(ring, log);
      responder.follow(ring, keys.agreement());
      SatelliteNode node =
          new SatelliteNode(
              config,
              keys,
              responder,
              new SatelliteBook(config.node(), ring, part.operators()),
              replay.state,
              log,
              clock);
      opened = true;
      return node;
    } finally {
      if (!opened) {
        responder.close();
        log.close();
      }
    }
  }
}
