package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.support.With;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.Refusal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The part of a request that deals with agents: asks them, and counts what they say (M6, M16). */
public final class ApprovalCollector {
  /** If anybody who was asked has not agreed by then, everybody is asked. */
  private static final Duration ASK_MORE = Duration.ofSeconds(1);

  /** A copy of a document that nobody answered by then is no longer in this process. */
  private static final Duration COPY_TIME = Duration.ofSeconds(1);

  /**
   * An envelope weighs at least so much, however short the document, in octets: few enough are on
   * their way then that cards answer within {@link #ASK_MORE}, and a ring under load does not ask
   * everybody.
   */
  private static final long LEAST_COPY = 48 * 1024;

  private ApprovalCollector() {}

  /**
   * Asks the agents whose device lacks its quorum and who have not been asked, whose pause is over,
   * whose policy changed, or whose node came back after they were asked. Asking twice gets the same
   * answer. At first only as many are asked as are needed; when one of them does not agree at once,
   * or a device is slow, everybody is. Who decides himself is not asked: he looks into his inbox.
   */
  static void ask(TransitionBuilder step) {
    if (!step.progress().copies().isEmpty()
        && !step.now().isBefore(step.progress().copiesUntil())) {
      step.progress(step.progress().withCopies(Set.of(), Instant.EPOCH));
    }
    if (needsNobody(step)) {
      return;
    }
    List<Ring.Agent> due = due(step);
    if (!due.isEmpty() && !isSlow(step)) {
      Optional<Set<String>> few =
          QuorumView.of(step)
              .planner()
              .fewest(
                  step.resolved().spread(),
                  step.limits().scheduling().near(),
                  step.progress().asks().keySet())
              .filter(names -> !QuorumView.of(step).isAnyAPerson(names));
      due.removeIf(agent -> few.filter(names -> !names.contains(agent.name())).isPresent());
    }
    if (due.isEmpty()) {
      return;
    }
    // Also without a document: whoever sends digests alone would keep all others waiting.
    if (!step.context().mayAsk()) {
      step.wantToAsk();
      return;
    }
    Set<String> copies = new HashSet<>(step.progress().copies());
    due.forEach(agent -> copies.add(agent.name()));
    step.progress(step.progress().withCopies(copies, step.now().plus(COPY_TIME)));
    due.forEach(agent -> ask(step, agent));
  }

  /**
   * Whether this was a yes from which nothing follows yet: more are needed, and are on their way.
   */
  static boolean awaitsMore(TransitionBuilder step, RequestInput input) {
    return input instanceof RequestInput.FromAgents from
        && from.message() instanceof AgentProtocol.Approved
        && step.isIdle()
        && !step.progress().copies().isEmpty()
        && QuorumView.of(step).quorums() < step.resolved().threshold();
  }

  /** Whether an attempt runs or waits for its turn alone, and nobody is slow. */
  private static boolean needsNobody(TransitionBuilder step) {
    return (!step.isIdle() || step.wantsSlot()) && !isSlow(step);
  }

