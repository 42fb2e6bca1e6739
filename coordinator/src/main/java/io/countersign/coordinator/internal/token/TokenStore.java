package io.countersign.coordinator.internal.token;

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
import io.countersign.coordinator.TokenQuestion;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.internal.support.Backlog;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The event-sourced actor that stores access tokens in the same journal as the requests, so that
 * every coordinator knows them. Each change is written to the audit log first (I7), one at a time.
 */
public final class TokenStore
    extends EventSourcedBehavior<TokenStore.Message, TokenEvent, AccessTokens> {
  /** Entry kind: a token was created. */
  static final String MADE = "token-made";

  /** Entry kind: a token was revoked. */
  static final String ENDED = "token-ended";

  private static final String UNRECORDED =
      "the coordinator's log cannot be written: nothing is changed. Free space or repair the disk;"
          + " the coordinator recovers automatically";

  private static final Duration RESTART_MIN = Duration.ofMillis(200);
  private static final Duration RESTART_MAX = Duration.ofSeconds(10);

  public sealed interface Message {}

  /** A command that creates or revokes a token. */
  record Change(CoordinatorCommand.AskTokens asked) implements Message {}

  /** Tells the parent that the audit log could not be written. */
  public record LogFailed(Throwable cause) {}

  private record Recorded(Change change, TokenEvent event) implements Message, Backlog.Awaited {}

  private record LogLost(Change change, Throwable cause) implements Message, Backlog.Awaited {}

  /**
   * The store's dependencies; {@code seen} receives the tokens after recovery and after every
   * change.
   */
  public record Parts(
      Clock clock, GroupCommitter log, Consumer<AccessTokens> seen, ActorRef<LogFailed> parent) {}

  private final Parts parts;
  private final ActorContext<Message> context;
  private boolean logging;
  private final Backlog<Message> backlog =
      new Backlog<>(Message.class, TokenStore::quota, () -> logging);

  private TokenStore(Parts parts, ActorContext<Message> context) {
    super(
        PersistenceId.ofUniqueId("tokens"),
        SupervisorStrategy.restartWithBackoff(RESTART_MIN, RESTART_MAX, 0.2));
    this.parts = parts;
    this.context = context;
  }

  public static Behavior<Message> create(Parts parts) {
    return Behaviors.setup(context -> {
      var store = new TokenStore(parts, context);
      return store.backlog.around(store);
    });
  }

  private static Optional<Backlog.Quota> quota(Message message) {
    return message instanceof Change change
        ? Backlog.Quota.ofCaller(requester(change.asked().question()), change.asked().replyTo())
        : Optional.empty();
  }

  private static String requester(TokenQuestion change) {
    return change instanceof TokenQuestion.Make make
        ? make.requester()
        : ((TokenQuestion.End) change).requester();
  }

  @Override
  public AccessTokens emptyState() {
    return AccessTokens.NONE;
  }

  @Override
  public EventHandler<AccessTokens, TokenEvent> eventHandler() {
    return AccessTokens::apply;
  }

  @Override
  public SignalHandler<AccessTokens> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.class,
            (tokens, signal) -> {
              backlog.recovered();
              parts.seen().accept(tokens);
            })
        .build();
  }

  @Override
  public CommandHandler<Message, TokenEvent, AccessTokens> commandHandler() {
    return backlog.handler(
        newCommandHandlerBuilder()
            .forAnyState()
            .onCommand(Change.class, this::onChange)
            .onCommand(Recorded.class, this::onRecorded)
            .onCommand(LogLost.class, this::onLogLost)
            .build());
  }

  private Effect<TokenEvent, AccessTokens> onChange(AccessTokens tokens, Change change) {
    Optional<TokenEvent> event = decided(tokens, change);
    if (event.isPresent()) {
      logging = true;
      context.pipeToSelf(
          parts.log().submit(List.of(entry(event.get()))),
          (records, failure) ->
              failure == null ? new Recorded(change, event.get()) : new LogLost(change, failure));
    }
    return Effect().none();
  }

  private Effect<TokenEvent, AccessTokens> onRecorded(AccessTokens tokens, Recorded recorded) {
    logging = false;
    return Effect()
        .persist(recorded.event())
        .thenRun((AccessTokens after) -> {
          parts.seen().accept(after);
          answer(recorded.event() instanceof TokenEvent.Ended ? tokens : after, recorded.change());
        });
  }

  /** Returns the event for a change. If there is none, replies to the caller at once. */
  private Optional<TokenEvent> decided(AccessTokens tokens, Change change) {
    try {
      Optional<TokenEvent> event =
          tokens.decide(change.asked().question(), parts.clock().instant());
      if (event.isEmpty()) {
        answer(tokens, change);
      }
      return event;
    } catch (EvidenceException e) {
      change.asked().replyTo().tell(new CoordinatorCommand.NotTaken(e));
      return Optional.empty();
    }
  }

  private void answer(AccessTokens tokens, Change change) {
    TokenQuestion question = change.asked().question();
    Optional<TokenEvent.Made> meant = Optional.empty();
    if (question instanceof TokenQuestion.Make make) {
      meant = tokens.named(make.requester(), make.name(), parts.clock().instant());
    } else if (question instanceof TokenQuestion.End end) {
      meant = tokens.named(end.requester(), end.name(), parts.clock().instant());
    }
    List<TokenView> views = meant.map(TokenEvent.Made::view).stream().toList();
    change.asked().replyTo().tell(new CoordinatorCommand.TokenList(views));
  }

  /** Drops the change. The coordinator halts (I7). */
  private Effect<TokenEvent, AccessTokens> onLogLost(LogLost lost) {
    logging = false;
    var answer = new CoordinatorCommand.Unwritable(UNRECORDED, Replies.RETRY_AFTER);
    lost.change().asked().replyTo().tell(answer);
    parts.parent().tell(new LogFailed(lost.cause()));
    return Effect().none();
  }

  private static LogEntry entry(TokenEvent event) {
    if (event instanceof TokenEvent.Made made) {
      return LogEntry.of(
          MADE,
          Map.of(
              "requester", made.requester(),
              "name", made.name(),
              "may", made.may(),
              "until", made.until(),
              "hash", made.hash().hex()));
    }
    if (event instanceof TokenEvent.Ended ended) {
      return LogEntry.of(ENDED, Map.of("requester", ended.requester(), "name", ended.name()));
    }
    throw new IllegalStateException("no handler for " + event.getClass());
  }
}
