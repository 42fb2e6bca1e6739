package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Client sockets of a test, and whether the server has closed them. */
public final class OpenSockets {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private OpenSockets() {}

  /** Waits until the server has closed all but so many, and returns those that are open. */
  public static List<Socket> awaitAtMost(int limit, List<? extends Socket> sockets) {
    return awaitAtMost(limit, sockets, OpenSockets::isClosed);
  }

  /**
   * @param closed asked of each open socket, again and again
   */
  public static List<Socket> awaitAtMost(
      int limit, List<? extends Socket> sockets, Predicate<Socket> closed) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    List<Socket> open = new ArrayList<>(sockets);
    while (open.size() > limit && System.nanoTime() - end < 0) {
      open.removeIf(closed);
    }
    assertThat(open.size()).as("open connections").isLessThanOrEqualTo(limit);
    return open;
  }

  /** Discards what the server has sent. */
  public static boolean isClosed(Socket socket) {
    try {
      socket.setSoTimeout(1);
      return socket.getInputStream().read(new byte[4096]) < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  public static void close(List<? extends Socket> sockets) throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
