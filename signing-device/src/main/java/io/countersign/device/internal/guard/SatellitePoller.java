package io.countersign.device.internal.guard;

import io.countersign.device.SatelliteSetup;
import io.countersign.protocol.evidence.SatellitePolicy;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.SatelliteAnswer;
import io.countersign.protocol.guard.SatelliteAsker;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Polls a device's satellites, feeds their answers to the {@link SatelliteQuorum}, and tells the
 * gate when their permission expires. Without satellites it permits everything.
 *
 * <p>Secrets: the asker's keys, until closed. Confined to the guard actor.
 */
public final class SatellitePoller implements Closeable {
  private final Optional<SatelliteSetup> setup;
  private final GuardGate gate;
  private final Logger log;
  private Optional<SatelliteQuorum> watch;
  private SatelliteQuorum.State state = SatelliteQuorum.State.NEW;
  private List<String> said = List.of();

  public SatellitePoller(Optional<SatelliteSetup> setup, GuardGate gate, Logger log) {
    this.setup = setup;
    this.watch = setup.flatMap(SatelliteSetup::policy).map(SatelliteQuorum::new);
    this.gate = gate;
    this.log = log;
    setGate();
  }

  /** Starts listening for answers, and returns a handle that stops the listener. */
  public Closeable listen(Consumer<byte[]> sink) throws IOException {
    return setup.isPresent() ? setup.get().link().listen(sink) : () -> {};
  }

  /**
   * Applies a satellite policy.
   *
   * @return true if it differs from the previous one
   */
  public boolean apply(Optional<SatellitePolicy> policy) {
    if (setup.isEmpty() || policy.equals(watch.map(SatelliteQuorum::policy))) {
      return false;
    }
    watch = policy.map(SatelliteQuorum::new);
    setGate();
    return true;
  }

  /** Queries the satellites that are due. */
  public void tick(Duration now) {
    if (setup.isPresent() && watch.isPresent()) {
      for (String satellite : watch.get().due(state, now)) {
        Octets nonce = setup.get().nonces().get();
        state = watch.get().asked(state, satellite, nonce, now);
        setup.get().link().send(satellite, setup.get().asker().ask(satellite, nonce));
      }
      note(now);
    }
  }

  /**
   * Processes a datagram if it is a satellite's answer.
   *
   * @return empty for any other datagram
   * @throws BeatRefused if the answer is rejected
   */
  public Optional<SatelliteAnswer> take(Octets datagram, Duration now) throws BeatRefused {
    byte[] octets = datagram.toByteArray();
    if (setup.isEmpty() || watch.isEmpty() || !SatelliteAsker.isAnswer(octets)) {
      return Optional.empty();
    }
    SatelliteAnswer answer = setup.get().asker().open(octets);
    state = watch.get().answered(state, answer, now);
    setGate();
    note(now);
    return Optional.of(answer);
  }

  /** Returns the times at which the sources were last heard, and with them the satellites. */
  public Map<String, Duration> lastHeard(Map<String, Duration> sources) {
    Map<String, Duration> all = new HashMap<>(sources);
    state.statuses().forEach((name, answer) -> all.put(name, answer.sent()));
    return all;
  }

  /** Returns true if the satellites permit the device to act now. */
  public boolean allow(Duration now) {
    return watch.isEmpty()
        || watch.get().until(state).filter(until -> now.compareTo(until) < 0).isPresent();
  }

  /** Returns true if a quorum has switched the device off and the policy then demands erasure. */
  public boolean erase(Duration now) {
    return watch.filter(w -> w.policy().eraseWhenOff() && w.isOff(state, now)).isPresent();
  }

  /** Adds each satellite's latest answer to a log entry. */
  public LogEntry described(LogEntry entry, Duration now) {
    if (watch.isEmpty()) {
      return entry;
    }
    Map<String, Object> body = new TreeMap<>(entry.body());
    body.put("satellites", watch.get().statuses(state, now));
    return LogEntry.of(entry.kind(), body);
  }

  private void setGate() {
    gate.satellitesUntil(
        watch.map(w -> w.until(state).orElse(Duration.ZERO)).orElse(GuardGate.FOR_EVER));
  }

  private void note(Duration now) {
    List<String> statuses = watch.map(w -> w.statuses(state, now)).orElse(List.of());
    if (!statuses.equals(said)) {
      log.info("satellites: {}", statuses);
      said = statuses;
    }
  }

  /** Erases the secrets. Idempotent. */
  @Override
  public void close() {
    setup.ifPresent(s -> s.asker().close());
  }
}
