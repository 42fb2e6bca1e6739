package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A whole ceremony on one machine, for a new ring or for further keys of one. Devices share a
 * process of their own, and all other parties that of the table, so that none ever holds shares and
 * the cards of those who open them; the lead needs none of its own, for what deals is always a
 * process that ends. Thread: one runs it, any closes.
 */
public final class LocalCeremony implements AutoCloseable {
  private final Path home;
  private final Plan plan;
  private final Board empty;
  private final CeremonyFolder folder;
  private final Person person;
  private final Consumer<String> say;
  private final Clock clock;
  private final List<Seats> groups = new ArrayList<>();
  private Optional<String> answer = Optional.empty();
  private boolean closed;

  /** Takes all seats of a ceremony, somewhere on this machine. */
  @FunctionalInterface
  interface Hosts {
    /**
     * @param empty board with which the table began; those of its process can, too
     * @param port at which the table listens
     */
    List<Seats> take(Board empty, int port) throws IOException;
  }

  /**
   * @param person is asked once, for all seats
   * @param say is told what happened, one sentence at a time
   */
  public LocalCeremony(Path home, Plan plan, Person person, Consumer<String> say, Clock clock) {
    this.home = home;
    this.plan = plan;
    this.empty = Board.of(plan);
    this.folder = CeremonyFolder.of(home, plan.ring());
    this.person = person;
    this.say = say;
    this.clock = clock;
  }

  /**
   * Carries it out, or goes on with it.
   *
   * @param apart whether each seat gets a process of its own
   * @return why it stopped, or empty if the ring, or its devices' shares, are there
   * @throws IOException if something of this machine failed: run again it goes on
   */
  public Optional<Fault> run(boolean apart) throws IOException, InterruptedException {
    return run(apart ? this::apart : this::together);
  }

  Optional<Fault> run(Hosts hosts) throws IOException, InterruptedException {
    if (!plan.addsKeys() && folder.ring().exists() && folder.known().isPresent()) {
      folder.end(); // All was done but this.
      return Optional.empty();
    }
    InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (TableRun table = TableRun.begin(empty, folder, listen, this::ask, say, clock)) {
      CompletableFuture<Optional<Fault>> broken = new CompletableFuture<>();
      for (Seats seats : hosts.take(empty, table.port())) {
        add(seats, broken);
      }
      Optional<Fault> fault = table.await(broken);
      table.farewell();
      close();
      Optional<Outcome> made = Records.keep(home, folder, same -> empty);
      if (fault.isPresent()) {
        folder.destroy(plan);
        return fault;
      }
      if (!plan.addsKeys()) {
        // Last, for with it the ring is there.
        PrivateFiles.replace(folder.ring().record(), made.orElseThrow().record());
        PrivateFiles.sync(folder.ring().path());
      }
      folder.end();
      return fault;
    } finally {
      close();
    }
  }

  private synchronized void add(Seats seats, CompletableFuture<Optional<Fault>> broken) {
    groups.add(seats);
    answer.ifPresent(seats::answer);
    CompletableFuture<Boolean> unused =
        seats
            .over()
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    broken.completeExceptionally(failure);
                  }
                });
    if (closed) {
      seats.close();
    }
  }

  /** Ends all seats; when this returns they write nothing more, and {@link #run} fails soon. */
  @Override
  public synchronized void close() {
    closed = true;
    groups.forEach(Seats::close);
  }

  /** One person answers for all seats of this machine. */
  private void ask(RosterView roster) {
    CompletionStage<Void> unused =
        person
            .agrees(roster)
            .thenAccept(why -> answer(why.map(no -> "no " + no).orElse("yes " + roster.hash())));
  }

  private synchronized void answer(String line) {
    answer = Optional.of(line);
    groups.forEach(group -> group.answer(line));
  }

  private List<Seats> apart(Board ignored, int port) {
    return plan.seats().stream().map(seat -> process(List.of(seat.name()), port)).toList();
  }

  private List<Seats> together(Board same, int port) throws IOException {
    List<Plan.Seat> others =
        plan.seats().stream().filter(seat -> seat.kind() != Role.DEVICE).toList();
    TypedAnswer told = TypedAnswer.elsewhere();
    Dealing nobody =
        (lead, task) -> {
          throw new IllegalStateException("a device deals, in a process that ends");
        };
    // First, for it takes a while to start.
    Seats devices = process(plan.seats(Role.DEVICE).stream().map(Plan.Seat::name).toList(), port);
    if (others.isEmpty()) {
      return List.of(devices);
    }
    SeatProcess here = new SeatProcess(same, folder, told, nobody, say, clock);
    return List.of(devices, new SeatsHere(here, told, others, port));
  }

  private Seats process(List<String> names, int port) {
    return new SeatGroup(home, folder.plan(), names, port, say);
  }
}
