package io.countersign.coordinator.internal.pause;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.support.Backlog;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's event-sourced actor that stores pauses (signed orders to stop signing) and
 * consents to resume. Each change is in the audit log before it is journaled (invariant I7). The
 * API calls this actor directly, so a pause never queues behind signing requests.
 */
public final class PauseStore
    extends EventSourcedBehavior<PauseStore.Message, PauseEvent, PauseBook> {
  private static final int WAITING_PER_CALLER = 64;

  public sealed interface Message {}

  /**
   * Asks for a change.
   *
   * @param stored completes with false if the caller should try again, and fails with the
   *     decision's exception
   */
  record Change(
      String caller,
      Function<PauseDecisions, List<PauseEvent>> decision,
      CompletableFuture<Boolean> stored)
      implements Message {}

  private record Logged(Change change, List<PauseEvent> events, @Nullable Throwable failure)
      implements Message, Backlog.Awaited {}

  /**
   * Tells the parent that the book has changed.
   *
   * @param logFailure present if it has not, because the audit log could not be written
   */
  public record Notice(Optional<Throwable> logFailure) {}

  private final PauseRelay relay;
  private final GroupCommitter log;
  private final ActorRef<Notice> parent;
  private final ActorContext<Message> context;
  private final Consumer<PauseView> listener;
  private boolean logging;
  private final Backlog<Message> backlog =
      new Backlog<>(Message.class, PauseStore::quota, () -> logging);

  private PauseStore(
      PauseRelay relay,
      GroupCommitter log,
      ActorRef<Notice> parent,
      Consumer<PauseView> listener,
      ActorContext<Message> context) {
    super(
        PersistenceId.ofUniqueId("pauses"),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.relay = relay;
    this.log = log;
    this.parent = parent;
    this.listener = listener;
    this.context = context;
  }

  public static Behavior<Message> create(
      PauseRelay relay, GroupCommitter log, ActorRef<Notice> parent, Consumer<PauseView> listener) {
    return Behaviors.setup(context -> {
      var store = new PauseStore(relay, log, parent, listener, context);
      return store.backlog.around(store);
    });
  }

  private static Optional<Backlog.Quota> quota(Message message) {
    return message instanceof Change change
        ? Optional.of(
            new Backlog.Quota(
                change.caller(), WAITING_PER_CALLER, () -> change.stored().complete(false)))
        : Optional.empty();
  }

  @Override
  public PauseBook emptyState() {
    return PauseBook.EMPTY;
  }

  @Override
  public EventHandler<PauseBook, PauseEvent> eventHandler() {
    return PauseBook::apply;
  }

  @Override
  public SignalHandler<PauseBook> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.class,
            (book, signal) -> {
              backlog.recovered();
              publish(book);
            })
        .build();
  }

  @Override
  public CommandHandler<Message, PauseEvent, PauseBook> commandHandler() {
    return backlog.handler(
        newCommandHandlerBuilder()
            .forAnyState()
            .onCommand(Change.class, this::onChange)
            .onCommand(Logged.class, this::onLogged)
            .build());
  }

  private Effect<PauseEvent, PauseBook> onChange(Change change) {
    try {
      List<PauseEvent> events = change.decision().apply(new PauseDecisions(relay));
      if (events.isEmpty()) {
        change.stored().complete(true);
      } else {
        logging = true;
        context.pipeToSelf(
            log.submit(events.stream().map(PauseStore::entry).toList()),
            (records, failure) -> new Logged(change, events, failure));
      }
    } catch (EvidenceException e) {
      change.stored().completeExceptionally(e);
    }
    return Effect().none();
  }

  private Effect<PauseEvent, PauseBook> onLogged(Logged logged) {
    logging = false;
    if (logged.failure() != null) {
      logged.change().stored().complete(false);
      parent.tell(new Notice(Optional.of(logged.failure())));
      return Effect().none();
    }
    return Effect()
        .persist(logged.events())
        .thenRun((PauseBook after) -> {
          publish(after);
          logged.events().forEach(this::announce);
          logged.change().stored().complete(true);
        });
  }

  private void publish(PauseBook book) {
    ActorRef<Message> self = context.getSelf();
    relay.publish(
        book,
        pause ->
            self.tell(new Change("", decide -> decide.adopt(pause), new CompletableFuture<>())));
    if (Feature.PAUSES.in(relay.ring().formatVersion())) {
      parent.tell(new Notice(Optional.empty()));
    }
  }

  private void announce(PauseEvent event) {
    if (event instanceof PauseEvent.Paused paused) {
      listener.accept(new PauseViews(relay).of(paused.pause()));
    } else if (event instanceof PauseEvent.Resumed resumed) {
      listener.accept(new PauseViews(relay).of(resumed.pause()));
    }
  }

  private static LogEntry entry(PauseEvent event) {
    if (event instanceof PauseEvent.Paused paused) {
      SignedPause pause = SignedPause.read(paused.pause());
      return LogEntry.of(
          "paused",
          Map.of(
              "id",
              pause.id(),
              "agent",
              pause.pause().person(),
              "target",
              pause.pause().target(),
              "reason",
              pause.pause().reason(),
              "pause",
              pause.text()));
    }
    if (event instanceof PauseEvent.Consented consented) {
      return LogEntry.of(
          "resume-signed",
          Map.of("agent", Resume.read(consented.resume()).person(), "resume", consented.resume()));
    }
    if (event instanceof PauseEvent.Resumed resumed) {
      SignedPause pause = SignedPause.read(resumed.pause());
      return LogEntry.of(
          "resumed",
          Map.of(
              "id",
              pause.id(),
              "target",
              pause.pause().target(),
              "ended",
              resumed.requests().size()));
    }
    throw new IllegalStateException("no handler for " + event.getClass());
  }
}
