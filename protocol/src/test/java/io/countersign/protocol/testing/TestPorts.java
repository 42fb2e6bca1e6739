package io.countersign.protocol.testing;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves loopback ports for a test that binds them later, twice or never. A port found by binding
 * port 0 is unfit for that, because the system may give it to any socket once it is closed.
 *
 * <p>The range lies below the ephemeral ports and those of local rings. Test processes share it in
 * blocks: a process claims a block by keeping its first port bound until it exits.
 */
public final class TestPorts {
  private static final int FIRST = 16_000;
  private static final int END = 20_000;
  private static final int BLOCK = 50;
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** Keeps the sockets reachable, since the garbage collector would close them. */
  private static final List<ServerSocket> CLAIMS = new ArrayList<>();

  private static int next;
  private static int blockEnd;

  private TestPorts() {}

  /** Returns a port that is free for TCP and UDP, and that no other test gets. */
  public static int reserve() {
    return reserve(1);
  }

  /** Returns the first of {@code count} consecutive such ports. */
  public static synchronized int reserve(int count) {
    while (true) {
      while (next + count > blockEnd) {
        claimBlock();
      }
      int first = next;
      next += count;
      if (IntStream.range(first, next).allMatch(TestPorts::isFree)) {
        return first;
      }
    }
  }

  private static void claimBlock() {
    for (int port = FIRST; port < END; port += BLOCK) {
      try {
        CLAIMS.add(new ServerSocket(port, 1, LOOPBACK));
        next = port + 1;
        blockEnd = port + BLOCK;
        return;
      } catch (IOException taken) {
        // Try the next block.
      }
    }
    throw new IllegalStateException(
        "no ports are left from " + FIRST + " to " + END + ": run fewer builds at once");
  }

  private static boolean isFree(int port) {
    try (ServerSocket tcp = new ServerSocket(port, 1, LOOPBACK);
        DatagramSocket udp = new DatagramSocket(port, LOOPBACK)) {
      return tcp.isBound() && udp.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
