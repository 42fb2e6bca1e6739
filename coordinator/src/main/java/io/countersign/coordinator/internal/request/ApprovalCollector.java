package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.health.LatencyEstimator;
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

/** Asks a request's agents for approval and processes their replies. */
public final class ApprovalCollector {
  /** The least time that an agent has to approve, before all agents are asked. */
  private static final Duration ASK_MORE = Duration.ofSeconds(1);

  /** An unanswered copy of a document is assumed to have left this process after this time. */
  private static final Duration COPY_TIME = Duration.ofSeconds(1);

  /**
   * Minimum weight of one copy, in bytes. It keeps few enough in transit that cards reply within
   * {@link #ASK_MORE}, so a ring under load does not end up asking every agent.
   */
  private static final long LEAST_COPY = 48 * 1024;

  private ApprovalCollector() {}

  /**
   * Asks agents at devices that lack their quorum. An agent is due if they were never asked, their
   * backoff is over, their policy changed or their node came back. Asking is idempotent. At first
   * only the minimum number is asked; if one of them does not approve promptly or a device is slow,
   * all are. Agents who decide manually are never asked: they use their inbox.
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
    // A batch or grant asks for every device, so that its uses survive the loss of one.
    if (!due.isEmpty()
        && !isSlow(step)
        && !step.stored().isMandate()
        && !Outvoted.couldBeAmong(step, due)
        && !step.stored().isUnlock()) {
      Optional<Set<String>> few =
          QuorumView.of(step)
              .planner()
              .fewest(
                  step.resolved().spread(),
                  step.limits().scheduling().near(),
                  step.progress().asks().keySet())
              .filter(names -> !QuorumView.of(step).awaited().isAnyAPerson(names));
      due.removeIf(agent -> few.filter(names -> !names.contains(agent.name())).isPresent());
    }
    if (!due.isEmpty() && !isSlow(step)) {
      takeTurns(step, due);
    }
    if (due.isEmpty()) {
      return;
    }
    // Also applies without a document, or digest-only requests could starve all others.
    if (!step.context().mayAsk()) {
      step.wantToAsk();
      return;
    }
    Set<String> copies = new HashSet<>(step.progress().copies());
    due.forEach(agent -> copies.add(agent.name()));
    step.progress(step.progress().withCopies(copies, step.now().plus(COPY_TIME)));
    due.forEach(agent -> ask(step, agent));
  }

  /** For a chained key, leaves one agent per device, since only one can follow the last link. */
  private static void takeTurns(TransitionBuilder step, List<Ring.Agent> due) {
    QuorumView quorumView = QuorumView.of(step);
    if (!quorumView.quorum(due.get(0).device()).chained()) {
      return;
    }
    Set<String> busy = new HashSet<>();
    step.progress()
        .copies()
        .forEach(name -> step.ring().agent(name).ifPresent(agent -> busy.add(agent.device())));
    due.removeIf(agent -> !busy.add(agent.device()));
  }

  /** Returns true if the input is an approval that enables nothing yet, and more are expected. */
  static boolean awaitsMore(TransitionBuilder step, RequestInput input) {
    return input instanceof RequestInput.FromAgents from
        && from.message() instanceof AgentProtocol.Approved
        && step.isIdle()
        && !step.ring().settings(step.resolved().key().name()).chained()
        && !step.progress().copies().isEmpty()
        && QuorumView.of(step).quorums() < step.resolved().threshold();
  }

  /** Returns true if an attempt is running or only waits for a slot, and nothing is slow. */
  private static boolean needsNobody(TransitionBuilder step) {
    return (!step.isIdle() || step.wantsSlot()) && !isSlow(step);
  }

