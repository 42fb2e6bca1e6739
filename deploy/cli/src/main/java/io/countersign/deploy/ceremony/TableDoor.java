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
 * Where seats call the table. No connection has a name or a right: each is told everything from the
 * first message on, and what it says counts for its signatures alone. Thread: its own; safe for
 * concurrent use.
 */
final class TableDoor implements AutoCloseable {
  /** Connections beside one for each seat: those that were cut and are not over yet. */
  private static final int SPARE = 16;

  private static final Duration VALIDITY = Duration.ofDays(30);

  private final SSLServerSocket door;
  private final Mailbox mail;
  private final Consumer<String> said;
  private final Consumer<String> log;
  private final Semaphore places;
  private final Set<Conversation> present = new HashSet<>();

  /**
   * Listens.
   *
   * @param listen port 0 lets the system choose one
   * @param seats how many there are
   * @param mail what everybody is told
   * @param said is given what seats say; nothing of it is checked
   * @param log is told of connections that failed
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

  /** The port at which it listens. */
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
          log.accept("a call from " + socket.getRemoteSocketAddress() + ": no place is free");
        }
      } catch (IOException e) {
        if (!door.isClosed()) {
          log.accept("a call failed: " + e.getMessage());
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

  /** Waits until nobody is connected any more, or so long. */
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
