package io.countersign.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The actor of one hosted agent. Feeds inputs to {@link AgentCore} and executes the effects that it
 * returns. The agent's state is the behavior's parameter.
 */
final class AgentActor {
  private final ActorContext<Message> context;
  private final Dependencies deps;

  /** The messages of an agent's actor. */
  sealed interface Message {}

  /** An approval request from an authenticated coordinator. */
  record Ask(String from, AgentProtocol.AskApproval ask, List<String> chain, Runnable release)
      implements Message {}

  private record CardSigned(Octets request, Approval approval, String jws) implements Message {}

  private record CardFailed(Octets request, Throwable cause) implements Message {}

  private record Synced(Octets request) implements Message {}

  private record LogLost(Throwable cause) implements Message {}

  /**
   * The actor's collaborators. The signing pool, the log and the clock are shared across the node.
   */
  record Dependencies(
      AgentCore core,
      ApproverCard card,
      Ring.Agent agent,
      SigningPool signers,
      GroupCommitter log,
      Clock clock,
      ActorRef<AgentNode.Message> node) {}

  private AgentActor(ActorContext<Message> context, Dependencies deps) {
    this.context = context;
    this.deps = deps;
  }

  static Behavior<Message> create(Dependencies deps, AgentMemory memory) {
    return Behaviors.setup(context -> new AgentActor(context, deps).serving(memory));
  }

  private Behavior<Message> serving(AgentMemory memory) {
    return Behaviors.receive(Message.class)
        .onMessage(
            Ask.class,
            m -> {
              m.release().run();
              return step(memory, new Input.Asked(m.from(), m.ask(), m.chain(), now()));
            })
        .onMessage(
            CardSigned.class,
            m -> step(memory, new Input.CardSigned(m.request(), m.approval(), m.jws(), now())))
        .onMessage(
            CardFailed.class,
            m ->
                step(
                    memory,
                    new Input.CardFailed(m.request(), String.valueOf(m.cause().getMessage()))))
        .onMessage(Synced.class, m -> step(memory, new Input.Synced(m.request(), now())))
        .onMessage(LogLost.class, this::onLogLost)
        .build();
  }

  private Instant now() {
    return deps.clock().instant();
  }

  private Behavior<Message> step(AgentMemory memory, Input input) {
    Step step = deps.core().step(memory, input);
    step.effects().forEach(this::carryOut);
    return serving(step.memory());
  }

  private void carryOut(Effect effect) {
    switch (effect) {
      case Effect.SignWithCard sign -> sign(sign);
      case Effect.Append append -> append(append);
      case Effect.Send send -> deps.node().tell(new AgentNode.Answer(send.to(), send.message()));
      case Effect.Note note -> deps.node().tell(new AgentNode.Noted(note));
      default -> throw new IllegalStateException("no handler for " + effect.getClass().getName());
    }
  }

  private void sign(Effect.SignWithCard sign) {
    context.pipeToSelf(
        deps.signers().sign(deps.card(), deps.agent(), sign),
        (jws, failure) ->
            failure == null
                ? new CardSigned(sign.request(), sign.approval(), jws)
                : new CardFailed(sign.request(), failure));
  }

  /** A software card is fast, so the log waits for the queued signatures and syncs once for all. */
  private void append(Effect.Append append) {
    Executor waking = deps.card() instanceof Card ? deps.signers()::runLast : Runnable::run;
    context.pipeToSelf(
        deps.log().submit(List.of(append.entry()), waking),
        (records, failure) ->
            failure == null ? new Synced(append.request()) : new LogLost(failure));
  }

  /** Halts the node. An approval that was not logged is never sent (I7). */
  private Behavior<Message> onLogLost(LogLost lost) {
    deps.node().tell(new AgentNode.LogLost(lost.cause()));
    return Behaviors.ignore();
  }
}
