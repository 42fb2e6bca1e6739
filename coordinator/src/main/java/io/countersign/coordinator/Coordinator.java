package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.custody.CustodyInput;
import io.countersign.coordinator.internal.delegation.DelegationStore;
import io.countersign.coordinator.internal.delegation.DelegationUses;
import io.countersign.coordinator.internal.entity.MandateRouter;
import io.countersign.coordinator.internal.entity.RequestActors;
import io.countersign.coordinator.internal.entity.RequestNotice;
import io.countersign.coordinator.internal.node.AuditWriter;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.node.HealthMonitor;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.coordinator.internal.node.VetoForwarder;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.coordinator.internal.pause.PauseStore;
import io.countersign.coordinator.internal.request.RecordOrder;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.coordinator.internal.token.TokenStore;
import io.countersign.protocol.internal.node.InboundBudget;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The guardian (top-level) actor of a coordinator. It runs one actor per request ({@link
 * RequestActors}) and resumes the unfinished ones when it starts to serve (I6). It routes messages
 * between its other children, which {@link Wiring} starts: {@link SecureChannel} for network
 * traffic, {@link HealthMonitor}, {@link ConfigDistributor}, {@link CustodyActor} and {@link
 * AuditWriter}. {@link TokenStore} and {@link DelegationStore} start once it serves.
 *
 * <p>If the audit log cannot be written, pending actions are dropped and the coordinator halts: see
 * {@link HaltedCoordinator} (I7).
 */
public final class Coordinator extends AbstractBehavior<Coordinator.Message> {
  /** Marker for all messages that the guardian receives. */
  sealed interface Message permits CoordinatorCommand, InternalMessage {}

  private final TimerScheduler<Message> timers;
  private final boolean standbys;
  private final Wiring node;
  private final RequestActors<Message> requests;
  private final MandateRouter<Message> mandates;
  private final Queries reads;
  private @Nullable ActorRef<DelegationStore.Message> delegations;
  private @Nullable ActorRef<DelegationUses.Used> delegationUses;
  private boolean recovered;

