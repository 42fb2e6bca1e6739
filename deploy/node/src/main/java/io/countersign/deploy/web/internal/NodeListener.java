package io.countersign.deploy.web.internal;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.LoggerFactory;

/**
 * An HTTPS listener whose routes map a posted body to an answer. Callers present no certificate:
 * each route authenticates the body. Connections, threads, time, size and rate are bounded.
 */
public final class NodeListener implements AutoCloseable {
  private static final int THREADS = 16;
  private static final int MAX_CONNECTIONS = 256;
  private static final int MAX_SECONDS = 60;

  /** Only one body over this size is in memory at a time. */
  private static final int LARGE_BYTES = 256 * 1024;

  /**
   * A route.
   *
   * @param handler may block, and throws {@link EvidenceException} to refuse
   */
  public record Route(int maxBytes, UnaryOperator<byte[]> handler) {}

  private record Problem(String code, String detail) {}

  private final HttpsServer server;
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, NodeListener::daemon);
  private final Semaphore large = new Semaphore(1);
  private final Map<String, Route> routes;
  private final CallRate rate;

  /**
   * Starts listening.
   *
   * @param parameters the protocols and cipher suites
   * @throws IOException if the address cannot be bound
   */
  public NodeListener(
      InetSocketAddress address,
      Supplier<SSLContext> context,
      SSLParameters parameters,
      Map<String, Route> routes,
      Clock clock)
      throws IOException {
    // The JDK's server takes its limits only from system properties.
    Properties limits = System.getProperties();
    limits.putIfAbsent("jdk.httpserver.maxConnections", String.valueOf(MAX_CONNECTIONS));
    limits.putIfAbsent("sun.net.httpserver.maxReqTime", String.valueOf(MAX_SECONDS));
    limits.putIfAbsent("sun.net.httpserver.maxRspTime", String.valueOf(MAX_SECONDS));
    limits.putIfAbsent("sun.net.httpserver.nodelay", "true");
    this.routes = Map.copyOf(routes);
    this.rate = new CallRate(clock);
    SSLParameters anonymous =
        new SSLParameters(parameters.getCipherSuites(), parameters.getProtocols());
    server = HttpsServer.create(address, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(CurrentContext.of(context)) {
          @Override
          public void configure(HttpsParameters connection) {
            connection.setSSLParameters(anonymous);
          }
        });
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "node-listener");
    thread.setDaemon(true);
    return thread;
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Route route = routes.get(exchange.getRequestURI().getRawPath());
      if (!rate.admits(exchange.getRemoteAddress().getAddress())) {
        refuse(exchange, 429, "too-many-calls", "too many calls: try again in a second");
      } else if (route == null || !exchange.getRequestMethod().equals("POST")) {
        refuse(exchange, 404, "not-found", "this listener has no such route");
      } else {
        read(exchange, route);
      }
    }
  }

  private void read(HttpExchange exchange, Route route) throws IOException {
    String declared = exchange.getRequestHeaders().getFirst("Content-Length");
    long length =
        declared != null && declared.matches("[0-9]{1,18}") ? Long.parseLong(declared) : -1;
    boolean isLarge = length > LARGE_BYTES;
    if (length < 0 || length > route.maxBytes()) {
      String detail = "a body needs a Content-Length of at most " + route.maxBytes();
      refuse(exchange, length < 0 ? 411 : 413, "too-large", detail);
    } else if (isLarge && !large.tryAcquire()) {
      refuse(exchange, 503, "busy", "the node is reading another large call: try again");
    } else {
      try {
        byte[] body = exchange.getRequestBody().readNBytes((int) length);
        send(exchange, 200, "application/json", route.handler().apply(body));
      } catch (EvidenceException e) {
        refuse(exchange, 400, e.check(), String.valueOf(e.getMessage()));
      } catch (RuntimeException e) {
        LoggerFactory.getLogger(NodeListener.class).error("a call failed", e);
        refuse(exchange, 500, "internal", "the call failed: see the node's output");
      } finally {
        if (isLarge) {
          large.release();
        }
      }
    }
  }

  private static void refuse(HttpExchange exchange, int status, String code, String detail)
      throws IOException {
    send(exchange, status, "application/problem+json", Json.write(new Problem(code, detail)));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.getResponseHeaders().set("Cache-Control", "no-store");
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }

  /** Stops listening. A running call is not interrupted, since that would close its files. */
  @Override
  public void close() {
    server.stop(0);
    threads.shutdown();
  }
}
