package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;

/**
 * The guardian of a coordinator: one actor per request ({@link RequestActors}), all unfinished ones
 * resumed when it begins to serve (I6), a {@link Switchboard} for what crosses the network, a
 * {@link Liveness} for who is there, a {@link Scribe} for what was refused. If its log cannot be
 * written, nothing that waited for a record is done, nor anything else until it can: see {@link
 * HaltedCoordinator} (I7).
 */
public final class Coordinator extends AbstractBehavior<Coordinator.Message> {
  private static final String COMBINING = "countersign.coordinator.combining-dispatcher";

  /** What the guardian reads. */
  sealed interface Message permits CoordinatorCommand, CoordinatorNews {}

  private final TimerScheduler<Message> timers;
  private final HealthBoard board = new HealthBoard();
  private final Ring ring;
  private final Registry registry;
  private final StatusViews statusViews;
  private final Intake intake = new Intake();
  private final ActorRef<Switchboard.Message> switchboard;
  private final ActorRef<Liveness.Message> liveness;
  private final GroupCommitter log;
  private final ActorRef<Scribe.Message> scribe;
  private final ActorRef<Registrar.Message> registrar;
  private final Arrivals arrivals;
  private final RequestServices parts;
  private final TokenDesk tokens;
  private final boolean standbys;
  private final RequestActors<Message> requests;
  private final IdSearch search;

