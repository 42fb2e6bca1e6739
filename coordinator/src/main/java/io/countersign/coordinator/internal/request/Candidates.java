package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes a request's devices to the {@link Planner}: their health and who could approve there.
 */
final class Candidates {
  /**
   * Ranks a device last for the admin key if it signs no automatic record. A locked key stays open
   * for the commit only at the devices that signed the order.
   */
  private static final int SPARE_LOAD = 1000;

  private final QuorumView view;
  private final Ring ring;
  private final RequestState stored;
  private final TransientState progress;
  private final StepContext context;

  Candidates(
      QuorumView view,
      Ring ring,
      RequestState stored,
      TransientState progress,
      StepContext context) {
    this.view = view;
    this.ring = ring;
    this.stored = stored;
    this.progress = progress;
    this.context = context;
  }

  Candidate of(KeyRecord.Device device) {
    String name = device.name();
    Health health = context.health();
    Optional<Health.Device> state = health.device(name);
    TransientState.Strike strike = progress.strikes().get(name);
    List<String> open = new ArrayList<>();
    List<String> away = new ArrayList<>();
    ShareAccess access = view.unlocking().access(name);
    List<Ring.Agent> agents = view.askable(name);
    access.owing().forEach(agent -> ring.agent(agent, name).ifPresent(agents::add));
    int need = Math.max(view.need(name), access.need());
    int missing =
        view.isComplete(name)
            ? 0
            : Math.max(view.need(name) - view.approvals(name).size(), access.missing());
    for (Ring.Agent agent : agents) {
      TransientState.Ask ask = progress.asks().get(agent.name());
      boolean declined =
          ask != null && ask.declined().isPresent() && !ask.check().equals(Rebuilders.MISSING);
      boolean there = view.isPerson(agent.name()) || health.canAsk(agent.name(), agent.node());
      boolean helps =
          !view.isQuorate(name) || access.missing() == 0 || access.keepers().contains(agent.name());
      (there && !declined && helps && !view.isBlocked(agent.name(), name) ? open : away)
          .add(agent.name());
    }
    SigningRequest request = stored.resolved().request();
    boolean spare =
        request.key().equals(RingRecord.SWA) && !AutomaticRecord.signers(ring).contains(name);
    return new Candidate(
        device.index(),
        name,
        health.couldUse(name, stored.resolved().shareName())
            && access.way() != ShareAccess.Way.LOCKED,
        state.map(Health.Device::late).orElse(true)
            || context.latencies().isAvoided(name, context.monotonicNow()),
        view.isResting(name)
            || (access.awaitsVerdict()
                && Answers.isOverdue(progress.answers(), name, context.monotonicNow())),
        view.isExcluded(device.index()) || (spare && AutomaticRecord.isDeclared(ring, request)),
        state.map(Health.Device::load).orElse(0) + (spare ? SPARE_LOAD : 0),
        strike == null ? 0 : strike.count(),
        need - missing,
        need,
        open,
        away,
        Set.copyOf(view.approvals(name).keySet()),
        view.unlocking().awaitsUnlockRequest(name),
        overlap(name, open, away));
  }

  private Candidate.Overlap overlap(String device, List<String> open, List<String> away) {
    if (ring.policy().delegations().roles().isEmpty() || view.isQuorate(device)) {
      return Candidate.Overlap.NONE;
    }
    Set<String> all = new TreeSet<>(view.approvals(device).keySet());
    List<String> fresh = open.stream().filter(agent -> !all.contains(agent)).toList();
    all.addAll(open);
    all.addAll(away);
    StandIns standIns = view.standIns(device);
    return new Candidate.Overlap(
        standIns.surplus(fresh, view.counted(device)), standIns.surplus(all, Set.of()));
  }
}
