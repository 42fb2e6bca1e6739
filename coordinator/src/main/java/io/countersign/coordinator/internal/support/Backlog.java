package io.countersign.coordinator.internal.support;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.EffectBuilder;
import io.countersign.coordinator.CoordinatorCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Queues commands while an event-sourced actor writes or recovers, in place of Akka's stashes. Akka
 * 2.8.5 empties those by recursion, which overflows the stack. It also drops what does not fit, and
 * leaves commands stashed after a failed write of several events. So Akka gets a command only when
 * it has no reason to stash it.
 *
 * <p>An actor calls {@link #around}, {@link #handler} and {@link #recovered}, and never stashes.
 * Runs on the actor's thread.
 */
public final class Backlog<M> {
  /** The result that a paused actor waits for. It overtakes the queue, so there must be few. */
  public interface Awaited {}

  /** A command that others may overtake, as {@link AgeingQueue} says. */
  public interface Deferred {}

  /** How many commands of one class may wait from one sender, and what happens to a further one. */
  public record Quota(String sender, int most, Runnable refuse) {
    private static final int CALLS = 512;
    private static final int MESSAGES = 4096;
    private static final CoordinatorCommand.Busy BUSY =
        new CoordinatorCommand.Busy(
            CALLS + " such calls of yours already wait for the coordinator's storage: try again",
            Replies.RETRY_AFTER);

    /** Returns the quota of an API caller, whose excess calls are answered with {@code Busy}. */
    public static Optional<Quota> ofCaller(
        String name, ActorRef<? super CoordinatorCommand.Busy> replyTo) {
      return Optional.of(new Quota(name, CALLS, () -> replyTo.tell(BUSY)));
    }

    /**
     * Returns the quota of a node, whose excess messages are dropped, as they might be on the
     * network.
     */
    public static Optional<Quota> ofNode(String name) {
      return Optional.of(new Quota(name, MESSAGES, () -> {}));
    }
  }

  private record Account(String sender, Class<?> kind) {}

  private record Waiting<M>(M command, Optional<Account> account) {}

  private record Next() implements DeadLetterSuppression {}

  private final Class<M> type;
  private final Function<M, Optional<Quota>> quotas;
  private final BooleanSupplier paused;
  private final AgeingQueue<Waiting<M>> queue =
      new AgeingQueue<>(one -> one.command() instanceof Deferred);
  private final Map<Account, Integer> counts = new HashMap<>();

  /** False until recovery ends, and while an effect is under way or has failed. */
  private boolean idle;

  private boolean nextIsSent;

  /**
   * Creates an empty backlog.
   *
   * @param quotas empty for a command that is never refused
   * @param paused true while the actor takes only {@link Awaited} commands
   */
  public Backlog(Class<M> type, Function<M, Optional<Quota>> quotas, BooleanSupplier paused) {
    this.type = type;
    this.quotas = quotas;
    this.paused = paused;
  }

  /** Returns the behavior to spawn. */
  public Behavior<M> around(Behavior<M> actor) {
    return Behaviors.intercept(Gate::new, actor).narrow();
  }

  /** Returns the command handler to give to Akka. */
  public <E, S> CommandHandler<M, E, S> handler(CommandHandler<M, E, S> actor) {
    return (state, command) -> {
      idle = false;
      return ((EffectBuilder<E, S>) actor.apply(state, command)).thenRun(() -> idle = true);
    };
  }

  /** Lets commands through. Call it on {@code RecoveryCompleted}. */
  public void recovered() {
    idle = true;
  }

  private M remove() {
    Waiting<M> head = queue.remove();
    head.account()
        .ifPresent(account -> counts.computeIfPresent(account, (same, n) -> n > 1 ? n - 1 : null));
    return head.command();
  }

  private void add(M command) {
    Optional<Quota> quota = quotas.apply(command);
    if (quota.isEmpty()) {
      queue.add(new Waiting<>(command, Optional.empty()));
      return;
    }
    Account account = new Account(quota.get().sender(), command.getClass());
    if (counts.getOrDefault(account, 0) >= quota.get().most()) {
      quota.get().refuse().run();
    } else {
      counts.merge(account, 1, Integer::sum);
      queue.add(new Waiting<>(command, Optional.of(account)));
    }
  }

  private boolean canHandOver() {
    return idle && !queue.isEmpty() && !paused.getAsBoolean();
  }

  /**
   * Intercepts and queues the actor's commands. It sees the journal's messages too, because the
   * actor may become idle after any of them.
   */
  private final class Gate extends BehaviorInterceptor<Object, M> {
    private Gate() {
      super(Object.class);
    }

    @Override
    @SuppressWarnings("unchecked") // An event-sourced behavior takes more than its type says.
    public Behavior<M> aroundReceive(
        TypedActorContext<Object> context, Object message, ReceiveTarget<M> actor) {
      Behavior<M> next;
      if (message instanceof Next) {
        nextIsSent = false;
        next = handOver(context, actor);
      } else if (type.isInstance(message) && !(message instanceof Awaited)) {
        add(type.cast(message));
        next = handOver(context, actor);
      } else {
        next = actor.apply(context, (M) message);
      }
      if (canHandOver() && !nextIsSent) {
        nextIsSent = true;
        context.asJava().getSelf().tell(new Next());
      }
      return next;
    }

    private Behavior<M> handOver(TypedActorContext<Object> context, ReceiveTarget<M> actor) {
      return canHandOver() ? actor.apply(context, remove()) : Behaviors.same();
    }
  }
}
