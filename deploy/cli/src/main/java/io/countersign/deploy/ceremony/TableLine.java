package io.countersign.deploy.ceremony;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.UnjudgedTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * The connection of one process with seats to the table, made again until it is closed. On each new
 * one both sides say everything from the first message on. Thread: its own; safe for concurrent
 * use.
 */
final class TableLine implements AutoCloseable {
  private static final Duration CONNECT = Duration.ofSeconds(5);
  private static final Duration AGAIN = Duration.ofMillis(300);

  private final Endpoint table;
  private final SSLSocketFactory sockets = UnjudgedTls.client().getSocketFactory();
  private final Mailbox outgoing;
  private final Consumer<String> heard;
  private final Consumer<String> log;
  private final Duration patience;
  private final Runnable lost;
  private Optional<Conversation> open = Optional.empty();
  private boolean closed;

  /**
   * @param outgoing what the seats have to say
   * @param heard is given what the table says; nothing of it is checked
   * @param log is told once why the table is not reached
   * @param lost is run when the table was not reached for the time of {@code patience}; the line
   *     goes on trying
   */
  TableLine(
      Endpoint table,
      Mailbox outgoing,
      Consumer<String> heard,
      Consumer<String> log,
      Duration patience,
      Runnable lost) {
    this.table = table;
    this.outgoing = outgoing;
    this.heard = heard;
    this.log = log;
    this.patience = patience;
    this.lost = lost;
  }

  /** Connects, again and again. */
  void start() {
    Threads.start("seats-hear", this::run);
  }

  private void run() {
    String last = "";
    long reached = System.nanoTime();
    while (!isClosed()) {
      try (Socket plain = new Socket()) {
        plain.connect(new InetSocketAddress(table.host(), table.port()), (int) CONNECT.toMillis());
        last = "";
        reached = System.nanoTime();
        try {
          converse(plain);
        } finally {
          reached = System.nanoTime();
        }
      } catch (IOException e) {
        String why = String.valueOf(e.getMessage());
        if (!isClosed() && !why.equals(last)) {
          log.accept("the table at " + table + " is not reached, trying again: " + why);
        }
        last = why;
      }
      if (System.nanoTime() - reached > patience.toNanos()) {
        lost.run();
        reached = System.nanoTime();
      }
      try {
        TimeUnit.MILLISECONDS.sleep(AGAIN.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void converse(Socket plain) throws IOException {
    SSLSocket socket =
        (SSLSocket) sockets.createSocket(plain, table.host(), table.port(), /* autoClose= */ true);
    try (Conversation conversation = new Conversation(socket)) {
      if (opened(conversation)) {
        Threads.start("seats-speak", () -> conversation.speak(outgoing));
        conversation.hear(heard);
      }
    }
  }

  private synchronized boolean opened(Conversation conversation) {
    open = Optional.of(conversation);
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
