package io.countersign.deploy.ceremony;

import io.countersign.deploy.ceremony.internal.CeremonySoftware;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.ProcessLock;
import io.countersign.deploy.local.internal.CeremonyEngine;
import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatWorker;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The participants (seats) that run in one process, and their shared connection to the relay
 * (table). One thread runs all their state machines, and two run their slow work.
 */
public final class SeatProcess implements AutoCloseable {
  private static final int WORKERS = 2;
  private static final Duration TABLE_IS_GONE = Duration.ofMinutes(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CLOCKS_DIFFER = Duration.ofMinutes(5);

  private final Board empty;
  private final Plan plan;
  private final CeremonyFolder folder;
  private final Person person;
  private final Dealing dealing;
  private final Consumer<String> say;
  private final Clock clock;
  private final Duration timeout;
  private final Octets software;
  private final ScryptCost cost;
  private final SecureRandom random = new SecureRandom();
  private final ReplayQueue outgoing = new ReplayQueue();
  private final ExecutorService core = Threads.working(1);
  private final ExecutorService work = Threads.working(WORKERS);
  private final Map<String, SeatWorker> workers = new ConcurrentHashMap<>();
  private final List<ProcessLock> locks = new ArrayList<>();
  private final CompletableFuture<Optional<Fault>> outcome = new CompletableFuture<>();

  /**
   * @param folder the directory in which the ceremony was started
   * @param say receives progress messages
   * @throws CeremonyException {@code ceremony:clock} if the clock is outside the plan's validity
   * @throws IOException if the running software cannot be read for hashing
   */
  public SeatProcess(
      Plan plan,
      CeremonyFolder folder,
      Person person,
      Dealing dealing,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    this(Board.of(plan), folder, person, dealing, say, clock);
  }

  /**
   * @param empty the initial board, shared within this process
   */
  SeatProcess(
      Board empty,
      CeremonyFolder folder,
      Person person,
      Dealing dealing,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    this(
        empty,
        folder,
        person,
        dealing,
        say,
        clock,
        TABLE_IS_GONE,
        CeremonySoftware.ofThisProcess(),
        ScryptCost.DEFAULT);
  }

  /**
   * @param timeout time without the relay after which an installed party finishes alone
   * @param software hash of the running software
   * @param cost scrypt cost for sealing the shares
   */
  SeatProcess(
      Board empty,
      CeremonyFolder folder,
      Person person,
      Dealing dealing,
      Consumer<String> say,
      Clock clock,
      Duration timeout,
      Octets software,
      ScryptCost cost) {
    this.cost = cost;
    this.timeout = timeout;
    this.empty = empty;
    this.plan = empty.plan();
    this.folder = folder;
    this.person = person;
    this.dealing = dealing;
    this.say = say;
    this.clock = clock;
    requireTime(plan, clock.instant());
    this.software = software;
  }

  /**
   * Runs the given participants until the ceremony ends.
   *
   * @return the fault that stopped the ceremony, or empty if all parties are installed
   * @throws IOException on a local failure; a restart resumes
   */
  public Optional<Fault> run(List<Plan.Seat> taken, Endpoint table)
      throws IOException, InterruptedException {
    if (taken.stream().anyMatch(seat -> seat.kind() == Role.DEVICE)) {
      var _ = CeremonyEngine.require(); // Before any key is made.
    }
    try {
      return take(taken, table);
    } finally {
      for (ProcessLock lock : locks) {
        lock.close();
      }
    }
  }

  private Optional<Fault> take(List<Plan.Seat> taken, Endpoint table)
      throws IOException, InterruptedException {
    List<CeremonyParticipant> seats = new ArrayList<>();
    Optional<Fault> stopped = Optional.empty();
    for (Plan.Seat one : taken) {
      lock(one);
      Optional<Fault> before = CeremonyParticipant.stoppedBefore(folder, plan, one);
      if (before.isPresent()) {
        stopped = before;
      } else {
        say.accept("keys of " + one.name());
        seats.add(new CeremonyParticipant(this, one));
      }
    }
    try (RelayClient line =
        new RelayClient(
            table,
            outgoing,
            text -> seats.forEach(seat -> seat.step(new SeatInput.Heard(text))),
            say,
            timeout,
            () -> seats.forEach(CeremonyParticipant::loseTable))) {
      line.start();
      Optional<Fault> fault = outcome(seats);
      return fault.isPresent() ? fault : stopped;
    }
  }

  /**
   * Rejects a clock outside the plan's validity. It would misdate the audit log and misjudge
   * certificates.
   */
  private static void requireTime(Plan plan, Instant now) {
    Instant from = Instant.ofEpochSecond(plan.issued());
    Instant to = Instant.ofEpochSecond(plan.notAfter());
    if (now.plus(CLOCKS_DIFFER).isBefore(from) || now.isAfter(to)) {
      throw new CeremonyException(
          "ceremony:clock",
          "",
          "this machine's clock says %s, and the ring is valid from %s to %s: set the clock, or create"
                  .formatted(now, from, to)
              + " a new plan");
    }
  }

  private void lock(Plan.Seat seat) throws IOException {
    Optional<ProcessLock> lock =
        ProcessLock.tryAcquire(PrivateFiles.folder(folder.seat(seat.name())).resolve("lock"));
    locks.add(
        lock.orElseThrow(
            () -> new IOException("another process on this machine has the seat " + seat.name())));
  }

  /** Waits for all participants and returns the first fault. A fault that stops one stops all. */
  private Optional<Fault> outcome(List<CeremonyParticipant> seats)
      throws IOException, InterruptedException {
    CompletableFuture<Optional<Fault>> all = CompletableFuture.completedFuture(Optional.empty());
    for (CeremonyParticipant seat : seats) {
      all = all.thenCombine(seat.end(), (one, other) -> one.isPresent() ? one : other);
      // Report a failure at once, without waiting for the other participants.
      CompletableFuture<Void> _ =
          seat.end()
              .handle((fault, failure) -> failure == null || outcome.completeExceptionally(failure))
              .thenAccept(done -> {});
    }
    CompletableFuture<Void> _ = all.thenAccept(outcome::complete);
    try {
      return outcome.get();
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e.getCause());
    }
  }

  Plan plan() {
    return plan;
  }

  Board empty() {
    return empty;
  }

  CeremonyFolder folder() {
    return folder;
  }

  Person person() {
    return person;
  }

  Dealing dealing() {
    return dealing;
  }

  Clock clock() {
    return clock;
  }

  Octets software() {
    return software;
  }

  SecureRandom random() {
    return random;
  }

  ReplayQueue outgoing() {
    return outgoing;
  }

  ExecutorService core() {
    return core;
  }

  ExecutorService work() {
    return work;
  }

  /** Returns the device's one worker, which has its nonces. */
  SeatWorker worker(String device) throws IOException {
    SeatWorker.Places places = folder.places(plan, device);
    return workers.computeIfAbsent(
        device,
        name ->
            new SeatWorker(
                plan, places, CeremonyEngine.require(), random, new PrimeSearch(say), cost));
  }

  void say(String line) {
    say.accept(line);
  }

  /** Stops all work and waits for it. If {@link #run} has not returned, it fails. */
  @Override
  public void close() {
    core.shutdownNow();
    work.shutdownNow();
    outcome.completeExceptionally(new IOException("closed"));
    try {
      var _ =
          core.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
              && work.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    workers.values().forEach(SeatWorker::eraseNonces);
  }
}
