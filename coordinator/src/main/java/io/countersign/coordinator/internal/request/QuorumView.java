package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.Renewal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a request's state and the world together mean for each device of its key. Pure; what it
 * found out it remembers, for one step asks the same several times. Used by one thread.
 */
public final class QuorumView {
  private static final long CLOCK_MARGIN_SECONDS = 30;

  private final Ring ring;
  private final RequestState stored;
  private final TransientState progress;
  private final StepContext context;
  private final Map<String, Map<String, SignedApproval>> approvals;
  private @Nullable Planner planner;

  public QuorumView(Ring ring, RequestState stored, TransientState progress, StepContext context) {
    this.ring = ring;
    this.stored = stored;
    this.progress = progress;
    this.context = context;
    this.approvals = new HashMap<>();
  }

  @SuppressWarnings("ReferenceEquality") // as in after()
  private QuorumView(QuorumView before, RequestState stored, TransientState progress) {
    this.ring = before.ring;
    this.stored = stored;
    this.progress = progress;
    this.context = before.context;
    boolean sameApprovals =
        stored.approvals() == before.stored.approvals()
            && stored.withdrawn() == before.stored.withdrawn()
            && progress.approvals() == before.progress.approvals();
    this.approvals = sameApprovals ? before.approvals : new HashMap<>();
  }

  /** The same at the same moment after a change. */
  @SuppressWarnings("ReferenceEquality") // of immutable values: what did not change is the same
  QuorumView after(RequestState newStored, TransientState newProgress) {
    return newStored == stored && newProgress == progress
        ? this
        : new QuorumView(this, newStored, newProgress);
  }

  public static QuorumView of(TransitionBuilder step) {
    return step.quorumView();
  }

  Planner planner() {
    Planner known = planner;
    if (known == null) {
      List<KeyRecord.Device> devices = stored.resolved().key().record().devices();
      known =
          new Planner(
              devices.stream().map(this::candidate).toList(), stored.resolved().threshold());
      planner = known;
    }
    return known;
  }

  /** Approvals of agents of a device that count now, by agent. */
  public Map<String, SignedApproval> approvals(String device) {
    Map<String, SignedApproval> known = approvals.get(device);
    if (known == null) {
      known = counting(device);
      approvals.put(device, known);
    }
    return known;
  }

  private Map<String, SignedApproval> counting(String device) {
    if (!stored.approvals().containsKey(device) && !progress.approvals().containsKey(device)) {
      return Map.of();
    }
    Map<String, SignedApproval> valid = new TreeMap<>();
    for (Map<String, Map<String, SignedApproval>> source :
        List.of(stored.approvals(), progress.approvals())) {
      source
          .getOrDefault(device, Map.of())
          .forEach(
              (agent, approval) -> {
                if (counts(agent, approval)) {
                  valid.put(agent, approval);
                }
              });
    }
    return Collections.unmodifiableMap(valid);
  }

  /** Whether there is no approval of his that counts. */
  boolean lacks(Ring.Agent agent) {
    return !approvals(agent.device()).containsKey(agent.name());
  }

  int need(String device) {
    return stored.resolved().key().record().quorums().getOrDefault(device, Integer.MAX_VALUE);
  }

  boolean isQuorate(String device) {
    return approvals(device).size() >= need(device);
  }

  /** How many devices have their quorum. */
  int quorums() {
    int quorums = 0;
    for (KeyRecord.Device device : stored.resolved().key().record().devices()) {
      quorums += isQuorate(device.name()) ? 1 : 0;
    }
    return quorums;
  }

  boolean isExcluded(int device) {
    return stored.excluded().containsKey(device);
  }

  /**
   * Agents of a device who may use the key, whose cards are valid, who did not decline for good.
   */
  List<Ring.Agent> askable(String device) {
    Map<String, SignedApproval> approved = approvals(device);
    String key = stored.resolved().key().name();
    List<Ring.Agent> askable = new ArrayList<>();
    for (Ring.Agent agent : ring.agentsOf(device)) {
      boolean answered =
          approved.containsKey(agent.name()) || stored.declined().containsKey(agent.name());
      if (!answered && agent.keys().contains(key) && isValid(agent)) {
        askable.add(agent);
      }
    }
    return askable;
  }

