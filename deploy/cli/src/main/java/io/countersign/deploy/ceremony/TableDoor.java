package io.countersign.deploy.ceremony;

import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.tls.UnjudgedTls;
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
 * The relay's TLS listener. Connections are anonymous and carry no authority: each receives all messages from the first on, and incoming messages are trusted only by their signatures. Runs its own threads, and is thread-safe.
 */
final class TableDoor implements AutoCloseable {
  /**
   * Connections allowed beyond one for each participant, for broken ones that have not timed out yet.
   */
  private static final int SPARE = 16;

  private static final Duration VALIDITY = Duration.ofDays(30);

  private final SSLServerSocket door;
  private final Mailbox mail;
  private final Consumer<String> said;
  private final Consumer<String> log;
  private final Semaphore places;
  private final Set<Conversation> present = new HashSet<>();

  /**
   * Starts listening.
   * @param listen port 0 lets the system choose
   * @param seats the number of participants
   * @param mail the messages to broadcast
   * @param said receives incoming messages, unverified
   * @param log receives reports of failed connections
   */
  TableDoor(
      InetSocketAddress listen,
      int seats,
      Mailbox mail,
      Consumer<String> said,
      Consumer<String> log,
      Instant now)
      throws IOException {
    this.mail = mail;
    this.said = said;
    this.log = log;
    this.places = new Semaphore(seats + SPARE);
    this.door =
        (SSLServerSocket)
            UnjudgedTls.server(TlsIdentity.fresh("table", now, VALIDITY))
                .getServerSocketFactory()
                .createServerSocket(listen.getPort(), seats + SPARE, listen.getAddress());
    Threads.start("table-door", this::accept);
  }

  /**
   * Returns the local port.
   */
  int port() {
    return door.getLocalPort();
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        SSLSocket socket = (SSLSocket) door.accept();
        if (places.tryAcquire()) {
          Threads.start("table-hears", () -> serve(socket));
        } else {
          socket.close();
          log.accept("a connection from " + socket.getRemoteSocketAddress() + " was refused: too many connections");
        }
      } catch (IOException e) {
        if (!door.isClosed()) {
          log.accept("accepting a connection failed: " + e.getMessage());
        }
      }
    }
  }

  private void serve(SSLSocket socket) {
    try (socket;
        Conversation conversation = new Conversation(socket)) {
      come(conversation);
      try {
        Threads.start("table-speaks", () -> conversation.speak(mail));
        conversation.hear(said);
      } finally {
        leave(conversation);
      }
    } catch (IOException e) {
      if (!door.isClosed()) {
        log.accept("a connection ended: " + e.getMessage());
      }
    } finally {
      places.release();
    }
  }

  private synchronized void come(Conversation conversation) {
    present.add(conversation);
  }

  private synchronized void leave(Conversation conversation) {
    present.remove(conversation);
    notifyAll();
  }

  /**
   * Waits until all connections have closed, or the timeout passes.
   */
  synchronized void awaitAllGone(Duration patience) throws InterruptedException {
    long end = System.nanoTime() + patience.toNanos();
    for (long left = patience.toNanos(); left > 0 && !present.isEmpty(); ) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = end - System.nanoTime();
    }
  }

  @Override
  public synchronized void close() throws IOException {
    door.close();
    for (Conversation conversation : present) {
      conversation.close();
    }
  }
}
