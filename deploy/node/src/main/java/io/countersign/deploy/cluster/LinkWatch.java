package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
import akka.actor.Address;
import io.countersign.deploy.cluster.internal.ConnectionLimits;
import io.countersign.deploy.cluster.internal.TlsConnection;
import io.countersign.deploy.tls.ForwardingEngine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes outbound connections that deliver nothing, so that Artery resolves the peer's name and
 * connects again. After a cut TCP waits up to two minutes to retransmit, and for about 15 if a
 * firewall has forgotten the connection or the host has vanished.
 *
 * <p>Artery's connections carry data one way. But it repeats its handshake every second on a
 * connection in use, and the peer answers each one over a connection of its own. So missing answers
 * show a dead connection without any further traffic. Time is counted in ticks, so that a process
 * that was frozen does not blame its peers. Thread-safe.
 */
final class LinkWatch {
  static final Duration TICK = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(LinkWatch.class);
  private static final int ANSWER_TICKS = 15;
  private static final long CONNECT_TICKS = ConnectionLimits.HANDSHAKE_TIMEOUT.dividedBy(TICK);

  /**
   * How many of the peer's connections one of ours may outlive. A connection that carries only
   * answers sends no handshakes, so only the peer can miss it.
   */
  private static final int MAX_OUTLIVED = 2;

  private final Duration tick;

  /** By host and port. */
  private final Map<String, Link> links = new HashMap<>();

  private long now;

  /** The connections to one peer. */
  private static final class Link {
    /**
     * The open connections, each with the number that the peer has since opened for its answers.
     */
    final Map<TlsConnection, Integer> established = new HashMap<>();

    /** Those that have not finished their TLS handshake, with the tick at which they began. */
    final Map<TlsConnection, Long> connecting = new HashMap<>();

    /** The tick of each handshake request that lacks its answer, oldest first. */
    final Queue<Long> unanswered = new ArrayDeque<>();
  }

  LinkWatch(Duration tick) {
    this.tick = tick;
  }

  /** Watches the connection for which Akka is creating this client engine. */
  SSLEngine watch(SSLEngine engine, String host, int port) {
    return TlsConnection.current()
        .<SSLEngine>map(one -> new CountingEngine(engine, one, opened(one, host + ":" + port)))
        .orElse(engine);
  }

  /**
   * Counts a peer's answer to a handshake.
   *
   * @param first true for the first of its connection; earlier ones were lost with the former
   */
  synchronized void answered(Address peer, boolean first) {
    Link link = links.get(peer.getHost().orElse("") + ":" + peer.getPort().orElse(0));
    if (link != null && first) {
      link.unanswered.clear();
      link.established.replaceAll((connection, count) -> count + 1);
    } else if (link != null) {
      link.unanswered.poll();
    }
  }

  private synchronized Link opened(TlsConnection connection, String peer) {
    if (links.isEmpty()) {
      ActorSystem system = connection.system();
      var _ =
          system.scheduler().scheduleWithFixedDelay(tick, tick, this::check, system.dispatcher());
    }
    Link link = links.computeIfAbsent(peer, _ -> new Link());
    link.connecting.put(connection, now);
    return link;
  }

  private synchronized void sent(Link link, TlsConnection connection, boolean needsAnswer) {
    if (link.connecting.remove(connection) != null) {
      link.established.put(connection, 0);
      link.unanswered.clear(); // They may have been lost with the connection that this replaces.
    }
    if (needsAnswer) {
      link.unanswered.add(now);
    }
  }

  private synchronized void check() {
    now++;
    links.forEach(this::check);
  }

  private void check(String peer, Link link) {
    link.established.keySet().removeIf(TlsConnection::isClosed);
    link.connecting.keySet().removeIf(TlsConnection::isClosed);
    link.connecting.forEach((connection, began) -> {
      if (now - began > CONNECT_TICKS) {
        connection.abort(peer + " does not finish the TLS handshake");
      }
    });
    link.established.forEach((connection, count) -> {
      if (count > MAX_OUTLIVED) {
        connection.abort(peer + " connects again and again, so it may not hear this node");
      }
    });
    Long oldest = link.unanswered.peek();
    if (oldest != null && now - oldest > ANSWER_TICKS && !link.established.isEmpty()) {
      LOG.info("{} does not answer: connecting again", peer);
      link.established.keySet().forEach(connection -> connection.abort(peer + " does not answer"));
      link.unanswered.clear();
    }
  }

  /** An engine that reports the frames that it sends. Used by one actor. */
  private final class CountingEngine extends ForwardingEngine {
    private final FrameScanner scanner;

    CountingEngine(SSLEngine inside, TlsConnection connection, Link link) {
      super(inside);
      Handshakes handshakes = new Handshakes();
      this.scanner =
          new FrameScanner(
              Integer.MAX_VALUE,
              (start, length) ->
                  sent(link, connection, handshakes.kindOf(start) == Handshakes.Kind.REQUEST));
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
        throws SSLException {
      int[] before = new int[length];
      for (int i = 0; i < length; i++) {
        before[i] = sources[offset + i].position();
      }
      SSLEngineResult result = super.wrap(sources, offset, length, target);
      for (int i = 0; i < length; i++) {
        scanner.scan(sources[offset + i], before[i], sources[offset + i].position());
      }
      return result;
    }
  }
}
