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
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
  static final Duration BUSY_RETRY = Duration.ofSeconds(5);
  static final String UNRECORDED =
      "the coordinator's log cannot be written: the request is not accepted. Free space or repair"
          + " the disk; it goes on by itself, and sending the same request again is safe";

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
  private final RequestEntity.Parts parts;
  private final TokenDesk tokens;
  private final boolean standbys;
  private final RequestActors requests;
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
    ActorRef<Message> self = context.getSelf();
    this.switchboard = context.spawn(Switchboard.create(setup, intake, self), "switchboard");
    this.liveness =
        context.spawn(
            Behaviors.supervise(Liveness.create(setup, steady, board, switchboard, self))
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
    this.log = GroupCommitter.start(setup.log().log(), most);
    Tally tally = new Tally();
    this.scribe = context.spawn(Scribe.create(setup, log, tally, self), "scribe");
    this.registrar = context.spawn(Registrar.create(setup, log, switchboard, self), "registrar");
    this.arrivals = new Arrivals(ring, registry, liveness, scribe, registrar, context.getLog());
    Combining combining =
        new Combining(
            context.getSystem().dispatchers().lookup(DispatcherSelector.fromConfig(COMBINING)));
    Slots attempts = new Slots(limits.attemptsAtOnce());
    this.parts =
        new RequestEntity.Parts(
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
            tally,
            self);
    this.requests = new RequestActors(context, timers, registry, parts, standbys);
    this.search =
        new IdSearch(
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(IdSearch.DISPATCHER)));
    setup
        .log()
        .unwritable()
        .ifPresent(cause -> self.tell(new CoordinatorNews.LogLost(cause, List.of())));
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
    return newReceiveBuilder()
        .onMessage(CoordinatorCommand.FromNetwork.class, this::onFromNetwork)
        .onMessage(CoordinatorCommand.Serve.class, this::onServe)
        .onMessage(CoordinatorCommand.Remember.class, this::onRemember)
        .onMessage(CoordinatorCommand.Submit.class, requests::onSubmit)
        .onMessage(CoordinatorCommand.TakeRecord.class, this::onTakeRecord)
        .onMessage(CoordinatorCommand.Show.class, requests::onShow)
        .onMessage(CoordinatorCommand.ShowToAgent.class, requests::onShowToAgent)
        .onMessage(CoordinatorCommand.Decide.class, requests::onDecide)
        .onMessage(CoordinatorCommand.Cancel.class, requests::onCancel)
        .onMessage(CoordinatorCommand.FindIds.class, this::onFindIds)
        .onMessage(CoordinatorCommand.GetFormatVersions.class, this::onGetFormatVersions)
        .onMessage(CoordinatorCommand.GetTally.class, this::onGetTally)
        .onMessage(CoordinatorCommand.AskTokens.class, this::onAskTokens)
        .onMessage(CoordinatorCommand.ListRequests.class, this::onList)
        .onMessage(CoordinatorCommand.ListForAgent.class, this::onListForAgent)
        .onMessage(CoordinatorCommand.GetStatus.class, this::onStatus)
        .onMessage(CoordinatorCommand.Refused.class, this::onRefused)
        .onMessage(CoordinatorNews.Unreadable.class, this::onUnreadable)
        .onMessage(CoordinatorNews.LogLost.class, this::onLogLost)
        .onMessage(CoordinatorNews.Arrived.class, this::onArrived)
        .onMessage(CoordinatorNews.HealthChanged.class, requests::onHealthChanged)
        .onMessage(CoordinatorNews.WakeMore.class, requests::onWakeMore)
        .onMessage(CoordinatorNews.Seen.class, requests::onSeen)
        .onMessage(CoordinatorNews.Nothing.class, requests::onNothing)
        .onMessage(CoordinatorNews.NotStored.class, requests::onNotStored)
        .onMessage(CoordinatorNews.Stopped.class, requests::onStopped)
        .onMessage(CoordinatorNews.Respawn.class, requests::onRespawn)
        .onSignal(PostStop.class, signal -> onStop())
        .build();
  }

  Behavior<Message> onFromNetwork(CoordinatorCommand.FromNetwork message) {
    Intake.Taken taken = intake.take(message.envelope());
    if (taken == Intake.Taken.YES) {
      switchboard.tell(new Switchboard.Open(message.envelope()));
    } else if (taken == Intake.Taken.FULL) {
      getContext()
          .getLog()
          .warn("envelopes arrive faster than they can be opened; some are dropped");
    }
    return this;
  }

  private Behavior<Message> onServe(CoordinatorCommand.Serve message) {
    serve(message.directory());
    return this;
  }

  private Behavior<Message> onRemember(CoordinatorCommand.Remember message) {
    requests.recover(message.directory());
    return this;
  }

  private void serve(RequestDirectory directory) {
    board.serve();
    liveness.tell(new Liveness.Serve());
    TokenBook.Parts book =
        new TokenBook.Parts(parts.clock(), log, tokens::saw, getContext().getSelf());
    tokens.open(getContext().spawn(TokenBook.create(book), "tokens"));
    requests.recover(directory);
  }

  private Behavior<Message> onTakeRecord(CoordinatorCommand.TakeRecord message) {
    registrar.tell(new Registrar.Bring(message.record(), message.replyTo()));
    return this;
  }

  private Behavior<Message> onFindIds(CoordinatorCommand.FindIds message) {
    search.start(message, registry.directory());
    return this;
  }

  Behavior<Message> onGetFormatVersions(CoordinatorCommand.GetFormatVersions message) {
    switchboard.tell(new Switchboard.ShowVersions(message.replyTo()));
    return this;
  }

  Behavior<Message> onGetTally(CoordinatorCommand.GetTally message) {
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
    return this;
  }

  Behavior<Message> onAskTokens(CoordinatorCommand.AskTokens message) {
    tokens.answer(message);
    return this;
  }

  Behavior<Message> onListForAgent(CoordinatorCommand.ListForAgent message) {
    List<RequestView> his = registry.inbox(message.agent(), ring, Registry.LISTED_MAX);
    message.replyTo().tell(new CoordinatorCommand.RequestList(his));
    return this;
  }

  Behavior<Message> onList(CoordinatorCommand.ListRequests message) {
    message
        .replyTo()
        .tell(
            new CoordinatorCommand.RequestList(
                registry.views(message.requester(), Registry.LISTED_MAX)));
    return this;
  }

  private Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(status(message.requester()));
    return this;
  }

  /** The time of this machine. */
  Instant now() {
    return parts.clock().instant();
  }

  /** How the ring is, with the requests of one requester. */
  StatusView status(String requester) {
    return statusViews.of(
        board.latest(), registry.open(), registry.views(requester, StatusViews.REQUESTS_MAX));
  }

  /** Ends what acts; it knows the ring's health still. */
  void stopActing() {
    Set<String> kept = Set.of(switchboard.path().name(), liveness.path().name());
    for (ActorRef<Void> child : getContext().getChildren()) {
      if (!kept.contains(child.path().name())) {
        getContext().stop(child);
      }
    }
  }

  Behavior<Message> onArrived(CoordinatorNews.Arrived message) {
    arrivals.pass(message.from(), message.message());
    return this;
  }

  private Behavior<Message> onRefused(CoordinatorCommand.Refused message) {
    scribe.tell(
        new Scribe.Refused(
            message.check(), message.requester(), message.request(), message.detail()));
    return this;
  }

  private Behavior<Message> onUnreadable(CoordinatorNews.Unreadable message) {
    scribe.tell(new Scribe.Unreadable(message.check(), message.detail()));
    return this;
  }

  private Behavior<Message> onLogLost(CoordinatorNews.LogLost lost) {
    var answer = new CoordinatorCommand.Unwritable(UNRECORDED, BUSY_RETRY);
    lost.clients().forEach(client -> client.tell(answer));
    if (standbys) {
      throw new CoordinatorHalted(lost.cause());
    }
    return new HaltedCoordinator(this, getContext(), timers, log, lost.cause());
  }

  Behavior<Message> onStop() throws IOException {
    log.close();
    return this;
  }
}
