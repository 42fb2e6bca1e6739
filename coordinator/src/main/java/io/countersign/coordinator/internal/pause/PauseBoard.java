package io.countersign.coordinator.internal.pause;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.countersign.assessment.internal.PauseView;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.Resumers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An Akka extension through which the HTTP API and the rest of the coordinator's process read and
 * submit pauses, which are signed orders to stop signing. Reads go to the {@link PauseRelay}, and
 * changes to the {@link PauseStore}. Thread-safe.
 */
public final class PauseBoard implements Extension {
  private static final ExtensionId<PauseBoard> ID =
      new ExtensionId<>() {
        @Override
        public PauseBoard createExtension(ActorSystem<?> system) {
          return new PauseBoard();
        }
      };

  private final List<Consumer<PauseView>> listeners = new CopyOnWriteArrayList<>();
  private volatile Optional<Source> source = Optional.empty();

  private record Source(PauseRelay relay, ActorRef<PauseStore.Message> store) {}

  public static PauseBoard get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void follow(PauseRelay relay, ActorRef<PauseStore.Message> store) {
    source = Optional.of(new Source(relay, store));
  }

  public PauseBook book() {
    return source.map(one -> one.relay().book()).orElse(PauseBook.UNREAD);
  }

  /** Returns the pauses without their waiting requests. */
  public List<PauseView> views() {
    return views(Optional.empty());
  }

  /** Returns the pauses with the waiting requests that a person or requester may see. */
  public List<PauseView> views(Optional<String> caller) {
    return source.map(one -> new PauseViews(one.relay()).all(caller)).orElse(List.of());
  }

  /**
   * Returns the requests that end with one pause, or else with all, as far as a person may resume
   * them. Empty until all open requests are known.
   */
  public Optional<HeldRequests> held(String person, Optional<String> pause) {
    return source
        .map(Source::relay)
        .filter(relay -> relay.book().isRead() && relay.open().isComplete())
        .map(relay -> relay.open().signedOf(resumable(relay, person, pause)));
  }

  private static List<Pause> resumable(PauseRelay relay, String person, Optional<String> id) {
    return relay.entries().values().stream()
        .filter(one -> id.map(one.id()::equals).orElse(true))
        .filter(
            one -> one.status() == PauseBook.Status.IN_FORCE || !relay.holders(one.id()).isEmpty())
        .map(PauseBook.Entry::pause)
        .filter(one -> Resumers.of(relay.ring(), one, relay.now()).people().contains(person))
        .toList();
  }

  /**
   * Adds a listener, which is called once when a pause is stored and once when a quorum has resumed
   * it. It must not block.
   */
  public void listen(Consumer<PauseView> listener) {
    listeners.add(listener);
  }

  public void announce(PauseView view) {
    listeners.forEach(listener -> listener.accept(view));
  }

  /**
   * Stores a person's signed pause.
   *
   * @return false if the caller should try again; fails with an {@code EvidenceException} if it is
   *     refused
   */
  public CompletableFuture<Boolean> pause(String caller, String text) {
    return change(source, caller, decide -> decide.pause(caller, text));
  }

  /**
   * Stores a person's statement to resume, as {@link #pause} does. All open requests must be known
   * first, since it may end them.
   */
  public CompletableFuture<Boolean> resume(String caller, String text) {
    return change(
        source.filter(one -> one.relay().open().isComplete()),
        caller,
        decide -> decide.resume(caller, text));
  }

  private static CompletableFuture<Boolean> change(
      Optional<Source> ready, String caller, Function<PauseDecisions, List<PauseEvent>> decision) {
    CompletableFuture<Boolean> stored = new CompletableFuture<>();
    ready.ifPresentOrElse(
        one -> one.store().tell(new PauseStore.Change(caller, decision, stored)),
        () -> stored.complete(false));
    return stored;
  }
}
