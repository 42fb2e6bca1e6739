package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.Coordinator.Message;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The actors of a coordinator's requests, one for each. They are resumed while the journal holds
 * them unfinished (I6), given what clients ask of them, woken when who is there changed, and retire
 * once they have ended. Thread: the guardian's, for whom it handles all messages about requests.
 */
final class RequestActors {
  private static final String DISPATCHER = "countersign.coordinator.requests-dispatcher";
  private static final Duration RESPAWN = Duration.ofSeconds(1);
  private static final String UNWRITABLE =
      "the journal cannot be written: the request is not accepted. Free space or repair the disk"
          + " (the coordinator's log names the cause); it goes on by itself, and sending the same"
          + " request again is safe";

  private final ActorContext<Message> context;
  private final TimerScheduler<Message> timers;
  private final Registry registry;
  private final RequestEntity.Parts parts;
  private final boolean asksJournal;
  private final Waking waking;
  private long spawned;

  /**
   * @param context the guardian's
   * @param asksJournal whether the journal is asked for requests that are not known here
   */
  RequestActors(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      Registry registry,
      RequestEntity.Parts parts,
      boolean asksJournal) {
    this.context = context;
    this.timers = timers;
    this.registry = registry;
    this.parts = parts;
    this.asksJournal = asksJournal;
    this.waking =
        new Waking(
            registry, () -> timers.startSingleTimer(new CoordinatorNews.WakeMore(), Waking.PAUSE));
  }

  /** Resumes what the journal holds, a few at a time. */
  void recover(RequestDirectory directory) {
    registry.toRecover(directory);
    recoverNext();
  }

  Behavior<Message> onSubmit(CoordinatorCommand.Submit message) {
    Octets id = message.request().id();
    Optional<Octets> content = Optional.ofNullable(message.content());
    if (!registry.isKnown(id)) {
      String requester = message.request().request().requester();
      long octets = content.map(Octets::length).orElse(0);
      Optional<String> full = registry.whyFull(message.request().request(), octets);
      if (full.isPresent()) {
        message.replyTo().tell(new CoordinatorCommand.Busy(full.get(), Coordinator.BUSY_RETRY));
        return Behaviors.same();
      }
      registry.admit(id, requester, message.request().request().key(), octets);
    }
    var submitted = new RequestInput.Submitted(message.request(), content, message.approvals());
    child(id).tell(new RequestCommand.Submit(submitted, message.replyTo()));
    return Behaviors.same();
  }

  Behavior<Message> onShow(CoordinatorCommand.Show message) {
    Predicate<Matter> own = about -> about.request().requester().equals(message.requester());
    var show = new RequestCommand.Show(own, message.waitFor(), message.replyTo());
    return toRequest(message.id(), show, message.replyTo());
  }

  Behavior<Message> onShowToAgent(CoordinatorCommand.ShowToAgent message) {
    Predicate<Matter> his = about -> about.concerns(message.agent(), parts.core().ring());
    var show = new RequestCommand.Show(his, message.waitFor(), message.replyTo());
    return toRequest(message.id(), show, message.replyTo());
  }

  Behavior<Message> onDecide(CoordinatorCommand.Decide message) {
    return toRequest(message.id(), new RequestCommand.Decide(message), message.replyTo());
  }

  Behavior<Message> onCancel(CoordinatorCommand.Cancel message) {
    return toRequest(message.id(), new RequestCommand.Cancel(message), message.replyTo());
  }

  private Behavior<Message> toRequest(
      Octets id, RequestEntity.Message message, ActorRef<CoordinatorCommand.Reply> client) {
    if (asksJournal || registry.isKnown(id)) {
      child(id).tell(message);
    } else {
      client.tell(new CoordinatorCommand.NotFound(id));
    }
    return Behaviors.same();
  }

  Behavior<Message> onHealthChanged(CoordinatorNews.HealthChanged message) {
    waking.begin();
    return Behaviors.same();
  }

  Behavior<Message> onWakeMore(CoordinatorNews.WakeMore message) {
    waking.goOn();
    return Behaviors.same();
  }

  Behavior<Message> onSeen(CoordinatorNews.Seen message) {
    registry
        .seen(message.id(), message.view(), message.contentOctets())
        .forEach(child -> child.tell(new RequestCommand.Retire()));
    recoverNext();
    return Behaviors.same();
  }

  Behavior<Message> onNothing(CoordinatorNews.Nothing message) {
    registry.nothing(message.id()).ifPresent(child -> child.tell(new RequestCommand.Retire()));
    recoverNext();
    return Behaviors.same();
  }

  Behavior<Message> onNotStored(CoordinatorNews.NotStored message) {
    registry.notStored(message.id(), message.actor());
    message.actor().tell(new RequestCommand.Retire());
    CoordinatorCommand.Unwritable answer =
        new CoordinatorCommand.Unwritable(UNWRITABLE, Coordinator.BUSY_RETRY);
    message.clients().forEach(client -> client.tell(answer));
    return Behaviors.same();
  }

  Behavior<Message> onStopped(CoordinatorNews.Stopped message) {
    if (registry.stopped(message.id(), message.actor())) {
      context.getLog().error("request {} stopped; it is resumed", message.id());
      timers.startSingleTimer(message.id(), new CoordinatorNews.Respawn(message.id()), RESPAWN);
    }
    recoverNext();
    return Behaviors.same();
  }

  Behavior<Message> onRespawn(CoordinatorNews.Respawn message) {
    child(message.id());
    return Behaviors.same();
  }

  private void recoverNext() {
    registry.nextToRecover().forEach(this::child);
  }

  /** The request's actor, woken if it sleeps. */
  private ActorRef<RequestEntity.Message> child(Octets id) {
    return registry
        .running(id)
        .orElseGet(
            () -> {
              ActorRef<RequestEntity.Message> child =
                  context.spawn(
                      RequestEntity.create(id, parts),
                      id.hex() + "-" + ++spawned,
                      DispatcherSelector.fromConfig(DISPATCHER));
              context.watchWith(child, new CoordinatorNews.Stopped(id, child));
              registry.started(id, child);
              return child;
            });
  }
}
