package io.countersign.coordinator.internal.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.coordinator.internal.request.RequestInput;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Manages one actor per request on behalf of the guardian, on whose thread it runs. It resumes
 * unfinished requests from the journal (I6), forwards client commands, wakes the actors when the
 * ring's health changes, and stops those of ended requests.
 */
public final class RequestActors<M> {
  /** A timer or termination message that the hosting actor hands back to {@link #onSignal}. */
  public sealed interface Signal {}

  /** Time to wake the next batch of open requests. */
  private record WakeMore() implements Signal {}

  /** A request's actor stopped, whether or not it was told to. */
  private record Stopped(Octets id, ActorRef<RequestCommand> actor) implements Signal {}

  /** Time to restart a request whose actor stopped unexpectedly. */
  private record Respawn(Octets id) implements Signal {}

  /** These ended requests are not for configuration records. */
  private record Documents(List<Octets> ids) implements Signal {}

  private static final String DISPATCHER = "countersign.coordinator.requests-dispatcher";
  private static final Duration RESPAWN = Duration.ofSeconds(1);
  private static final String UNWRITABLE =
      "the journal cannot be written: the request is not accepted. Free space or repair the disk"
          + " (the coordinator's log names the cause); the coordinator recovers automatically, and"
          + " sending the same request again is safe";

  private final ActorContext<M> context;
  private final TimerScheduler<M> timers;
  private final Function<Signal, M> wrap;
  private final RequestIndex index;
  private final RequestServices parts;
  private final boolean asksJournal;
  private final BatchWaker waking;
  private long spawned;
  private long changes;

  /**
   * Creates the manager.
   *
   * @param context the guardian's context
   * @param asksJournal true to query the journal for requests that are not in the index
   * @param wrap turns a signal into a message of the guardian
   */
  public RequestActors(
      ActorContext<M> context,
      TimerScheduler<M> timers,
      Function<Signal, M> wrap,
      RequestIndex index,
      RequestServices parts,
      boolean asksJournal) {
    this.context = context;
    this.timers = timers;
    this.wrap = wrap;
    this.index = index;
    this.parts = parts;
    this.asksJournal = asksJournal;
    this.waking =
        new BatchWaker(
            index, () -> timers.startSingleTimer(wrap.apply(new WakeMore()), BatchWaker.PAUSE));
  }

  /** Resumes the requests in the journal, a few at a time. */
  public void recover(RequestDirectory directory) {
    index.toRecover(directory);
    findDocuments(directory, index.unreadChanges());
    recoverNext();
  }