  /** Returns true if an agent did not approve in time, or a device is slow. */
  private static boolean isSlow(TransitionBuilder step) {
    if (Hedging.wantsOthers(step)) {
      return true;
    }
    QuorumView quorumView = QuorumView.of(step);

    for (Map.Entry<String, TransientState.Ask> asked : step.progress().asks().entrySet()) {
      TransientState.Ask ask = asked.getValue();
      boolean over =
          ask.tries() > 1
              || ask.declined().isPresent()
              || !step.now().isBefore(slowAt(step, asked.getKey(), ask));
      if (over && step.ring().agent(asked.getKey()).filter(quorumView::lacks).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns when an agent counts as slow. Under load all agents take longer, and asking more of
   * them would slow the ring further, so the time follows that of the agent's recent approvals.
   */
  private static Instant slowAt(TransitionBuilder step, String agent, TransientState.Ask ask) {
    Duration usual =
        step.context()
            .latencies()
            .slowThreshold(LatencyEstimator.Kind.ofAgent(agent))
            .orElse(ASK_MORE);
    Duration most = step.limits().askAgainMin();
    Duration bounded = usual.compareTo(most) < 0 ? usual : most;
    return ask.last().plus(bounded.compareTo(ASK_MORE) > 0 ? bounded : ASK_MORE);
  }

  private static List<Ring.Agent> due(TransitionBuilder step) {
    List<Ring.Agent> due = missed(step);
    due.removeIf(agent -> !isDue(step, agent));
    return due;
  }

  /** Returns the agents that can be asked, at devices that lack their quorum. */
  private static List<Ring.Agent> missed(TransitionBuilder step) {
    QuorumView quorumView = QuorumView.of(step);
    List<Ring.Agent> missed = new ArrayList<>();
    for (KeyRecord.Device device : step.resolved().key().record().devices()) {
      if (!quorumView.isExcluded(device.index()) && !quorumView.isComplete(device.name())) {
        missed.addAll(quorumView.awaited().automatedAgents(device.name()));
      }
    }
    return missed;
  }

  /** Returns the total weight, in bytes, of sending the document to all its agents at once. */
  public static long copiesBytes(ResolvedRequest resolved, Ring ring) {
    long agents =
        resolved.key().record().devices().stream()
            .mapToLong(device ->
                ring.agentsOf(device.name(), resolved.key().name()).stream()
                    .filter(agent -> !agent.node().isEmpty())
                    .count())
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
        || (!ask.after().equals(QuorumView.of(step).lastLink(agent.device()))
            && ask.declined().isEmpty())
        || step.health().returnedAfter(agent.node(), ask.last())
        || (hasOtherPolicy(step, agent, ask)
            && !step.now().isBefore(policyCounts(ask, step.limits())));
  }

  /**
   * Returns when a policy change makes an agent due again: at once the first time, and after the
   * minimum backoff from then on.
   */
  private static Instant policyCounts(TransientState.Ask ask, CoordinatorLimits limits) {
    return ask.tries() <= 1 ? ask.last() : ask.last().plus(limits.askAgainMin());
  }

  /** Returns the times at which silent agents are due to be asked again. */
  static List<Instant> nextAsks(TransitionBuilder step) {
    if (step.progress().asks().isEmpty()) {
      return List.of();
    }
    List<Instant> times = new ArrayList<>();
    for (Ring.Agent agent : missed(step)) {
      TransientState.Ask ask = step.progress().asks().get(agent.name());
      if (ask != null) {
        times.add(needsNobody(step) ? slowAt(step, agent.name(), ask) : nextAsk(step, agent, ask));
      }
    }
    return List.copyOf(times);
  }

  private static Instant nextAsk(TransitionBuilder step, Ring.Agent agent, TransientState.Ask ask) {
    List<Instant> times = new ArrayList<>(List.of(ask.next()));
    Instant askMore = slowAt(step, agent.name(), ask);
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
                    step.health().policyOf(agent.name(), agent.node()),
                    QuorumView.of(step).lastLink(agent.device()),
                    before != null && before.deferred(),
                    before == null ? "" : before.check())));
    step.effect(new RequestEffect.ToAgents(agent.node(), question(step, agent)));
  }

  private static AgentProtocol question(TransitionBuilder step, Ring.Agent agent) {
    QuorumView quorumView = QuorumView.of(step);
    Octets id = step.resolved().id();
    String request = step.resolved().signed().jws().text();
    Octets content = step.resolved().content().orElse(null);
    return quorumView.quorum(agent.device()).chained()
        ? new AgentProtocol.AskChainedApproval(
            id, agent.name(), agent.device(), request, content, quorumView.texts(agent.device()))
        : new AgentProtocol.AskApproval(id, agent.name(), agent.device(), request, content);
  }

  /** Processes a reply from an approvers' node. */
  static void on(TransitionBuilder step, String node, AgentProtocol message) {
    if (message instanceof AgentProtocol.Approved approved) {
      onApproved(step, node, approved);
    } else if (message instanceof AgentProtocol.Declined declined) {
      onDeclined(step, node, declined);
    }
    Outvoted.record(step);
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
      QuorumView.of(step).comparison().require(approval);
      if (QuorumView.ahead(approval, step.wallClock()) > 0) {
        step.note(
            "the approval of " + message.agent() + " is dated ahead: set the clock of " + node);
      } else if (QuorumView.of(step).extendsChain(approval)) {
        keep(step, approval);
        noteLatency(step, message.agent());
        forgetDecline(step, message.agent());
      }
    } catch (EvidenceException e) {
      step.note("the approval of " + message.agent() + " does not count: " + e.getMessage());
    }
  }

  private static void forgetDecline(TransitionBuilder step, String agent) {
    TransientState.Ask ask = step.progress().asks().get(agent);
    if (ask != null && ask.declined().isPresent()) {
      step.progress(
          step.progress()
              .withAsk(
                  agent,
                  new TransientState.Ask(
                      ask.last(),
                      ask.next(),
                      ask.tries(),
                      Optional.empty(),
                      ask.policy(),
                      ask.after(),
                      false,
                      "")));
    }
  }

  /** Records how long an agent took, unless it is unknown which question was answered. */
  private static void noteLatency(TransitionBuilder step, String agent) {
    TransientState.Ask ask = step.progress().asks().get(agent);
    if (ask != null && ask.tries() == 1) {
      Duration took = Duration.between(ask.last(), step.now());
      step.saw(
          new LatencyEstimator.Sample(
              LatencyEstimator.Kind.ofAgent(agent), took, /* late= */ false, step.now()));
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
    boolean deferred = message.refusal().check().equals(AgentProtocol.Declined.DEFERRED);
    Optional<String> reason = deferred ? Optional.empty() : Optional.of(message.refusal().detail());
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
                    busy ? ask.declined() : reason,
                    ask.policy(),
                    ask.after(),
                    deferred,
                    busy ? ask.check() : message.refusal().check())));
  }

  private static Optional<Ring.Agent> agentAt(
      TransitionBuilder step, String node, String agent, String device) {
    return step.ring()
        .agent(agent, device)
        .filter(a -> a.node().equals(node))
        .filter(a -> step.resolved().concerns(agent, step.ring()));
  }
}
