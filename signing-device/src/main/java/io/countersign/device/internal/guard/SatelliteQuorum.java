package io.countersign.device.internal.guard;

import io.countersign.protocol.evidence.SatellitePolicy;
import io.countersign.protocol.guard.BeatRefused;
import io.countersign.protocol.guard.SatelliteAnswer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A pure state machine that decides if a quorum of satellites permits a device to operate. Times
 * come from the boot clock, which keeps running while the machine sleeps.
 *
 * <pre>
 *   query sent                       its nonce is valid for {@code within}
 *   answer to an open query          close the query; the answer is dated when the query was SENT
 *   answer to an older open query    close the query; keep the newer answer
 *   any other answer                 throw {@link BeatRefused}; no change
 *   k latest answers are fresh "on"  the device may operate
 *   k latest answers are fresh "off" the device is switched off
 * </pre>
 *
 * <p>Delaying an answer therefore gains no time, and silence counts as neither on nor off.
 */
final class SatelliteQuorum {
  private final SatellitePolicy policy;

  /** An unanswered query. */
  record Open(String satellite, Duration sent) {}

  /** A satellite's latest answer, dated when its query was sent. */
  record LatestAnswer(boolean on, Duration sent) {}

  /**
   * The immutable state.
   *
   * @param open unanswered queries, by nonce
   * @param statuses latest answers, by satellite
   * @param due time of the next query, by satellite
   */
  record State(
      Map<Octets, Open> open, Map<String, LatestAnswer> statuses, Map<String, Duration> due) {
    /** The initial state, without any answer. */
    static final State NEW = new State(Map.of(), Map.of(), Map.of());

    State {
      open = Map.copyOf(open);
      statuses = Map.copyOf(statuses);
      due = Map.copyOf(due);
    }
  }

  SatelliteQuorum(SatellitePolicy policy) {
    this.policy = policy;
  }

  SatellitePolicy policy() {
    return policy;
  }

  /** Returns the satellites to query now. */
  List<String> due(State state, Duration now) {
    return policy.satellites().stream()
        .filter(name -> now.compareTo(state.due().getOrDefault(name, Duration.ZERO)) >= 0)
        .toList();
  }

  /** Records a sent query, and drops the expired ones. */
  State asked(State state, String satellite, Octets nonce, Duration now) {
    Map<Octets, Open> open = new HashMap<>(state.open());
    open.values().removeIf(question -> !counts(question.sent(), now));
    open.put(nonce, new Open(satellite, now));
    Map<String, Duration> due = new HashMap<>(state.due());
    due.put(satellite, now.plus(policy.period()));
    return new State(open, state.statuses(), due);
  }

  /**
   * Records an authenticated answer.
   *
   * @throws BeatRefused {@code satellite:nonce} if no such query is open, {@code satellite:source}
   *     if the query went to another satellite
   */
  State answered(State state, SatelliteAnswer answer, Duration now) throws BeatRefused {
    Open question = state.open().get(answer.nonce());
    if (question == null || !counts(question.sent(), now)) {
      throw new BeatRefused(
          "satellite:nonce",
          answer.satellite() + " answered a query that is unknown, already answered or expired");
    }
    if (!question.satellite().equals(answer.satellite())) {
      throw new BeatRefused(
          "satellite:source", answer.satellite() + " answers for " + question.satellite());
    }
    Map<Octets, Open> open = new HashMap<>(state.open());
    open.remove(answer.nonce());
    Map<String, LatestAnswer> statuses = new HashMap<>(state.statuses());
    LatestAnswer before = statuses.get(answer.satellite());
    if (before == null || before.sent().compareTo(question.sent()) <= 0) {
      statuses.put(answer.satellite(), new LatestAnswer(answer.on(), question.sent()));
    }
    return new State(open, statuses, state.due());
  }

  /**
   * Returns the time at which the permission expires; empty if too few satellites answered "on".
   */
  Optional<Duration> until(State state) {
    return sent(state, true)
        .sorted(Comparator.reverseOrder())
        .skip(policy.need() - 1)
        .findFirst()
        .map(sent -> sent.plus(policy.within()));
  }

  /** Returns true if a quorum of satellites has switched the device off. */
  boolean isOff(State state, Duration now) {
    return sent(state, false).filter(sent -> counts(sent, now)).count() >= policy.need();
  }

  /** Lists each satellite's status: {@code sat-1=on}, {@code off} or {@code silent}. */
  List<String> statuses(State state, Duration now) {
    return policy.satellites().stream()
        .map(name ->
            name
                + "="
                + Optional.ofNullable(state.statuses().get(name))
                    .filter(word -> counts(word.sent(), now))
                    .map(word -> word.on() ? "on" : "off")
                    .orElse("silent"))
        .toList();
  }

  private boolean counts(Duration sent, Duration now) {
    return now.compareTo(sent.plus(policy.within())) < 0;
  }

  private Stream<Duration> sent(State state, boolean on) {
    return policy.satellites().stream()
        .flatMap(name -> Optional.ofNullable(state.statuses().get(name)).stream())
        .filter(word -> word.on() == on)
        .map(LatestAnswer::sent);
  }
}
