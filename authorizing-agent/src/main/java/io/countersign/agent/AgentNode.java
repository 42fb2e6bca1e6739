package io.countersign.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.agent.internal.Builds;
import io.countersign.agent.internal.Validator;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ContentReceiver;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.internal.node.NoticeLog;
import io.countersign.protocol.internal.node.RecordBacklog;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.Coalescer;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import io.countersign.protocol.wire.OwnHead;
import io.countersign.protocol.wire.RecordTaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.TransferProtocol;
import io.countersign.protocol.wire.WireException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The root behavior of an approvers' node. Opens coordinators' envelopes, routes each approval
 * request to its agent's actor, sends the replies and answers probes. An envelope that cannot be
 * opened is logged and has no other effect (I8).
 *
 * <p>If the audit log cannot be written, the node sends no pending approval and halts: see {@link
 * HaltedAgentNode}.
 */
public final class AgentNode {
  static final int REQUEST_ID_BYTES = 32;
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
  private final RecordBacklog backlog;
  private final Map<String, ActorRef<AgentActor.Message>> agents = new LinkedHashMap<>();
  private final HeadSpeaker speaker;
  private final ContentReceiver largeContent;
  private final CardResponder responder;

  private final ValidatorPool validators;
  private final Supplier<List<String>> kept;
  private final Builds builds;
  private HeadWitness heads;

  /** The node's messages. Only {@link FromWire} comes from the network. */
  sealed interface Message {}

  /**
   * An envelope from the network.
   *
   * @param release returns its bytes to the {@link InboundBudget}; must run exactly once
   */
  record FromWire(SealedEnvelope sealed, Runnable release) implements Message {}

  /** An agent's reply to send. If it is an approval, it is already durable. */
  record Answer(String to, AgentProtocol message) implements Message {}

  /** A refusal to write to the audit log. */
  record Noted(Effect.Note note) implements Message {}

  /** A write to the audit log failed. */
  record LogLost(Throwable cause) implements Message {}

  /** A log entry that no action waits for is durable. */
  record Recorded() implements Message {}

  private record RecordStored(Ring.@Nullable Next next, @Nullable Throwable failure)
      implements Message {}

  private record RecordLogged(Ring.Next next) implements Message {}

  /** A card has computed an unlock answer, or failed to. */
  record CardAnswered(
      String to,
      AgentProtocol.AskAnswer ask,
      @Nullable UnlockAnswer answer,
      @Nullable Throwable failure)
      implements Message {}

  enum Flush implements Message {
    REFUSALS
  }

  private AgentNode(
      ActorContext<Message> context,
      AgentSetup setup,
      List<HostedAgent> hosted,
      NodeEndpoint endpoint,
      InboundBudget inbound,
      Validator validator,
      Supplier<List<String>> kept,
      Builds builds) {
    this.kept = kept;
    this.builds = builds;
    this.inbound = inbound;
    this.context = context;
    context.setLoggerName(AgentNode.class);
    this.setup = setup;
    this.hosted = hosted;
    this.endpoint = endpoint;
    this.largeContent = new ContentReceiver(endpoint::send);
    int most = Math.max(1, hosted.size()) * setup.limits().pendingPerAgent();
    // Pending approvals and notices are both bounded, so even a slow disk cannot fill this queue.
    this.log =
        GroupCommitter.start(setup.log(), most + NoticeLog.MAX_PENDING + ValidatorPool.AT_ONCE);
    this.validators = new ValidatorPool(validator, setup.ring(), log);
    // Each approval queues its signature, and then the waking of the log.
    this.signers =
        setup
            .reader()
            .map(SigningPool::new)
            .orElseGet(() -> new SigningPool(setup.limits().cardThreads(), 2 * most));
    this.notices = new NoticeLog(setup.clock(), REFUSED, context::getLog, this::appendNotice);
    this.records =
        new RecordTaker(
            setup.ring(),
            setup.records(),
            context.getSystem().dispatchers().lookup(DispatcherSelector.blocking()));
    this.backlog = new RecordBacklog(setup.ring());
    this.responder = new CardResponder(context, setup, hosted, signers, log, this::logRefusal);
    this.speaker = HeadSpeaker.of(setup.name(), setup.identity());
    this.heads = setup.history().heads();
  }

