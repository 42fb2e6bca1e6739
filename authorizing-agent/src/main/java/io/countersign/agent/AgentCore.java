package io.countersign.agent;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.AgentProtocol.Approved;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import io.countersign.protocol.wire.AgentProtocol.Declined;
import io.countersign.protocol.wire.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state machine of one hosted agent: maps its state and an input to a new state and effects.
 *
 * <pre>
 * Asked       already approved   -> send the same approval again (I6), unless the chain differs
 *             in progress        -> add the sender to those who wait for it
 *             a check fails      -> Declined, naming the check (I8)
 *             a check or the policy throws -> Declined temporarily, message:unexpected
 *             hourly limit       -> Declined temporarily, agent:rate
 *             policy refuses     -> Declined, agent:policy
 *             policy defers      -> no answer; from record version 3, Declined temporarily
 *             no matching build  -> Declined temporarily, if a rule demands one
 *             too many pending   -> Declined temporarily
 *             policy approves    -> have the card sign
 * CardSigned                     -> append to the audit log; still in progress
 * Synced                         -> send to all who wait (I7), and cache
 * CardFailed                     -> Declined temporarily
 * </pre>
 *
 * <p>Immutable. Holds no secrets: it reaches the card only through {@link Effect.SignWithCard}.
 */
final class AgentCore {
  private static final long RETRY_MILLIS = 250;

  private final String agent;
  private final String serial;
  private final Ring ring;
  private final ApprovalPolicy policy;
  private final AgentLimits limits;
  private final Builds builds;

  AgentCore(Ring ring, Ring.Agent agent, ApprovalPolicy policy, AgentLimits limits, Builds builds) {
    this.agent = agent.name();
    this.serial = agent.serial();
    this.ring = ring;
    this.policy = policy;
    this.limits = limits;
    this.builds = builds;
  }

  Step step(AgentMemory memory, Input input) {
    if (input instanceof Input.Asked asked) {
      return onAsked(memory, asked);
    }
    if (input instanceof Input.CardSigned signed) {
      return onCardSigned(memory, signed);
    }
    if (input instanceof Input.Synced synced) {
      return onSynced(memory, synced);
    }
    if (input instanceof Input.CardFailed failed) {
      return onCardFailed(memory, failed);
    }
    throw new IllegalStateException("no handler for " + input.getClass().getName());
  }

  private Step onAsked(AgentMemory memory, Input.Asked asked) {
    AskApproval ask = asked.ask();
    try {
      RequestCheck check = new RequestCheck(ring, agent);
      check.requireAddressed(ask, asked.now());
      check.requireCard(serial);
      CachedApproval cached = memory.cached(ask.request());
      if (cached != null
          && asked.now().getEpochSecond() <= cached.expires()
          && check.stillFits(cached.approval(), asked.chain())) {
        return answer(memory, asked.from(), approved(ask.request(), cached.approval()));
      }
      PendingApproval pending = memory.pending(ask.request());
      if (pending != null) {
        return new Step(memory.withPending(ask.request(), pending.and(asked.from())), List.of());
      }
      ApprovalPolicy.VerifiedRequest request = check.verify(ask, asked.now());
      Approval approval = check.approvalOf(request);
      Optional<String> after =
          check.isVersion2() ? Optional.of(check.after(request, asked.chain())) : Optional.empty();
      HourlyCount counted =
          memory.counted().with(ask.request(), check.charges(request), check.rules(), asked.now());
      ApprovalPolicy.Decision decision = decide(request);
      BuildCheck build = BuildCheck.of(request);
      if (decision instanceof ApprovalPolicy.Approve) {
        Comparison.of(request.ring(), request.signed(), request.content()).require(build.seen());
      }
      Optional<Refusal> unbuilt =
          decision instanceof ApprovalPolicy.Approve ? build.objection(builds) : Optional.empty();
      if (unbuilt.isPresent()) {
        return awaitBuild(memory, asked, unbuilt.get());
      }
      Effect.SignWithCard sign =
          new Effect.SignWithCard(
              ask.request(), approval, after, build.comment(), check.stated(build.seen()));
      return applyDecision(memory, asked, sign, counted, decision);
    } catch (EvidenceException failed) {
      return declined(memory, asked, Refusals.of(ask, failed));
    } catch (RuntimeException lastResort) {
      // A bug in a check or the policy. No state has changed, and stopping the node would let one
      // request silence all of its agents.
      return declined(memory, asked, Refusals.unexpected(ask, agent, lastResort));
    }
  }

  private ApprovalPolicy.Decision decide(ApprovalPolicy.VerifiedRequest request) {
    ApprovalPolicy.Decision decision = policy.decide(request);
    if (decision instanceof ApprovalPolicy.Approve
        && Mandate.isMandate(request.signed().request())
        && !policy.decidesBatchesAndGrants()) {
      return new ApprovalPolicy.Refuse(
          "the policy of " + agent + " judges single documents only", /* permanent= */ true);
    }
    return decision;
  }

