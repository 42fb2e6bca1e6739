package io.countersign.agent;

import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.internal.node.NoticeLog;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.Coalescer;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.WireException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An agents' node (M6): opens what coordinators sent, hands each question to its agent's actor,
 * seals and sends the answers, answers probes. What cannot be opened is recorded and changes
 * nothing else (M7, I8).
 *
 * <p>If the log cannot be written it never sends what was waiting, and does nothing until it can:
 * see {@link HaltedAgentNode}.
 */
public final class AgentNode {
  private static final int REQUEST_ID_BYTES = 32;
  private static final String REFUSED = "refused";

  private final ActorContext<Message> context;
  private final AgentSetup setup;
  private final List<HostedAgent> hosted;
  private final NodeEndpoint endpoint;
  private final InboundBudget inbound;
  private final GroupCommitter log;
  private final SigningPool signers;
  private final NoticeLog notices;
  private final RecordTaker records;
  private final Map<String, ActorRef<AgentActor.Message>> agents = new LinkedHashMap<>();
  private final HeadSpeaker speaker;
  private HeadWitness heads;

  /** What the node is told; only an envelope comes from outside. */
  sealed interface Message {}

  /**
   * @param release gives its bytes back to the {@link InboundGate}; to be run once
   */
  record FromWire(SealedEnvelope sealed, Runnable release) implements Message {}

  /** An agent's answer, synced where that is due. */
  record Answer(String to, AgentProtocol message) implements Message {}

  /** A refusal to be recorded. */
  record Noted(Effect.Note note) implements Message {}

  /** The log failed. */
  record LogLost(Throwable cause) implements Message {}

  /** A record that nothing waits for is durable. */
  record Recorded() implements Message {}

  private record RecordKept(Ring.@Nullable Next next, @Nullable Throwable failure)
      implements Message {}

  private record RecordLogged(Ring.Next next) implements Message {}

  enum Flush implements Message {
    REFUSALS
  }

