package io.countersign.coordinator.http.internal.routes;

import io.countersign.assessment.internal.SignOfLife;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Tracks when each party or card last called this coordinator, and the states that crypto services
 * report, for {@code status}. Thread-safe.
 */
final class Callers {
  /** The silence after which a crypto service counts as down. A running one calls every second. */
  static final Duration SILENCE = Duration.ofSeconds(15);

  private final LongSupplier nanos;
  private final long started;
  private final Map<String, Long> calls = new ConcurrentHashMap<>();
  private final Map<String, String> states = new ConcurrentHashMap<>();
  private volatile Optional<LastUses> stored = Optional.empty();

  Callers(LongSupplier nanos) {
    this.nanos = nanos;
    this.started = nanos.getAsLong();
  }

  /** Loads the cards' last uses from the store, and records later uses there. */
  void keepIn(LastUses uses) {
    stored = Optional.of(uses);
    uses.read((name, age) -> calls.putIfAbsent(name, nanos.getAsLong() - age.toNanos()));
  }

  /** Notes a call of an authenticated party or card. */
  void saw(String name) {
    calls.put(name, nanos.getAsLong());
    stored.ifPresent(uses -> uses.note(name));
  }

  /** Notes the state that a crypto service reports. */
  void reported(String service, String state) {
    states.put(service, state.matches("[a-z-]{1,20}") ? state : "");
  }

  /**
   * Returns signs of life: each caller's state and the time since its last call. Only crypto
   * services report a state. The others are {@code UNASKED}, including standby coordinators,
   * because this coordinator does not probe whether they are running.
   */
  SignsOfLife signs(Ring ring) {
    List<SignOfLife> used =
        Stream.concat(
                calls.keySet().stream(),
                ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name))
            .filter(name -> ring.party(name).filter(party -> party.role() == Role.AGENTS).isEmpty())
            .map(name -> new SignOfLife(name, SignOfLife.UNASKED, age(name), ""))
            .toList();
    return new SignsOfLife(used)
        .with(ring.inForce(Role.SERVICE).stream().map(party -> service(party.name())).toList());
  }

  private SignOfLife service(String name) {
    long age = age(name);
    if (millisSince(calls.getOrDefault(name, started)) > SILENCE.toMillis()) {
      return new SignOfLife(name, SignOfLife.DOWN, age, "");
    }
    String state = states.getOrDefault(name, "");
    return state.isEmpty()
        ? new SignOfLife(name, SignOfLife.UNKNOWN, age, "it has not said whether it is sealed")
        : new SignOfLife(name, state.equals("running") ? SignOfLife.UP : state, age, "");
  }

  private long age(String name) {
    Long last = calls.get(name);
    return last == null ? -1 : millisSince(last);
  }

  private long millisSince(long then) {
    return Duration.ofNanos(nanos.getAsLong() - then).toMillis();
  }
}