  private static Step awaitBuild(AgentMemory memory, Input.Asked asked, Refusal why) {
    Declined forNow = Refusals.declined(asked.ask(), false, why);
    return BuildCheck.isLogged(why)
        ? declined(memory, asked, forNow)
        : answer(memory, asked.from(), forNow);
  }

  private static Step declined(AgentMemory memory, Input.Asked asked, Declined declined) {
    Refusal refusal = declined.refusal();
    return new Step(
        memory,
        List.of(
            new Effect.Note(asked.ask().request(), refusal.check(), refusal.detail()),
            new Effect.Send(asked.from(), declined)));
  }

  private Step applyDecision(
      AgentMemory memory,
      Input.Asked asked,
      Effect.SignWithCard sign,
      HourlyCount counted,
      ApprovalPolicy.Decision decision) {
    if (decision instanceof ApprovalPolicy.Approve) {
      return memory.pending().size() < limits.pendingPerAgent()
          ? begin(memory.withCounted(counted), asked, sign)
          : answer(memory, asked.from(), busy(asked.ask()));
    }
    if (decision instanceof ApprovalPolicy.Refuse refuse) {
      return declined(memory, asked, Refusals.byPolicy(asked.ask(), refuse));
    }
    if (decision instanceof ApprovalPolicy.Defer) {
      return sign.after().isPresent()
          ? answer(memory, asked.from(), Refusals.deferred(asked.ask()))
          : new Step(memory, List.of());
    }
    throw new IllegalStateException("no handler for decision " + decision);
  }

  private static Step begin(AgentMemory memory, Input.Asked asked, Effect.SignWithCard sign) {
    Octets request = asked.ask().request();
    return new Step(memory.withPending(request, PendingApproval.of(asked.from())), List.of(sign));
  }

  private Declined busy(AskApproval ask) {
    String detail = agent + " has " + limits.pendingPerAgent() + " approvals in progress";
    return Refusals.declined(ask, false, Refusal.busy(detail, RETRY_MILLIS));
  }

  /**
   * Logs the approval. It stays pending until synced, so that the pending limit covers a slow disk.
   */
  private static Step onCardSigned(AgentMemory memory, Input.CardSigned signed) {
    Octets request = signed.request();
    PendingApproval pending = memory.pending(request);
    if (pending == null) {
      return new Step(memory, List.of());
    }
    CachedApproval cached = new CachedApproval(signed.jws(), signed.approval().expires());
    return new Step(
        memory.withPending(request, pending.signed(cached)),
        List.of(new Effect.Append(request, entry(memory, signed))));
  }

  private Step onSynced(AgentMemory memory, Input.Synced synced) {
    Octets request = synced.request();
    PendingApproval pending = memory.pending(request);
    if (pending == null || pending.signed() == null) {
      return new Step(memory, List.of());
    }
    CachedApproval cached = pending.signed();
    List<Effect> effects = new ArrayList<>();
    for (String asker : pending.askers()) {
      effects.add(new Effect.Send(asker, approved(request, cached.approval())));
    }
    AgentMemory after =
        memory
            .withoutPending(request)
            .withCached(request, cached, limits.keptPerAgent(), synced.now().getEpochSecond());
    return new Step(after, effects);
  }

  private static LogEntry entry(AgentMemory memory, Input.CardSigned signed) {
    return ApprovalEntry.of(
        signed.approval(), signed.jws(), memory.counted().uses().get(signed.request()));
  }

  private String device() {
    return ring.agent(agent).orElseThrow().device();
  }

  private Step onCardFailed(AgentMemory memory, Input.CardFailed failed) {
    String detail = "the card of " + agent + " could not sign: " + failed.detail();
    Refusal refusal = Refusal.of(Refusal.Code.NOT_READY, "card", detail);
    Declined declined = new Declined(failed.request(), agent, device(), false, refusal);
    List<Effect> effects = new ArrayList<>();
    effects.add(new Effect.Note(failed.request(), "card", detail));
    for (String asker : askers(memory, failed.request())) {
      effects.add(new Effect.Send(asker, declined));
    }
    return new Step(memory.withoutPending(failed.request()), effects);
  }

  private static Set<String> askers(AgentMemory memory, Octets request) {
    PendingApproval pending = memory.pending(request);
    return pending == null ? new LinkedHashSet<>() : pending.askers();
  }

  private Approved approved(Octets request, String jws) {
    return new Approved(request, agent, device(), jws);
  }

  private static Step answer(AgentMemory memory, String to, AgentProtocol message) {
    return new Step(memory, List.of(new Effect.Send(to, message)));
  }
}
