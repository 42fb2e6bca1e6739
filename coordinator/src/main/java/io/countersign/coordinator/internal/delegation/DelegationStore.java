package io.countersign.coordinator.internal.delegation;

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
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.internal.support.Backlog;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The event-sourced actor that stores delegations in the same journal as the requests, so that
 * every coordinator knows them. Each change is written to the audit log first (I7), one at a time.
 */
public final class DelegationStore
    extends EventSourcedBehavior<DelegationStore.Message, DelegationEvent, DelegationBook> {
  public sealed interface Message {}

  /** Registers or revokes a certificate. */
  public record Change(CoordinatorCommand.ChangeDelegation asked) implements Message {}

  private record Logged(Change change, DelegationEvent event, @Nullable Throwable failure)
      implements Message, Backlog.Awaited {}

  /**
   * Tells the parent that the book has changed.
   *
   * @param logFailure present if it has not, because the audit log could not be written
   */
  public record Notice(Optional<Throwable> logFailure) {}

  /** The store's dependencies. */
  public record Parts(
      Ring ring, Clock clock, GroupCommitter log, LatestBook latest, ActorRef<Notice> parent) {}

  private final Parts parts;
  private final ActorContext<Message> context;
  private boolean logging;
  private final Backlog<Message> backlog =
      new Backlog<>(Message.class, DelegationStore::quota, () -> logging);

  private DelegationStore(Parts parts, ActorContext<Message> context) {
    super(
        PersistenceId.ofUniqueId("delegations"),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.parts = parts;
    this.context = context;
  }

  public static Behavior<Message> create(Parts parts) {
    return Behaviors.setup(context -> {
      var store = new DelegationStore(parts, context);
      return store.backlog.around(store);
    });
  }

  private static Optional<Backlog.Quota> quota(Message message) {
    return message instanceof Change change
        ? Backlog.Quota.ofCaller(change.asked().agent(), change.asked().replyTo())
        : Optional.empty();
  }

  @Override
  public DelegationBook emptyState() {
    return DelegationBook.EMPTY;
  }

  @Override
  public EventHandler<DelegationBook, DelegationEvent> eventHandler() {
    return DelegationBook::apply;
  }

  @Override
  public SignalHandler<DelegationBook> signalHandler() {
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
  public CommandHandler<Message, DelegationEvent, DelegationBook> commandHandler() {
    return backlog.handler(
        newCommandHandlerBuilder()
            .forAnyState()
            .onCommand(Change.class, this::onChange)
            .onCommand(Logged.class, this::onLogged)
            .build());
  }

  private Effect<DelegationEvent, DelegationBook> onChange(DelegationBook book, Change change) {
    CoordinatorCommand.ChangeDelegation asked = change.asked();
    Ring ring = parts.ring().snapshot();
    Instant now = parts.clock().instant();
    Optional<DelegationEvent> event;
    try {
      event =
          asked.revokes()
              ? book.revoke(asked.agent(), asked.evidence(), ring, now)
              : book.register(asked.agent(), asked.evidence(), ring, now);
    } catch (EvidenceException e) {
      asked.replyTo().tell(new CoordinatorCommand.NotTaken(e));
      return Effect().none();
    }
    if (event.isEmpty()) {
      asked.replyTo().tell(new CoordinatorCommand.Delegated(book));
      return Effect().none();
    }
    logging = true;
    context.pipeToSelf(
        parts.log().submit(List.of(entry(event.get()))),
        (records, failure) -> new Logged(change, event.get(), failure));
    return Effect().none();
  }

  private Effect<DelegationEvent, DelegationBook> onLogged(Logged logged) {
    logging = false;
    ActorRef<CoordinatorCommand.Reply> client = logged.change().asked().replyTo();
    if (logged.failure() != null) {
      client.tell(Replies.LOG_UNWRITABLE);
      parts.parent().tell(new Notice(Optional.of(logged.failure())));
      return Effect().none();
    }
    return Effect()
        .persist(logged.event())
        .thenRun((DelegationBook after) -> {
          publish(after);
          client.tell(new CoordinatorCommand.Delegated(after));
        });
  }

  private void publish(DelegationBook book) {
    parts.latest().set(book);
    if (!book.entries().isEmpty()) {
      parts.parent().tell(new Notice(Optional.empty()));
    }
  }

  private static LogEntry entry(DelegationEvent event) {
    if (event instanceof DelegationEvent.Registered registered) {
      DelegationCertificate terms = DelegationCertificate.read(registered.certificate());
      return LogEntry.of(
          "delegation-registered",
          Map.of(
              "certificate", terms.id(),
              "principal", terms.principal(),
              "delegation", terms.kind(),
              "delegates", terms.names(),
              "need", terms.need(),
              "notBefore", terms.notBefore(),
              "until", terms.until(),
              "keys", terms.keys(),
              "count", terms.count()));
    }
    if (event instanceof DelegationEvent.Revoked revoked) {
      Revocation revocation = Revocation.read(revoked.revocation());
      return LogEntry.of(
          "delegation-ended",
          Map.of("certificate", revocation.certificate(), "principal", revocation.principal()));
    }
    throw new IllegalStateException("no handler for " + event.getClass());
  }
}
