package io.countersign.deploy.ceremony;

import io.countersign.protocol.evidence.Jws;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocket;

/**
 * A TLS connection between a participant and the relay. It carries one ASCII line for each message
 * in both directions; an empty line is a keep-alive.
 *
 * <p>One thread reads, one writes, and any may close.
 */
final class LineConnection implements AutoCloseable {
  /** Idle time after which a keep-alive is sent. */
  static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  /** Silence after which the peer counts as gone. */
  static final Duration READ_TIMEOUT = Duration.ofSeconds(40);

  /** Maximum message length, enough for any signed object. */
  static final int MAX_BYTES = Jws.MAX_CHARS;

  private static final int FIRST_BUFFER = 8 * 1024;

  private final SSLSocket socket;
  private final InputStream in;
  private final OutputStream out;

  /** Performs the TLS handshake. */
  LineConnection(SSLSocket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
    socket.startHandshake();
    this.in = new BufferedInputStream(socket.getInputStream());
    this.out = new BufferedOutputStream(socket.getOutputStream());
  }

  /**
   * Sends the queue's messages from the first on, until the connection closes. The reading thread
   * reports the closure.
   */
  void send(ReplayQueue mailbox) {
    try (this) {
      int next = 0;
      while (!socket.isClosed()) {
        Optional<String> message = mailbox.await(next, KEEP_ALIVE);
        out.write(message.orElse("").getBytes(StandardCharsets.US_ASCII));
        out.write('\n');
        out.flush();
        next += message.isPresent() ? 1 : 0;
      }
    } catch (IOException e) {
      // Either side closed the connection.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Passes each incoming message to the consumer until the peer closes the connection. */
  void receive(Consumer<String> message) throws IOException {
    for (Optional<String> line = line(); line.isPresent(); line = line()) {
      if (!line.get().isEmpty()) {
        message.accept(line.get());
      }
    }
  }

  /**
   * Reads the next line, or returns empty at the end of the stream.
   *
   * @throws IOException if the line is too long or not printable ASCII
   */
  private Optional<String> line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(FIRST_BUFFER);
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        return Optional.empty();
      }
      if (next < ' ' || next > '~') {
        throw new IOException("byte " + next + " in a line, where only printable ASCII is allowed");
      }
      if (line.size() == MAX_BYTES) {
        throw new IOException("a line of more than " + MAX_BYTES + " bytes");
      }
      line.write(next);
    }
    return Optional.of(line.toString(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
