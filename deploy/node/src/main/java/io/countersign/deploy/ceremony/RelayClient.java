package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.internal.net.HostRoutes;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A participant process's connection to the relay, which reconnects until closed. On each new
 * connection both sides resend all their messages. Runs its own threads, and is thread-safe.
 */
final class RelayClient implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(300);

  private final Endpoint table;
  private final SSLSocketFactory sockets = UnjudgedTls.client().getSocketFactory();
  private final ReplayQueue outgoing;
  private final Consumer<String> heard;
  private final Consumer<String> log;
  private final Duration timeout;
  private final Runnable lost;
  private Optional<LineConnection> open = Optional.empty();
  private boolean closed;

  /**
   * @param outgoing the participants' messages
   * @param heard receives the relay's messages, unverified
   * @param log receives the reason why the relay is unreachable, whenever it changes
   * @param lost runs when the relay has been unreachable for {@code timeout}; reconnecting
   *     continues
   */
  RelayClient(
      Endpoint table,
      ReplayQueue outgoing,
      Consumer<String> heard,
      Consumer<String> log,
      Duration timeout,
      Runnable lost) {
    this.table = table;
    this.outgoing = outgoing;
    this.heard = heard;
    this.log = log;
    this.timeout = timeout;
    this.lost = lost;
  }

  /** Starts the thread that connects and reconnects. */
  void start() {
    Threads.start("seats-hear", this::run);
  }

  private void run() {
    String last = "";
    long reached = System.nanoTime();
    while (!isClosed()) {
      try (Socket plain = new Socket()) {
        plain.connect(
            HostRoutes.SYSTEM.to(table.host(), table.port()), (int) CONNECT_TIMEOUT.toMillis());
        last = "";
        reached = System.nanoTime();
        try {
          exchange(plain);
        } finally {
          reached = System.nanoTime();
        }
      } catch (IOException e) {
        String why = String.valueOf(e.getMessage());
        if (!isClosed() && !why.equals(last)) {
          log.accept("the table at " + table + " is unreachable, trying again: " + why);
        }
        last = why;
      }
      if (System.nanoTime() - reached > timeout.toNanos()) {
        lost.run();
        reached = System.nanoTime();
      }
      try {
        TimeUnit.MILLISECONDS.sleep(RETRY_DELAY.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void exchange(Socket plain) throws IOException {
    SSLSocket socket =
        (SSLSocket) sockets.createSocket(plain, table.host(), table.port(), /* autoClose= */ true);
    try (LineConnection connection = new LineConnection(socket)) {
      if (opened(connection)) {
        Threads.start("seats-speak", () -> connection.send(outgoing));
        connection.receive(heard);
      }
    }
  }

  private synchronized boolean opened(LineConnection connection) {
    open = Optional.of(connection);
    return !closed;
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  @Override
  public synchronized void close() throws IOException {
    closed = true;
    if (open.isPresent()) {
      open.get().close();
    }
  }
}
