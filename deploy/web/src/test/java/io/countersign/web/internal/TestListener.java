package io.countersign.web.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/**
 * A listener on loopback without TLS. It reads each body, and answers with the name of its thread
 * and the caller's address. The path {@code /proof} shows credentials, {@code /refused} leaves the
 * body unread, and {@code /hurried} gives it little time.
 */
final class TestListener implements WebListener.Service, AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  static final int BODY_BYTES = 1024 * 1024;
  static final WebListener.Limits LIMITS =
      new WebListener.Limits(64, PATIENCE.multipliedBy(2), 64, PATIENCE.multipliedBy(2), 2);
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

  private final WebListener listener;

  /** Has a permit for each body that the listener has begun to read. */
  final Semaphore reading = new Semaphore(0);

  /** Runs on the listener's thread, before it answers with the status 400. */
  volatile Runnable beforeBadRequest = () -> {};

  TestListener(WebListener.Limits limits, WebListener.Fairness fairness) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener = WebListener.start("tested", address, Optional.empty(), limits, fairness, this);
  }

  @Override
  public CompletionStage<Reply> answer(Request request) {
    if (request.path().equals("/proof")) {
      request.peer().proved();
    } else if (request.path().equals("/refused")) {
      return CompletableFuture.completedFuture(refusal(401, "refused"));
    }
    String who = Thread.currentThread().getName() + " " + request.peer().address().getHostAddress();
    Duration time = request.path().equals("/hurried") ? Duration.ofMillis(200) : PATIENCE;
    CompletableFuture<byte[]> arriving = request.body().read(BODY_BYTES, time);
    reading.release();
    return arriving.handle(
        (body, failure) -> failure == null ? refusal(200, who) : unread(failure));
  }

  private Reply unread(Throwable failure) {
    return switch (((BodyException) failure).reason()) {
      case TOO_LARGE -> refusal(413, "too large");
      case TOO_SLOW -> refusal(408, "too slow");
      case BROKEN -> refusal(400, "broken");
      case CUT_OFF -> refusal(503, "cut off");
    };
  }

  @Override
  public Reply refusal(int status, String reason) {
    if (status == 400) {
      beforeBadRequest.run();
    }
    return new Reply(status, "text/plain", Octets.of(reason.getBytes(ISO_8859_1)));
  }

  /** Connects from a loopback address, and sends a text. */
  Socket send(String from, String text) throws IOException {
    var socket =
        new Socket("127.0.0.1", listener.address().getPort(), InetAddress.getByName(from), 0);
    socket.setSoTimeout((int) PATIENCE.toMillis());
    socket.setTcpNoDelay(true);
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    return socket;
  }

  /** Returns all that the server sends until it ends the connection, and closes the socket. */
  static String reply(Socket socket) throws IOException {
    StringBuilder text = new StringBuilder();
    try (socket) {
      byte[] piece = new byte[4096];
      for (int count = 0; count >= 0; count = socket.getInputStream().read(piece)) {
        text.append(new String(piece, 0, count, ISO_8859_1));
      }
    } catch (SocketException reset) {
      // The server has closed the connection with bytes unread.
    }
    return text.toString();
  }

  static List<String> statuses(Socket socket) throws IOException {
    return STATUS.matcher(reply(socket)).results().map(found -> found.group(1)).toList();
  }

  @Override
  public void close() {
    listener.close();
  }
}