  /** Whether somebody who was asked has not agreed in good time, or a device does not answer. */
  private static boolean isSlow(TransitionBuilder step) {
    if (Hedging.wantsOthers(step)) {
      return true;
    }
    QuorumView quorumView = QuorumView.of(step);
    Instant longAgo = step.now().minus(ASK_MORE);
    for (Map.Entry<String, TransientState.Ask> asked : step.progress().asks().entrySet()) {
      TransientState.Ask ask = asked.getValue();
      boolean over = ask.tries() > 1 || ask.declined().isPresent() || !ask.last().isAfter(longAgo);
      if (over && step.ring().agent(asked.getKey()).filter(quorumView::lacks).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static List<Ring.Agent> due(TransitionBuilder step) {
    List<Ring.Agent> due = missed(step);
    due.removeIf(agent -> !isDue(step, agent));
    return due;
  }

  /** Agents whose nodes can be asked, at devices that lack their quorum. */
  private static List<Ring.Agent> missed(TransitionBuilder step) {
    QuorumView quorumView = QuorumView.of(step);
    List<Ring.Agent> missed = new ArrayList<>();
    for (KeyRecord.Device device : step.resolved().key().record().devices()) {
      if (!quorumView.isExcluded(device.index()) && !quorumView.isQuorate(device.name())) {
        missed.addAll(quorumView.automatedAgents(device.name()));
      }
    }
    return missed;
  }

  /** Octets of all copies of the request's document that its agents may be sent at once. */
  public static long copiesBytes(ResolvedRequest resolved, Ring ring) {
    long agents =
        resolved.key().record().devices().stream()
            .mapToLong(device -> ring.agentsOf(device.name(), resolved.key().name()).size())
            .sum();
    return agents * Math.max(LEAST_COPY, resolved.content().map(Octets::length).orElse(0));
  }

  private static void arrived(TransitionBuilder step, String agent) {
    TransientState progress = step.progress();
    step.progress(
        progress.withCopies(With.without(progress.copies(), agent), progress.copiesUntil()));
  }

  private static boolean isDue(TransitionBuilder step, Ring.Agent agent) {
    TransientState.Ask ask = step.progress().asks().get(agent.name());
    return ask == null
        || !step.now().isBefore(ask.next())
        || step.health().returnedAfter(agent.node(), ask.last())
        || (hasOtherPolicy(step, agent, ask)
            && !step.now().isBefore(policyCounts(ask, step.limits())));
  }

  /**
   * When an agent is asked again because his node says something else of him: at once the first
   * time, and no more than once in the shortest pause after that.
   */
  private static Instant policyCounts(TransientState.Ask ask, CoordinatorLimits limits) {
    return ask.tries() <= 1 ? ask.last() : ask.last().plus(limits.askAgainMin());
  }

  /** When those who were asked are asked again, if they do not answer and nothing changes. */
  static List<Instant> nextAsks(TransitionBuilder step) {
    if (step.progress().asks().isEmpty()) {
      return List.of();
    }
    List<Instant> times = new ArrayList<>();
    for (Ring.Agent agent : missed(step)) {
      TransientState.Ask ask = step.progress().asks().get(agent.name());
      if (ask != null) {
        times.add(needsNobody(step) ? ask.last().plus(ASK_MORE) : nextAsk(step, agent, ask));
      }
    }
    return times;
  }

  private static Instant nextAsk(TransitionBuilder step, Ring.Agent agent, TransientState.Ask ask) {
    List<Instant> times = new ArrayList<>(List.of(ask.next()));
    Instant askMore = ask.last().plus(ASK_MORE);
    if (step.now().isBefore(askMore)) {
      times.add(askMore);
    }
    if (hasOtherPolicy(step, agent, ask)) {
      times.add(policyCounts(ask, step.limits()));
    }
    return Collections.min(times);
  }

  private static boolean hasOtherPolicy(
      TransitionBuilder step, Ring.Agent agent, TransientState.Ask ask) {
    String policy = step.health().policyOf(agent.name(), agent.node());
    return !policy.isEmpty() && !ask.policy().isEmpty() && !policy.equals(ask.policy());
  }

  private static void ask(TransitionBuilder step, Ring.Agent agent) {
    TransientState.Ask before = step.progress().asks().get(agent.name());
    int tries = before == null ? 1 : before.tries() + 1;
    Duration pause =
        TransitionBuilder.backoff(step.limits().askAgainMin(), step.limits().askAgainMax(), tries);
    Optional<String> declined = before == null ? Optional.empty() : before.declined();
    step.progress(
        step.progress()
            .withAsk(
                agent.name(),
                new TransientState.Ask(
                    step.now(),
                    step.now().plus(pause),
                    tries,
                    declined,
                    step.health().policyOf(agent.name(), agent.node()))));
    ResolvedRequest resolved = step.resolved();
    step.effect(
        new RequestEffect.ToAgents(
            agent.node(),
            new AgentProtocol.AskApproval(
                resolved.id(),
                agent.name(),
                agent.device(),
                resolved.signed().jws().text(),
                resolved.content().orElse(null))));
  }

  /** An answer of an agents' node about one of its agents. */
  static void on(TransitionBuilder step, String node, AgentProtocol message) {
    if (message instanceof AgentProtocol.Approved approved) {
      onApproved(step, node, approved);
    } else if (message instanceof AgentProtocol.Declined declined) {
      onDeclined(step, node, declined);
    }
  }

  private static void onApproved(
      TransitionBuilder step, String node, AgentProtocol.Approved message) {
    Optional<Ring.Agent> agent = agentAt(step, node, message.agent(), message.device());
    Optional<Ring.Party> device = step.ring().party(message.device());
    if (agent.isEmpty() || device.isEmpty()) {
      step.note(node + " answered for an agent that it does not host");
      return;
    }
    arrived(step, message.agent());
    if (QuorumView.of(step).approvals(message.device()).containsKey(message.agent())) {
      return;
    }
    try {
      SignedApproval approval =
          SignedApproval.verified(
              message.approval(),
              step.resolved().signed(),
              step.ring(),
              device.get(),
              step.wallClock());
      if (QuorumView.ahead(approval, step.wallClock()) > 0) {
        step.note(
            "the approval of " + message.agent() + " is dated ahead: set the clock of " + node);
      } else {
        keep(step, approval);
      }
    } catch (EvidenceException e) {
      step.note("the approval of " + message.agent() + " does not count: " + e.getMessage());
    }
  }

  private static void keep(TransitionBuilder step, SignedApproval signed) {
    String device = signed.approval().device();
    Map<String, Map<String, SignedApproval>> all = step.progress().approvals();
    Map<String, SignedApproval> ofDevice =
        With.entry(all.getOrDefault(device, Map.of()), signed.approval().agent(), signed);
    step.progress(step.progress().withApprovals(With.entry(all, device, ofDevice)));
  }

  private static void onDeclined(
      TransitionBuilder step, String node, AgentProtocol.Declined message) {
    if (agentAt(step, node, message.agent(), message.device()).isEmpty()) {
      step.note(node + " answered for an agent that it does not host");
      return;
    }
    String agent = message.agent();
    arrived(step, agent);
    if (message.lasting()) {
      if (!step.stored().declined().containsKey(agent)) {
        step.emit(
            new RequestEvent.AgentDeclined(
                agent, message.device(), message.refusal().detail(), step.seconds()));
      }
      return;
    }
    TransientState.Ask ask = step.progress().asks().get(agent);
    if (ask == null) {
      return;
    }
    boolean busy = message.refusal().code() == Refusal.Code.BUSY;
    Duration pause =
        Duration.ofMillis(
            Math.min(
                Math.max(message.refusal().retryAfterMillis(), 1),
                step.limits().askAgainMax().toMillis()));
    step.progress(
        step.progress()
            .withAsk(
                agent,
                new TransientState.Ask(
                    ask.last(),
                    busy ? step.now().plus(pause) : ask.next(),
                    ask.tries(),
                    busy ? ask.declined() : Optional.of(message.refusal().detail()),
                    ask.policy())));
  }

  private static Optional<Ring.Agent> agentAt(
      TransitionBuilder step, String node, String agent, String device) {
    return step.ring()
        .agent(agent)
        .filter(a -> a.node().equals(node) && a.device().equals(device))
        .filter(a -> step.resolved().concerns(agent, step.ring()));
  }
}
