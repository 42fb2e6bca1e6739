package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.access.UnlockHint;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Evaluates what a request still needs to unlock each device's share. It caches results for one
 * {@link QuorumView}. Not thread-safe.
 */
public final class UnlockView {
  private final QuorumView view;
  private final Ring ring;
  private final RequestState stored;
  private final TransientState progress;
  private final StepContext context;
  private final Map<String, ShareAccess> accesses = new HashMap<>();

  UnlockView(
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

  /** Returns this request's access to a device's share. */
  ShareAccess access(String device) {
    String key = stored.resolved().key().name();
    boolean locked =
        ring.policy().custody().isLocked(key)
            || context.health().locks().of(device, key).isPresent();
    if (!locked || !stored.isOpen() || !view.devices().contains(device)) {
      return ShareAccess.OPEN;
    }
    return accesses.computeIfAbsent(
        device,
        name ->
            ShareAccess.of(
                name,
                view.decided(),
                view.quorum(name),
                view.approvals(name).keySet(),
                context.health(),
                progress.answers()));
  }

  /**
   * Returns the offers that an agent's card has yet to answer, by device. An offer is empty if its
   * device is down.
   */
  public Map<String, String> offersFor(String agent) {
    Map<String, String> offers = new TreeMap<>();
    for (String device : view.devicesOf(agent)) {
      ShareAccess access = access(device);
      if (access.way() == ShareAccess.Way.ANSWERS
          && stored.history().answers().takes(device, agent)) {
        offers.put(device, access.offer());
      }
    }
    return offers;
  }

  /** Returns sentences on who must approve again and on shares that stay locked. */
  List<String> unlockHints() {
    Map<String, List<String>> again = new TreeMap<>();
    List<String> hints = new ArrayList<>();
    Optional<String> deferred =
        UnlockTiming.whyDeferred(ring, stored.resolved().request(), context.health());
    deferred.filter(why -> stored.isOpen()).ifPresent(hints::add);
    for (String device : view.devices()) {
      access(device).wanted().stream()
          .filter(agent -> ring.agent(agent).filter(view.awaited()::decidesManually).isPresent())
          .forEach(agent -> again.computeIfAbsent(agent, same -> new ArrayList<>()).add(device));
      progress
          .answers()
          .reply(device)
          .filter(reply -> deferred.isEmpty())
          .filter(reply ->
              reply.again().isEmpty() && !reply.problem().isEmpty() && view.isQuorate(device))
          .ifPresent(reply -> hints.add(device + ": " + reply.problem()));
    }
    again.forEach((agent, at) ->
        hints.add(
            "%s must approve again, to unlock %s (restarted, or down at the time)"
                .formatted(agent, String.join(", ", at))));
    if (!view.planner().approvalsComplete()) {
      hints.addAll(unfittingApprovals());
    }
    view.devices().stream()
        .filter(this::awaitsUnlockRequest)
        .map(device -> context.health().locks().hint(ring, device, stored.resolved().key().name()))
        .distinct()
        .forEach(hints::add);
    return hints;
  }

  /** Names the devices that have their quorum, but not from enough of their lock's cards. */
  private List<String> unfittingApprovals() {
    Map<String, List<String>> byKeepers = new TreeMap<>();
    for (String device : view.devices()) {
      ShareAccess access = access(device);
      if (view.isQuorate(device)
          && access.missing() > access.owing().size()
          && !access.keepers().containsAll(view.approvals(device).keySet())) {
        byKeepers
            .computeIfAbsent(String.join(", ", access.keepers()), same -> new ArrayList<>())
            .add(device);
      }
    }
    return byKeepers.entrySet().stream()
        .map(lock ->
            "the approvals so far do not unlock %s, where only the cards of %s fit the lock%s"
                .formatted(
                    String.join(", ", lock.getValue()), lock.getKey(), cure(lock.getValue())))
        .toList();
  }

  /**
   * Returns the step after which the present approvers could open these devices' locks, as a clause
   * after a semicolon. An unlock request needs none, since it is that step.
   */
  private String cure(List<String> devices) {
    String key = stored.resolved().key().name();
    if (UnlockDocument.isRequested(stored.resolved().request())) {
      return "";
    }
    boolean enrolled =
        devices.stream()
            .flatMap(device -> view.approvals(device).keySet().stream())
            .allMatch(agent -> Keepers.card(ring, agent).isPresent());
    return "; "
        + (enrolled || !ring.policy().custody().unlock(key).equals(Custody.Storage.REQUEST)
            ? UnlockHint.of(key)
            : UnlockHint.unattended(ring, key));
  }

  boolean awaitsUnlockRequest(String device) {
    return access(device).way() == ShareAccess.Way.LOCKED
        && context.health().device(device).filter(Health.Device::reachable).isPresent();
  }
}