  /**
   * Creates a node. It accepts envelopes sealed after this call, even if its actor starts later.
   */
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
    return create(setup, additional, Validator.NONE);
  }

  /**
   * Creates a node that validates ACME challenges. The validator's type is internal, so this method
   * is not part of the supported API.
   */
  public static Behavior<SealedEnvelope> create(
      AgentSetup setup, List<HostedAgent> additional, Validator validator) {
    return create(setup, additional, validator, List::of, Builds.NONE);
  }

  /**
   * Creates a node that also reports the keys that it keeps for people, and compares requests with
   * its site's builds. It is not part of the supported API.
   *
   * @param kept further entries of its status; must not block
   */
  public static Behavior<SealedEnvelope> create(
      AgentSetup setup,
      List<HostedAgent> additional,
      Validator validator,
      Supplier<List<String>> kept,
      Builds builds) {
    List<HostedAgent> hosted = setup.hostedWith(additional);
    NodeEndpoint endpoint =
        new NodeEndpoint(
            setup.name(),
            setup.ring(),
            Set.of(Role.COORDINATOR),
            setup.identity()::sign,
            setup.agreement(),
            setup.clock(),
            setup.random(),
            setup.outbox());
    InboundBudget inbound = new InboundBudget(InboundGate.MAX_BYTES);
    Behavior<Message> node =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers ->
                new AgentNode(context, setup, hosted, endpoint, inbound, validator, kept, builds)
                    .start(timers)));
    return InboundGate.create(inbound, node);
  }

  private Behavior<Message> start(TimerScheduler<Message> timers) {
    timers.startTimerWithFixedDelay(Flush.REFUSALS, Coalescer.WINDOW);
    for (HostedAgent one : hosted) {
      Ring.Agent agent = setup.ring().agent(one.card().name()).orElseThrow();
      var deps =
          new AgentActor.Dependencies(
              new AgentCore(
                  setup.ring(), agent, validators.gate(one.policy()), setup.limits(), builds),
              one.card(),
              agent,
              signers,
              log,
              setup.clock(),
              context.getSelf());
      AgentMemory memory = setup.history().memoryOf(setup.ring(), agent);
      ActorRef<AgentActor.Message> child =
          context.spawn(AgentActor.create(deps, memory), agent.name());
      context.watch(child); // The node fails if an agent's actor fails.
      agents.put(agent.name(), child);
    }
    return Behaviors.receive(Message.class)
        .onMessage(FromWire.class, this::onWire)
        .onMessage(Answer.class, m -> send(m.to(), m.message()))
        .onMessage(Noted.class, this::onNoted)
        .onMessage(CardAnswered.class, responder::onCardAnswered)
        .onMessage(Flush.class, m -> onFlush())
        .onMessage(Recorded.class, m -> onRecorded())
        .onMessage(RecordStored.class, this::onRecordStored)
        .onMessage(RecordLogged.class, this::onRecordLogged)
        .onMessage(LogLost.class, this::onLogLost)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  private Behavior<Message> onWire(FromWire wire) {
    logDropped();
    largeContent.expire(NodeClock.monotonic(setup.clock()));
    boolean forwarded = false;
    Runnable release = wire.release();
    try {
      EnvelopeOpener.Opened opened = endpoint.open(wire.sealed());
      if (opened.message() instanceof TransferProtocol transfer) {
        Optional<ContentReceiver.Delivery> whole =
            largeContent.take(opened.from(), transfer, NodeClock.monotonic(setup.clock()));
        if (whole.isEmpty()) {
          return Behaviors.same();
        }
        opened = new EnvelopeOpener.Opened(opened.from(), whole.get().message());
        release = both(wire.release(), whole.get().release());
      }
      if (opened.message() instanceof AgentProtocol.AskApproval ask) {
        forwarded = forward(opened.from(), ask, List.of(), release);
        return forwarded ? Behaviors.same() : onAskWithoutCard(opened.from(), ask);
      }
      if (opened.message() instanceof AgentProtocol.AskChainedApproval next) {
        forwarded = forward(opened.from(), next.ask(), next.chain(), release);
        return forwarded ? Behaviors.same() : onAskWithoutCard(opened.from(), next.ask());
      }
      if (opened.message() instanceof AgentProtocol.AskAnswer ask) {
        return responder.onAskAnswer(opened.from(), ask);
      }
      if (opened.message() instanceof AgentProtocol.RehearseCard ask) {
        return responder.onRehearse(opened.from(), ask.question());
      }
      if (opened.message() instanceof AgentProtocol.AskValidator ask) {
        return onAskValidator(opened.from(), ask);
      }
      if (opened.message() instanceof AgentProtocol.AgentProbe probe) {
        return send(opened.from(), state(probe.id()));
      }
      if (opened.message() instanceof AgentProtocol.AgentHeads told) {
        return onHeads(opened.from(), told);
      }
      if (opened.message() instanceof AgentProtocol.AgentNextRecord told) {
        return onNextRecord(opened.from(), told.record());
      }
      if (opened.message() instanceof AgentProtocol.AgentNextRecords range) {
        backlog.replace(opened.from(), range.first(), range.records());
        return takeFromBacklog();
      }
      throw new WireException(
          "wire:type",
          opened.from() + " sent a message type that an approvers' node does not accept");
    } catch (WireException refused) {
      notices.badMessage(refused.check(), String.valueOf(refused.getMessage()));
      return Behaviors.same();
    } finally {
      if (!forwarded) {
        release.run();
      }
    }
  }

  private Behavior<Message> onAskValidator(String from, AgentProtocol.AskValidator ask) {
    context.pipeToSelf(
        validators.answer(ask),
        (answer, failure) ->
            failure == null
                ? new Answer(from, answer)
                : new LogLost(Objects.requireNonNullElse(failure.getCause(), failure)));
    return Behaviors.same();
  }

  private static Runnable both(Runnable first, Runnable second) {
    return () -> {
      first.run();
      second.run();
    };
  }

  private void logDropped() {
    long dropped = inbound.takeDropped();
    if (dropped > 0) {
      String detail =
          "%d messages were dropped unopened: %d bytes waited already"
              .formatted(dropped, InboundGate.MAX_BYTES);
      notices.badMessage("front:full", detail);
    }
  }

  /**
   * Checks the own log for a rollback, logs peers' log heads (I7) and replies with its own head.
   */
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

  /** Starts applying a configuration record. There is no reply: the next status report shows it. */
  private Behavior<Message> onNextRecord(String from, String record) {
    try {
      records.begin(record).ifPresent(kept -> context.pipeToSelf(kept, RecordStored::new));
    } catch (EvidenceException e) {
      String detail = from + " sent an invalid configuration record: " + e.getMessage();
      notices.badMessage(e.check(), detail);
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRecordStored(RecordStored kept) {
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
    return takeFromBacklog();
  }

  private Behavior<Message> takeFromBacklog() {
    return backlog
        .next()
        .map(next -> onNextRecord(next.from(), next.record()))
        .orElse(Behaviors.same());
  }

  /**
   * Forwards a request and returns true if its agent is hosted here. The agent releases its bytes.
   */
  private boolean forward(
      String from, AgentProtocol.AskApproval ask, List<String> chain, Runnable release) {
    if (ask.request().length() != REQUEST_ID_BYTES
        || !Name.isValid(ask.agent())
        || !Name.isValid(ask.device())) {
      throw new WireException("wire:payload", "malformed request id, agent name or device name");
    }
    ActorRef<AgentActor.Message> agent = agents.get(ask.agent());
    if (agent != null) {
      agent.tell(new AgentActor.Ask(from, ask, chain, release));
    }
    return agent != null;
  }

  private Behavior<Message> onAskWithoutCard(String from, AgentProtocol.AskApproval ask) {
    if (setup.people().contains(ask.agent())) {
      return Behaviors.same(); // A manual approver; the status report tells the coordinator.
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
        Stream.concat(Stream.concat(cards, people), kept.get().stream()).toList(),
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
    validators.close();
    try (log) {
      hosted.forEach(one -> one.card().close());
    }
    return Behaviors.same();
  }
}
