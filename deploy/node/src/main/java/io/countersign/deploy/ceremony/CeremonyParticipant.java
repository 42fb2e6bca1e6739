package io.countersign.deploy.ceremony;

import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.NewParty;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.SeatParty;
import io.countersign.device.ceremony.SeatCore;
import io.countersign.device.ceremony.SeatEffect;
import io.countersign.device.ceremony.SeatInput;
import io.countersign.device.ceremony.SeatSecrets;
import io.countersign.device.ceremony.SeatSetup;
import io.countersign.device.ceremony.SeatState;
import io.countersign.device.ceremony.SeatStep;
import io.countersign.device.ceremony.SeatTask;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * One party's participation (seat) in a ceremony. Executes the effects of its {@link SeatCore}, and
 * persists enough to resume after a crash, unless that loses its nonces.
 *
 * <p>Secrets: the party's identity key; others only pass through. Everything but long-running work
 * runs on {@link SeatProcess#core}.
 */
final class CeremonyParticipant {
  /** Name of the file that marks the participant as stopped and holds the fault. */
  private static final String STOPPED = "stopped";

  /** Time allowed for the relay to record this participant's objection. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final SeatProcess process;
  private final Plan.Seat seat;
  private final Path secrets;
  private final Path stopped;
  private final SeatParty party;
  private final LinesFile sent;
  private final SeatCore core;
  private final CompletableFuture<Optional<Fault>> end = new CompletableFuture<>();

  /** Held by the slow task that runs. */
  private final Lock working = new ReentrantLock();

  /** The slow tasks that were started. Only the core thread uses this list. */
  private final List<Future<?>> tasks = new ArrayList<>();

  private SeatState state;

  /** Joins or rejoins the ceremony, and queues the messages sent before a restart. */
  CeremonyParticipant(SeatProcess process, Plan.Seat seat) throws IOException {
    this.process = process;
    this.seat = seat;
    Plan plan = process.plan();
    Path own = PrivateFiles.folder(process.folder().seat(seat.name()));

    this.stopped = own.resolve(STOPPED);
    Path making = process.folder().making(seat.name());
    Path place = process.folder().place(plan, seat);
    boolean begins =
        seat.kind() == Role.DEVICE && Files.notExists(making) && Files.notExists(place);
    if (begins && plan.addsKeys()) {
      Optional<Protection> token = Protection.of(process.folder().ring().node(seat.name()).path());
      if (token.isPresent()) {
        token.get().copyTo(own);
      }
    }
    this.secrets = process.folder().secrets(seat.name());
    if (begins) {
      writeSecrets();
    }
    this.sent = LinesFile.open(own.resolve("said"));
    this.party =
        plan.addsKeys()
            ? ExistingDevice.open(
                plan,
                ExistingDevice.config(process.folder(), seat.name()),
                making,
                place,
                sent.before().isEmpty(),
                process.clock())
            : NewParty.open(plan, seat, making, place, process.random());
    this.core =
        new SeatCore(
            sent.before().isEmpty() ? newSetup() : restoredSetup(sent.before().get(0)),
            process.empty());
    SeatStep first = core.begin(sent.before());
    sent.before().forEach(process.outgoing()::add);
    this.state = first.state();
    state.objection().ifPresent(this::raiseObjection);
    run(
        process.core(),
        () -> {
          execute(first);
          return first;
        },
        done -> {});
  }

  private void writeSecrets() throws IOException {
    Destruction.ofTree(secrets);
    try (SeatSecrets made = SeatSecrets.fresh(process.random())) {
      byte[] bytes = made.octets();
      PrivateFiles.folder(secrets.resolveSibling(""));
      Optional<Protection> token = Protection.of(process.folder().seat(seat.name()));
      PrivateFiles.create(secrets, token.isPresent() ? token.get().encrypt(secrets, bytes) : bytes);
      Arrays.fill(bytes, (byte) 0);
    }
    PrivateFiles.sync(secrets.resolveSibling(""));
  }

  private SeatSetup newSetup() throws IOException {
    Optional<SeatSecrets> own =
        seat.kind() == Role.DEVICE ? Optional.of(SeatSecrets.read(secrets)) : Optional.empty();
    try {
      return SeatSetup.of(
          process.plan(),
          seat.name(),
          party.identity(),
          party.agreement(),
          party.tls(),
          process.software(),
          party.cards(),
          own,
          party.made());
    } finally {
      own.ifPresent(SeatSecrets::close);
    }
  }

  /**
   * Rebuilds the setup from the stored hello message, because the ephemeral secrets may already be
   * destroyed.
   */
  private SeatSetup restoredSetup(String first) {
    Jws jws = Jws.parse(first, Kind.HELLO.type(), Jws.MAX_CHARS);
    CeremonyMessage.Hello hello =
        Json.read("ceremony:hello", jws.payload().toByteArray(), CeremonyMessage.Hello.class);
    if (!hello.software().equals(process.software().hex())) {
      throw new CeremonyException(
          "ceremony:software",
          seat.name(),
          "it started with software %s, but this is %s: continue with the original software, or abort"
              .formatted(hello.software(), process.software().hex()));
    }
    return new SeatSetup(process.plan(), seat.name(), party.identity(), hello);
  }

  /**
   * Returns the fault that stopped the participant in an earlier run, if any, and destroys what
   * that run left.
   */
  static Optional<Fault> stoppedBefore(CeremonyFolder folder, Plan plan, Plan.Seat seat)
      throws IOException {
    Path note = folder.seat(seat.name()).resolve(STOPPED);
    if (Files.notExists(note)) {
      return Optional.empty();
    }
    Destruction.ofTree(folder.secrets(seat.name()));
    Destruction.ofTree(folder.making(seat.name()));
    Destruction.ofTree(folder.place(plan, seat));
    return Optional.of(Json.read("ceremony:stopped", Files.readAllBytes(note), Fault.class));
  }

  /**
   * Returns a future of the fault that stopped the ceremony, or of empty once all parties are
   * installed.
   */
  CompletableFuture<Optional<Fault>> end() {
    return end;
  }

  /** Feeds an input to the state machine, on its thread. */
  void step(SeatInput input) {
    run(
        process.core(),
        () -> {
          if (!end.isDone()) {
            execute(core.step(state, input));
          }
          return input;
        },
        done -> {});
  }

  /**
   * Handles the loss of the relay. An installed party finishes, and any other keeps waiting. When
   * keys are added the relay still needs this party's confirmation, so the party fails and keeps
   * its state for a later attempt.
   */
  void loseTable() {
    run(
        process.core(),
        () -> {
          boolean installed = Files.exists(process.folder().place(process.plan(), seat));
          if (installed && process.plan().addsKeys()) {
            end.completeExceptionally(
                new IOException(
                    seat.name()
                        + " has its shares, but the table went away before confirming that all"
                        + " devices do: join again when it is back. If the ring already has the"
                        + " key, or never will, clean up here with countersign ring ceremony abort"));
          } else if (installed && !end.isDone()) {
            process.say(
                seat.name()
                    + " is installed, and the table is gone: check in its transcript that all other"
                    + " parties are too");
            end.complete(Optional.empty());
          }
          return installed;
        },
        done -> {});
  }

  private void execute(SeatStep step) throws IOException, InterruptedException {
    Optional<Fault> before = state.objection();
    state = step.state();
    for (SeatEffect effect : step.effects()) {
      execute(effect);
    }
    if (before.isEmpty() && state.objection().isPresent()) {
      raiseObjection(state.objection().get());
    }
  }

  /**
   * Reports a fault, and stops after a timeout even if the relay never records it. Destroys nothing
   * once the ceremony has an outcome.
   */
  private void raiseObjection(Fault fault) {
    process.say(seat.name() + " stops: " + fault);
    Executor later =
        CompletableFuture.delayedExecutor(TIMEOUT.toSeconds(), TimeUnit.SECONDS, process.core());
    run(
        later,
        () -> {
          boolean isInstalled = Files.exists(process.folder().place(process.plan(), seat));
          if (!end.isDone() && !isInstalled && state.board().outcome().isEmpty()) {
            stop(fault);
          }
          return fault;
        },
        done -> {});
  }

  private void execute(SeatEffect effect) throws IOException, InterruptedException {
    if (effect instanceof SeatEffect.Say say) {
      sent.append(say.text());
      process.outgoing().add(say.text());
    } else if (effect instanceof SeatEffect.Ask ask) {
      process
          .person()
          .agrees(ask.roster())
          .thenAccept(refusal ->
              step(
                  refusal.isPresent()
                      ? new SeatInput.Declined(refusal.get())
                      : new SeatInput.Confirmed(ask.roster().hash())));
    } else if (effect instanceof SeatEffect.Work work) {
      work(() -> runTask(work.task()));
    } else if (effect instanceof SeatEffect.Forget) {
      cancelWork();
      Destruction.ofTree(secrets);
    } else if (effect instanceof SeatEffect.Install install) {
      work(() -> {
        Destruction.ofTree(secrets); // A crash may have skipped the Forget effect.
        party.install(install.outcome(), process.clock());
        return new SeatInput.Placed();
      });
    } else if (effect instanceof SeatEffect.Stop stop) {
      stop(stop.fault());
    } else if (effect instanceof SeatEffect.Finish) {
      String record = state.board().outcome().map(made -> made.pin().hex()).orElse("");
      process.say(
          seat.name()
              + (process.plan().addsKeys()
                  ? " has its shares where it signs with them"
                  : " is installed; the ring's record is " + record));
      end.complete(Optional.empty());
    }
  }

  /** Runs slow work on a worker thread, and feeds its result to the state machine. */
  private void work(Callable<SeatInput> work) {
    Callable<SeatInput> locked =
        () -> {
          working.lockInterruptibly(); // Throws if the task was cancelled as it began.
          try {
            return work.call();
          } finally {
            working.unlock();
          }
        };
    FutureTask<SeatInput> task = task(locked, this::step);
    tasks.add(task);
    process.work().execute(task);
  }

  /**
   * Cancels the slow tasks, and waits for the one that runs. It could otherwise write shares after
   * their directory was destroyed, or fail on a destroyed file and so end the participant early.
   */
  private void cancelWork() throws InterruptedException {
    tasks.forEach(task -> task.cancel(/* mayInterruptIfRunning= */ true));
    tasks.clear();
    working.lockInterruptibly();
    working.unlock();
  }

  private <T> void run(Executor thread, Callable<T> act, Consumer<T> then) {
    thread.execute(task(act, then));
  }

  /** Returns a task whose failure ends the participant, which resumes when restarted. */
  private <T> FutureTask<T> task(Callable<T> act, Consumer<T> then) {
    return new FutureTask<>(act) {
      @Override
      protected void done() {
        if (isCancelled()) {
          return;
        }
        try {
          then.accept(get());
        } catch (ExecutionException e) {
          end.completeExceptionally(e.getCause());
        } catch (InterruptedException e) {
          throw new IllegalStateException("interrupted while reading a completed task", e);
        }
      }
    };
  }

  private SeatInput runTask(SeatTask task) throws IOException, InterruptedException {
    return task.deals()
        ? process.dealing().deal(seat.name(), task)
        : process.worker(seat.name()).run(task);
  }

  /**
   * Writes the stop marker before destroying the secrets, so that a crash in between cannot restart
   * the participant.
   */
  private void stop(Fault fault) throws IOException, InterruptedException {
    PrivateFiles.replace(stopped, new String(Json.write(fault), StandardCharsets.UTF_8));
    cancelWork();
    Destruction.ofTree(secrets);
    party.destroy();
    end.complete(Optional.of(fault));
  }
}