  /** Reads the disk on another thread. If that fails, no request is postponed. */
  private void findDocuments(RequestDirectory directory, List<Octets> ended) {
    if (ended.isEmpty()) {
      return;
    }
    Predicate<Octets> isDocument =
        id -> !directory.mayChangeRing(RequestDirectory.PREFIX + id.hex());
    context.pipeToSelf(
        CompletableFuture.supplyAsync(
            () -> ended.stream().filter(isDocument).toList(),
            context
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(IdSearch.DISPATCHER))),
        (ids, failure) -> wrap.apply(new Documents(failure == null ? ids : List.of())));
  }

  public Behavior<M> onSubmit(CoordinatorCommand.Submit message) {
    Optional<Octets> content = Optional.ofNullable(message.content());
    return submit(
        new RequestInput.Submitted(message.request(), content, message.approvals()),
        message.replyTo());
  }

  Behavior<M> submit(RequestInput.Submitted message, ActorRef<CoordinatorCommand.Reply> client) {
    Octets id = message.request().id();
    if (!index.isKnown(id)) {
      String requester = message.request().request().requester();
      long bytes = message.content().map(Octets::length).orElse(0);
      Optional<String> full = index.whyFull(message.request().request(), bytes);
      if (full.isPresent()) {
        client.tell(new CoordinatorCommand.Busy(full.get(), Replies.RETRY_AFTER));
        return Behaviors.same();
      }
      index.admit(id, requester, message.request().request().key(), bytes);
    }
    child(id).tell(new RequestCommand.Submit(message, client));
    return Behaviors.same();
  }

  public Behavior<M> onShow(CoordinatorCommand.Show message) {
    Predicate<ResolvedRequest> own =
        resolved -> resolved.request().requester().equals(message.requester());
    var show =
        new RequestCommand.Show(message.requester(), own, message.waitFor(), message.replyTo());
    return toRequest(message.id(), show, message.replyTo());
  }

  public Behavior<M> onShowToAgent(CoordinatorCommand.ShowToAgent message) {
    Predicate<ResolvedRequest> visible =
        resolved ->
            parts
                .sightOf(message.agent())
                .test(resolved.key().name(), resolved.request().requester());
    var show =
        new RequestCommand.Show(message.agent(), visible, message.waitFor(), message.replyTo());
    return toRequest(message.id(), show, message.replyTo());
  }

  public Behavior<M> onShowChains(CoordinatorCommand.ShowChains message) {
    return toRequest(message.id(), new RequestCommand.ShowChains(message), message.replyTo());
  }

  public Behavior<M> onShowTimeline(CoordinatorCommand.ShowTimeline message) {
    var show = new RequestCommand.ShowTimeline(message.replyTo());
    return toRequest(message.id(), show, message.replyTo());
  }

  /** Returns how often a request's view, the ring's health or its configuration has changed. */
  public long changes() {
    return changes;
  }

  public Behavior<M> onDecide(CoordinatorCommand.Decide message) {
    return toRequest(message.id(), new RequestCommand.Decide(message), message.replyTo());
  }

  public Behavior<M> onCancel(CoordinatorCommand.Cancel message) {
    return toRequest(message.id(), new RequestCommand.Cancel(message), message.replyTo());
  }

  Behavior<M> toRequest(
      Octets id, RequestCommand message, ActorRef<CoordinatorCommand.Reply> client) {
    if (asksJournal || index.isKnown(id)) {
      child(id).tell(message);
    } else {
      client.tell(new CoordinatorCommand.NotFound(id));
    }
    return Behaviors.same();
  }

  /** Wakes all open requests, because the ring's health or configuration changed. */
  public Behavior<M> wakeAll() {
    changes++;
    waking.begin();
    return Behaviors.same();
  }

  public Behavior<M> onSignal(Signal signal) {
    switch (signal) {
      case WakeMore _ -> waking.wakeNextBatch();
      case Stopped stopped -> onStopped(stopped);
      case Documents documents -> index.postpone(documents.ids());
      case Respawn respawn -> child(respawn.id());
      default -> throw new IllegalStateException("no handler for " + signal.getClass());
    }
    return Behaviors.same();
  }

  public Behavior<M> onUpdated(RequestNotice.Updated message) {
    changes++;
    if (index.isUnread(message.id()) && !message.view().over()) {
      // It is not among the open requests yet, so it has missed every wake-up since its first step.
      index.running(message.id()).ifPresent(child -> child.tell(new RequestCommand.Wake()));
    }
    index
        .seen(message.id(), message.view(), message.contentBytes())
        .forEach(child -> child.tell(new RequestCommand.Retire()));
    recoverNext();
    return Behaviors.same();
  }

  public Behavior<M> onNotInJournal(RequestNotice.NotInJournal message) {
    index.nothing(message.id()).ifPresent(child -> child.tell(new RequestCommand.Retire()));
    recoverNext();
    return Behaviors.same();
  }

  public Behavior<M> onNotStored(RequestNotice.NotStored message) {
    index.notStored(message.id(), message.actor());
    message.actor().tell(new RequestCommand.Retire());
    CoordinatorCommand.Unwritable answer =
        new CoordinatorCommand.Unwritable(UNWRITABLE, Replies.RETRY_AFTER);
    message.clients().forEach(client -> client.tell(answer));
    return Behaviors.same();
  }

  private void onStopped(Stopped message) {
    if (index.stopped(message.id(), message.actor())) {
      context
          .getLog()
          .error("the actor of request {} stopped unexpectedly; restarting it", message.id());
      timers.startSingleTimer(message.id(), wrap.apply(new Respawn(message.id())), RESPAWN);
    }
    recoverNext();
  }

  private void recoverNext() {
    index.nextToRecover().forEach(this::child);
  }

  /** Returns the request's actor, starting it if necessary. */
  ActorRef<RequestCommand> child(Octets id) {
    return index
        .running(id)
        .orElseGet(() -> {
          ActorRef<RequestCommand> child =
              context.spawn(
                  RequestEntity.create(id, parts),
                  id.hex() + "-" + ++spawned,
                  DispatcherSelector.fromConfig(DISPATCHER));
          context.watchWith(child, wrap.apply(new Stopped(id, child)));
          index.started(id, child);
          return child;
        });
  }
}
