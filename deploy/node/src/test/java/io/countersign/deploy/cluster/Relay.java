package io.countersign.deploy.cluster;

import io.countersign.deploy.config.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/** A firewall in front of a node. It swallows the bytes of a connection that it has forgotten. */
final class Relay implements AutoCloseable {
  private final ServerSocket front;
  private final Endpoint back;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final AtomicInteger generation = new AtomicInteger();
  private volatile boolean cut;

  Relay(Endpoint announced) throws IOException {
    InetAddress host = InetAddress.getByName(announced.host());
    front = new ServerSocket(announced.port(), 50, host);
    try (ServerSocket free = new ServerSocket(0, 1, host)) {
      back = new Endpoint(announced.host(), free.getLocalPort());
    }
    threads.execute(this::accept);
  }

  /** Returns the address that the node must bind. */
  Endpoint back() {
    return back;
  }

  void forget() {
    generation.incrementAndGet();
  }

  void cut() {
    cut = true;
    forget();
  }

  /** Lets new connections pass. */
  void mend() {
    cut = false;
  }

  /** Ends the open connections, so that both sides notice. */
  void reset() {
    sockets.forEach(Relay::end);
  }

  private void accept() {
    try {
      while (!front.isClosed()) {
        connect(front.accept());
      }
    } catch (IOException closed) {
      reset();
    }
  }

  private void connect(Socket caller) {
    int current = generation.get();
    int known = cut ? -1 : current;
    sockets.add(caller);
    try {
      Socket node = new Socket(front.getInetAddress(), back.port());
      sockets.add(node);
      threads.execute(() -> copy(caller, node, known));
      threads.execute(() -> copy(node, caller, known));
    } catch (IOException absent) {
      end(caller);
    }
  }

  private void copy(Socket from, Socket to, int known) {
    byte[] bytes = new byte[16384];
    try {
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        if (known == generation.get()) {
          to.getOutputStream().write(bytes, 0, count);
        }
      }
    } catch (IOException broken) {
      end(from);
    }
    if (known == generation.get()) {
      end(to);
    }
  }

  private static void end(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() throws IOException {
    front.close();
    reset();
    threads.shutdown();
  }
}
