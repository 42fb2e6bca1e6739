package io.countersign.client.internal.timestamp;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves a {@link TimeStampAuthority} over HTTP (RFC 3161, section 3.4), at every path.
 *
 * <p>It is the JDK's server because the client library has no Akka. Unlike a node's listener, it
 * has no TLS and may interrupt a call that runs late.
 */
public final class TimeStampServer implements AutoCloseable {
  static final int MAX_QUERY = 4096;

  private static final String QUERY = "application/timestamp-query";
  private static final String REPLY = "application/timestamp-reply";
  private static final int WORKERS = 8;

  /** Requests that may wait for a worker. The connection of any further one is closed. */
  private static final int WAITING = 64;

  private final ThreadPoolExecutor workers =
      new ThreadPoolExecutor(
          WORKERS, WORKERS, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING));
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final TimeStampAuthority authority;
  private final HttpServer server;
  private final Duration limit;

  private TimeStampServer(TimeStampAuthority authority, HttpServer server, Duration limit) {
    this.authority = authority;
    this.server = server;
    this.limit = limit;
  }

  /**
   * Starts listening.
   *
   * @param limit the time for reading, signing and answering one request
   */
  public static TimeStampServer start(
      TimeStampAuthority authority, InetSocketAddress address, Duration limit) throws IOException {
    TimeStampServer started =
        new TimeStampServer(authority, HttpServer.create(address, WAITING), limit);
    started.timer.setRemoveOnCancelPolicy(true);
    started.server.setExecutor(exchange -> started.workers.execute(() -> started.run(exchange)));
    started.server.createContext("/", started::handle);
    started.server.start();
    return started;
  }

  public InetSocketAddress address() {
    return server.getAddress();
  }

  /** Runs an exchange. The interrupt at its deadline closes a connection that it is blocked on. */
  private void run(Runnable exchange) {
    FutureTask<Boolean> task = new FutureTask<>(exchange, true);
    ScheduledFuture<?> deadline =
        timer.schedule(() -> task.cancel(true), limit.toMillis(), TimeUnit.MILLISECONDS);
    task.run();
    deadline.cancel(false);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String type = String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"));
      if (!exchange.getRequestMethod().equals("POST")) {
        exchange.getResponseHeaders().set("Allow", "POST");
        refuse(exchange, HttpURLConnection.HTTP_BAD_METHOD, "POST a time-stamp query (RFC 3161)");
      } else if (!type.toLowerCase(Locale.ROOT).split(";", -1)[0].strip().equals(QUERY)) {
        refuse(exchange, HttpURLConnection.HTTP_UNSUPPORTED_TYPE, "Content-Type must be " + QUERY);
      } else {
        answer(exchange);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void answer(HttpExchange exchange) throws IOException, InterruptedException {
    byte[] query = exchange.getRequestBody().readNBytes(MAX_QUERY + 1);
    if (query.length > MAX_QUERY) {
      refuse(
          exchange,
          HttpURLConnection.HTTP_ENTITY_TOO_LARGE,
          "a query has at most " + MAX_QUERY + " bytes: send the query, not the document");
    } else {
      send(exchange, HttpURLConnection.HTTP_OK, REPLY, authority.answer(query));
    }
  }

  private static void refuse(HttpExchange exchange, int status, String cause) throws IOException {
    send(exchange, status, "text/plain", (cause + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  private static void send(HttpExchange exchange, int status, String type, byte[] body)
      throws IOException {
    // The JDK's server and a proxy can disagree on where a request ends, so no other may follow.
    exchange.getResponseHeaders().set("Connection", "close");
    exchange.getResponseHeaders().set("Content-Type", type);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.sendResponseHeaders(status, -1);
      return;
    }
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
  }

  /** Takes no more requests, lets the accepted ones finish within the time limit, and stops. */
  @Override
  public void close() {
    workers.shutdown();
    try {
      workers.awaitTermination(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    server.stop(0);
    workers.shutdownNow();
    timer.shutdownNow();
  }
}