  private Coordinator(
      ActorContext<Message> context, TimerScheduler<Message> timers, CoordinatorSetup setup) {
    super(context);
    this.timers = timers;
    this.ring = setup.ring();
    this.standbys = setup.standbys();
    this.tokens = new TokenDesk(setup.clock());
    this.registry =
        new Registry(
            setup.limits(),
            () -> setup.ring().inForce(Role.REQUESTER).size() > 1,
            setup.standbys());
    InstantSource steady =
        new SteadyTime(setup.clock().instant(), () -> NodeClock.nanosOf(setup.clock()));
    this.statusViews = new StatusViews(setup, steady);
    // Akka keeps one adapter per message class, so each child has a notice type of its own.
    var fromChannel =
        context.messageAdapter(Switchboard.Notice.class, CoordinatorNews.FromChannel::new);
    var fromMonitor =
        context.messageAdapter(Liveness.Changed.class, m -> new CoordinatorNews.HealthChanged());
    var fromAudit =
        context.messageAdapter(Scribe.LogFailed.class, m -> new CoordinatorNews.LogLost(m.cause()));
    var fromDistributor =
        context.messageAdapter(Registrar.Notice.class, CoordinatorNews.FromDistributor::new);
    var fromRequests =
        context.messageAdapter(RequestNotice.class, CoordinatorNews.FromRequest::new);
    CoordinatorLog auditLog = setup.log();
    var ownLog = new Liveness.OwnLog(auditLog::head, auditLog.speaker(), auditLog.heads());
    this.switchboard = context.spawn(Switchboard.create(setup, intake, fromChannel), "switchboard");
    this.liveness =
        context.spawn(
            Behaviors.supervise(
                    Liveness.create(setup, ownLog, steady, board, switchboard, fromMonitor))
                .onFailure(SupervisorStrategy.restart()),
            "liveness");
    // A request waits for one record at a time, so that a slow disk never finds this queue full.
    CoordinatorLimits limits = setup.limits();
    int most =
        limits.openRequests()
            + OpenRequests.ADMIN_PLACES_IN_ALL
            + limits.recoveries()
            + Scribe.NOTES_WAITING
            + 1;
    this.log = GroupCommitter.start(auditLog.log(), most);
    Tally tally = new Tally();
    this.scribe =
        context.spawn(Scribe.create(setup, log, auditLog.heads(), tally, fromAudit), "scribe");
    this.registrar =
        context.spawn(Registrar.create(setup, log, switchboard, fromDistributor), "registrar");
    this.arrivals = new Arrivals(ring, registry, liveness, scribe, registrar, context.getLog());
    Combining combining =
        new Combining(
            context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(COMBINING)));
    Slots attempts = new Slots(limits.attemptsAtOnce());
    this.parts =
        new RequestServices(
            new RequestCore(setup.ring(), limits),
            setup.clock(),
            steady,
            new PatientClock(setup.clock(), steady),
            board,
            combining,
            log,
            attempts,
            // What is approved is signed before people are asked for more of the same.
            new Slots(
                limits.copiesOctets(), claim -> !attempts.isBehind(claim, limits.attemptsAtOnce())),
            switchboard,
            new EvidenceWriter(setup),
            ReleasedSignature::stored,
            tally,
            fromRequests);
    this.requests =
        new RequestActors<>(
            context, timers, CoordinatorNews.Supervision::new, registry, parts, standbys);
    this.search =
        new IdSearch(
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(IdSearch.DISPATCHER)));
    auditLog
        .unwritable()
        .ifPresent(cause -> context.getSelf().tell(new CoordinatorNews.LogLost(cause)));
    if (!standbys) {
      serve(setup.directory());
    }
  }

  /** A coordinator that resumes every unfinished request that the journal holds. */
  public static Behavior<CoordinatorCommand> create(CoordinatorSetup setup) {
    return Behaviors.<Message>setup(
            context -> Behaviors.withTimers(timers -> new Coordinator(context, timers, setup)))
        .narrow();
  }

  /** An address for {@link SealedEnvelope}s that belong to a coordinator. */
  public static Behavior<SealedEnvelope> mailbox(ActorRef<CoordinatorCommand> coordinator) {
    return Behaviors.receiveMessage(
        envelope -> {
          coordinator.tell(new CoordinatorCommand.FromNetwork(envelope));
          return Behaviors.same();
        });
  }

  @Override
  public Receive<Message> createReceive() {
    return queries()
        .onMessage(CoordinatorCommand.Serve.class, this::onServe)
        .onMessage(CoordinatorCommand.Remember.class, this::onRemember)
        .onMessage(CoordinatorCommand.Submit.class, requests::onSubmit)
        .onMessage(CoordinatorCommand.TakeRecord.class, this::onTakeRecord)
        .onMessage(CoordinatorCommand.Show.class, requests::onShow)
        .onMessage(CoordinatorCommand.ShowToAgent.class, requests::onShowToAgent)
        .onMessage(CoordinatorCommand.Decide.class, requests::onDecide)
        .onMessage(CoordinatorCommand.Cancel.class, requests::onCancel)
        .onMessage(CoordinatorCommand.FindIds.class, this::onFindIds)
        .onMessage(CoordinatorCommand.AskTokens.class, this::onAskTokens)
        .onMessage(CoordinatorCommand.GetStatus.class, this::onStatus)
        .onMessage(CoordinatorCommand.Refused.class, this::onRefused)
        .onMessage(CoordinatorNews.FromChannel.class, m -> onChannelNotice(m.notice()))
        .onMessage(CoordinatorNews.FromRequest.class, m -> onRequestNotice(m.notice()))
        .onMessage(CoordinatorNews.FromDistributor.class, m -> onDistributorNotice(m.notice()))
        .onMessage(CoordinatorNews.Supervision.class, m -> requests.onSignal(m.signal()))
        .onMessage(CoordinatorNews.HealthChanged.class, m -> requests.wakeAll())
        .onMessage(CoordinatorNews.LogLost.class, m -> halt(m.cause(), List.of()))
        .onAnyMessage(
            m -> {
              throw new IllegalStateException("no handler for " + m.getClass());
            })
        .build();
  }

  /** Returns the handlers that write nothing, and so also serve the halted state. */
  private ReceiveBuilder<Message> queries() {
    return newReceiveBuilder()
        .onMessage(CoordinatorCommand.FromNetwork.class, this::onFromNetwork)
        .onMessage(
            CoordinatorNews.FromChannel.class,
            m -> m.notice() instanceof Switchboard.Arrived,
            m -> onChannelNotice(m.notice()))
        .onMessage(CoordinatorCommand.GetFormatVersions.class, this::onGetFormatVersions)
        .onMessage(CoordinatorCommand.GetTally.class, this::onGetTally)
        .onMessage(
            CoordinatorCommand.AskTokens.class, m -> !m.question().changes(), this::onAskTokens)
        .onMessage(CoordinatorCommand.ListRequests.class, this::onList)
        .onMessage(CoordinatorCommand.ListForAgent.class, this::onListForAgent)
        .onSignal(PostStop.class, signal -> onStop());
  }

  private Behavior<Message> onFromNetwork(CoordinatorCommand.FromNetwork message) {
    Intake.Taken taken = intake.take(message.envelope());
    if (taken == Intake.Taken.YES) {
      switchboard.tell(new Switchboard.Open(message.envelope()));
    } else if (taken == Intake.Taken.FULL) {
      getContext()
          .getLog()
          .warn("envelopes arrive faster than they can be opened; some are dropped");
    }
    return Behaviors.same();
  }

  private Behavior<Message> onServe(CoordinatorCommand.Serve message) {
    serve(message.directory());
    return Behaviors.same();
  }

  private Behavior<Message> onRemember(CoordinatorCommand.Remember message) {
    requests.recover(message.directory());
    return Behaviors.same();
  }

  private void serve(RequestDirectory directory) {
    board.serve();
    liveness.tell(new Liveness.Serve());
    TokenBook.Parts book =
        new TokenBook.Parts(
            parts.clock(),
            log,
            tokens::saw,
            getContext()
                .messageAdapter(
                    TokenBook.LogFailed.class, m -> new CoordinatorNews.LogLost(m.cause())));
    tokens.open(getContext().spawn(TokenBook.create(book), "tokens"));
    requests.recover(directory);
  }

  private Behavior<Message> onTakeRecord(CoordinatorCommand.TakeRecord message) {
    registrar.tell(new Registrar.Bring(message.record(), message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onFindIds(CoordinatorCommand.FindIds message) {
    search.start(message, registry.directory());
    return Behaviors.same();
  }

  private Behavior<Message> onGetFormatVersions(CoordinatorCommand.GetFormatVersions message) {
    switchboard.tell(new Switchboard.ShowVersions(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetTally(CoordinatorCommand.GetTally message) {
    message
        .replyTo()
        .tell(
            parts
                .tally()
                .view(
                    parts.slots().waiting(),
                    parts.copies().waiting(),
                    ring,
                    board,
                    parts.steady().instant()));
    return Behaviors.same();
  }

  private Behavior<Message> onAskTokens(CoordinatorCommand.AskTokens message) {
    tokens.answer(message);
    return Behaviors.same();
  }

  private Behavior<Message> onListForAgent(CoordinatorCommand.ListForAgent message) {
    List<RequestView> his = registry.inbox(message.agent(), ring, Registry.LISTED_MAX);
    message.replyTo().tell(new CoordinatorCommand.RequestList(his));
    return Behaviors.same();
  }

  private Behavior<Message> onList(CoordinatorCommand.ListRequests message) {
    message
        .replyTo()
        .tell(
            new CoordinatorCommand.RequestList(
                registry.views(message.requester(), Registry.LISTED_MAX)));
    return Behaviors.same();
  }

  private Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(status(message.requester()));
    return Behaviors.same();
  }

  /** How the ring is, with the requests of one requester. */
  private StatusView status(String requester) {
    return statusViews.of(
        board.latest(), registry.open(), registry.views(requester, StatusViews.REQUESTS_MAX));
  }

  /** Ends what acts; it knows the ring's health still. */
  private void stopActing() {
    Set<String> kept = Set.of(switchboard.path().name(), liveness.path().name());
    for (ActorRef<Void> child : getContext().getChildren()) {
      if (!kept.contains(child.path().name())) {
        getContext().stop(child);
      }
    }
  }

  private Behavior<Message> onChannelNotice(Switchboard.Notice notice) {
    if (notice instanceof Switchboard.Arrived m) {
      arrivals.pass(m.from(), m.message());
    } else if (notice instanceof Switchboard.Unreadable m) {
      scribe.tell(new Scribe.Unreadable(m.check(), m.detail()));
    } else {
      throw new IllegalStateException("no handler for " + notice.getClass());
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRequestNotice(RequestNotice notice) {
    if (notice instanceof RequestNotice.Updated m) {
      return requests.onUpdated(m);
    } else if (notice instanceof RequestNotice.NotInJournal m) {
      return requests.onNotInJournal(m);
    } else if (notice instanceof RequestNotice.NotStored m) {
      return requests.onNotStored(m);
    } else if (notice instanceof RequestNotice.ConfigSigned m) {
      registrar.tell(new Registrar.Bring(m.record(), getContext().getSystem().ignoreRef()));
      return Behaviors.same();
    } else if (notice instanceof RequestNotice.LogFailed m) {
      return halt(m.cause(), m.clients());
    }
    throw new IllegalStateException("no handler for " + notice.getClass());
  }

  private Behavior<Message> onDistributorNotice(Registrar.Notice notice) {
    if (notice instanceof Registrar.Applied) {
      return requests.wakeAll();
    } else if (notice instanceof Registrar.LogFailed m) {
      return halt(m.cause(), List.of());
    }
    throw new IllegalStateException("no handler for " + notice.getClass());
  }

  private Behavior<Message> onRefused(CoordinatorCommand.Refused message) {
    scribe.tell(
        new Scribe.Refused(
            message.check(), message.requester(), message.request(), message.detail()));
    return Behaviors.same();
  }

  /** Stops acting after a failure of the audit log, and answers the clients that waited for it. */
  private Behavior<Message> halt(
      Throwable cause, List<ActorRef<CoordinatorCommand.Reply>> clients) {
    clients.forEach(client -> client.tell(Replies.LOG_UNWRITABLE));
    if (standbys) {
      throw new CoordinatorHalted(cause);
    }
    var remains =
        new HaltedCoordinator.Remains(queries(), this::status, this::stopActing, parts.clock());
    return new HaltedCoordinator(remains, getContext(), timers, log, cause);
  }

  private Behavior<Message> onStop() throws IOException {
    log.close();
    return Behaviors.same();
  }
}
