package io.countersign.deploy.ceremony;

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
 * The table's process: what its {@link TableCore} records is synced to the transcript before
 * anybody hears of it, so that a table that is started again goes on.
 *
 * <p>Secrets: the temporary administrator's key (M10), in its file and here until the ceremony is
 * over. Thread: one for all that is heard.
 */
final class Table implements AutoCloseable {
  private final CeremonyFolder folder;
  private final Consumer<String> say;
  private final Consumer<RosterView> shown;
  private final IdentitySigner administrator;
  private final LinesFile transcript;
  private final Mailbox mail = new Mailbox();
  private final ExecutorService thread = Threads.working(1);
  private final CompletableFuture<Optional<Fault>> end = new CompletableFuture<>();
  private final TableCore core;
  private final TableDoor door;
  private TableState state;
  private Optional<Stage> stage = Optional.empty();
  private boolean isShown;

  /**
   * Begins, or goes on.
   *
   * @param empty board with which others of this process begin, too
   * @param folder in which the ceremony was begun
   * @param shown is given the roster as soon as there is one
   * @param say is told what happened, one sentence at a time
   */
  Table(
      Board empty,
      CeremonyFolder folder,
      InetSocketAddress listen,
      Consumer<RosterView> shown,
      Consumer<String> say,
      Clock clock)
      throws IOException {
    Plan plan = empty.plan();
    this.folder = folder;
    this.shown = shown;
    this.say = say;
    this.administrator = administrator(folder.administrator());
    this.transcript = LinesFile.open(folder.transcript());
    String first = new String(plan.octets(), StandardCharsets.UTF_8);
    List<String> lines = transcript.before();
    if (lines.isEmpty()) {
      transcript.append(first);
    }
    this.core = new TableCore(empty, administrator);
    TableStep begun = core.begin(lines.isEmpty() ? lines : lines.subList(1, lines.size()));
    this.state = begun.state();
    state.texts().forEach(mail::add);
    this.door = new TableDoor(listen, plan.seats().size(), mail, this::heard, say, clock.instant());
    run(() -> carryOut(begun));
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

  /** The port at which it is called. */
  int port() {
    return door.port();
  }

  /** When it is over: why it stopped, or empty if all parties are installed. */
  CompletableFuture<Optional<Fault>> end() {
    return end;
  }

  /** The person at the table ends the ceremony. */
  void abort(String reason) {
    step(new TableInput.Abort(reason));
  }

  /** Lets those who are still connected hear the end. */
  void awaitAllGone(Duration patience) throws InterruptedException {
    door.awaitAllGone(patience);
  }

  private void heard(String text) {
    step(new TableInput.Heard(text));
  }

  private void step(TableInput input) {
    run(() -> carryOut(core.step(state, input)));
  }

  /** What may fail on the table's thread. */
  @FunctionalInterface
  private interface Act {
    void run() throws IOException;
  }

  /** Whatever fails ends the table: what it did not record nobody has heard. */
  private void run(Act act) {
    thread.execute(
        new FutureTask<>(
            () -> {
              act.run();
              return act;
            }) {
          @Override
          protected void done() {
            try {
              get();
            } catch (ExecutionException e) {
              end.completeExceptionally(e.getCause());
            } catch (InterruptedException e) {
              throw new IllegalStateException("a task that is done is waited for", e);
            }
          }
        });
  }

  private void carryOut(TableStep step) throws IOException {
    state = step.state();
    for (TableEffect effect : step.effects()) {
      if (effect instanceof TableEffect.Append record) {
        transcript.append(record.line());
        mail.add(record.text());
        tell(Said.read(record.text()));
      } else if (effect instanceof TableEffect.Refuse refuse) {
        say.accept("a message is not taken: " + refuse.fault());
      } else if (effect instanceof TableEffect.Stop stop) {
        over(Optional.of(stop.fault()));
      } else if (effect instanceof TableEffect.Finish) {
        over(Optional.empty());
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

  /** Where people are waited for, each who has come is named. */
  private void tell(Said said) {
    if (said.kind() == Kind.HELLO || said.kind() == Kind.AGREED) {
      say.accept("  " + said);
    }
  }

  private void over(Optional<Fault> fault) throws IOException {
    administrator.close();
    Path key = folder.administrator();
    if (Files.exists(key)) {
      // Half destroyed under its name it would keep the table from being started again.
      PrivateFiles.move(key, old(key));
      Destruction.ofTree(old(key));
    }
    end.complete(fault);
  }

  @Override
  public void close() throws IOException {
    door.close();
    thread.shutdownNow();
    transcript.close();
    administrator.close();
  }
}
