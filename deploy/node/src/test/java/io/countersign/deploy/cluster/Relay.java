package io.countersign.deploy.cluster;

import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.testing.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A firewall in front of a node. It swallows the bytes of a connection that it has forgotten. */
final class Relay implements AutoCloseable {
  private final ServerSocket front;
  private final Endpoint back;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final List<Socket> callers = new CopyOnWriteArrayList<>();
  private final Set<Socket> forgotten = ConcurrentHashMap.newKeySet();
  private volatile boolean cut;

  Relay(Endpoint announced) throws IOException {
    InetAddress host = InetAddress.getByName(announced.host());
    front = new ServerSocket(announced.port(), 50, host);
    back = new Endpoint(announced.host(), TestPorts.reserve());
    threads.execute(this::accept);
  }

  /** Returns the address that the node must bind. */
  Endpoint back() {
    return back;
  }

  void forget() {
    forgotten.addAll(callers);
  }

  void forget(Socket caller) {
    forgotten.add(caller);
  }

  /** Returns the connections that their callers have not closed. */
  List<Socket> open() {
    return callers.stream().filter(caller -> !caller.isClosed()).toList();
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
    callers.add(caller);
    if (cut) {
      forget(caller);
    }
    sockets.add(caller);
    try {
      Socket node = new Socket(front.getInetAddress(), back.port());
      sockets.add(node);
      threads.execute(() -> copy(caller, node, caller));
      threads.execute(() -> copy(node, caller, caller));
    } catch (IOException absent) {
      end(caller);
    }
  }

  private void copy(Socket from, Socket to, Socket caller) {
    byte[] bytes = new byte[16384];
    try {
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        if (!forgotten.contains(caller)) {
          to.getOutputStream().write(bytes, 0, count);
        }
      }
      from.close();
    } catch (IOException broken) {
      end(from);
    }
    if (!forgotten.contains(caller)) {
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
