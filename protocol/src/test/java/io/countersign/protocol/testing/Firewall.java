package io.countersign.protocol.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A relay on loopback that can forget its connections. They stay open, and nothing reads them. */
public final class Firewall implements AutoCloseable {
  private final ServerSocket front;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();

  /** Starts relaying to a server. */
  public Firewall(String host, int port) throws IOException {
    this(0, host, port);
  }

  /** Starts relaying from the given port. */
  public Firewall(int own, String host, int port) throws IOException {
    front = new ServerSocket(own, 50, InetAddress.getLoopbackAddress());
    threads.execute(() -> accept(host, port));
  }

  /** Returns the {@code HOST:PORT} that clients connect to. */
  public String address() {
    return front.getInetAddress().getHostAddress() + ":" + front.getLocalPort();
  }

  /** Stalls the open connections for good. New ones pass. */
  public void forget() {
    forgotten.addAll(sockets);
  }

  private void accept(String host, int port) {
    try {
      while (true) {
        Socket client = front.accept();
        sockets.add(client);
        Socket server = new Socket(host, port);
        sockets.add(server);
        threads.execute(() -> copy(client, server));
        threads.execute(() -> copy(server, client));
      }
    } catch (IOException closed) {
      sockets.forEach(Firewall::end);
    }
  }

  private void copy(Socket from, Socket to) {
    byte[] bytes = new byte[16384];
    try {
      for (int count;
          (count = from.getInputStream().read(bytes)) >= 0 && !forgotten.contains(from); ) {
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException broken) {
      end(from);
    }
    if (!forgotten.contains(from)) {
      end(to);
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    front.close();
    threads.shutdown();
  }
}
