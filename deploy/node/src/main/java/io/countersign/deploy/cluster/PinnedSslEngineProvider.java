package io.countersign.deploy.cluster;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import io.countersign.deploy.cluster.internal.ConnectionLimits;
import io.countersign.deploy.cluster.internal.TlsConnection;
import io.countersign.deploy.tls.RingTls;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import scala.Option;

/**
 * Provides Artery with mutual TLS that trusts the ring's pinned certificates. Inbound connections
 * are limited in number and, in a system that has a {@link RingSetup}, pass a {@link FrameFilter}.
 * Outbound connections have a {@link LinkWatch}.
 */
public final class PinnedSslEngineProvider implements SSLEngineProvider {
  private final RingTls tls;
  private final int maximumFrame;
  private final ConnectionLimits limits;
  private final LinkWatch links;
  private final Map<String, Peer> peers = new ConcurrentHashMap<>();

  /**
   * @param maximumFrame the longest frame that a peer may send, in bytes
   */
  public PinnedSslEngineProvider(RingTls tls, int maximumFrame) {
    this(
        tls,
        maximumFrame,
        new ConnectionLimits(ConnectionLimits.HANDSHAKE_TIMEOUT),
        new LinkWatch(LinkWatch.TICK));
  }

  PinnedSslEngineProvider(RingTls tls, int maximumFrame, ConnectionLimits limits, LinkWatch links) {
    this.links = links;
    this.limits = limits;
    this.tls = tls;
    this.maximumFrame = maximumFrame;
  }

  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    SSLEngine engine = limits.admit(tls.server());
    ObjIntConsumer<byte[]> inspector =
        TlsConnection.current()
            .flatMap(connection -> inspector(engine, connection.system()))
            .orElse((start, length) -> {});
    return new FrameCheckingEngine(engine, maximumFrame, inspector);
  }

  private Optional<ObjIntConsumer<byte[]>> inspector(SSLEngine engine, ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(RingSetup.class)
        .map(setup -> new PeerInspector(engine, system, setup.ring(), peers, links));
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    return links.watch(tls.client(hostname, port), hostname, port);
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return verify(session);
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return verify(session);
  }

  private Option<Throwable> verify(SSLSession session) {
    return Option.apply(tls.verify(session).<Throwable>map(e -> e).orElse(null));
  }
}
