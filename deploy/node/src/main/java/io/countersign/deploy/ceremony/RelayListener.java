package io.countersign.deploy.ceremony;

import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/**
 * The relay's TLS listener. Connections are anonymous and carry no authority: each receives all
 * messages from the first on, and incoming messages are trusted only by their signatures. Runs its
 * own threads, and is thread-safe.
 */
final class RelayListener implements AutoCloseable {
  /**
   * Connections allowed beyond one for each participant, for broken ones that have not timed out
   * yet.
   */
  private static final int SPARE = 16;

  private static final Duration VALIDITY = Duration.ofDays(30);

  private final SSLServerSocket server;
  private final ReplayQueue mail;
  private final Consumer<String> said;
  private final Consumer<String> log;
  private final Semaphore permits;
  private final Set<LineConnection> connections = new HashSet<>();

  /**
   * Starts listening.
   *
   * @param listen port 0 lets the system choose
   * @param seats the number of participants
   * @param mail the messages to broadcast
   * @param said receives incoming messages, unverified
   * @param log receives reports of failed connections
   */
  RelayListener(
      InetSocketAddress listen,
      int seats,
      ReplayQueue mail,
      Consumer<String> said,
      Consumer<String> log,
      Instant now)
      throws IOException {
    this.mail = mail;
    this.said = said;
    this.log = log;
    this.permits = new Semaphore(seats + SPARE);
    this.server =
        (SSLServerSocket)
            UnjudgedTls.server(SelfSigned.identity("table", now, VALIDITY))
                .getServerSocketFactory()
                .createServerSocket(listen.getPort(), seats + SPARE, listen.getAddress());
    Threads.start("relay-accept", this::accept);
  }

  /** Returns the local port. */
  int port() {
    return server.getLocalPort();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        SSLSocket socket = (SSLSocket) server.accept();
        if (permits.tryAcquire()) {
          Threads.start("table-hears", () -> serve(socket));
        } else {
          socket.close();
          log.accept(
              "a connection from "
                  + socket.getRemoteSocketAddress()
                  + " was refused: too many connections");
        }
      } catch (IOException e) {
        if (!server.isClosed()) {
          log.accept("accepting a connection failed: " + Causes.of(e));
        }
      }
    }
  }

  private void serve(SSLSocket socket) {
    try (socket;
        LineConnection connection = new LineConnection(socket)) {
      register(connection);
      try {
        Threads.start("table-speaks", () -> connection.send(mail));
        connection.receive(said);
      } finally {
        unregister(connection);
      }
    } catch (IOException e) {
      if (!server.isClosed()) {
        log.accept("a connection ended: " + Causes.of(e));
      }
    } finally {
      permits.release();
    }
  }

  private synchronized void register(LineConnection connection) {
    connections.add(connection);
  }

  private synchronized void unregister(LineConnection connection) {
    connections.remove(connection);
    notifyAll();
  }

  /** Waits until all connections have closed, or the timeout passes. */
  synchronized void awaitAllGone(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    for (long left = timeout.toNanos(); left > 0 && !connections.isEmpty(); ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = end - System.nanoTime();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    server.close();
    for (LineConnection connection : connections) {
      connection.close();
    }
  }
}
