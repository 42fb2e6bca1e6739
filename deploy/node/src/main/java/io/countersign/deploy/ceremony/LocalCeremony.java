package io.countersign.deploy.ceremony;

import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.evidence.Jws;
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
 * Runs a whole ceremony on one machine, for a new ring or to add keys to one. The devices share a
 * child process and all other parties run in the relay's process, so no process holds both shares
 * and approvers' cards. Dealing always happens in a further, short-lived process.
 *
 * <p>One thread runs the ceremony; any thread may close it.
 */
public final class LocalCeremony implements AutoCloseable {
  private final Path home;
  private final Plan plan;
  private final Board empty;
  private final CeremonyFolder folder;
  private final Person person;
  private final Consumer<String> say;
  private final Clock clock;
  private final List<ParticipantGroup> groups = new ArrayList<>();
  private Optional<String> answer = Optional.empty();
  private Optional<Jws.Signer> card = Optional.empty();
  private boolean closed;

  /** Starts all participants of a ceremony on this machine. */
  @FunctionalInterface
  interface Hosts {
    /**
     * @param empty the relay's initial board, which participants in its process may share
     * @param port the relay's port
     */
    List<ParticipantGroup> take(Board empty, int port) throws IOException;
  }

  /**
   * @param person confirms the roster once, for all participants
   * @param say receives progress messages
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

  /** Supplies the card of the temporary administrator, for a plan that names one. */
  public void administeredBy(Jws.Signer administrator) {
    card = Optional.of(administrator);
  }

  /**
   * Runs or resumes the ceremony.
   *
   * @param apart true to give each participant its own process
   * @return the fault that stopped the ceremony, or empty if the ring or the new shares are
   *     installed
   * @throws IOException on a local failure; running again resumes
   */
  public Optional<Fault> run(boolean apart) throws IOException, InterruptedException {
    return run(apart ? this::apart : this::together);
  }

  Optional<Fault> run(Hosts hosts) throws IOException, InterruptedException {
    if (!plan.addsKeys() && folder.ring().exists() && folder.known().isPresent()) {
      folder.end(); // An earlier run finished everything but this cleanup.
      return Optional.empty();
    }
    if (card.isEmpty() && TableRun.needsCard(plan, folder)) {
      throw new IllegalStateException(
          "the plan names an administrator's card, and none was supplied");
    }
    InetSocketAddress listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (TableRun table =
        TableRun.begin(empty, card, KeyCheck.NONE, folder, listen, this::ask, say, clock)) {
      CompletableFuture<Optional<Fault>> broken = new CompletableFuture<>();
      for (ParticipantGroup seats : hosts.take(empty, table.port())) {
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
        // Written last, because this file marks the ring as complete.
        PrivateFiles.replace(folder.ring().record(), made.orElseThrow().record());
        PrivateFiles.sync(folder.ring().path());
      }
      folder.end();
      return fault;
    } finally {
      close();
    }
  }

  private synchronized void add(ParticipantGroup seats, CompletableFuture<Optional<Fault>> broken) {
    groups.add(seats);
    answer.ifPresent(seats::answer);
    CompletableFuture<Boolean> _ =
        seats
            .over()
            .whenComplete((done, failure) -> {
              if (failure != null) {
                broken.completeExceptionally(failure);
              }
            });
    if (closed) {
      seats.close();
    }
  }

  /** Stops all participants. They write nothing after this returns, and {@link #run} soon fails. */
  @Override
  public synchronized void close() {
    closed = true;
    groups.forEach(ParticipantGroup::close);
  }

  /** Asks one person to confirm the roster for all local participants. */
  private void ask(RosterView roster) {
    CompletionStage<Void> _ =
        person
            .agrees(roster)
            .thenAccept(why -> answer(why.map(no -> "no " + no).orElse("yes " + roster.hash())));
  }

  private synchronized void answer(String line) {
    answer = Optional.of(line);
    groups.forEach(group -> group.answer(line));
  }

  private List<ParticipantGroup> apart(Board ignored, int port) {
    return plan.seats().stream().map(seat -> process(List.of(seat.name()), port)).toList();
  }

  private List<ParticipantGroup> together(Board same, int port) throws IOException {
    List<Plan.Seat> others =
        plan.seats().stream().filter(seat -> seat.kind() != Role.DEVICE).toList();
    TypedAnswer told = TypedAnswer.elsewhere();
    Dealing nobody =
        (lead, task) -> {
          throw new IllegalStateException("only a device deals, in a short-lived process");
        };
    // Start the child process first, because it is slow to come up.
    ParticipantGroup devices =
        process(plan.seats(Role.DEVICE).stream().map(Plan.Seat::name).toList(), port);
    if (others.isEmpty()) {
      return List.of(devices);
    }
    SeatProcess here = new SeatProcess(same, folder, told, nobody, say, clock);
    return List.of(devices, new InProcessGroup(here, told, others, port));
  }

  private ParticipantGroup process(List<String> names, int port) {
    return new ChildProcessGroup(home, folder.plan(), names, port, say);
  }
}
