package io.countersign.admin.internal.setup.ceremony;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.HostRoutes;
import io.countersign.protocol.internal.net.Network;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The table of a ceremony between machines.
 *
 * @param own the requesters, or the laptop, whose seats this process takes as well
 */
public record Table(Path home, LocalSeats own, Endpoint listen, Clock clock, Listener listener) {
  /** The default address of a table. */
  public static final Endpoint EVERYWHERE = new Endpoint("0.0.0.0", 7400);

  /**
   * @throws AdminException if a seat is a node's, other than a laptop's
   */
  public Table {
    for (Plan.Seat seat : own.seats()) {
      if (seat.kind() != Role.REQUESTER && Laptop.in(own.plan()).isEmpty()) {
        throw new AdminException(
            Reason.LOCAL,
            "the table takes only requesters' seats, and %s is a node: run 'countersign ring join' on its host"
                .formatted(seat.name()));
      }
    }
  }

  /**
   * Returns the socket address for a {@code --listen}.
   *
   * @throws AdminException if its host is unknown
   */
  public static InetSocketAddress socket(Endpoint listen) {
    InetSocketAddress address = new InetSocketAddress(listen.host(), listen.port());
    if (address.isUnresolved()) {
      throw new AdminException(
          Reason.LOCAL,
          "cannot listen on " + listen + ": the host is unknown. Give an address of this machine");
    }
    return address;
  }

  /**
   * Runs or resumes the ceremony, and archives its transcript.
   *
   * @param person confirms the roster for the table's own seats
   * @param listening receives the address that the parties are to use
   * @return the fault that stopped the ceremony, if any
   */
  public Optional<Fault> run(
      AdministratorCard.Source card,
      KeyCheck keys,
      Ceremonies.PersonSource person,
      Consumer<Endpoint> listening)
      throws IOException, InterruptedException {
    Plan plan = own.plan();
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    InetSocketAddress socket = socket(listen);
    boolean everywhere = socket.getAddress().isAnyLocalAddress();
    Optional<Fault> fault;
    try (AdministratorCard administrator =
            AdministratorCard.unlock(plan, folder, card, clock.instant());
        TableRun run =
            TableRun.begin(
                Board.of(plan),
                administrator.signer(),
                keys,
                folder,
                socket,
                roster -> listener.progress("the roster is " + String.join(" ", roster.words())),
                listener::progress,
                clock)) {
      if (everywhere) {
        announce(listening);
      } else {
        listening.accept(listen);
      }
      fault =
          own.seats().isEmpty()
              ? run.await(new CompletableFuture<>())
              : awaitSeated(
                  run, everywhere ? new Endpoint("127.0.0.1", listen.port()) : listen, person);
      run.farewell();
      run.leave(home);
      if (!own.seats().isEmpty()) {
        folder.leave(own.seats());
      }
    }
    return fault;
  }

  /** Like {@link #run}, for a table that needs no card and takes no seat. */
  Optional<Fault> relay(Consumer<Endpoint> listening) throws IOException, InterruptedException {
    return run(
        Optional::empty,
        KeyCheck.NONE,
        () -> {
          throw new IllegalStateException("only a seat confirms the roster");
        },
        listening);
  }

  /** Waits for the table and for its own seats. A seat's local failure ends the wait. */
  private Optional<Fault> awaitSeated(TableRun run, Endpoint table, Ceremonies.PersonSource person)
      throws IOException, InterruptedException {
    CompletableFuture<Optional<Fault>> broken = new CompletableFuture<>();
    CompletableFuture<Optional<Fault>> left = new CompletableFuture<>();
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      thread.execute(
          new FutureTask<>(
              () -> own.run(home, Optional.empty(), table.toString(), person, clock, listener)) {
            @Override
            protected void done() {
              try {
                left.complete(get());
              } catch (ExecutionException e) {
                broken.completeExceptionally(e.getCause());
                left.complete(Optional.empty());
              } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted while reading a completed task", e);
              }
            }
          });
      Optional<Fault> fault = run.await(broken);
      Optional<Fault> ownFault = left.join();
      return fault.or(() -> ownFault);
    } finally {
      thread.shutdownNow();
    }
  }

  /**
   * Announces the address from which this machine reaches the sites, since they may not know its
   * name, and one of the other IP version. A laptop announces its own address, and any other
   * machine its name.
   */
  private void announce(Consumer<Endpoint> listening) {
    List<InetAddress> sources =
        (Laptop.in(own.plan()).isEmpty()
                ? hosts().flatMap(this::sourcesFor)
                : OwnAddresses.all().stream())
            .sorted(Comparator.comparing(InetAddress::isLoopbackAddress))
            .toList();
    listening.accept(
        new Endpoint(
            sources.isEmpty() ? ownName() : HostRoutes.literal(sources.get(0)), listen.port()));
    sources.stream()
        .filter(one -> !one.isLoopbackAddress() && one.getClass() != sources.get(0).getClass())
        .findFirst()
        .ifPresent(other ->
            listener.progress(
                "A host that has only IPv%d gives --table '%s:%d'"
                    .formatted(
                        other instanceof Inet6Address ? 6 : 4,
                        HostRoutes.literal(other),
                        listen.port())));
  }

  private Stream<Sites.Host> hosts() {
    Plan plan = own.plan();
    return plan.addsKeys()
        ? plan.seats().stream()
            .map(one ->
                new Sites.Host(one.name(), one.name(), Sites.hostOf(one.address()), List.of(one)))
        : Sites.hosts(plan).stream();
  }

  private Stream<InetAddress> sourcesFor(Sites.Host host) {
    Network network = new Network();
    try {
      return network.addresses(host.address()).stream()
          .flatMap(address -> network.sourceFor(address).stream())
          .filter(source -> !source.isAnyLocalAddress());
    } catch (UnknownHostException e) {
      listener.progress(
          "warning: this machine cannot resolve %s, the host of %s: check the ring file"
              .formatted(host.address(), host.name()));
      return Stream.empty();
    }
  }

  private static String ownName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (UnknownHostException nameless) {
      return "TABLE";
    }
  }
}
