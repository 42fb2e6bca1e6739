package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;

/**
 * A single-threaded ceremony over a seeded network that reorders, drops and duplicates messages.
 * All participants reconnect whenever the network is idle.
 */
final class Simulation {
  /** Number of reconnections without progress after which the run ends. */
  private static final int IDLE_MOST = 30;

  final Plan plan;
  final Path folder;
  final Random random;
  final Map<String, SimulatedSeat> seats = new LinkedHashMap<>();
  final List<String> lines = new ArrayList<>();
  final List<Fault> refused = new ArrayList<>();
  private final List<Runnable> underWay = new ArrayList<>();
  final IdentitySigner administrator;
  private TableCore table;
  private TableState state;
  private Optional<Fault> tableStopped = Optional.empty();
  private boolean tableFinished;

  /** Decides if a party crashes after its n-th durable step, counted from 1. */
  BiPredicate<String, Integer> dies = (party, step) -> false;

  /** Probability that a message is lost, and also that it is duplicated. */
  double trouble;

  /** Functions that falsify the output of a party's worker. */
  final Map<String, UnaryOperator<CeremonyMessage>> liars = new LinkedHashMap<>();

  /** Functions that falsify a party's hello. */
  final Map<String, UnaryOperator<CeremonyMessage.Hello>> hellos = new LinkedHashMap<>();

  /** A function that falsifies the messages that the relay shows a participant. */
  BinaryOperator<String> shown = (seat, text) -> text;

  private int tableSteps;
  private Optional<Kind> recorded = Optional.empty();

  Simulation(Plan plan, Path folder, long seed) {
    this.plan = plan;
    this.folder = folder;
    this.random = new Random(seed);
    try (P256KeyPair pair = P256Keys.generate()) {
      this.administrator = IdentitySigner.fromPem(pair.pkcs8Pem());
    }
    this.table = new TableCore(Board.of(plan), administrator, Optional.empty());
    this.state = table.begin(List.of()).state();
    plan.seats().forEach(s -> seats.put(s.name(), new SimulatedSeat(this, s.name())));
  }

  /** Runs until all have finished or stopped, or nothing happens any more. */
  Simulation run() {
    startTable();
    seats.values().forEach(SimulatedSeat::start);
    int idle = 0;
    while (!isOver() && idle < (trouble > 0 ? IDLE_MOST : 1)) {
      int before = durable();
      connect();
      while (!underWay.isEmpty()) {
        underWay.remove(random.nextInt(underWay.size())).run();
      }
      idle = durable() == before ? idle + 1 : 0;
    }
    return this;
  }

  private int durable() {
    return tableSteps + seats.values().stream().mapToInt(SimulatedSeat::steps).sum();
  }

  private boolean isOver() {
    return (tableFinished || tableStopped.isPresent())
        && seats.values().stream().allMatch(SimulatedSeat::isOver);
  }

  private void connect() {
    for (SimulatedSeat seat : seats.values()) {
      state.texts().forEach(text -> toSeat(seat, text));
      seat.said().forEach(this::toTable);
    }
  }

  /** Signs a message with the relay's key. */
  String sayAsTable(CeremonyMessage message) {
    return Said.say(message, administrator).text();
  }

  /** Schedules an event at a random point. */
  void soon(Runnable event) {
    underWay.add(event);
  }

  private void send(Runnable delivery) {
    if (random.nextDouble() >= trouble) {
      soon(delivery);
    }
    if (random.nextDouble() < trouble) {
      soon(delivery);
    }
  }

  void toTable(String text) {
    send(() -> carryOut(table.step(state, new TableInput.Heard(text))));
  }

  void toSeat(SimulatedSeat seat, String text) {
    send(() -> seat.happens(new SeatInput.Heard(shown.apply(seat.name(), text))));
  }

  void abort(String reason) {
    carryOut(table.step(state, new TableInput.Abort(reason)));
  }

  private void startTable() {
    table = new TableCore(Board.of(plan), administrator, Optional.empty());
    carryOut(table.begin(lines));
  }

  private void carryOut(TableStep step) {
    state = step.state();
    for (TableEffect effect : step.effects()) {
      switch (effect) {
        case TableEffect.Append record -> {
          lines.add(record.line());
          recorded = Optional.of(Said.read(record.text()).kind());
          if (dies.test(Plan.TABLE, ++tableSteps)) {
            startTable();
            return;
          }
          seats.values().forEach(seat -> toSeat(seat, record.text()));
        }
        case TableEffect.Refuse refuse -> refused.add(refuse.fault());
        case TableEffect.Stop stop -> tableStopped = Optional.of(stop.fault());
        default -> tableFinished = true;
      }
    }
  }

  SimulatedSeat seat(String name) {
    SimulatedSeat seat = seats.get(name);
    if (seat == null) {
      throw new IllegalArgumentException("no seat " + name);
    }
    return seat;
  }

  /** Returns the kind of the last message in the transcript. */
  Kind recorded() {
    return recorded.orElseThrow();
  }

  boolean finished() {
    return tableFinished && seats.values().stream().allMatch(SimulatedSeat::finished);
  }

  /** Returns the fault that stopped the relay. */
  Optional<Fault> stopped() {
    return tableStopped;
  }

  String waitingFor() {
    return state.waitingFor();
  }
}
