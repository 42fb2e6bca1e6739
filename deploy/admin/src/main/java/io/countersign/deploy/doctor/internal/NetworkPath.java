package io.countersign.deploy.doctor.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.tls.UnjudgedTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The state of the network between this host and a coordinator. The probe carries no secret. */
enum NetworkPath {
  /** No fault of the network was seen. */
  OPEN,
  UNREACHABLE,
  DROPS_LARGE;

  /** Several full packets, and within the API's limit for a header. */
  private static final int LARGE_BYTES = 6000;

  private static final int MAX_ANSWER_BYTES = 64 * 1024;

  /**
   * Connects to the cluster port, and has the API echo a large message. If that stalls, a few bytes
   * tell a faulty path from a coordinator that hangs.
   */
  static NetworkPath probe(Endpoint cluster, Endpoint api, Duration patience) {
    int millis = (int) patience.toMillis();
    try (Socket socket = new Socket()) {
      connect(socket, cluster, millis);
    } catch (IOException e) {
      return UNREACHABLE;
    }
    return largeStalls(api, millis) && !smallStalls(api, millis) && largeStalls(api, millis)
        ? DROPS_LARGE
        : OPEN;
  }

  private static void connect(Socket socket, Endpoint to, int millis) throws IOException {
    socket.connect(new InetSocketAddress(to.host(), to.port()), millis);
    socket.setSoTimeout(millis);
  }

  private static boolean largeStalls(Endpoint api, int millis) {
    String call =
        "GET /v1/challenge HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nCountersign-Echo: %s\r\n\r\n"
            .formatted(api, "x".repeat(LARGE_BYTES));
    // Only the plain socket is closed, because closing TLS would wait for the peer again.
    Socket socket = new Socket();
    try (socket) {
      connect(socket, api, millis);
      Socket tls =
          UnjudgedTls.client()
              .getSocketFactory()
              .createSocket(socket, api.host(), api.port(), /* autoClose= */ false);
      tls.getOutputStream().write(call.getBytes(StandardCharsets.US_ASCII));
      var _ = tls.getInputStream().readNBytes(MAX_ANSWER_BYTES);
      return false;
    } catch (IOException e) {
      return socket.isConnected()
          && (e instanceof SocketTimeoutException
              || e.getCause() instanceof SocketTimeoutException);
    }
  }

  /** Sends a few bytes that are not TLS, on which a working server ends the connection. */
  private static boolean smallStalls(Endpoint api, int millis) {
    try (Socket socket = new Socket()) {
      connect(socket, api, millis);
      socket.getOutputStream().write("doctor\r\n".getBytes(StandardCharsets.US_ASCII));
      var _ = socket.getInputStream().read();
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException;
    }
  }
}
