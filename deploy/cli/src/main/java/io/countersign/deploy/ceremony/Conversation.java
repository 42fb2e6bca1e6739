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
 * One connection between a seat and the table: lines of ASCII in both directions, one message each;
 * an empty line says that the speaker is there. Thread: one hears, one speaks, any closes.
 */
final class Conversation implements AutoCloseable {
  /** Who has nothing to say for so long says that he is there. */
  static final Duration SAY_HERE = Duration.ofSeconds(5);

  /** Who says nothing for so long is gone. */
  static final Duration GONE = Duration.ofSeconds(40);

  /** Longest message in either direction: any evidence object. */
  static final int MOST_OCTETS = Jws.MAX_CHARS;

  private static final int FIRST_BUFFER = 8 * 1024;

  private final SSLSocket socket;
  private final InputStream in;
  private final OutputStream out;

  /** Shakes hands. */
  Conversation(SSLSocket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout((int) GONE.toMillis());
    socket.startHandshake();
    this.in = new BufferedInputStream(socket.getInputStream());
    this.out = new BufferedOutputStream(socket.getOutputStream());
  }

  /**
   * Says all of a mailbox, and goes on until the connection ends, which the side that hears tells.
   */
  void speak(Mailbox mailbox) {
    try (this) {
      int next = 0;
      while (!socket.isClosed()) {
        Optional<String> message = mailbox.await(next, SAY_HERE);
        out.write(message.orElse("").getBytes(StandardCharsets.US_ASCII));
        out.write('\n');
        out.flush();
        next += message.isPresent() ? 1 : 0;
      }
    } catch (IOException e) {
      // Closed, here or there.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Hears whatever comes, until the other side ends. */
  void hear(Consumer<String> message) throws IOException {
    for (Optional<String> line = line(); line.isPresent(); line = line()) {
      if (!line.get().isEmpty()) {
        message.accept(line.get());
      }
    }
  }

  /**
   * The next line.
   *
   * @return empty at the end
   * @throws IOException if it is too long, or no line at all
   */
  private Optional<String> line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(FIRST_BUFFER);
    for (int octet = in.read(); octet != '\n'; octet = in.read()) {
      if (octet < 0) {
        return Optional.empty();
      }
      if (octet < ' ' || octet > '~') {
        throw new IOException("octet " + octet + " in a line, which has printable ASCII alone");
      }
      if (line.size() == MOST_OCTETS) {
        throw new IOException("a line of more than " + MOST_OCTETS + " octets");
      }
      line.write(octet);
    }
    return Optional.of(line.toString(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
