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
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CrlExchange;
import io.countersign.coordinator.internal.ca.ValidationRelay;
import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.custody.CustodyInput;
import io.countersign.coordinator.internal.delegation.DelegationStore;
import io.countersign.coordinator.internal.delegation.DelegationUses;
import io.countersign.coordinator.internal.delegation.LatestBook;
import io.countersign.coordinator.internal.entity.FairLimiter;
import io.countersign.coordinator.internal.entity.IdSearch;
import io.countersign.coordinator.internal.entity.InboundRouter;
import io.countersign.coordinator.internal.entity.MandateRouter;
import io.countersign.coordinator.internal.entity.OpenRequests;
import io.countersign.coordinator.internal.entity.RequestActors;
import io.countersign.coordinator.internal.entity.RequestIndex;
import io.countersign.coordinator.internal.entity.RequestNotice;
import io.countersign.coordinator.internal.entity.RequestServices;
import io.countersign.coordinator.internal.event.EvidenceWriter;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.health.LockReports;
import io.countersign.coordinator.internal.node.AuditWriter;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.HealthMonitor;
import io.countersign.coordinator.internal.node.RehearsalRelay;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.notice.QueuedListener;
import io.countersign.coordinator.internal.request.RecordOrder;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.status.Activity;
import io.countersign.coordinator.internal.status.Counters;
import io.countersign.coordinator.internal.status.StatusViews;
import io.countersign.coordinator.internal.support.JumpGuardedClock;
import io.countersign.coordinator.internal.support.MonotonicClock;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.coordinator.internal.token.TokenCache;
import io.countersign.coordinator.internal.token.TokenStore;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NoticeLog;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The guardian (top-level) actor of a coordinator. It runs one actor per request ({@link
 * RequestActors}) and resumes the unfinished ones when it starts to serve (I6). Its other children
 * are {@link SecureChannel} for network traffic, {@link HealthMonitor}, {@link ConfigDistributor},
 * {@link CustodyActor}, {@link AuditWriter}, {@link TokenStore} and {@link DelegationStore}.
 *
 * <p>If the audit log cannot be written, pending actions are dropped and the coordinator halts: see
 * {@link HaltedCoordinator} (I7).
 */
public final class Coordinator extends AbstractBehavior<Coordinator.Message> {
  private static final String COMBINING = "countersign.coordinator.combining-dispatcher";
  private static final long INBOUND_BYTES_MAX = 16L * 1024 * 1024;
  private static final int INBOUND_ENVELOPES_MAX = 8192;
  private static final CoordinatorCommand.Busy UNREAD =
      new CoordinatorCommand.Busy("the delegations are being read", Replies.RETRY_AFTER);

  /** Marker for all messages that the guardian receives. */
  sealed interface Message permits CoordinatorCommand, InternalMessage {}

  private final TimerScheduler<Message> timers;
  private final HealthBoard board = new HealthBoard();
  private final Ring ring;
  private final RequestIndex index;
  private final StatusViews statusViews;
  private final InboundBudget intake = new InboundBudget(INBOUND_BYTES_MAX, INBOUND_ENVELOPES_MAX);
  private final ActorRef<SecureChannel.Message> channel;
  private final ActorRef<HealthMonitor.Message> monitor;
  private final GroupCommitter log;
  private final ActorRef<AuditWriter.Message> auditWriter;
  private final ActorRef<ConfigDistributor.Message> distributor;
  private final ActorRef<CustodyActor.Message> custody;
  private final InboundRouter arrivals;
  private final RehearsalRelay rehearsals;
  private final CrlExchange crls;
  private final ValidationRelay validators;
  private final RequestServices parts;
  private final TokenCache tokens;
  private final boolean standbys;
  private final RequestActors<Message> requests;
  private final MandateRouter<Message> mandates;
  private final IdSearch search;
  private final Activity activity;
  private @Nullable ActorRef<DelegationStore.Message> delegations;
  private @Nullable ActorRef<DelegationUses.Used> delegationUses;
  private boolean recovered;

