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
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.Halt;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.WireException;
import java.time.Duration;
import java.util.List;

/**
 * An agents' node whose log could not be written (I7): no approval leaves it. It answers probes
 * with the reason and questions with "not now", tries its log until that takes a record, and then
 * fails with {@link LogStopped}, to begin anew with what the log says.
 */
final class HaltedAgentNode {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final ActorContext<Message> context;
  private final AgentSetup setup;
  private final EnvelopeOpener opener;
  private final EnvelopeSealer sealer;
  private final GroupCommitter log;
  private final HeadSpeaker speaker;

  HaltedAgentNode(
      ActorContext<Message> context,
      AgentSetup setup,
      EnvelopeOpener opener,
      EnvelopeSealer sealer,
      GroupCommitter log,
      HeadSpeaker speaker) {
    this.context = context;
    this.setup = setup;
    this.opener = opener;
    this.sealer = sealer;
    this.log = log;
    this.speaker = speaker;
  }

  /**
   * @param failure of the log
   * @param stopped closes what the node has
   * @throws LogStopped if waiting does not repair that failure
   */
  Behavior<Message> begin(Throwable failure, Function<PostStop, Behavior<Message>> stopped) {
    Halt halt = halt(failure);
    context.getLog().error("{} approves nothing: {}", setup.name(), halt.reason());
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Flush.REFUSALS, RETRY);
          return waiting(halt, stopped);
        });
  }

  private Behavior<Message> waiting(Halt halt, Function<PostStop, Behavior<Message>> stopped) {
    return Behaviors.receive(Message.class)
        .onMessage(FromWire.class, wire -> onWire(wire, halt))
        .onMessage(Flush.class, tick -> onTick(halt))
        .onMessage(LogLost.class, lost -> waiting(halt.now(halt(lost.cause())), stopped))
        .onMessage(Recorded.class, recorded -> onRecorded())
        .onSignal(PostStop.class, stopped)
        .onAnyMessage(message -> Behaviors.same())
        .build();
  }

  private Halt halt(Throwable failure) {
    return Halt.of(failure, setup.clock().instant()).orElseThrow(() -> new LogStopped(failure));
  }

  private Behavior<Message> onWire(FromWire wire, Halt halt) {
    wire.release().run();
    try {
      EnvelopeOpener.Opened opened = opener.open(wire.sealed());
      if (opened.message() instanceof AgentProtocol message) {
        answer(opened.from(), message, halt);
      }
    } catch (WireException e) {
      // It cannot be recorded, and nothing comes of it.
      context.getLog().warn("{}: {}", e.check(), e.getMessage());
    }
    return Behaviors.same();
  }

  private void answer(String to, AgentProtocol message, Halt halt) {
    if (message instanceof AgentProtocol.AgentProbe probe) {
      send(to, new AgentProtocol.AgentHalted(probe.id(), setup.name(), halt.reason()));
    } else if (message instanceof AgentProtocol.AgentHeads told) {
      OwnHead.require(
          to, told.heads(), setup.ring().party(setup.name()).orElseThrow(), setup.log());
      Duration monotonic = NodeClock.monotonic(setup.clock());
      send(to, new AgentProtocol.AgentHeadTold(speaker.state(setup.log().head(), monotonic)));
    } else if (message instanceof AgentProtocol.AskApproval ask) {
      String detail =
          setup.name() + " approves nothing: " + halt.reason() + "; it goes on by itself";
      Refusal refusal = Refusal.of(Refusal.Code.NOT_READY, "log:unwritable", detail);
      send(to, Refusals.declined(ask, false, refusal));
    }
  }

  private void send(String to, AgentProtocol message) {
    setup.outbox().send(to, sealer.seal(to, message));
  }

  private Behavior<Message> onTick(Halt halt) {
    context.pipeToSelf(
        log.submit(List.of(halt.entry())),
        (records, failure) -> failure == null ? new Recorded() : new LogLost(failure));
    return Behaviors.same();
  }

  private Behavior<Message> onRecorded() {
    throw new LogStopped(setup.name() + " begins anew: its log can be written again");
  }
}
