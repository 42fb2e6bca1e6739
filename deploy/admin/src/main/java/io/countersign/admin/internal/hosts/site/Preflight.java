package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.admin.internal.hosts.site.Problem.Cause;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.HostRoutes;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The checks that a ceremony's hosts make of each other, on the ports that their nodes will use.
 */
final class Preflight implements Closeable {
  private static final Duration PAUSE = Duration.ofMillis(300);
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(30);

  /** How long a host stays after a failure, so that the other end learns of it. */
  private static final Duration FAREWELL = Duration.ofSeconds(4);

  private final Sites.Host host;
  private final Peers peers;
  private final Function<Port, InetSocketAddress> resolver;
  private final ProbePorts ports;

  /** Binds the host's ports, and answers on them until it is closed. */
  Preflight(Sites.Host host, Peers peers, Function<Port, InetSocketAddress> resolver)
      throws IOException {
    this.host = host;
    this.peers = peers;
    this.resolver = resolver;
    this.ports = ProbePorts.bind(Port.of(host.seats()));
    ports.answer(peers::answer);
  }

  /** Returns the choice of addresses that the host's nodes will make. */
  static Function<Port, InetSocketAddress> resolver(Sites.Host host, HostRoutes routes) {
    List<Integer> own =
        Port.of(host.seats()).stream()
            .filter(port -> !port.udp())
            .map(port -> port.address().port())
            .toList();
    routes.own(host.address(), () -> own);
    String bound = Binding.of(host.address());
    return port -> {
      Endpoint at = port.address();
      try {
        return new InetSocketAddress(
            port.udp() ? routes.between(bound, at.host()) : routes.to(at.host()), at.port());
      } catch (UnknownHostException e) {
        return InetSocketAddress.createUnresolved(at.host(), at.port());
      }
    };
  }

  static long ticks() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Probes each link once. */
  void round() throws IOException, InterruptedException {
    ports.receive(peers::arrived);
    List<Callable<Link>> probes = new ArrayList<>();
    peers.outgoing().forEach(link -> probes.add(() -> probe(link)));
    for (Future<Link> probe : ports.threads().invokeAll(probes)) {
      try {
        var _ = probe.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("a probe failed", e);
      }
    }
  }

  private Link probe(Link link) {
    InetSocketAddress address = resolver.apply(link.port());
    Probe question = peers.probe(link.port());
    try {
      if (link.port().udp()) {
        ports.send(sourcePort(), address, question);
        peers.missed(link, Cause.LOST);
      } else {
        peers.answered(link, question, ProbePorts.ask(address, question));
      }
    } catch (ProbePorts.Unanswered e) {
      peers.missed(link, e.why);
    }
    return link;
  }

  private Port sourcePort() {
    return Port.main(
        host.seats().stream().filter(one -> one.kind() == Role.HEARTBEAT).findAny().orElseThrow());
  }

  /**
   * Returns when all hosts have passed.
   *
   * @throws AdminException if a check fails of which this host is one end
   */
  void await(Listener listener) throws IOException, InterruptedException {
    long deadline = ticks() + LONGEST_WAIT.toMillis();
    Map<String, String> said = new HashMap<>();
    while (true) {
      round();
      if (!peers.failures().isEmpty()) {
        for (long end = ticks() + FAREWELL.toMillis(); ticks() < end; round()) {
          Thread.sleep(PAUSE.toMillis());
        }
        throw failure(peers.failures());
      }
      Map<String, String> awaited = peers.awaited();
      if (awaited.isEmpty()) {
        return;
      }
      if (ticks() > deadline) {
        throw failure(List.copyOf(awaited.values()));
      }
      awaited.forEach((name, line) -> {
        if (!line.equals(said.put(name, line))) {
          listener.progress(line);
        }
      });
      Thread.sleep(PAUSE.toMillis());
    }
  }

  private static AdminException failure(List<String> causes) {
    return new AdminException(
        Reason.REMOTE,
        "the hosts' checks did not pass, so no key was made. Fix this, and repeat the command:\n  "
            + String.join("\n  ", causes));
  }

  /** Tells the others that this host has gone on, and probes for as long as one of them has not. */
  void enterCeremony() {
    peers.enterCeremony();
    Future<Peers> _ =
        ports
            .threads()
            .submit(() -> {
              while (!Thread.currentThread().isInterrupted()) {
                if (!peers.areAllInCeremony()) {
                  round();
                }
                Thread.sleep(PAUSE.toMillis());
              }
              return peers;
            });
  }

  @Override
  public void close() throws IOException {
    ports.close();
  }
}
