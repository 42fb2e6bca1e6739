package io.countersign.agent;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import io.countersign.agent.AgentNode.Flush;
import io.countersign.agent.AgentNode.FromWire;
import io.countersign.agent.AgentNode.LogLost;
import io.countersign.agent.AgentNode.Message;
import io.countersign.agent.AgentNode.Recorded;
import io.countersign.protocol.internal.node.HaltedState;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.WireMessage;
import java.time.Duration;
import java.util.List;

/**
 * The behavior of an approvers' node whose audit log cannot be written. It sends no approval (I7),
 * answers probes with the reason and declines requests temporarily. Once the log accepts an entry
 * again it fails with {@link LogStopped}, so that the node restarts from its log.
 */
final class HaltedAgentNode {
  private final ActorContext<Message> context;
  private final AgentSetup setup;
  private final NodeEndpoint endpoint;
  private final GroupCommitter log;
  private final HeadSpeaker speaker;
  private final HaltedState halted;

  /**
   * Halts after the given failure of the log.
   *
   * @throws LogStopped if waiting cannot fix that failure
   */
  HaltedAgentNode(
      ActorContext<Message> context,
      AgentSetup setup,
      NodeEndpoint endpoint,
      GroupCommitter log,
      HeadSpeaker speaker,
      Throwable failure) {
    this.context = context;
    this.setup = setup;
    this.endpoint = endpoint;
    this.log = log;
    this.speaker = speaker;
    this.halted = new HaltedState(failure, setup.clock().instant(), LogStopped::new);
  }

  /** Returns the behavior; {@code onStop} releases the node's resources. */
  Behavior<Message> start(Function<PostStop, Behavior<Message>> onStop) {
    context.getLog().error("{} approves nothing: {}", setup.name(), halted.reason());
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(Flush.REFUSALS, HaltedState.RETRY_INTERVAL);
      return Behaviors.receive(Message.class)
          .onMessage(FromWire.class, this::onWire)
          .onMessage(Flush.class, tick -> onTick())
          .onMessage(LogLost.class, this::onLogLost)
          .onMessage(Recorded.class, recorded -> onRecorded())
          .onSignal(PostStop.class, onStop)
          .onAnyMessage(message -> Behaviors.same())
          .build();
    });
  }

  private Behavior<Message> onWire(FromWire wire) {
    wire.release().run();
    endpoint
        .openOrWarn(wire.sealed(), context.getLog())
        .ifPresent(opened -> answer(opened.from(), opened.message()));
    return Behaviors.same();
  }

  private void answer(String to, WireMessage message) {
    if (message instanceof AgentProtocol.AgentProbe probe) {
      endpoint.send(to, new AgentProtocol.AgentHalted(probe.id(), setup.name(), halted.reason()));
    } else if (message instanceof AgentProtocol.AgentHeads heads) {
      OwnHead.require(
          to, heads.heads(), setup.ring().party(setup.name()).orElseThrow(), setup.log());
      Duration monotonic = NodeClock.monotonic(setup.clock());
      endpoint.send(
          to, new AgentProtocol.AgentHeadTold(speaker.state(setup.log().head(), monotonic)));
    } else if (message instanceof AgentProtocol.AskChainedApproval next) {
      answer(to, next.ask());
    } else if (message instanceof AgentProtocol.AskApproval ask) {
      Refusal refusal = halted.refusal(setup.name() + " approves nothing");
      endpoint.send(to, Refusals.declined(ask, false, refusal));
    }
  }

  private Behavior<Message> onTick() {
    halted.retry(entry ->
        context.pipeToSelf(
            log.submit(List.of(entry)),
            (written, failure) -> failure == null ? new Recorded() : new LogLost(failure)));
    return Behaviors.same();
  }

  private Behavior<Message> onLogLost(LogLost lost) {
    halted.writeFailed(lost.cause());
    return Behaviors.same();
  }

  private Behavior<Message> onRecorded() {
    throw new LogStopped(setup.name() + " restarts: its log can be written again");
  }
}
