package io.countersign.deploy.cluster.internal;

import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import io.countersign.deploy.tls.ForwardingEngine;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits on the inbound connections of one TLS port. Each costs about 100 KB of heap before its
 * first byte.
 *
 * <p>A connection is in one of three groups: waiting for its ClientHello, in the rest of the
 * handshake, or established with a certificate. When a group is full its oldest connection is
 * closed. So a new caller is never turned away, silent connections do not displace a handshake in
 * progress, and no stranger displaces an established connection. Thread-safe.
 */
public final class ConnectionLimits {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimits.class);

  /** The maximum number of connections in each of the two handshake stages. */
  public static final int MAX_PENDING = 64;

  /**
   * Connections allowed per node. An honest node has two, plus two stale ones after a power loss.
   */
  public static final int MAX_PER_CERTIFICATE = 6;

  /** Long enough for a machine that starts a whole ring on few cores. */
  public static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  private final Duration handshakeTimeout;
  private final Set<TlsConnection> silent = new LinkedHashSet<>();
  private final Set<TlsConnection> handshaking = new LinkedHashSet<>();

  /** Grouped by public key, because a node can issue any number of certificates for its key. */
  private final Map<PublicKey, Set<TlsConnection>> established = new HashMap<>();

  private final Map<TlsConnection, Cancellable> timeouts = new HashMap<>();
  private long nextWarning = System.nanoTime();

  public ConnectionLimits(Duration handshakeTimeout) {
    this.handshakeTimeout = handshakeTimeout;
  }

  /** Applies the limits to the connection for which Akka is creating this server engine. */
  public SSLEngine admit(SSLEngine engine) {
    return TlsConnection.current()
        .<SSLEngine>map(connection -> {
          accepted(connection);
          return new ReportingEngine(engine, connection);
        })
        .orElse(engine);
  }

  private synchronized void accepted(TlsConnection connection) {
    ActorSystem system = connection.system();
    timeouts.put(
        connection,
        system
            .scheduler()
            .scheduleOnce(handshakeTimeout, () -> timedOut(connection), system.dispatcher()));
    add(silent, connection, MAX_PENDING, "connections have not begun the TLS handshake");
  }

  private synchronized void answered(TlsConnection connection) {
    if (silent.remove(connection)) {
      add(handshaking, connection, MAX_PENDING, "connections have not finished the TLS handshake");
    }
  }

  private synchronized void authenticated(TlsConnection connection, PublicKey peer) {
    if (removePending(connection)) {
      add(
          established.computeIfAbsent(peer, _ -> new LinkedHashSet<>()),
          connection,
          MAX_PER_CERTIFICATE,
          "connections use the certificate of one node");
    }
  }

  private synchronized void timedOut(TlsConnection connection) {
    if (removePending(connection)) {
      connection.abort("no TLS handshake within " + handshakeTimeout.toSeconds() + " s");
    }
  }

  private boolean removePending(TlsConnection connection) {
    Cancellable timeout = timeouts.remove(connection);
    if (timeout != null) {
      timeout.cancel();
    }
    return silent.remove(connection) || handshaking.remove(connection);
  }

  private void add(Set<TlsConnection> group, TlsConnection connection, int limit, String what) {
    group.add(connection);
    if (group.size() <= limit) {
      return;
    }
    TlsConnection evicted =
        group.stream().filter(TlsConnection::isClosed).findFirst().orElse(group.iterator().next());
    removePending(evicted);
    group.remove(evicted);
    if (!evicted.isClosed()) {
      String reason = "more than " + limit + " " + what;
      evicted.abort(reason);
      warn(reason);
    }
  }

  private void warn(String reason) {
    long now = System.nanoTime();
    if (now - nextWarning >= 0) {
      nextWarning = now + WARNING_INTERVAL.toNanos();
      LOG.warn("{}, so the oldest are closed; find the caller with 'ss -tn'", reason);
    }
  }

  /** An engine that reports the progress of its handshake. Used by one actor. */
  private final class ReportingEngine extends ForwardingEngine {
    private final TlsConnection connection;
    private boolean finished;

    ReportingEngine(SSLEngine inside, TlsConnection connection) {
      super(inside);
      this.connection = connection;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
        throws SSLException {
      SSLEngineResult result = super.wrap(sources, offset, length, target);
      if (!finished && result.bytesProduced() > 0 && !isOutboundDone()) {
        answered(connection);
      }
      return reported(result);
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
        throws SSLException {
      return reported(super.unwrap(source, targets, offset, length));
    }

    private SSLEngineResult reported(SSLEngineResult result) throws SSLException {
      if (!finished && result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.FINISHED) {
        finished = true;
        authenticated(connection, getSession().getPeerCertificates()[0].getPublicKey());
      }
      return result;
    }
  }
}