  private Coordinator(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      ApprovalListener listener) {
    super(context);
    this.timers = timers;
    this.ring = setup.ring();
    this.standbys = setup.standbys();
    this.activity = new Activity(setup.clock());
    this.tokens = new TokenCache(setup.clock());
    this.index =
        new RequestIndex(
            setup.limits(), () -> setup.ring().submitters().size() > 1, setup.standbys());
    InstantSource monotonicClock =
        new MonotonicClock(setup.clock().instant(), () -> NodeClock.nanosOf(setup.clock()));
    this.statusViews = new StatusViews(setup, monotonicClock);
    // Akka keeps one adapter per message class, so each child has a notice type of its own.
    var fromChannel =
        context.messageAdapter(SecureChannel.Notice.class, InternalMessage.FromChannel::new);
    var fromMonitor =
        context.messageAdapter(
            HealthMonitor.Changed.class, m -> new InternalMessage.HealthChanged());
    var fromAudit =
        context.messageAdapter(
            AuditWriter.LogFailed.class, m -> new InternalMessage.LogLost(m.cause()));
    var fromDistributor =
        context.messageAdapter(
            ConfigDistributor.Notice.class, InternalMessage.FromDistributor::new);
    var fromRequests =
        context.messageAdapter(RequestNotice.class, InternalMessage.FromRequest::new);
    CoordinatorLog auditLog = setup.log();
    var ownLog = new HealthMonitor.OwnLog(auditLog::head, auditLog.speaker(), auditLog.heads());
    this.channel = context.spawn(SecureChannel.create(setup, intake, fromChannel), "switchboard");
    this.monitor =
        context.spawn(
            Behaviors.supervise(
                    HealthMonitor.create(
                        setup, ownLog, monotonicClock, board, channel, fromMonitor))
                .onFailure(SupervisorStrategy.restart()),
            "liveness");
    // A request has at most one write pending, so even a slow disk cannot fill this queue.
    CoordinatorLimits limits = setup.limits();
    int most =
        limits.openRequests()
            + OpenRequests.ADMIN_PLACES_IN_ALL
            + limits.recoveries()
            + NoticeLog.MAX_PENDING
            + 2;
    this.log = GroupCommitter.start(auditLog.log(), most);
    CaService.get(context.getSystem()).auditTo(log);
    Counters counters = new Counters(activity);
    this.auditWriter =
        context.spawn(
            AuditWriter.create(setup, log, auditLog.heads(), counters, fromAudit), "scribe");
    this.distributor =
        context.spawn(ConfigDistributor.create(setup, log, channel, fromDistributor), "registrar");
    ActorRef<VetoForwarder.Message> vetoes =
        context.spawn(VetoForwarder.create(setup, board, channel), "vetoes");
    var custodyParts =
        new CustodyActor.Parts(
            monotonicClock,
            board,
            log,
            channel,
            distributor,
            auditWriter,
            context.messageAdapter(CustodyActor.Notice.class, InternalMessage.FromCustody::new));
    this.crls = CaService.get(context.getSystem()).connect(ring, channel, monotonicClock);
    this.validators = CaService.get(context.getSystem()).connectValidators(channel, board::latest);
    this.custody = context.spawn(CustodyActor.create(setup, custodyParts), "custody");
    this.rehearsals = new RehearsalRelay(ring, monotonicClock, channel::tell);
    this.arrivals =
        new InboundRouter(
            ring,
            index,
            board,
            monitor,
            auditWriter,
            distributor,
            vetoes,
            custody,
            context.getLog());
    CombineRunner combining =
        new CombineRunner(
            context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(COMBINING)));
    FairLimiter attempts = new FairLimiter(limits.attemptsAtOnce());
    this.parts =
        new RequestServices(
            new RequestCore(setup.ring(), limits),
            setup.clock(),
            monotonicClock,
            new JumpGuardedClock(setup.clock(), monotonicClock),
            board,
            combining,
            log,
            attempts,
            // Sign approved requests before asking for more approvals for the same requester.
            new FairLimiter(
                limits.copiesBytes(), claim -> !attempts.isBehind(claim, limits.attemptsAtOnce())),
            channel,
            new EvidenceWriter(setup),
            ReleasedSignature::stored,
            counters,
            new QueuedListener(listener),
            vetoes,
            new LatestBook(),
            new AtomicReference<>(RecordOrder.UNREAD),
            fromRequests);
    this.requests =
        new RequestActors<>(
            context, timers, InternalMessage.Supervision::new, index, parts, standbys);
    this.mandates = new MandateRouter<>(requests, index);
    this.search =
        new IdSearch(
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(IdSearch.DISPATCHER)));
    auditLog
        .unwritable()
        .ifPresent(cause -> context.getSelf().tell(new InternalMessage.LogLost(cause)));
    if (!standbys) {
      serve(setup.directory());
    }
  }

  /** Creates a coordinator that resumes every unfinished request in the journal. */
  public static Behavior<CoordinatorCommand> create(CoordinatorSetup setup) {
    return create(setup, ApprovalListener.NONE);
  }

  /**
   * Creates a coordinator that also reports the requests that wait for people. The listener's type
   * is internal, so this method carries no compatibility promise.
   */
  public static Behavior<CoordinatorCommand> create(
      CoordinatorSetup setup, ApprovalListener listener) {
    return Behaviors.<Message>setup(
            context ->
                Behaviors.withTimers(timers -> new Coordinator(context, timers, setup, listener)))
        .narrow();
  }

  /** Creates an actor that forwards incoming {@link SealedEnvelope}s to a coordinator. */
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
        .onMessage(CoordinatorCommand.SubmitUse.class, mandates::onSubmitUse)
        .onMessage(CoordinatorCommand.EndMandate.class, mandates::onEnd)
        .onMessage(CoordinatorCommand.ListGrants.class, mandates::onListGrants)
        .onMessage(CoordinatorCommand.TakeRecord.class, this::onTakeRecord)
        .onMessage(CoordinatorCommand.Show.class, requests::onShow)
        .onMessage(CoordinatorCommand.ShowToAgent.class, requests::onShowToAgent)
        .onMessage(CoordinatorCommand.ShowChains.class, requests::onShowChains)
        .onMessage(CoordinatorCommand.ShowTimeline.class, requests::onShowTimeline)
        .onMessage(CoordinatorCommand.Decide.class, requests::onDecide)
        .onMessage(CoordinatorCommand.Cancel.class, requests::onCancel)
        .onMessage(CoordinatorCommand.FindIds.class, this::onFindIds)
        .onMessage(CoordinatorCommand.AskTokens.class, this::onAskTokens)
        .onMessage(CoordinatorCommand.ChangeDelegation.class, this::onChangeDelegation)
        .onMessage(InternalMessage.FromDelegations.class, m -> onDelegationNotice(m.notice()))
        .onMessage(CoordinatorCommand.GetStatus.class, this::onStatus)
        .onMessage(CoordinatorCommand.GetCustody.class, this::onGetCustody)
        .onMessage(CoordinatorCommand.GetProgress.class, this::onGetProgress)
        .onMessage(CoordinatorCommand.ReportHead.class, this::onReportHead)
        .onMessage(CoordinatorCommand.Refused.class, this::onRefused)
        .onMessage(InternalMessage.FromChannel.class, m -> onChannelNotice(m.notice()))
        .onMessage(InternalMessage.FromRequest.class, this::onFromRequest)
        .onMessage(InternalMessage.FromCustody.class, m -> onCustodyNotice(m.notice()))
        .onMessage(InternalMessage.FromDistributor.class, m -> onDistributorNotice(m.notice()))
        .onMessage(InternalMessage.Supervision.class, this::onSupervision)
        .onMessage(InternalMessage.HealthChanged.class, m -> wakeAll())
        .onMessage(InternalMessage.LogLost.class, m -> halt(m.cause(), List.of()))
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
            InternalMessage.FromChannel.class,
            m -> m.notice() instanceof SecureChannel.Arrived,
            m -> onChannelNotice(m.notice()))
        .onMessage(CoordinatorCommand.GetFormatVersions.class, this::onGetFormatVersions)
        .onMessage(CoordinatorCommand.GetBuilds.class, this::onGetBuilds)
        .onMessage(CoordinatorCommand.GetTally.class, this::onGetTally)
        .onMessage(CoordinatorCommand.GetLocks.class, this::onGetLocks)
        .onMessage(CoordinatorCommand.GetDelegations.class, this::onGetDelegations)
        .onMessage(CoordinatorCommand.Rehearse.class, this::onRehearse)
        .onMessage(CoordinatorCommand.RehearseCard.class, this::onRehearseCard)
        .onMessage(
            CoordinatorCommand.AskTokens.class, m -> !m.question().changes(), this::onAskTokens)
        .onMessage(CoordinatorCommand.ListRequests.class, this::onList)
        .onMessage(CoordinatorCommand.ListForAgent.class, this::onListForAgent)
        .onMessage(
            CoordinatorCommand.ListAll.class,
            m -> reply(m.replyTo(), new CoordinatorCommand.RequestList(index.all())))
        .onMessage(
            CoordinatorCommand.CountChanges.class, m -> reply(m.replyTo(), requests.changes()))
        .onMessage(
            CoordinatorCommand.GetActivity.class,
            m -> reply(m.replyTo(), activity.series(m.step())))
        .onSignal(PostStop.class, signal -> onStop());
  }

  private static <T> Behavior<Message> reply(ActorRef<T> client, T answer) {
    client.tell(answer);
    return Behaviors.same();
  }

  private Behavior<Message> onFromNetwork(CoordinatorCommand.FromNetwork message) {
    InboundBudget.Admission admission = intake.offer(message.envelope());
    if (admission == InboundBudget.Admission.ADMITTED) {
      channel.tell(new SecureChannel.Open(message.envelope()));
    } else if (admission == InboundBudget.Admission.FIRST_DROP) {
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
    monitor.tell(new HealthMonitor.Serve());
    TokenStore.Parts book =
        new TokenStore.Parts(
            parts.clock(),
            log,
            tokens::saw,
            getContext()
                .messageAdapter(
                    TokenStore.LogFailed.class, m -> new InternalMessage.LogLost(m.cause())));
    tokens.open(getContext().spawn(TokenStore.create(book), "tokens"));
    var notices =
        getContext()
            .messageAdapter(DelegationStore.Notice.class, InternalMessage.FromDelegations::new);
    var storeParts =
        new DelegationStore.Parts(ring, parts.clock(), log, parts.delegations(), notices);
    delegations = getContext().spawn(DelegationStore.create(storeParts), "delegations");
    delegationUses = getContext().spawn(new DelegationUses(storeParts), "delegation-uses");
    requests.recover(directory);
    reportRecovery();
  }

  private Behavior<Message> onGetDelegations(CoordinatorCommand.GetDelegations message) {
    LatestBook book = parts.delegations();
    message.replyTo().tell(book.isRead() ? new CoordinatorCommand.Delegated(book.get()) : UNREAD);
    return Behaviors.same();
  }

  private Behavior<Message> onChangeDelegation(CoordinatorCommand.ChangeDelegation message) {
    if (delegations == null) {
      message.replyTo().tell(UNREAD);
    } else {
      delegations.tell(new DelegationStore.Change(message));
    }
    return Behaviors.same();
  }

  private Behavior<Message> onDelegationNotice(DelegationStore.Notice notice) {
    if (notice.logFailure().isPresent()) {
      return halt(notice.logFailure().get(), List.of());
    }
    parts.vetoes().tell(new VetoForwarder.Revocations(parts.delegations().get()));
    return requests.wakeAll();
  }

  /**
   * Lets resharing and local changes begin once this coordinator serves and has read its journal.
   */
  private void reportRecovery() {
    if (!recovered && board.isServing() && index.isRecovered()) {
      recovered = true;
      parts.order().updateAndGet(RecordOrder::asRead);
      custody.tell(new CustodyActor.Take(new CustodyInput.Recovered()));
    }
  }

  private Behavior<Message> wakeAll() {
    custody.tell(new CustodyActor.Take(new CustodyInput.Tick()));
    return requests.wakeAll();
  }

  private Behavior<Message> onSupervision(InternalMessage.Supervision message) {
    Behavior<Message> next = requests.onSignal(message.signal());
    reportRecovery();
    return next;
  }

  private Behavior<Message> onFromRequest(InternalMessage.FromRequest message) {
    Behavior<Message> next = onRequestNotice(message.notice());
    reportRecovery();
    return next;
  }

  private Behavior<Message> onGetProgress(CoordinatorCommand.GetProgress message) {
    custody.tell(new CustodyActor.ShowProgress(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetCustody(CoordinatorCommand.GetCustody message) {
    custody.tell(new CustodyActor.Show(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onTakeRecord(CoordinatorCommand.TakeRecord message) {
    distributor.tell(new ConfigDistributor.Offer(message.record(), message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onFindIds(CoordinatorCommand.FindIds message) {
    search.start(message, index.directory());
    return Behaviors.same();
  }

  private Behavior<Message> onGetFormatVersions(CoordinatorCommand.GetFormatVersions message) {
    channel.tell(new SecureChannel.ShowVersions(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetBuilds(CoordinatorCommand.GetBuilds message) {
    channel.tell(new SecureChannel.ShowBuilds(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetLocks(CoordinatorCommand.GetLocks message) {
    message.replyTo().tell(LockReports.view(ring.snapshot(), board.latest()));
    return Behaviors.same();
  }

  private Behavior<Message> onReportHead(CoordinatorCommand.ReportHead message) {
    monitor.tell(
        new HealthMonitor.ServiceHead(message.service(), message.head(), message.replyTo()));
    auditWriter.tell(new AuditWriter.HeadReported(message.service(), message.head()));
    return Behaviors.same();
  }

  private Behavior<Message> onRehearse(CoordinatorCommand.Rehearse message) {
    message.replyTo().tell(rehearsals.ask(message.requester(), message.question()));
    return Behaviors.same();
  }

  private Behavior<Message> onRehearseCard(CoordinatorCommand.RehearseCard message) {
    message.replyTo().tell(rehearsals.ofCard(message.agent(), message.answer()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetTally(CoordinatorCommand.GetTally message) {
    message
        .replyTo()
        .tell(
            parts
                .counters()
                .view(
                    parts.slots().waiting(),
                    parts.copies().waiting(),
                    ring,
                    board,
                    parts.monotonicClock().instant()));
    return Behaviors.same();
  }

  private Behavior<Message> onAskTokens(CoordinatorCommand.AskTokens message) {
    tokens.answer(message);
    return Behaviors.same();
  }

  private Behavior<Message> onListForAgent(CoordinatorCommand.ListForAgent message) {
    List<RequestView> visible =
        mandates.withoutOpenUses(index.inbox(parts.sightOf(message.agent()), Replies.LISTED_MAX));
    message.replyTo().tell(new CoordinatorCommand.RequestList(visible));
    return Behaviors.same();
  }

  private Behavior<Message> onList(CoordinatorCommand.ListRequests message) {
    message
        .replyTo()
        .tell(
            new CoordinatorCommand.RequestList(
                index.views(message.requester(), Replies.LISTED_MAX)));
    return Behaviors.same();
  }

  private Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(status(message.requester()));
    return Behaviors.same();
  }

  /** Returns the ring's status together with one requester's requests. */
  private StatusView status(String requester) {
    return statusViews.of(
        board.latest(), index.open(), index.views(requester, StatusViews.REQUESTS_MAX));
  }

  /** Stops all children except the two that keep track of the ring's health. */
  private void stopActing() {
    Set<String> kept = Set.of(channel.path().name(), monitor.path().name());
    for (ActorRef<Void> child : getContext().getChildren()) {
      if (!kept.contains(child.path().name())) {
        getContext().stop(child);
      }
    }
  }

  private Behavior<Message> onChannelNotice(SecureChannel.Notice notice) {
    if (notice instanceof SecureChannel.Arrived m) {
      if (!rehearsals.take(m.from(), m.message())
          && !crls.take(m.from(), m.message())
          && !validators.take(m.from(), m.message())) {
        arrivals.pass(m.from(), m.message());
      }
    } else if (notice instanceof SecureChannel.Unreadable m) {
      auditWriter.tell(new AuditWriter.Unreadable(m.check(), m.detail()));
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
    } else if (notice instanceof RequestNotice.MandateChanged m) {
      return mandates.onMandateChanged(m);
    } else if (notice instanceof RequestNotice.UseAdmitted m) {
      return mandates.onUseAdmitted(m);
    } else if (notice instanceof RequestNotice.UseChanged m) {
      return mandates.onUseChanged(m);
    } else if (notice instanceof RequestNotice.RecordRequested m) {
      custody.tell(new CustodyActor.Take(new CustodyInput.RecordRequested(m.state(), m.view())));
      return Behaviors.same();
    } else if (notice instanceof RequestNotice.DelegationUsed m) {
      if (delegationUses != null) {
        delegationUses.tell(m.use());
      }
      return Behaviors.same();
    } else if (notice instanceof RequestNotice.ConfigSigned m) {
      distributor.tell(
          new ConfigDistributor.Offer(m.record(), getContext().getSystem().ignoreRef()));
      return Behaviors.same();
    } else if (notice instanceof RequestNotice.LogFailed m) {
      return halt(m.cause(), m.clients());
    }
    throw new IllegalStateException("no handler for " + notice.getClass());
  }

  private Behavior<Message> onDistributorNotice(ConfigDistributor.Notice notice) {
    if (notice instanceof ConfigDistributor.Applied) {
      return wakeAll();
    } else if (notice instanceof ConfigDistributor.LogFailed m) {
      return halt(m.cause(), List.of());
    }
    throw new IllegalStateException("no handler for " + notice.getClass());
  }

  private Behavior<Message> onCustodyNotice(CustodyActor.Notice notice) {
    if (notice instanceof CustodyActor.Submit m) {
      return requests.onSubmit(
          new CoordinatorCommand.Submit(
              m.request(), m.content(), getContext().getSystem().ignoreRef()));
    } else if (notice instanceof CustodyActor.LogFailed m) {
      return halt(m.cause(), List.of());
    }
    throw new IllegalStateException("no handler for " + notice.getClass());
  }

  private Behavior<Message> onRefused(CoordinatorCommand.Refused message) {
    auditWriter.tell(
        new AuditWriter.Refused(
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
