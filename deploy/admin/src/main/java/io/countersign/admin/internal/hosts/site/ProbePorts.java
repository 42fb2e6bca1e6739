package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.admin.internal.hosts.site.Problem.Cause;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.net.Network;
import io.countersign.protocol.internal.text.Causes;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * Holds a host's planned ports, and carries probes. A datagram gets no answer, because a heartbeat
 * needs none and a firewall may drop it.
 */
final class ProbePorts implements Closeable {
  private static final int TIMEOUT_MILLIS = 3000;
  private static final int MAX_BYTES = 65535;
  private static final int MAX_DATAGRAMS = 1024;

  private final Semaphore callers = new Semaphore(64);
  private final Map<Port, ServerSocket> servers = new LinkedHashMap<>();
  private final Map<Port, DatagramChannel> channels = new LinkedHashMap<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.factory("probe"));

  /** A probe that got no answer. */
  static final class Unanswered extends Exception {
    private static final long serialVersionUID = 1L;

    final Cause why;

    Unanswered(Cause why) {
      super(why.words);
      this.why = why;
    }
  }

  private ProbePorts() {}

  /**
   * Binds ports as their nodes will.
   *
   * @throws AdminException if one is taken
   */
  static ProbePorts bind(List<Port> ports) throws IOException {
    ProbePorts bound = new ProbePorts();
    for (Port port : ports) {
      try {
        bound.bind(port);
      } catch (IOException e) {
        bound.close();
        throw new AdminException(
            Reason.LOCAL,
            "this host cannot bind %s (%s): stop what uses it (see 'ss -lnp sport = :%d'), or give the site other ports; then repeat this command"
                .formatted(port, Causes.of(e), port.address().port()));
      }
    }
    return bound;
  }

  private void bind(Port port) throws IOException {
    InetSocketAddress local =
        new InetSocketAddress(Binding.of(port.address().host()), port.address().port());
    if (port.udp()) {
      DatagramChannel channel = DatagramChannel.open();
      channels.put(port, channel);
      channel.bind(local).configureBlocking(false);
    } else {
      ServerSocket server = new ServerSocket();
      servers.put(port, server);
      server.bind(local);
    }
  }

  /** Returns threads that end with these ports. */
  ExecutorService threads() {
    return threads;
  }

  /** Answers on each TCP port from now on. */
  void answer(BiFunction<Port, Probe, Probe> answers) {
    servers.forEach((port, server) -> threads.execute(() -> accept(port, server, answers)));
  }

  private void accept(Port port, ServerSocket server, BiFunction<Port, Probe, Probe> answers) {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        synchronized (this) {
          if (!threads.isShutdown() && callers.tryAcquire()) {
            threads.execute(() -> serve(port, socket, answers));
          } else {
            socket.close();
          }
        }
      } catch (IOException closed) {
        // The loop ends if the port is closed; a caller that was lost asks again.
      }
    }
  }

  private void serve(Port port, Socket socket, BiFunction<Port, Probe, Probe> answers) {
    try (socket) {
      Optional<Probe> question = read(socket);
      if (question.isPresent()) {
        write(socket, answers.apply(port, question.get()));
      }
    } catch (IOException lost) {
      // The caller reports it.
    } finally {
      callers.release();
    }
  }

  static Probe ask(InetSocketAddress address, Probe question) throws Unanswered {
    if (address.isUnresolved()) {
      throw new Unanswered(Cause.UNRESOLVED);
    }
    if (new Network().sourceFor(address.getAddress()).isEmpty()) {
      throw new Unanswered(Cause.NO_NETWORK);
    }
    Socket socket = new Socket();
    try (socket) {
      socket.connect(address, TIMEOUT_MILLIS);
      write(socket, question);
      return read(socket).orElseThrow(() -> new Unanswered(Cause.STRANGER));
    } catch (ConnectException e) {
      throw new Unanswered(Cause.REFUSED);
    } catch (IOException e) {
      throw new Unanswered(socket.isConnected() ? Cause.STRANGER : Cause.NO_ROUTE);
    }
  }

  private static Optional<Probe> read(Socket socket) throws IOException {
    socket.setSoTimeout(TIMEOUT_MILLIS);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    return Probe.decode(in.readNBytes(in.readUnsignedShort()));
  }

  private static void write(Socket socket, Probe probe) throws IOException {
    byte[] bytes = probe.encoded();
    ByteBuffer frame = ByteBuffer.allocate(Short.BYTES + bytes.length);
    socket.getOutputStream().write(frame.putShort((short) bytes.length).put(bytes).array());
  }

  /** Sends a datagram from one of these ports. Only its receiver can tell that it arrived. */
  void send(Port from, InetSocketAddress address, Probe probe) throws Unanswered {
    if (address.isUnresolved()) {
      throw new Unanswered(Cause.UNRESOLVED);
    }
    try {
      Optional.ofNullable(channels.get(from))
          .orElseThrow()
          .send(ByteBuffer.wrap(probe.encoded()), address);
    } catch (IOException | UnsupportedAddressTypeException e) {
      boolean routed = new Network().sourceFor(address.getAddress()).isPresent();
      throw new Unanswered(routed ? Cause.LOST : Cause.NO_NETWORK);
    }
  }

  /** Hands over the datagrams that have arrived. */
  void receive(BiConsumer<Port, Probe> sink) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(MAX_BYTES);
    for (Map.Entry<Port, DatagramChannel> one : channels.entrySet()) {
      for (int i = 0; i < MAX_DATAGRAMS && one.getValue().receive(buffer.clear()) != null; i++) {
        Probe.decode(Arrays.copyOf(buffer.array(), buffer.position()))
            .ifPresent(probe -> sink.accept(one.getKey(), probe));
      }
    }
  }

  /** Returns when the ports are free. */
  @Override
  public void close() throws IOException {
    synchronized (this) {
      threads.shutdownNow();
    }
    List<Closeable> sockets = new ArrayList<>(servers.values());
    sockets.addAll(channels.values());
    for (Closeable socket : sockets) {
      socket.close();
    }
    try {
      var _ = threads.awaitTermination(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