  /**
   * Those of them whose nodes are asked: not who decides himself, nor whose machine would give
   * again what he took back, nor whose node is gone. When it returns they are asked at once;
   * thousands of requests would else call into the void again and again.
   */
  List<Ring.Agent> automatedAgents(String device) {
    List<Ring.Agent> asked = askable(device);
    asked.removeIf(
        a ->
            decidesManually(a)
                || stored.withdrawn().containsKey(a.name())
                || context.health().nodeLost(a.node()));
    return asked;
  }

  private boolean decidesManually(Ring.Agent agent) {
    return context.health().decidesManually(agent.name(), agent.node());
  }

  /** Whether one of them decides himself, so that his answer may take days. */
  boolean isAnyAPerson(Set<String> agents) {
    return agents.stream().flatMap(a -> ring.agent(a).stream()).anyMatch(this::decidesManually);
  }

  /** People whose own yes is waited for, by name: at the devices closest to their quorum. */
  List<String> waitsFor() {
    return planner().wanted().stream().filter(agent -> isAnyAPerson(Set.of(agent))).toList();
  }

  /** Whether the device failed lately and is not used for a while. */
  boolean isResting(String device) {
    TransientState.Strike strike = progress.strikes().get(device);
    return strike != null
        && (context.monotonicNow().isBefore(strike.until())
            || !context.health().answeredAfter(device, strike.since()));
  }

  /**
   * How many seconds an approval is dated too far ahead; 0 if it is not. A device whose clock goes
   * a little otherwise would refuse it, and hold it against whoever brings it (M8).
   */
  static long ahead(SignedApproval approval, Instant wall) {
    long latest = wall.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS - CLOCK_MARGIN_SECONDS;
    return Math.max(0, approval.approval().issued() - latest);
  }

  /** Not on its last seconds either, for the same reason. */
  private boolean counts(String agent, SignedApproval approval) {
    long now = context.wallClock().getEpochSecond();
    long requestEnds = stored.resolved().request().notAfter();
    return approval.approval().expires() >= Math.min(now + CLOCK_MARGIN_SECONDS, requestEnds)
        && approval.approval().expires() >= now
        && approval.approval().issued() > stored.withdrawn().getOrDefault(agent, 0L)
        && !stored.declined().containsKey(agent)
        && ring.agent(agent).filter(this::isValid).isPresent();
  }

  private boolean isValid(Ring.Agent agent) {
    return !ring.revokes(agent)
        && Renewal.cardEnd(agent, stored.resolved().request())
            >= context.expiryClock().getEpochSecond();
  }

  private Candidate candidate(KeyRecord.Device device) {
    String name = device.name();
    Health health = context.health();
    Optional<Health.Device> state = health.device(name);
    TransientState.Strike strike = progress.strikes().get(name);
    List<String> open = new ArrayList<>();
    List<String> away = new ArrayList<>();
    for (Ring.Agent agent : askable(name)) {
      TransientState.Ask ask = progress.asks().get(agent.name());
      boolean declined = ask != null && ask.declined().isPresent();
      boolean there = health.canAsk(agent.name(), agent.node());
      (there && !declined ? open : away).add(agent.name());
    }
    return new Candidate(
        device.index(),
        name,
        health.couldUse(name, stored.resolved().shareName()),
        state.map(Health.Device::late).orElse(true)
            || context.latencies().isAvoided(name, context.monotonicNow()),
        isResting(name),
        isExcluded(device.index()),
        state.map(Health.Device::load).orElse(0),
        strike == null ? 0 : strike.count(),
        approvals(name).size(),
        need(name),
        open,
        away);
  }

  /** When a resting device may be used again, at the earliest. */
  Optional<Instant> restEnds() {
    if (progress.strikes().isEmpty()) {
      return Optional.empty();
    }
    return progress.strikes().entrySet().stream()
        .filter(e -> isResting(e.getKey()))
        .map(e -> e.getValue().until())
        .min(Instant::compareTo);
  }
}
