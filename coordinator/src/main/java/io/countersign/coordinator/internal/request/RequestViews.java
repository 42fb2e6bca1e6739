package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.internal.node.ClockOffset;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Builds the client's view of a request from its state. Pure. */
public final class RequestViews {
  private final Ring ring;

  public RequestViews(Ring ring) {
    this.ring = ring;
  }

  /** Returns the view of an accepted request. */
  public RequestView of(RequestState stored, TransientState progress, QuorumView quorumView) {
    ResolvedRequest resolved = stored.resolved();
    SigningRequest request = resolved.request();
    Planner planner = quorumView.planner();
    String state = state(stored, progress, quorumView, resolved);
    boolean waits = state.equals(RequestView.COLLECTING) || state.equals(RequestView.WAITING);
    Optional<String> failing = stored.isOpen() ? Attempts.whyFailing(progress) : Optional.empty();
    String missing = waits ? missing(quorumView.noun(), quorumView, failing) : failing.orElse("");
    return new RequestView(
        resolved.id().hex(),
        request.name(),
        request.key(),
        request.alg(),
        resolved.mode().label(),
        request.digest(),
        request.size(),
        request.requester(),
        state,
        people(stored, progress, stored.isEnded() ? quorumView.at(lastOpen(stored)) : quorumView),
        planner.devices(),
        missing,
        stored.isOpen()
            ? planner.canSucceed()
            : state.equals(RequestView.SIGNED) || state.equals(RequestView.COMPLETED),
        stored.attempts(),
        stored.running() || stored.signature().isPresent() ? stored.signerNames() : List.of(),
        culprits(stored, resolved),
        reason(stored),
        stored.accepted(),
        request.notAfter(),
        ended(stored),
        "");
  }

  /** Returns the approval progress, whose text also says who approved for somebody else. */
  private RequestView.People people(
      RequestState stored, TransientState progress, QuorumView quorumView) {
    String noun = quorumView.noun();
    RequestView.People people =
        quorumView.planner().people(noun, approved(stored, quorumView), declined(stored, progress));
    if ((stored.signature().isPresent() || stored.isCompleteBatch())
        && people.have() < people.need()) {
      // It had its quorum under the record of its time.
      int count = Math.min(people.need(), people.approved().size());
      people =
          new RequestView.People(
              count,
              count,
              noun + " " + count + " of " + count,
              people.approved(),
              people.declined());
    }
    StringBuilder text = new StringBuilder(people.text());
    quorumView.devices().stream()
        .flatMap(device -> quorumView.approvals(device).values().stream())
        .flatMap(approval -> quorumView.acting(approval).stream())
        .map(Acting::text)
        .distinct()
        .forEach(words -> text.append("; approved by ").append(words));
    text.append(GrantUses.suffix(stored));
    return new RequestView.People(
        people.have(), people.need(), text.toString(), people.approved(), people.declined());
  }

  private static String missing(String noun, QuorumView quorumView, Optional<String> failing) {
    String missing = quorumView.planner().missing(noun);
    List<String> people = quorumView.awaited().waitsFor();
    List<String> parts = new ArrayList<>(List.of(missing));
    if (!people.isEmpty()) {
      parts.add("waits for " + String.join(", ", people));
    }
    for (String agent : people) {
      quorumView.devicesOf(agent).stream()
          .flatMap(device -> quorumView.standInsFor(agent, device).stream())
          .map(way -> "can approve: " + way.text())
          .distinct()
          .forEach(parts::add);
    }
    if (quorumView.comparison().needed() == Seen.MATCHED
        && !quorumView.planner().approvalsComplete()) {
      parts.add("only approvers who compare their own copy count");
    }
    if (!missing.isEmpty()) {
      parts.addAll(wrongClocks(quorumView.health().clocks()));
    }
    parts.addAll(quorumView.unlocking().unlockHints());
    quorumView.whyHeld().ifPresent(parts::add);
    quorumView.whyPaused().ifPresent(parts::add);
    failing.ifPresent(parts::add);
    parts.remove("");
    return String.join("; ", parts);
  }

  /** Returns one clause for each amount, because a coordinator's own error shows at every node. */
  private static List<String> wrongClocks(List<ClockOffset> clocks) {
    Map<String, List<String>> names = new TreeMap<>();
    clocks.forEach(
        one -> names.computeIfAbsent(one.amount(), amount -> new ArrayList<>()).add(one.name()));
    return names.entrySet().stream()
        .map(same ->
            "the clock of %s is %s that of the coordinator"
                .formatted(String.join(", ", same.getValue()), same.getKey()))
        .toList();
  }

