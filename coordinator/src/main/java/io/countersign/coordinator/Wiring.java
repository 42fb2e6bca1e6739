package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.Coordinator.Message;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.CrlExchange;
import io.countersign.coordinator.internal.ca.ValidationRelay;
import io.countersign.coordinator.internal.combine.CombineRunner;
import io.countersign.coordinator.internal.delegation.LatestBook;
import io.countersign.coordinator.internal.entity.AttemptWindow;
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
import io.countersign.coordinator.internal.excerpt.ExcerptRelay;
import io.countersign.coordinator.internal.health.ClockWatch;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.coordinator.internal.node.AuditWriter;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.HealthMonitor;
import io.countersign.coordinator.internal.node.RehearsalRelay;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.notice.QueuedListener;
import io.countersign.coordinator.internal.notice.RefreshReminder;
import io.countersign.coordinator.internal.notice.SitePauseWatch;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.coordinator.internal.pause.PauseRelay;
import io.countersign.coordinator.internal.request.ConsentBook;
import io.countersign.coordinator.internal.request.RecordOrder;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.status.Activity;
import io.countersign.coordinator.internal.status.Counters;
import io.countersign.coordinator.internal.status.SignWatch;
import io.countersign.coordinator.internal.status.StatusViews;
import io.countersign.coordinator.internal.support.JumpGuardedClock;
import io.countersign.coordinator.internal.support.MonotonicClock;
import io.countersign.coordinator.internal.survival.CardUses;
import io.countersign.coordinator.internal.token.TokenCache;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NoticeLog;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Starts the children of a {@link Coordinator}, connects them, and holds them and the state that
 * they share. Only the coordinator's own actor may use it.
 */
final class Wiring {
  private static final String COMBINING = "countersign.coordinator.combining-dispatcher";
  private static final long INBOUND_BYTES_MAX = 16L * 1024 * 1024;
  private static final int INBOUND_ENVELOPES_MAX = 8192;

  final HealthBoard board = new HealthBoard();
  final Ring ring;
  final RequestIndex index;
  final StatusViews statusViews;
  final InboundBudget intake = new InboundBudget(INBOUND_BYTES_MAX, INBOUND_ENVELOPES_MAX);
  final ActorRef<SecureChannel.Message> channel;
  final ActorRef<HealthMonitor.Message> monitor;
  final GroupCommitter log;
  final ActorRef<AuditWriter.Message> auditWriter;
  final ActorRef<ConfigDistributor.Message> distributor;
  final ActorRef<CustodyActor.Message> custody;
  final InboundRouter arrivals;
  final RehearsalRelay rehearsals;
  final CrlExchange crls;
  final ExcerptRelay excerpts;
  final ValidationRelay validators;
  final RequestServices parts;
  final TokenCache tokens;
  final RequestActors<Message> requests;
  final MandateRouter<Message> mandates;
  final IdSearch search;
  final Activity activity;

  Wiring(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      ApprovalListener listener) {
    this.ring = setup.ring();
    QueuedListener notices = new QueuedListener(listener);
    this.activity = new Activity(setup.clock());
    this.tokens = new TokenCache(setup.clock());
    this.index =
        new RequestIndex(
            setup.limits(), () -> setup.ring().submitters().size() > 1, setup.standbys());
    InstantSource monotonicClock =
        new MonotonicClock(setup.clock().instant(), () -> NodeClock.nanosOf(setup.clock()));
    this.statusViews = new StatusViews(setup, monotonicClock);
    SignWatch.get(context.getSystem()).follow(statusViews, board);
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
    ClockWatch clocks =
        new ClockWatch(setup.name(), setup.ring(), setup.agreement(), setup.clock());
    this.channel =
        context.spawn(SecureChannel.create(setup, intake, clocks, fromChannel), "switchboard");
    this.monitor =
        context.spawn(
            Behaviors.supervise(
                    HealthMonitor.create(
                        setup, ownLog, monotonicClock, board, clocks, channel, fromMonitor))
                .onFailure(SupervisorStrategy.restart()),
            "liveness");
    // A request has at most one write pending, so even a slow disk cannot fill this queue.
    CoordinatorLimits limits = setup.limits();
    int most =
        limits.openRequests()
            + OpenRequests.ADMIN_PLACES_IN_ALL
            + limits.recoveries()
            + NoticeLog.MAX_PENDING
            + 3;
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
    ConsentBook consents = new ConsentBook();
    var custodyParts =
        new CustodyActor.Parts(
            consents,
            monotonicClock,
            board,
            log,
            channel,
            distributor,
            auditWriter,
            context.messageAdapter(CustodyActor.Notice.class, InternalMessage.FromCustody::new));
    this.crls = CaService.get(context.getSystem()).connect(ring, channel, monotonicClock);
    this.excerpts = ExcerptRelay.get(context.getSystem());
    excerpts.connect(channel);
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
    AttemptWindow window = new AttemptWindow(limits.attemptsAtOnce());
    FairLimiter attempts = new FairLimiter(window);
    // Pauses have a queue of their own, which no requester can fill.
    ApprovalListener ofPauses = new QueuedListener(listener);
    PauseBoard.get(context.getSystem()).listen(one -> ofPauses.pauseChanged(ring.snapshot(), one));
    this.parts =
        new RequestServices(
            new RequestCore(setup.ring(), limits),
            setup.clock(),
            monotonicClock,
            new JumpGuardedClock(setup.clock(), monotonicClock),
            board,
            combining,
            log,
            window,
            attempts,
            FairLimiter.ofSlices(),
            // Sign approved requests before asking for more approvals for the same requester.
            new FairLimiter(
                limits.copiesBytes(), claim -> !attempts.isBehind(claim, limits.attemptsAtOnce())),
            channel,
            new EvidenceWriter(setup),
            VerifiedSignature::stored,
            counters,
            notices,
            vetoes,
            new LatestBook(),
            new AtomicReference<>(RecordOrder.UNREAD),
            CardUses.get(context.getSystem()),
            consents,
            new PauseRelay(
                ring,
                setup.clock(),
                (device, message) -> channel.tell(new SecureChannel.Send(device, message))),
            new CompletableFuture<>(),
            fromRequests);
    this.requests =
        new RequestActors<>(
            context, timers, InternalMessage.Supervision::new, index, parts, setup.standbys());
    if (!listener.equals(ApprovalListener.NONE)) {
      context.spawn(RefreshReminder.create(ring, setup.clock(), notices), "refresh-reminder");
      context.spawn(
          SitePauseWatch.create(
              board::latest,
              (device, paused) -> ofPauses.devicePauseChanged(ring.snapshot(), device, paused)),
          "site-pauses");
    }
    this.mandates = new MandateRouter<>(requests, index);
    this.search =
        new IdSearch(
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(IdSearch.DISPATCHER)));
  }
}
