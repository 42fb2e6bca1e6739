package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.AuditEntries;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.request.Decisions;
import io.countersign.coordinator.internal.request.RecordOrder;
import io.countersign.coordinator.internal.request.RequestCore;
import io.countersign.coordinator.internal.request.RequestEffect;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.request.Slots;
import io.countersign.coordinator.internal.support.Backlog;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced actor around {@link RequestCore}: one per request, and the only writer of the
 * persistence id {@code request|id}. For each step it writes the audit entries (I7), then persists
 * the events (I6), then carries out the effects and answers waiting clients.
 *
 * <p>A signature takes the other order, because a second attempt may give another. It is persisted
 * first, and then {@linkplain #handOut handed out}, which recovery repeats until the request has
 * ended.
 */
final class RequestEntity extends EventSourcedBehavior<RequestCommand, RequestEvent, RequestState> {
  private static final Duration RESTART_MIN = Duration.ofMillis(200);
  private static final Duration RESTART_MAX = Duration.ofSeconds(10);
  private static final double RESTART_SPREAD = 0.2;
  private static final int RESTARTS_MAX = 8;

  /** Audit entries that are not synced yet, and what follows them. */
  private record Unrecorded(long number, Sequel sequel) {}

  private interface Sequel {
    Effect<RequestEvent, RequestState> after(List<LogRecord> records);
  }

  private final Octets id;
  private final RequestServices parts;
  private final ActorContext<RequestCommand> context;
  private final RequestSteps steps;
  private final RequestPublisher shown;
  private final RequestAnswers answers;
  private final EffectRunner effects;
  private final CaGate authority;
  private final List<ActorRef<CoordinatorCommand.Reply>> submitting = new ArrayList<>();
  private final List<Integer> signedEntries = new ArrayList<>();
  private @Nullable Unrecorded unrecorded;
  private long recordings;
  private boolean awaitsDelegations;
  private final Backlog<RequestCommand> backlog =
      new Backlog<>(
          RequestCommand.class,
          RequestCommand::quota,
          () -> awaitsDelegations || unrecorded != null);

  /** Acceptance time on the monotonic clock; set when this actor first persists an event. */
  private @Nullable Instant acceptedAt;

  private RequestEntity(
      Octets id,
      RequestServices parts,
      ActorContext<RequestCommand> context,
      TimerScheduler<RequestCommand> timers) {
    super(
        PersistenceId.ofUniqueId(RequestDirectory.PREFIX + id.hex()),
        SupervisorStrategy.restartWithBackoff(RESTART_MIN, RESTART_MAX, RESTART_SPREAD)
            .withMaxRestarts(RESTARTS_MAX));
    this.id = id;
    this.parts = parts;
    this.context = context;
    this.steps = new RequestSteps(parts, context.getSelf(), timers);
    this.effects = new EffectRunner(id, parts, context);
    this.authority = new CaGate(id, parts.openRequestsRead(), context);
    this.shown = new RequestPublisher(id, parts, context);
    this.answers = new RequestAnswers(id, parts, steps, shown);
  }

  static Behavior<RequestCommand> create(Octets id, RequestServices parts) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          var entity = new RequestEntity(id, parts, context, timers);
          return entity.backlog.around(
              Behaviors.withMdc(RequestCommand.class, Map.of("request", id.hex()), entity));
        }));
  }

  @Override
  public RequestState emptyState() {
    return RequestState.EMPTY;
  }

  @Override
  public EventHandler<RequestState, RequestEvent> eventHandler() {
    return (stored, event) -> stored.apply(event, parts.core().ring());
  }

  @Override
  public SignalHandler<RequestState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.class, (stored, signal) -> onRecovered(stored))
        .onSignal(PreRestart.class, (stored, signal) -> authority.forget())
        .onSignal(PostStop.class, (stored, signal) -> onStop())
        .build();
  }

  @Override
  public CommandHandler<RequestCommand, RequestEvent, RequestState> commandHandler() {
    var handlers = newCommandHandlerBuilder();
    handlers
        .forAnyState()
        .onCommand(RequestCommand.Recorded.class, this::onRecorded)
        .onCommand(RequestCommand.LogLost.class, this::onLogLost)
        .onCommand(RequestCommand.Submit.class, this::onSubmit)
        .onCommand(RequestCommand.Show.class, reading(answers::show))
        .onCommand(RequestCommand.ShowChains.class, reading(answers::showChains))
        .onCommand(RequestCommand.ShowTimeline.class, reading(answers::showTimeline))
        .onCommand(RequestCommand.Decide.class, this::onDecide)
        .onCommand(RequestCommand.Cancel.class, this::onCancel)
        .onCommand(RequestCommand.End.class, this::onEnd)
        .onCommand(RequestCommand.CaChecked.class, this::onCaChecked)
        .onCommand(RequestCommand.AdmitUse.class, this::onAdmitUse)
        .onCommand(RequestCommand.Announce.class, this::onAnnounce)
        .onCommand(RequestCommand.EntrySigned.class, this::onEntrySigned)
        .onCommand(RequestCommand.StoreEntries.class, this::onStoreEntries)
        .onCommand(RequestCommand.Input.class, (s, m) -> take(s, m.input()))
        .onCommand(
            RequestCommand.Arrived.class,
            (s, m) -> take(s, RequestInput.from(m.from(), m.message())))
        .onCommand(RequestCommand.Computed.class, this::onComputed)
        .onCommand(RequestCommand.Begin.class, (s, m) -> take(s, new RequestInput.Resumed()))
        .onCommand(RequestCommand.Wake.class, (s, m) -> take(s, new RequestInput.Tick()))
        .onCommand(RequestCommand.DelegationsRead.class, this::onDelegationsRead)
        .onCommand(RequestCommand.Retire.class, this::onRetire);
    return backlog.handler(handlers.build());
  }

  private <M> BiFunction<RequestState, M, Effect<RequestEvent, RequestState>> reading(
      BiConsumer<RequestState, M> answer) {
    return (stored, message) -> {
      answer.accept(stored, message);
      return Effect().none();
    };
  }

  private void onStop() {
    steps.leaveSlots();
    authority.forget();
  }

  private void onRecovered(RequestState stored) {
    backlog.recovered();
    authority.recovered(stored);
    steps.forget();
    unrecorded = null;
    shown.forget();
    awaitsDelegations = !parts.delegations().isRead() && stored.hasDelegatedApproval();
    if (awaitsDelegations) {
      context.pipeToSelf(
          parts.delegations().whenRead(), (read, failure) -> new RequestCommand.DelegationsRead());
    } else {
      resume(stored);
    }
  }

  private Effect<RequestEvent, RequestState> onDelegationsRead(
      RequestState stored, RequestCommand.DelegationsRead message) {
    if (awaitsDelegations) {
      awaitsDelegations = false;
      resume(stored);
    }
    return Effect().none();
  }

  private void resume(RequestState stored) {
    if (stored.isUndecided()) {
      context.getSelf().tell(new RequestCommand.Begin());
    } else {
      handOut(stored);
      shown.tell(stored, steps.progress(), steps.quorumView(stored));
      applyRecord(stored);
    }
    answerSubmitting(stored);
  }

  /**
   * Offers a signed configuration record again: a crash or a full disk may have kept it from being
   * applied.
   */
  private void applyRecord(RequestState stored) {
    stored
        .signature()
        .flatMap(stored::ringRecord)
        .ifPresent(record -> effects.run(List.of(new RequestEffect.ApplyRecord(record))));
  }

  /** Answers the clients whose submission was being persisted when the journal failed. */
  private void answerSubmitting(RequestState stored) {
    List<ActorRef<CoordinatorCommand.Reply>> clients = List.copyOf(submitting);
    submitting.clear();
    if (stored.isEmpty() && !clients.isEmpty()) {
      parts.parent().tell(new RequestNotice.NotStored(id, context.getSelf(), clients));
    } else {
      clients.forEach(client -> client.tell(answers.found(stored)));
    }
  }

  private Effect<RequestEvent, RequestState> onSubmit(
      RequestState stored, RequestCommand.Submit message) {
    if (!stored.isEmpty()) {
      message.replyTo().tell(answers.found(stored));
      return Effect().none();
    }
    submitting.add(message.replyTo());
    return take(
        stored,
        message.submitted(),
        after -> {
          submitting.remove(message.replyTo());
          message.replyTo().tell(shown.accepted());
        });
  }

  private Effect<RequestEvent, RequestState> onDecide(
      RequestState stored, RequestCommand.Decide message) {
    CoordinatorCommand.Decide asked = message.decision();
    RequestState current = answers.current(stored);
    Decisions.Outcome outcome =
        new Decisions(
                parts.core().ring().snapshot(),
                current,
                steps.quorumView(current),
                parts.clock().instant())
            .of(id, asked.agent(), asked.type(), asked.evidence());
    if (outcome.lateVeto().isPresent()) {
      shown.forwardLate(
          stored.resolved(), outcome.lateVeto().get(), answers.found(stored), asked.replyTo());
      return Effect().none();
    }
    if (outcome.events().isEmpty()) {
      asked.replyTo().tell(outcome.refused().orElseGet(() -> answers.found(stored)));
      return Effect().none();
    }
    RequestInput.Decided decided = new RequestInput.Decided(outcome.events());
    return take(
        stored,
        decided,
        after -> {
          outcome
              .delegationUses()
              .forEach(use -> parts.parent().tell(new RequestNotice.DelegationUsed(use)));
          asked.replyTo().tell(answers.found(after));
        });
  }

  private Effect<RequestEvent, RequestState> onCancel(
      RequestState stored, RequestCommand.Cancel message) {
    CoordinatorCommand.Cancel asked = message.asked();
    if (stored.isEmpty() || !stored.resolved().request().requester().equals(asked.requester())) {
      asked.replyTo().tell(new CoordinatorCommand.NotFound(id));
      return Effect().none();
    }
    if (RecordOrder.isBinding(stored, parts.core().ring())) {
      String why =
          "devices may have voted for this local change, and then sign no other record: let it"
              + " finish, and undo it with another change";
      asked
          .replyTo()
          .tell(new CoordinatorCommand.NotTaken(new EvidenceException("request:signing", why)));
      return Effect().none();
    }
    return take(
        stored, new RequestInput.Cancelled(), after -> asked.replyTo().tell(answers.found(after)));
  }

  private Effect<RequestEvent, RequestState> onEnd(
      RequestState stored, RequestCommand.End message) {
    CoordinatorCommand.EndMandate asked = message.asked();
    if (!stored.isMandate() || !stored.resolved().request().requester().equals(asked.requester())) {
      asked.replyTo().tell(new CoordinatorCommand.NotFound(id));
      return Effect().none();
    }
    if (stored.isEndedEarly(parts.clock().instant())) {
      shown.forwardLate(
          stored.resolved(), asked.statement(), answers.found(stored), asked.replyTo());
      return Effect().none();
    }
    RequestInput ended = new RequestInput.MandateEnded(asked.statement());
    return take(stored, ended, after -> asked.replyTo().tell(answers.found(after)));
  }

  private Effect<RequestEvent, RequestState> onCaChecked(
      RequestState stored, RequestCommand.CaChecked answer) {
    if (!authority.awaits(answer)) {
      return Effect().none();
    }
    if (answer.refusal().isEmpty()) {
      effects.run(authority.grant());
      return Effect().none();
    }
    String reason = String.valueOf(answer.refusal().get().getMessage());
    RequestEvent failed = new RequestEvent.Failed(reason, parts.clock().instant().getEpochSecond());
    return take(stored, new RequestInput.Decided(List.of(failed)));
  }

  private Effect<RequestEvent, RequestState> onAdmitUse(
      RequestState stored, RequestCommand.AdmitUse message) {
    CoordinatorCommand.SubmitUse asked = message.asked();
    SigningRequest use = asked.request().request();
    if (stored.isEmpty() || !stored.resolved().request().requester().equals(use.requester())) {
      asked.replyTo().tell(new CoordinatorCommand.NotFound(id));
      return Effect().none();
    }
    int slot;
    try {
      slot =
          Slots.admit(
              stored,
              steps.quorumView(stored),
              asked.request(),
              Optional.ofNullable(asked.content()),
              asked.slot(),
              parts.core().ring().snapshot(),
              parts.clock().instant());
    } catch (EvidenceException e) {
      asked.replyTo().tell(new CoordinatorCommand.NotTaken(e));
      return Effect().none();
    }
    return take(
        stored,
        Slots.admitted(stored, use, slot),
        after -> shown.admitted(asked, new RequestInput.Under(after, slot)));
  }

  private Effect<RequestEvent, RequestState> onComputed(
      RequestState stored, RequestCommand.Computed message) {
    shown.computed(message.outcome());
    return take(stored, new RequestInput.Computed(message.attempt(), message.outcome()));
  }

  private Effect<RequestEvent, RequestState> onAnnounce(
      RequestState stored, RequestCommand.Announce message) {
    shown.announce(stored);
    return Effect().none();
  }

  /**
   * Group commit: {@code StoreEntries} queues behind the notices that arrived during the last
   * write, so one write stores them all.
   */
  private Effect<RequestEvent, RequestState> onEntrySigned(RequestCommand.EntrySigned message) {
    signedEntries.addAll(message.slots());
    context.getSelf().tell(new RequestCommand.StoreEntries());
    return Effect().none();
  }

  private Effect<RequestEvent, RequestState> onStoreEntries(
      RequestState stored, RequestCommand.StoreEntries message) {
    RequestInput signed = new RequestInput.EntriesSigned(List.copyOf(signedEntries));
    boolean none = signedEntries.isEmpty();
    signedEntries.clear();
    return none ? Effect().none() : take(stored, signed);
  }

  private Effect<RequestEvent, RequestState> onRetire(
      RequestState stored, RequestCommand.Retire message) {
    answers.endWaits(stored);
    return Effect().stop();
  }

  private Effect<RequestEvent, RequestState> take(RequestState stored, RequestInput input) {
    return take(stored, input, after -> {});
  }

  /**
   * Runs one step: syncs its audit entries, then its events, and only then carries out its effects.
   * Other messages wait in the backlog while the audit write is pending.
   */
  private Effect<RequestEvent, RequestState> take(
      RequestState stored, RequestInput input, Consumer<RequestState> then) {
    RequestCore.Step step = steps.take(stored, input);
    if (step.events().isEmpty()) {
      effects.run(authority.pass(stored, step.effects()));
      answers.after(stored, step);
      then.accept(stored);
      return Effect().none();
    }
    List<LogEntry> entries = AuditEntries.of(step.events(), step.stored());
    if (entries.isEmpty()) {
      return store(step, then);
    }
    await(log(entries), _ -> store(step, then));
    return Effect().none();
  }

  /**
   * Logs a committed signature, if there is one, stores its certificate or CRL, and ends the
   * request. Other messages wait meanwhile, so nobody is told that a later refusal was taken.
   */
  private void handOut(RequestState stored) {
    if (stored.combined().isPresent()) {
      await(
          authority.thenRecord(log(List.of(AuditEntries.handout(stored))), stored),
          records -> {
            String line = records.getFirst().line();
            return take(stored, new RequestInput.HandedOut(line, parts.evidence().statement(line)));
          });
    }
  }

  private CompletionStage<List<LogRecord>> log(List<LogEntry> entries) {
    return parts.log().submit(entries, context.getExecutionContext());
  }

  private void await(CompletionStage<List<LogRecord>> logged, Sequel sequel) {
    long number = ++recordings;
    unrecorded = new Unrecorded(number, sequel);
    context.pipeToSelf(
        logged,
        (records, failure) ->
            failure == null
                ? new RequestCommand.Recorded(number, records)
                : new RequestCommand.LogLost(failure));
  }

  private Effect<RequestEvent, RequestState> onRecorded(RequestCommand.Recorded message) {
    Unrecorded waited = unrecorded;
    if (waited == null || waited.number() != message.number()) {
      return Effect().none(); // Left over from before a restart.
    }
    unrecorded = null;
    return waited.sequel().after(message.records());
  }

  /** Drops the step. The coordinator halts and stops this actor (I7). */
  private Effect<RequestEvent, RequestState> onLogLost(RequestCommand.LogLost lost) {
    parts.parent().tell(new RequestNotice.LogFailed(lost.cause(), List.copyOf(submitting)));
    return Effect().none();
  }

  private Effect<RequestEvent, RequestState> store(
      RequestCore.Step step, Consumer<RequestState> then) {
    return Effect()
        .persist(step.events())
        .thenRun((RequestState after) -> {
          count(step.events(), after);
          steps.stored(step);
          shown.keepProhibition(after);
          effects.run(authority.pass(after, step.effects()));
          if (after.combined().isPresent()) {
            handOut(after);
          } else {
            answers.after(after, step);
          }
          then.accept(after);
        });
  }

  private void count(List<RequestEvent> events, RequestState after) {
    Instant now = parts.monotonicClock().instant();
    if (acceptedAt == null) {
      long before = Math.max(0, parts.clock().instant().getEpochSecond() - after.accepted());
      acceptedAt = now.minusSeconds(before);
    }
    parts.counters().stored(events, after, Duration.between(acceptedAt, now));
  }
}