  private Coordinator(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      ApprovalListener listener) {
    super(context);
    context.setLoggerName(Coordinator.class); // Akka would name it after its first user, Wiring.
    this.timers = timers;
    this.standbys = setup.standbys();
    this.node = new Wiring(context, timers, setup, listener);
    this.requests = node.requests;
    this.mandates = node.mandates;
    this.reads = new Queries(node);
    setup
        .log()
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

  /** Creates a coordinator that also reports the requests that wait for people. */
  public static Behavior<CoordinatorCommand> create(
      CoordinatorSetup setup, ApprovalListener listener) {
    return Behaviors.<Message>setup(context ->
            Behaviors.withTimers(timers -> new Coordinator(context, timers, setup, listener)))
        .narrow();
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
        .onMessage(InternalMessage.FromPauses.class, m -> onPauseNotice(m.notice()))
        .onMessage(CoordinatorCommand.GetStatus.class, reads::onStatus)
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
        .onAnyMessage(m -> {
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
        .onMessage(CoordinatorCommand.GetFormatVersions.class, reads::onGetFormatVersions)
        .onMessage(CoordinatorCommand.GetBuilds.class, reads::onGetBuilds)
        .onMessage(CoordinatorCommand.GetTally.class, reads::onGetTally)
        .onMessage(CoordinatorCommand.GetLocks.class, reads::onGetLocks)
        .onMessage(CoordinatorCommand.GetDelegations.class, reads::onGetDelegations)
        .onMessage(CoordinatorCommand.Rehearse.class, reads::onRehearse)
        .onMessage(CoordinatorCommand.RehearseCard.class, reads::onRehearseCard)
        .onMessage(
            CoordinatorCommand.AskTokens.class, m -> !m.question().changes(), this::onAskTokens)
        .onMessage(CoordinatorCommand.ListRequests.class, reads::onList)
        .onMessage(CoordinatorCommand.ListForAgent.class, reads::onListForAgent)
        .onMessage(CoordinatorCommand.ListAll.class, reads::onListAll)
        .onMessage(CoordinatorCommand.CountChanges.class, reads::onCountChanges)
        .onMessage(CoordinatorCommand.GetActivity.class, reads::onGetActivity)
        .onSignal(PostStop.class, signal -> onStop());
  }

  private Behavior<Message> onFromNetwork(CoordinatorCommand.FromNetwork message) {
    InboundBudget.Admission admission = node.intake.offer(message.envelope());
    if (admission == InboundBudget.Admission.ADMITTED) {
      node.channel.tell(new SecureChannel.Open(message.envelope()));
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
    node.board.serve();
    node.monitor.tell(new HealthMonitor.Serve());
    TokenStore.Parts book =
        new TokenStore.Parts(
            node.parts.clock(),
            node.log,
            node.tokens::saw,
            getContext()
                .messageAdapter(
                    TokenStore.LogFailed.class, m -> new InternalMessage.LogLost(m.cause())));
    node.tokens.open(getContext().spawn(TokenStore.create(book), "tokens"));
    var notices =
        getContext()
            .messageAdapter(DelegationStore.Notice.class, InternalMessage.FromDelegations::new);
    var storeParts =
        new DelegationStore.Parts(
            node.ring, node.parts.clock(), node.log, node.parts.delegations(), notices);
    delegations = getContext().spawn(DelegationStore.create(storeParts), "delegations");
    delegationUses = getContext().spawn(DelegationUses.create(storeParts), "delegation-uses");
    CaService.get(getContext().getSystem())
        .vetoes()
        .ifPresent(store -> node.parts.vetoes().tell(new VetoForwarder.Serve(store)));
    var fromPauses =
        getContext().messageAdapter(PauseStore.Notice.class, InternalMessage.FromPauses::new);
    PauseBoard pauseBoard = PauseBoard.get(getContext().getSystem());
    var pauses =
        getContext()
            .spawn(
                PauseStore.create(node.parts.pauses(), node.log, fromPauses, pauseBoard::announce),
                "pauses");
    pauseBoard.follow(node.parts.pauses(), pauses);
    requests.recover(directory);
    reportRecovery();
  }

  private Behavior<Message> onChangeDelegation(CoordinatorCommand.ChangeDelegation message) {
    if (delegations == null) {
      message.replyTo().tell(Queries.UNREAD);
    } else {
      delegations.tell(new DelegationStore.Change(message));
    }
    return Behaviors.same();
  }

  private Behavior<Message> onPauseNotice(PauseStore.Notice notice) {
    return notice.logFailure().map(cause -> halt(cause, List.of())).orElseGet(requests::wakeAll);
  }

  private Behavior<Message> onDelegationNotice(DelegationStore.Notice notice) {
    if (notice.logFailure().isPresent()) {
      return halt(notice.logFailure().get(), List.of());
    }
    node.parts.vetoes().tell(new VetoForwarder.Revocations(node.parts.delegations().get()));
    return requests.wakeAll();
  }

  /**
   * Lets CA requests, resharing and local changes begin once this coordinator serves and has read
   * its journal.
   */
  private void reportRecovery() {
    if (node.board.isServing() && !node.index.isReading()) {
      node.parts.openRequestsRead().complete(true);
    }
    if (!recovered && node.board.isServing() && node.index.isRecovered()) {
      recovered = true;
      node.parts.pauses().open().setComplete();
      node.parts.order().updateAndGet(RecordOrder::asRead);
      node.custody.tell(new CustodyActor.Take(new CustodyInput.Recovered()));
    }
  }

  private Behavior<Message> wakeAll() {
    node.custody.tell(new CustodyActor.Take(new CustodyInput.Tick()));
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
    node.custody.tell(new CustodyActor.ShowProgress(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onGetCustody(CoordinatorCommand.GetCustody message) {
    node.custody.tell(new CustodyActor.Show(message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onTakeRecord(CoordinatorCommand.TakeRecord message) {
    node.distributor.tell(new ConfigDistributor.Offer(message.record(), message.replyTo()));
    return Behaviors.same();
  }

  private Behavior<Message> onFindIds(CoordinatorCommand.FindIds message) {
    node.search.start(message, node.index.directory());
    return Behaviors.same();
  }

  private Behavior<Message> onReportHead(CoordinatorCommand.ReportHead message) {
    node.monitor.tell(
        new HealthMonitor.ServiceHead(message.service(), message.head(), message.replyTo()));
    node.auditWriter.tell(new AuditWriter.HeadReported(message.service(), message.head()));
    return Behaviors.same();
  }

  private Behavior<Message> onAskTokens(CoordinatorCommand.AskTokens message) {
    node.tokens.answer(message);
    return Behaviors.same();
  }

  /** Stops all children except the two that keep track of the ring's health. */
  private void stopActing() {
    Set<String> kept = Set.of(node.channel.path().name(), node.monitor.path().name());
    for (ActorRef<Void> child : getContext().getChildren()) {
      if (!kept.contains(child.path().name())) {
        getContext().stop(child);
      }
    }
  }

  private Behavior<Message> onChannelNotice(SecureChannel.Notice notice) {
    if (notice instanceof SecureChannel.Arrived m) {
      if (!node.rehearsals.take(m.from(), m.message())
          && !node.parts.pauses().take(m.from(), m.message())
          && !node.crls.take(m.from(), m.message())
          && !node.excerpts.take(m.from(), m.message())
          && !node.validators.take(m.from(), m.message())) {
        node.arrivals.pass(m.from(), m.message());
      }
    } else if (notice instanceof SecureChannel.Unreadable m) {
      node.auditWriter.tell(new AuditWriter.Unreadable(m.check(), m.detail()));
    } else {
      throw new IllegalStateException("no handler for " + notice.getClass());
    }
    return Behaviors.same();
  }

  private Behavior<Message> onRequestNotice(RequestNotice notice) {
    return switch (notice) {
      case RequestNotice.Updated m -> requests.onUpdated(m);
      case RequestNotice.NotInJournal m -> requests.onNotInJournal(m);
      case RequestNotice.NotStored m -> requests.onNotStored(m);
      case RequestNotice.MandateChanged m -> mandates.onMandateChanged(m);
      case RequestNotice.UseAdmitted m -> mandates.onUseAdmitted(m);
      case RequestNotice.UseChanged m -> mandates.onUseChanged(m);
      case RequestNotice.RecordRequested m -> {
        node.custody.tell(
            new CustodyActor.Take(new CustodyInput.RecordRequested(m.state(), m.view())));
        yield Behaviors.same();
      }
      case RequestNotice.DelegationUsed m -> {
        if (delegationUses != null) {
          delegationUses.tell(m.use());
        }
        yield Behaviors.same();
      }
      case RequestNotice.ConfigSigned m -> {
        node.distributor.tell(
            new ConfigDistributor.Offer(m.record(), getContext().getSystem().ignoreRef()));
        yield Behaviors.same();
      }
      case RequestNotice.LogFailed m -> halt(m.cause(), m.clients());
      default -> throw new IllegalStateException("no handler for " + notice.getClass());
    };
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
    node.auditWriter.tell(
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
        new HaltedCoordinator.Remains(
            queries(), reads::status, this::stopActing, node.parts.clock());
    return new HaltedCoordinator(remains, getContext(), timers, node.log, cause);
  }

  private Behavior<Message> onStop() throws IOException {
    node.log.close();
    return Behaviors.same();
  }
}
