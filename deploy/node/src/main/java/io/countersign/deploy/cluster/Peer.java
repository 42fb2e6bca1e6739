package io.countersign.deploy.cluster;

import akka.actor.Address;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authenticated remote node, with the rate limits that all its connections share. Thread-safe.
 */
final class Peer {
  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

  // Akka's actors have unbounded mailboxes, so control messages pass a token bucket. It allows
  // about 120 small messages a second; an honest node sends a few.
  private static final long BURST_BYTES = 4L * 1024 * 1024;
  private static final long BYTES_PER_MILLI = 512;
  private static final int BYTES_PER_MESSAGE = 4096;

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Ring.Party party;
  private final Address address;
  private long tokens = BURST_BYTES;
  private long refilled;
  private long nextWarning;

  /**
   * @param now a reading of {@link System#nanoTime}
   */
  Peer(String ring, Ring.Party party, long now) {
    Endpoint endpoint = Endpoint.parse(party.address());
    this.party = party;
    this.address = new Address("akka", ring, endpoint.host(), endpoint.port());
    this.refilled = now;
    this.nextWarning = now;
  }

  /** Returns the peer's address from the ring's configuration. */
  Address address() {
    return address;
  }

  boolean isAt(String protocol, String system, String host, int port) {
    return address.equals(new Address(protocol, system, host, port));
  }

  boolean isCoordinator() {
    return party.role() == Role.COORDINATOR;
  }

  /** Counts a control message, unless the peer has used up its allowance. */
  synchronized boolean mayStillSend(int bytes, long now) {
    long millis = Math.max(0, Duration.ofNanos(now - refilled).toMillis());
    refilled += Duration.ofMillis(millis).toNanos();
    tokens = Math.min(BURST_BYTES, tokens + millis * BYTES_PER_MILLI);
    long cost = BYTES_PER_MESSAGE + (long) bytes;
    if (cost > tokens) {
      return false;
    }
    tokens -= cost;
    return true;
  }

  /** Logs why a connection is closed, at most once a minute. */
  synchronized void warn(ForbiddenFrameException refused, long now) {
    if (now - nextWarning >= 0) {
      nextWarning = now + WARNING_INTERVAL.toNanos();
      LOG.warn(
          "{} sent {}: its connection is closed. If this repeats, inspect that node or revoke it",
          party.name(),
          refused.getMessage());
    }
  }
}