  private static String state(
      RequestState stored,
      TransientState progress,
      QuorumView quorumView,
      ResolvedRequest resolved) {
    Planner planner = quorumView.planner();
    if (stored.ending().isPresent()) {
      RequestEvent ending = stored.ending().get();
      if (ending instanceof RequestEvent.Signed) {
        return resolved.isUnwrap() ? RequestView.COMPLETED : RequestView.SIGNED;
      }
      if (stored.isCompleted()) {
        return RequestView.COMPLETED;
      }
      return ending instanceof RequestEvent.Expired ? RequestView.EXPIRED : RequestView.REFUSED;
    }
    if (stored.isMandate()) {
      return planner.approvalsComplete() ? RequestView.APPROVED : RequestView.COLLECTING;
    }
    if (stored.isUnlock()) {
      return planner.approvalsComplete() ? RequestView.WAITING : RequestView.COLLECTING;
    }
    PerfectHashFamily family = resolved.record().phf();
    if (!(progress.phase() instanceof Phase.Idle)
        || stored.running()
        || (planner.choose(family, 0, Set.of()).isPresent()
            && quorumView.whyHeld().isEmpty()
            && quorumView.whyPaused().isEmpty())) {
      return RequestView.SIGNING;
    }
    return planner.approvalsComplete() ? RequestView.WAITING : RequestView.COLLECTING;
  }

  private static List<String> approved(RequestState stored, QuorumView quorumView) {
    Set<String> names = new LinkedHashSet<>();
    for (KeyRecord.Device device : stored.resolved().key().record().devices()) {
      names.addAll(quorumView.approvals(device.name()).keySet());
    }
    if (stored.isEnded()) {
      // No later revocation or expiry changes who approved.
      stored.approvals().values().stream()
          .flatMap(given -> given.keySet().stream())
          .sorted()
          .forEach(names::add);
    }
    // A person whose approval or unlock answer is missing at one of their devices must approve
    // again.
    names.removeIf(name ->
        stored.isOpen()
            && quorumView.isPerson(name)
            && quorumView.devicesOf(name).stream()
                .filter(device -> !quorumView.isBlocked(name, device))
                .anyMatch(device ->
                    !quorumView.approvals(device).containsKey(name)
                        || quorumView.unlocking().access(device).wanted().contains(name)));
    return List.copyOf(names);
  }

  private List<RequestView.DeclinedView> declined(RequestState stored, TransientState progress) {
    List<RequestView.DeclinedView> all = new ArrayList<>();
    stored.declined().forEach((agent, reason) -> all.add(declined(agent, true, reason)));
    progress
        .asks()
        .forEach((agent, ask) ->
            ask.declined()
                .filter(reason -> !stored.declined().containsKey(agent))
                .ifPresent(reason -> all.add(declined(agent, false, reason))));
    all.sort(Comparator.comparing(RequestView.DeclinedView::agent));
    return all;
  }

  private RequestView.DeclinedView declined(String agent, boolean lasting, String reason) {
    String device = ring.agent(agent).map(Ring.Agent::device).orElse("");
    return new RequestView.DeclinedView(agent, device, lasting, reason);
  }

  private static List<RequestView.CulpritView> culprits(
      RequestState stored, ResolvedRequest resolved) {
    return stored.excluded().values().stream()
        .filter(RequestEvent.Exclusion::culprit)
        .sorted(Comparator.comparingInt(RequestEvent.Exclusion::device))
        .map(e -> new RequestView.CulpritView(resolved.nameOf(e.device()), e.check()))
        .toList();
  }

  private static String reason(RequestState stored) {
    if (stored.ending().isEmpty()) {
      return "";
    }
    RequestEvent ending = stored.ending().get();
    if (ending instanceof RequestEvent.Failed failed) {
      return failed.reason();
    }
    if (stored.isMandate()) {
      return stored.isCompleteBatch() ? "" : Mandates.whyEnded(stored);
    }
    return ending instanceof RequestEvent.Expired && !stored.isCompleted()
        ? "its validity ended before it was signed; submit a new request"
        : "";
  }

  /** Returns the time at which to count an ended request's approvals, which expire with it. */
  private static Instant lastOpen(RequestState stored) {
    return Instant.ofEpochSecond(Math.min(ended(stored), stored.resolved().request().notAfter()));
  }

  private static long ended(RequestState stored) {
    if (stored.ending().isEmpty()) {
      return 0;
    }
    RequestEvent ending = stored.ending().get();
    if (ending instanceof RequestEvent.Signed signed) {
      return signed.at();
    }
    if (ending instanceof RequestEvent.Failed failed) {
      return failed.at();
    }
    return ending instanceof RequestEvent.Expired expired ? expired.at() : 0;
  }
}
