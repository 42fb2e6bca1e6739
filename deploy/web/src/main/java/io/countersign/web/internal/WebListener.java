package io.countersign.web.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.io.ArrayByteBufferPool;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/**
 * An HTTP/1.1 server on one port. It has threads of its own, so that its callers cannot delay a
 * node's messages. {@code docs/reference/api.md} states its limits.
 */
public final class WebListener implements AutoCloseable {
  /** The most bytes that Jetty keeps for reuse, on the heap and again outside it. */
  private static final int POOLED_BYTES = 2 * 1024 * 1024;

  private static final int POOLED_BUFFER_BYTES = 64 * 1024;

  private final Server server;
  private final InetSocketAddress address;

  /** The application behind a listener. No method may block. */
  public interface Service {
    /** Answers a request. It need not read the body: the listener drops what is left. */
    CompletionStage<Reply> answer(Request request);

    /**
     * Returns the error reply for a request that the listener refuses as malformed or over a limit.
     */
    Reply refusal(int status, String reason);

    /**
     * Returns true if the handshake alone has authenticated the sender. Any other is a stranger
     * until a route calls {@link Peer#proved}.
     */
    default boolean isKnown(Peer peer) {
      return false;
    }

    /**
     * Returns the name of an authenticated sender for whom connections are reserved, which no flood
     * can evict.
     */
    default Optional<String> ownerOfReservedPlace(Peer peer) {
      return Optional.empty();
    }
  }

  /**
   * The limits on a listener's connections and requests.
   *
   * @param connections the most that are open; a further one evicts another
   * @param idle the longest silence of a connection, and the most time before its first request
   * @param headerLines the most in a request's head and trailer together
   * @param headTime the most time from the first byte of a head to its last
   * @param threads the most that parse and start calls at once; as many again do handshakes
   */
  public record Limits(
      int connections, Duration idle, int headerLines, Duration headTime, int threads) {
    public static final Duration HEAD_TIME = Duration.ofSeconds(10);
  }

  /**
   * The treatment of callers who have not proved their credentials.
   *
   * @param proxies the addresses whose PROXY headers are believed
   */
  public record Fairness(ConnectionThrottle throttle, Set<InetAddress> proxies) {
    /** Returns the treatment that delays nobody. */
    public static Fairness none() {
      return new Fairness(
          new ConnectionThrottle(ConnectionThrottle.Rate.UNLIMITED, System::nanoTime), Set.of());
    }
  }

  private WebListener(Server server, InetSocketAddress address) {
    this.server = server;
    this.address = address;
  }

  /**
   * Starts listening.
   *
   * @param name begins the names of the threads
   * @param tls creates a server engine for each connection; empty for plain HTTP
   * @throws IOException if the address cannot be bound
   */
  public static WebListener start(
      String name,
      InetSocketAddress address,
      Optional<Supplier<SSLEngine>> tls,
      Limits limits,
      Fairness fairness,
      Service service)
      throws IOException {
    int workers =
        Math.max(2, Math.min(limits.threads(), Runtime.getRuntime().availableProcessors()));
    Server server =
        new Server(
            threads(name, FairConnector.SELECTORS + workers),
            new ScheduledExecutorScheduler(name + "-timer", /* daemon= */ true),
            new ArrayByteBufferPool(0, -1, POOLED_BUFFER_BYTES, -1, POOLED_BYTES, POOLED_BYTES));
    QueuedThreadPool handshakes = threads(name + "-tls", workers);
    server.addBean(handshakes);
    FairConnector connector = new FairConnector(server, handshakes, tls, limits, fairness);
    connector.setHost(address.getHostString());
    connector.setPort(address.getPort());
    server.addConnector(connector);
    // Evicting lags a little behind accepting. This keeps a flood from using up file descriptors.
    server.addBean(new NetworkConnectionLimit(2 * limits.connections(), connector));
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(
              org.eclipse.jetty.server.Request request, Response response, Callback done) {
            new Exchange(request, response, done, service).serve();
            return true;
          }
        });
    server.setErrorHandler((request, response, done) -> {
      new Exchange(request, response, done, service).reportJettysRefusal();
      return true;
    });
    connector.open();
    LifeCycle.start(server);
    return new WebListener(
        server, new InetSocketAddress(address.getAddress(), connector.getLocalPort()));
  }

  private static QueuedThreadPool threads(String name, int maxThreads) {
    QueuedThreadPool pool = new QueuedThreadPool(maxThreads, /* minThreads= */ 1);
    pool.setName(name);
    pool.setDaemon(true);
    pool.setReservedThreads(0);
    return pool;
  }

  /** Returns the bound address, with the port that was chosen if 0 was asked for. */
  public InetSocketAddress address() {
    return address;
  }

  /** Stops listening, and closes all connections. */
  @Override
  public void close() {
    LifeCycle.stop(server);
  }
}
