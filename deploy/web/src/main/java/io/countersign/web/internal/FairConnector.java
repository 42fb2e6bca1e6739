package io.countersign.web.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SocketChannelEndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts a {@link WebListener}'s connections, and stacks their protocols: the rate-limiting {@link
 * AdmissionGate}, TLS and HTTP.
 *
 * <p>Jetty's own limit stops accepting, so idle connections could lock everyone out. This connector
 * keeps accepting and has the {@link ConnectionTable} evict old ones, below TLS and so without
 * their peers' cooperation.
 */
final class FairConnector extends ServerConnector {
  static final int SELECTORS = 1;

  /** The interval at which waiting connections get turns. */
  static final Duration TICK = Duration.ofMillis(100);

  /** Linux's own limit. A client that finds the backlog full waits a second before it retries. */
  private static final int BACKLOG = 4096;

  private static final String GATE = "entrance";
  private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);
  private static final Logger DIAGNOSTICS = LoggerFactory.getLogger(FairConnector.class);

  private final Optional<Supplier<SSLEngine>> tls;
  private final WebListener.Limits limits;
  private final WebListener.Fairness fairness;
  private final ConnectionTable table;

  /** Has its own threads, so that a burst of new connections does not delay the open ones. */
  private final Executor handshakes;

  private final HttpConfiguration http = StrictConnection.configuration();
  private final AtomicBoolean ticking = new AtomicBoolean();
  private final Map<InetAddress, Long> warnedAt = new ConcurrentHashMap<>();

  FairConnector(
      Server server,
      Executor handshakes,
      Optional<Supplier<SSLEngine>> tls,
      WebListener.Limits limits,
      WebListener.Fairness fairness) {
    super(server, /* acceptors= */ 0, SELECTORS);
    this.handshakes = handshakes;
    this.tls = tls;
    this.limits = limits;
    this.fairness = fairness;
    this.table = new ConnectionTable(limits.connections(), fairness.throttle()::knows);
    setConnectionFactories(List.of(new AdmissionGates()));
    setDefaultProtocol(GATE);
    setAcceptQueueSize(BACKLOG);
    setIdleTimeout(limits.idle().toMillis());
  }

  @Override
  protected SocketChannelEndPoint newEndPoint(
      SocketChannel channel, ManagedSelector selector, SelectionKey key) throws IOException {
    InetAddress peer = ((InetSocketAddress) channel.getRemoteAddress()).getAddress();
    MeteredSocket socket =
        new MeteredSocket(channel, selector, key, this, peer, fairness.proxies().contains(peer));
    socket.setIdleTimeout(getIdleTimeout());
    return socket;
  }

  ConnectionTable table() {
    return table;
  }

  ConnectionThrottle throttle() {
    return fairness.throttle();
  }

  /** Logs, now and then, why a listed proxy's connections are closed. Its callers see no reason. */
  void refused(InetAddress proxy, ProtocolException sent) {
    long now = System.nanoTime();
    Long last = warnedAt.get(proxy);
    if (last == null || now - last > BETWEEN_WARNINGS.toNanos()) {
      warnedAt.put(proxy, now);
      DIAGNOSTICS.warn(
          "closed a connection from {}, which is listed in coordinator.proxies and sent {}: make"
              + " the proxy send one, and give it an address from which nothing else calls",
          proxy.getHostAddress(),
          sent.getMessage());
    }
  }

  /** Returns the given turn, and starts the timer that gives out turns if it is still awaited. */
  CompletableFuture<Boolean> awaited(CompletableFuture<Boolean> turn) {
    if (!turn.isDone()) {
      tick();
    }
    return turn;
  }

  /** Gives out turns for as long as connections wait, so that an idle listener needs no timer. */
  private void tick() {
    if (throttle().hasWaiting() && ticking.compareAndSet(false, true)) {
      getScheduler()
          .schedule(
              () -> {
                ticking.set(false);
                throttle().admit();
                tick();
              },
              TICK);
    }
  }

  /** Returns HTTP, inside TLS if the listener has that. */
  private Connection afterGate(MeteredSocket socket) {
    if (tls.isEmpty()) {
      return new StrictConnection(http, this, socket, socket, Optional.empty(), limits);
    }
    // The engine comes ready-made. So Jetty compares no SNI name with the certificate, which
    // clients pin.
    SSLEngine engine = tls.get().get();
    // Its first task answers the client's hello, and is by far the most costly.
    Executor threads = task -> (socket.hasAsked() ? getExecutor() : handshakes).execute(task);
    SslConnection secure =
        new SslConnection(
            getByteBufferPool(), threads, /* sslContextFactory= */ null, socket, engine);
    secure.setRenegotiationAllowed(false);
    EndPoint inner = secure.getSslEndPoint();
    inner.setConnection(
        new StrictConnection(http, this, inner, socket, Optional.of(engine), limits));
    return secure;
  }

  /** Creates each socket's first handler. */
  private final class AdmissionGates extends AbstractConnectionFactory {
    AdmissionGates() {
      super(GATE);
    }

    @Override
    public Connection newConnection(Connector connector, EndPoint endPoint) {
      MeteredSocket socket = (MeteredSocket) endPoint;
      return new AdmissionGate(socket, connector, () -> afterGate(socket));
    }
  }
}