  private AgentNode(
      ActorContext<Message> context,
      AgentSetup setup,
      List<HostedAgent> hosted,
      NodeEndpoint endpoint,
      InboundBudget inbound) {
    this.inbound = inbound;
    this.context = context;
    this.setup = setup;
    this.hosted = hosted;
    this.endpoint = endpoint;
    int most = Math.max(1, hosted.size()) * setup.limits().pendingPerAgent();
    // Approvals under way and notes are bounded, so that a slow disk never finds this queue full.
    this.log = GroupCommitter.start(setup.log(), most + NoticeLog.MAX_PENDING);
    this.signers =
        setup
            .reader()
            .map(SigningPool::new)
            .orElseGet(() -> new SigningPool(setup.limits().cardThreads(), most));
    this.notices = new NoticeLog(setup.clock(), REFUSED, context::getLog, this::appendNotice);
    this.records =
        new RecordTaker(
            setup.ring(),
            setup.records(),
            context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
    this.speaker = HeadSpeaker.of(setup.name(), setup.identity());
    this.heads = setup.history().heads();
  }

  /** Its life begins with this call and not with its actor: what is sealed from now on is read. */
  public static Behavior<SealedEnvelope> create(AgentSetup setup) {
    return create(setup, List.of());
  }

  /**
   * Creates a node that also hosts agents with their own card or policy implementations. The node
   * closes their cards when it stops.
   *
   * @throws IllegalArgumentException if the ring does not list such a card for an agent at this
   *     node, or an agent occurs twice
   */
  public static Behavior<SealedEnvelope> create(AgentSetup setup, List<HostedAgent> additional) {
    List<HostedAgent> hosted = setup.hostedWith(additional);
    NodeEndpoint endpoint =
        new NodeEndpoint(setup.name(), setup.ring(), Set.of(Role.COORDINATOR), setup.identity()::sign, setup.agreement(), setup.clock(), setup.random(), setup.outbox());
    InboundBudget inbound = new InboundBudget(InboundGate.MAX_BYTES);
    Behavior<Message> node =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new AgentNode(context, setup, hosted, endpoint, inbound).start(timers)));
    return InboundGate.create(inbound, node);
  }

  private Behavior<Message> start(TimerScheduler<Message> timers) {
    timers.startTimerWithFixedDelay(Flush.REFUSALS, Coalescer.WINDOW);
    for (HostedAgent one : hosted) {
      Ring.Agent agent = setup.ring().agent(one.card().name()).orElseThrow();
      var deps =
          new AgentActor.Dependencies(
              new AgentCore(setup.ring(), agent, one.policy(), setup.limits()),
              one.card(),
              agent,
              signers,
              log,
              setup.clock(),
              context.getSelf());
      AgentMemory memory = setup.history().memoryOf(setup.ring(), agent);
      ActorRef<AgentActor.Message> child =
          context.spawn(AgentActor.create(deps, memory), agent.name());
      context.watch(child); // An agent's actor that fails takes the node with it.
      agents.put(agent.name(), child);
    }
    return Behaviors.receive(Message.class)
        .onMessage(FromWire.class, this::onWire)
        .onMessage(Answer.class, m -> send(m.to(), m.message()))
        .onMessage(Noted.class, this::onNoted)
        .onMessage(Flush.class, m -> onFlush())
        .onMessage(Recorded.class, m -> onRecorded())
        .onMessage(RecordKept.class, this::onRecordKept)
        .onMessage(RecordLogged.class, this::onRecordLogged)
        .onMessage(LogLost.class, this::onLogLost)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Message> onWire(FromWire wire) {
    noteDropped();
    boolean forwarded = false;
    try {
      EnvelopeOpener.Opened opened = endpoint.open(wire.sealed());
      if (opened.message() instanceof AgentProtocol.AskApproval ask) {
        forwarded = forward(opened.from(), ask, wire.release());
        return forwarded ? Behaviors.same() : onAskForAbsent(opened.from(), ask);
      }
      if (opened.message() instanceof AgentProtocol.AgentProbe probe) {
        return send(opened.from(), state(probe.id()));
      }
      if (opened.message() instanceof AgentProtocol.AgentHeads told) {
        return onHeads(opened.from(), told);
      }
      if (opened.message() instanceof AgentProtocol.AgentNextRecord told) {
        return onRecordTold(opened.from(), told);
      }
      throw new WireException(
          "wire:type", opened.from() + " sent what an agents' node does not answer");
    } catch (WireException refused) {
      notices.badMessage(refused.check(), String.valueOf(refused.getMessage()));
      return Behaviors.same();
    } finally {
      if (!forwarded) {
        wire.release().run();
      }
    }
  }

  private void noteDropped() {
    long dropped = inbound.takeDropped();
    if (dropped > 0) {
      String detail =
          "%d messages were dropped unopened: %d bytes waited already"
              .formatted(dropped, InboundGate.MAX_BYTES);
      notices.badMessage("front:full", detail);
    }
  }

  /** Where other nodes' logs stand is recorded, so that theirs cannot be cut off unseen (I7). */
  private Behavior<Message> onHeads(String from, AgentProtocol.AgentHeads told) {
    Ring.Party self = setup.ring().party(setup.name()).orElseThrow();
    OwnHead.require(from, told.heads(), self, setup.log());
    HeadWitness.Taken taken =
        heads.take(
            told.heads(),
            setup.ring(),
            setup.name(),
            setup.clock().instant(),
            setup.limits().witnessEvery());
    heads = notices.witnessed(taken, from + " passed on");
    Duration monotonic = NodeClock.monotonic(setup.clock());
    HeadStatement own = speaker.state(setup.log().head(), monotonic);
    return send(from, new AgentProtocol.AgentHeadTold(own));
  }

  /** Has no answer: how the node is shows which record it obeys. */
  private Behavior<Message> onRecordTold(String from, AgentProtocol.AgentNextRecord told) {
    try {
      records.begin(told.record()).ifPresent(kept -> context.pipeToSelf(kept, RecordKept::new));
    } catch (EvidenceException e) {
      String detail = from + " told a record of the ring: " + e.getMessage();
      notices.badMessage(e.check(), detail);
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRecordKept(RecordKept kept) {
    records.kept(kept.next(), kept.failure()).ifPresent(this::log);
    return Behaviors.same();
  }

  private void log(Ring.Next next) {
    context.pipeToSelf(
        log.submit(List.of(RecordTaker.entry(next.sequence(), next.hash()))),
        (written, failure) -> failure == null ? new RecordLogged(next) : new LogLost(failure));
  }

  private Behavior<Message> onRecordLogged(RecordLogged logged) {
    records.obey(logged.next());
    return Behaviors.same();
  }

  /** Hands a question to its agent, if that is hosted here; its bytes count until it is read. */
  private boolean forward(String from, AgentProtocol.AskApproval ask, Runnable release) {
    if (ask.request().length() != REQUEST_ID_BYTES
        || !Name.isValid(ask.agent())
        || !Name.isValid(ask.device())) {
      throw new WireException("wire:payload", "not the form of a request's id or of a name");
    }
    ActorRef<AgentActor.Message> agent = agents.get(ask.agent());
    if (agent != null) {
      agent.tell(new AgentActor.Ask(from, ask, release));
    }
    return agent != null;
  }

  private Behavior<Message> onAskForAbsent(String from, AgentProtocol.AskApproval ask) {
    if (setup.people().contains(ask.agent())) {
      return Behaviors.same(); // He decides himself; who asks learns that from our state.
    }
    Refusal refusal = Refusals.cardMissing(setup, ask);
    logRefusal(new Effect.Note(ask.request(), refusal.check(), refusal.detail()));
    boolean lasting = refusal.code() == Refusal.Code.BAD_REQUEST;
    return send(from, Refusals.declined(ask, lasting, refusal));
  }

  private AgentProtocol.AgentState state(long id) {
    Stream<String> cards =
        hosted.stream().map(one -> one.card().name() + " " + one.policy().label());
    Stream<String> people =
        setup.people().stream().map(person -> person + " " + AgentProtocol.AgentState.ASK);
    return new AgentProtocol.AgentState(
        id,
        setup.name(),
        Stream.concat(cards, people).toList(),
        setup.ring().sequence(),
        setup.residentBytes().getAsLong());
  }

  private Behavior<Message> send(String to, AgentProtocol message) {
    endpoint.send(to, message);
    return Behaviors.same();
  }

  private Behavior<Message> onNoted(Noted noted) {
    logRefusal(noted.note());
    return Behaviors.same();
  }

  private void logRefusal(Effect.Note note) {
    notices.refused(REFUSED, Map.of("check", note.check()), note.request(), note.detail());
  }

  private Behavior<Message> onFlush() {
    notices.flush();
    return Behaviors.same();
  }

  private Behavior<Message> onRecorded() {
    notices.written();
    return Behaviors.same();
  }

  private void appendNotice(LogEntry entry) {
    context.pipeToSelf(
        log.submit(List.of(entry)),
        (written, failure) -> failure == null ? new Recorded() : new LogLost(failure));
  }

  private Behavior<Message> onLogLost(LogLost lost) {
    return new HaltedAgentNode(context, setup, endpoint, log, speaker, lost.cause())
        .start(signal -> onStop());
  }

  private Behavior<Message> onStop() throws IOException {
    endpoint.close();
    signers.close();
    try (log) {
      hosted.forEach(one -> one.card().close());
    }
    return Behaviors.same();
  }
}
