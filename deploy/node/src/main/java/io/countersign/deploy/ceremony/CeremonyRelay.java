package io.countersign.deploy.ceremony;

import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.device.ceremony.TableCore;
import io.countersign.device.ceremony.TableEffect;
import io.countersign.device.ceremony.TableInput;
import io.countersign.device.ceremony.TableState;
import io.countersign.device.ceremony.TableStep;
import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.RosterView;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Stage;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * The relay (table) of a ceremony. Executes the effects of its {@link TableCore}, and syncs each
 * message to the transcript before broadcasting it, so that it can resume after a restart.
 *
 * <p>Secrets: the temporary administrator's key, in its file and in memory until the ceremony ends.
 * One thread handles all input.
 */
final class CeremonyRelay implements AutoCloseable {
  private final CeremonyFolder folder;
  private final Consumer<String> say;
  private final Consumer<RosterView> shown;
  private final IdentitySigner administrator;
  private final LinesFile transcript;
  private final ReplayQueue mail = new ReplayQueue();
  private final ExecutorService thread = Threads.working(1);
  private final CompletableFuture<Optional<Fault>> end = new CompletableFuture<>();
  private final TableCore core;
  private final RelayListener listener;
  private final KeyCheck keys;
  private TableState state;
  private Optional<Stage> stage = Optional.empty();
  private boolean isShown;

  /**
   * Starts or resumes the relay.
   *
   * @param empty the initial board, shared within this process
   * @param card the administrator's card, if the plan names one
   * @param folder the directory in which the ceremony was started
   * @param shown receives the roster as soon as it exists
   * @param say receives progress messages
   */
  CeremonyRelay(
      Board empty,
      Optional<Jws.Signer> card,
      KeyCheck keys,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    Plan plan = empty.plan();
    this.folder = folder;
    this.keys = keys;
    this.shown = shown;
    this.say = say;
    this.administrator = administrator(folder.administrator());
    this.transcript = LinesFile.open(folder.transcript());
    String first = new String(plan.octets(), StandardCharsets.UTF_8);
    List<String> lines = transcript.before();
    if (lines.isEmpty()) {
      transcript.append(first);
    }
    this.core = new TableCore(empty, administrator, card);
    TableStep begun = core.begin(lines.isEmpty() ? lines : lines.subList(1, lines.size()));
    this.state = begun.state();
    mail.add(PlanFetch.line(plan));
    state.texts().forEach(mail::add);
    this.listener =
        new RelayListener(listen, plan.seats().size(), mail, this::heard, say, clock.instant());
    run(() -> execute(begun));
  }

  private static Path old(Path key) {
    return key.resolveSibling(key.getFileName() + ".old");
  }

  private static IdentitySigner administrator(Path file) throws IOException {
    Destruction.ofTree(old(file));
    if (Files.notExists(file)) {
      try (P256KeyPair pair = P256Keys.generate()) {
        byte[] pem = pair.pkcs8Pem();
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Destruction.ofTree(fresh);
        PrivateFiles.create(fresh, pem);
        PrivateFiles.move(fresh, file);
        Arrays.fill(pem, (byte) 0);
      }
    }
    byte[] pem = SecretFile.read(file);
    try {
      return IdentitySigner.fromPem(pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  /** Returns the port on which the relay listens. */
  int port() {
    return listener.port();
  }

  /**
   * Returns a future of the fault that stopped the ceremony, or of empty once all parties are
   * installed.
   */
  CompletableFuture<Optional<Fault>> end() {
    return end;
  }

  /** Aborts the ceremony at the request of the relay's operator. */
  void abort(String reason) {
    step(new TableInput.Abort(reason));
  }

  /** Waits for connected participants to receive the last messages and disconnect. */
  void awaitAllGone(Duration timeout) throws InterruptedException {
    listener.awaitAllGone(timeout);
  }

  private void heard(String text) {
    step(new TableInput.Heard(text));
  }

  private void step(TableInput input) {
    run(() -> execute(checked(input)));
  }

  /** An action on the relay's thread that may fail. */
  @FunctionalInterface
  private interface Action {
    void run() throws IOException;
  }

  /**
   * Runs an action on the relay's thread. Any failure ends the relay; an unrecorded message was
   * never broadcast.
   */
  private void run(Action action) {
    thread.execute(
        new FutureTask<>(
            () -> {
              action.run();
              return action;
            }) {
          @Override
          protected void done() {
            try {
              get();
            } catch (ExecutionException e) {
              end.completeExceptionally(e.getCause());
            } catch (InterruptedException e) {
              throw new IllegalStateException("interrupted while reading a completed task", e);
            }
          }
        });
  }

  private void execute(TableStep step) throws IOException {
    state = step.state();
    for (TableEffect effect : step.effects()) {
      if (effect instanceof TableEffect.Append record) {
        transcript.append(record.line());
        mail.add(record.text());
        reportArrival(Said.read(record.text()));
      } else if (effect instanceof TableEffect.Refuse refuse) {
        say.accept("a message was rejected: " + refuse.fault());
      } else if (effect instanceof TableEffect.Stop stop) {
        finish(Optional.of(stop.fault()));
      } else if (effect instanceof TableEffect.Finish) {
        finish(Optional.empty());
      }
    }
    if (!isShown && state.board().roster().isPresent()) {
      isShown = true;
      shown.accept(state.board().rosterView());
    }
    if (!state.board().stage().equals(stage)) {
      stage = state.board().stage();
      stage.ifPresent(next -> say.accept("waiting for " + state.waitingFor()));
    }
  }

  /**
   * Takes a step, or aborts in its place if it would complete a deal with a wrong key. The deal's
   * last message is then not passed on, so no device stores a share.
   */
  private TableStep checked(TableInput input) {
    TableStep step = core.step(state, input);
    Board next = step.state().board();
    Optional<String> objection =
        next.stage()
            .filter(now -> now.kind() == Kind.HOLDS && !next.stage().equals(stage))
            .flatMap(now -> objection(next));
    return objection.map(why -> core.step(state, new TableInput.Abort(why))).orElse(step);
  }

  private Optional<String> objection(Board board) {
    return board.plan().keys().stream()
        .flatMap(key -> {
          PublicRecord dealt =
              board.deal().orElseThrow().records(key.name()).values().iterator().next();
          return keys.objection(key.name(), KeyType.publicKey(dealt)).stream();
        })
        .findFirst();
  }

  /** Reports each arrival in the stages that wait for people. */
  private void reportArrival(Said said) {
    if (said.kind() == Kind.HELLO || said.kind() == Kind.AGREED) {
      say.accept("  " + said);
    }
  }

  private void finish(Optional<Fault> fault) throws IOException {
    administrator.close();
    Path key = folder.administrator();
    if (Files.exists(key)) {
      // Rename first: a half-destroyed key under its own name would prevent a restart.
      PrivateFiles.move(key, old(key));
      Destruction.ofTree(old(key));
    }
    end.complete(fault);
  }

  @Override
  public void close() throws IOException {
    listener.close();
    thread.shutdownNow();
    transcript.close();
    administrator.close();
  }
}
