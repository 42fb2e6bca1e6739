package io.countersign.coordinator.internal.delegation;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandler;
import io.countersign.coordinator.internal.support.Backlog;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The event-sourced actor that counts the approved requests of each substitution with a count, so
 * that one that is used up is no longer offered. Only the node that holds the key enforces and logs
 * the count. The events have a persistence id of their own.
 */
public final class DelegationUses
    extends EventSourcedBehavior<
        DelegationUses.Used, DelegationUses.Used, Set<DelegationUses.Used>> {
  /**
   * An approval of one request under one certificate: both the command and the event.
   *
   * @param count the certificate's count
   * @param until its end, in seconds since 1970, after which the use is forgotten
   */
  public record Used(String certificate, int count, long until, String request) {
    /** Returns the use that a verified approval makes, if its certificate has a count. */
    public static Optional<Used> of(SignedApproval signed) {
      return signed
          .acting()
          .flatMap(Acting::certificate)
          .filter(terms -> terms.count() > 0)
          .map(terms ->
              new Used(terms.id(), terms.count(), terms.until(), signed.approval().request()));
    }
  }

  private final DelegationStore.Parts parts;
  private final Backlog<Used> backlog =
      new Backlog<>(Used.class, used -> Optional.empty(), () -> false);

  private DelegationUses(DelegationStore.Parts parts) {
    super(
        PersistenceId.ofUniqueId("delegation-uses"),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.parts = parts;
  }

  public static Behavior<Used> create(DelegationStore.Parts parts) {
    return Behaviors.setup(context -> {
      var uses = new DelegationUses(parts);
      return uses.backlog.around(uses);
    });
  }

  @Override
  public Set<Used> emptyState() {
    return Set.of();
  }

  @Override
  public EventHandler<Set<Used>, Used> eventHandler() {
    return (uses, used) -> {
      long now = parts.clock().instant().getEpochSecond();
      return Stream.concat(uses.stream(), Stream.of(used))
          .filter(one -> now <= one.until())
          .collect(Collectors.toUnmodifiableSet());
    };
  }

  @Override
  public CommandHandler<Used, Used, Set<Used>> commandHandler() {
    return backlog.handler(this::onUsed);
  }

  @Override
  public SignalHandler<Set<Used>> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.class,
            (uses, signal) -> {
              backlog.recovered();
              publish(uses);
            })
        .build();
  }

  private Effect<Used, Set<Used>> onUsed(Set<Used> uses, Used used) {
    return uses.contains(used)
        ? Effect().none()
        : Effect().persist(used).thenRun((Set<Used> after) -> publish(after));
  }

  private void publish(Set<Used> uses) {
    Map<String, Long> counts =
        uses.stream().collect(Collectors.groupingBy(Used::certificate, Collectors.counting()));
    Set<String> usedUp =
        uses.stream()
            .filter(one -> counts.getOrDefault(one.certificate(), 0L) >= one.count())
            .map(Used::certificate)
            .collect(Collectors.toUnmodifiableSet());
    if (!usedUp.equals(parts.latest().get().usedUp())) {
      parts.latest().setUsedUp(usedUp);
      parts.parent().tell(new DelegationStore.Notice(Optional.empty()));
    }
  }
}
