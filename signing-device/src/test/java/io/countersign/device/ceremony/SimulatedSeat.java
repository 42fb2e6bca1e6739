package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Outcome;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A ceremony participant with its disk, which can be killed and restarted after each durable step.
 */
final class SimulatedSeat {
  private static final ScryptCost CHEAP = new ScryptCost(14, 8, 1);

  private final Simulation simulation;
  private final String name;
  private final SeatWorker.Places places;

  /** All that its workers have computed in any life, whether or not it was stored or sent. */
  final List<CeremonyMessage> computed = new ArrayList<>();

  // The disk.
  private final List<String> said = new ArrayList<>();
  private final List<String> worked = new ArrayList<>();
  private Optional<Outcome> installed = Optional.empty();

  // The process.
  private int life;
  private SeatWorker worker;
  private SeatCore core;
  private SeatState state;
  private Optional<Fault> stopped = Optional.empty();
  private boolean finished;
  private int steps;
  private String lastStep = "";

  SimulatedSeat(Simulation simulation, String name) {
    this.simulation = simulation;
    this.name = name;
    Path home = simulation.folder.resolve(name);
    this.places =
        new SeatWorker.Places(
            name,
            home.resolve("ceremony.secrets"),
            home.resolve("shares"),
            home.resolve("passphrase"),
            Optional.empty(),
            Optional.of(home.resolve("earlier")).filter(Files::exists));
    this.worker = newWorker();
    this.core = new SeatCore(setup(), Board.of(setup().plan()));
    this.state = core.begin(List.of()).state();
  }

  String name() {
    return name;
  }

  private SeatSetup setup() {
    try {
      SeatSetup honest = Fixture.setup(simulation.plan, name, secrets());
      return new SeatSetup(
          honest.plan(),
          name,
          honest.identity(),
          simulation.hellos.getOrDefault(name, UnaryOperator.identity()).apply(honest.hello()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<SeatSecrets> secrets() throws IOException {
    if (simulation.plan.seat(name).orElseThrow().kind() != Role.DEVICE) {
      return Optional.empty();
    }
    if (!Files.exists(places.passphrase())) {
      Files.createDirectories(places.secrets().resolveSibling("."));
      Files.write(places.secrets(), SeatSecrets.fresh(new SecureRandom()).octets());
      Files.write(places.passphrase(), Fixture.passphrase());
    }
    return Optional.of(
        Files.exists(places.secrets())
            ? SeatSecrets.read(places.secrets())
            : SeatSecrets.fresh(new SecureRandom()));
  }

  void start() {
    life++;
    worker.eraseNonces();
    worker = newWorker();
    core = new SeatCore(setup(), Board.of(setup().plan()));
    carryOut(core.begin(said));
  }

  void happens(SeatInput input) {
    carryOut(core.step(state, input));
  }

  /** Schedules an event that is dropped if the participant restarts first. */
  private void soon(Runnable event) {
    int now = life;
    simulation.soon(() -> {
      if (life == now) {
        event.run();
      }
    });
  }

  private void carryOut(SeatStep step) {
    state = step.state();
    for (SeatEffect effect : step.effects()) {
      if (carryOut(effect) && simulation.dies.test(name, ++steps)) {
        start();
        return;
      }
      if (effect instanceof SeatEffect.Say say) {
        simulation.toTable(say.text());
      }
    }
  }

  /** Carries out an effect, and returns true if it made something durable. */
  private boolean carryOut(SeatEffect effect) {
    if (effect instanceof SeatEffect.Say say) {
      said.add(say.text());
      Said stored = Said.read(say.text());
      lastStep = "stored " + stored.kind().label() + " " + stored.message().round();
      return true;
    }
    if (effect instanceof SeatEffect.Ask ask) {
      soon(() -> happens(new SeatInput.Confirmed(ask.roster().hash())));
      return false;
    }
    if (effect instanceof SeatEffect.Work work) {
      soon(() -> work(work.task()));
      return false;
    }
    if (effect instanceof SeatEffect.Forget) {
      lastStep = "forgot";
      return places.secrets().toFile().delete();
    }
    if (effect instanceof SeatEffect.Install install) {
      lastStep = "placed";
      boolean fresh = installed.isEmpty();
      installed = Optional.of(install.outcome());
      soon(() -> happens(new SeatInput.Placed()));
      return fresh;
    }
    if (effect instanceof SeatEffect.Stop stop) {
      stopped = Optional.of(stop.fault());
    } else {
      finished = true;
    }
    return false;
  }

  private void work(SeatTask task) {
    if (isOver() || state.objection().isPresent()) {
      return; // The task's secrets are already destroyed.
    }
    SeatInput result = run(task);
    if (!worked.contains(task.toString())) {
      worked.add(task.toString());
      lastStep = "computed " + task.kind().label() + " " + task.round();
      if (simulation.dies.test(name, ++steps)) {
        start();
        return;
      }
    }
    happens(result);
  }

  private SeatWorker newWorker() {
    return new SeatWorker(
        simulation.plan,
        places,
        Engines.best(),
        new SecureRandom(),
        (key, bits, random) ->
            key.equals("swa") ? InsecureTestPrimes.first() : InsecureTestPrimes.second(),
        CHEAP);
  }

  /** Runs a task in its present life. */
  SeatInput run(SeatTask task) {
    try {
      SeatInput result = worker.run(task);
      if (result instanceof SeatInput.Worked worked) {
        computed.add(worked.message());
      }
      return result instanceof SeatInput.Worked worked && simulation.liars.containsKey(name)
          ? new SeatInput.Worked(task, simulation.liars.get(name).apply(worked.message()))
          : result;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the number of durable steps so far. */
  int steps() {
    return steps;
  }

  /** Names the last of those steps, such as {@code stored partials 2}. */
  String lastStep() {
    return lastStep;
  }

  Board board() {
    return state.board();
  }

  List<String> said() {
    return said;
  }

  boolean isOver() {
    return finished || stopped.isPresent();
  }

  boolean finished() {
    return finished;
  }

  /** Returns the public key under which its shares are encrypted in transit. */
  byte[] ceremonyKey() {
    Board board = state.board();
    return HexFormat.of().parseHex(board.members().orElseThrow().of(name).hello().ceremonyKey());
  }

  /** Returns its own objection, whether or not the relay recorded it. */
  Optional<Fault> objection() {
    return state.objection();
  }

  Optional<Fault> stopped() {
    return stopped;
  }

  Optional<Outcome> installed() {
    return installed;
  }

  SeatWorker.Places places() {
    return places;
  }
}
