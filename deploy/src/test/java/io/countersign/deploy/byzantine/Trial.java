package io.countersign.deploy.byzantine;

import io.countersign.coordinator.RequestOnBench;
import io.countersign.coordinator.RequestOnBench.Failure;
import io.countersign.coordinator.RequestOnBench.Sent;
import io.countersign.device.DeviceOnBench;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Runs one request from acceptance to its end on virtual time, with the real request and device
 * state machines and some lying devices. Invariants are checked after every attempt and at the end.
 */
class Trial {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final int MOST_EVENTS = 200_000;
  private static final int SLOWEST_MILLIS = 5;

  private final Stage stage;
  private final Map<String, Liar> liars;
  private final Function<AskApproval, List<AgentProtocol>> agents;
  private final Random random;
  private final RequestOnBench coordinator;
  private final Map<String, DeviceOnBench> devices = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparing(Event::at).thenComparingLong(Event::order));
  private final List<String> faults = new ArrayList<>();
  private Instant now = Stage.START;
  private long order;

  private record Event(Instant at, long order, Runnable what) {}

  /**
   * The result of a trial.
   *
   * @param took the virtual time until it ended
   * @param faults one sentence for each violation
   */
  record Outcome(boolean signed, Duration took, int attempts, List<String> faults) {}

  /**
   * Creates the trial.
   *
   * @param opening the state from which the request continues
   * @param liars the lying devices by name
   * @param agents supplies the replies of the approvers' nodes
   */
  Trial(
      Stage stage,
      Opening opening,
      Map<String, Liar> liars,
      Function<AskApproval, List<AgentProtocol>> agents,
      Random random) {
    this.stage = stage;
    this.liars = Map.copyOf(liars);
    this.agents = agents;
    this.random = random;
    this.coordinator = opening.coordinator().copy();
    opening.devices().forEach((name, device) -> devices.put(name, device.copy()));
    opening
        .votes()
        .forEach((name, prepare) ->
            Optional.ofNullable(liars.get(name)).ifPresent(liar -> liar.voted(prepare)));
    send(opening.sent());
  }

  /** Runs the request to its end. */
  Outcome run() {
    return run(Integer.MAX_VALUE);
  }

  /** Runs until the request ends or this many attempts have failed. */
  Outcome run(int mostFailures) {
    Instant end = now.plus(TIMEOUT);
    while (coordinator.isOpen()
        && coordinator.failures().size() < mostFailures
        && now.isBefore(end)
        && order < MOST_EVENTS) {
      next();
    }
    coordinator.failures().forEach(this::judge);
    boolean signed = coordinator.signature().isPresent();
    if (signed && !stage.verifies(coordinator.signature().get())) {
      faults.add("WRONG RELEASE: the signature does not verify");
    }
    int honest = devices.size() - liars.size();
    if (!signed && coordinator.failures().size() < mostFailures && honest >= stage.threshold.t()) {
      faults.add("NOT SIGNED, though " + honest + " honest devices were there");
    }
    return new Outcome(signed, Duration.between(Stage.START, now), coordinator.attempts(), faults);
  }

  /** Processes the next event: a message, a finished computation or a timer. */
  private void next() {
    Event event = events.peek();
    Optional<Instant> wake = coordinator.wake().map(w -> w.isAfter(now) ? w : now.plusMillis(1));
    if (wake.isPresent() && (event == null || wake.get().isBefore(event.at()))) {
      now = wake.get();
      order++;
      send(coordinator.tick(now));
    } else if (event != null) {
      events.remove();
      now = event.at();
      event.what().run();
    }
  }

  private void after(Duration delay, Runnable what) {
    events.add(new Event(now.plus(delay), order++, what));
  }

  private Duration transit() {
    return Duration.ofMillis(1L + random.nextInt(SLOWEST_MILLIS));
  }

  private void send(List<Sent> all) {
    for (Sent sent : all) {
      after(transit(), () -> arrive(sent));
    }
    if (coordinator.hasWork()) {
      after(transit(), this::compute);
    }
  }

  private void compute() {
    if (coordinator.hasWork()) {
      send(coordinator.compute(now));
    }
  }

  private void arrive(Sent sent) {
    if (sent.message() instanceof AskApproval ask) {
      agents.apply(ask).forEach(answer -> answer(sent.to(), Duration.ZERO, answer));
      return;
    }
    DeviceProtocol question = (DeviceProtocol) sent.message();
    // A hop may carry a liar's value, which the device must check every time.
    boolean repeats =
        question instanceof DeviceProtocol.SignHop
            ? liars.values().stream().allMatch(liar -> liar.lies() == 0)
            : question instanceof DeviceProtocol.SignPartially
                || question instanceof DeviceProtocol.Prove;
    DeviceOnBench device = device(sent.to());
    List<DeviceProtocol> honest =
        repeats
            ? device.hearAgain(TestRing.COORDINATOR, question, clock(sent.to()))
            : device.hear(TestRing.COORDINATOR, question, clock(sent.to()));
    Liar liar = liars.get(sent.to());
    if (liar == null) {
      honest.forEach(answer -> answer(sent.to(), Duration.ZERO, answer));
    } else {
      liar.answers(question, honest)
          .forEach(said -> answer(sent.to(), said.after(), said.message()));
    }
  }

  /** Returns a device's time, which is a second ahead of or behind the coordinator's. */
  private Instant clock(String device) {
    return now.plusSeconds(device.hashCode() % 2 == 0 ? 1 : -1);
  }

  private DeviceOnBench device(String name) {
    DeviceOnBench device = devices.get(name);
    if (device == null) {
      throw new IllegalArgumentException(name + " is no device");
    }
    return device;
  }

  private void answer(String from, Duration delay, WireMessage message) {
    after(delay.plus(transit()), () -> send(coordinator.hear(from, message, now)));
  }

  /** Returns true if the device lies and may therefore be blamed. */
  boolean isLiar(String name) {
    return liars.containsKey(name);
  }

  /** Checks that a failed attempt is blamed on the device that caused it, and on no honest one. */
  private void judge(Failure failure) {
    Set<String> suffer = new TreeSet<>(failure.accused());
    suffer.addAll(failure.leftOut());
    suffer.addAll(failure.resting());
    suffer.removeIf(this::isLiar);
    if (!suffer.isEmpty()) {
      faults.add("HONEST BLAMED: " + suffer + " in " + failure);
    }
    if (liars.keySet().stream().noneMatch(failure.reason()::contains)) {
      faults.add("NOBODY NAMED in " + failure);
    }
  }
}
