package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.Coordinator.Message;
import io.countersign.coordinator.CoordinatorNews.Standstill;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.Halt;
import java.time.Duration;
import java.util.List;

/**
 * A coordinator whose log could not be written (I7): it accepts nothing and carries out nothing. It
 * still knows how the ring is and says so, and why it is halted; it tries its log until that takes
 * a record, and then fails with {@link CoordinatorHalted}, to begin anew with what log and journal
 * say.
 */
final class HaltedCoordinator extends AbstractBehavior<Message> {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Coordinator coordinator;
  private final GroupCommitter log;
  private Halt halt;

  /**
   * @param failure of the log
   * @throws CoordinatorHalted if waiting does not mend it
   */
  HaltedCoordinator(
      Coordinator coordinator,
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      GroupCommitter log,
      Throwable failure) {
    super(context);
    this.coordinator = coordinator;
    this.log = log;
    this.halt = halt(failure);
    context.getLog().error("the coordinator does nothing: {}", halt.reason());
    timers.startTimerWithFixedDelay(Standstill.TRY, RETRY);
  }

  private Halt halt(Throwable failure) {
    return Halt.of(failure, coordinator.now()).orElseThrow(() -> new CoordinatorHalted(failure));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(CoordinatorCommand.FromNetwork.class, m -> stay(coordinator.onFromNetwork(m)))
        .onMessage(CoordinatorNews.Arrived.class, m -> stay(coordinator.onArrived(m)))
        .onMessage(CoordinatorCommand.ListRequests.class, m -> stay(coordinator.onList(m)))
        .onMessage(CoordinatorCommand.GetStatus.class, this::onStatus)
        .onMessage(CoordinatorCommand.Submit.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(CoordinatorCommand.Show.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(CoordinatorCommand.ShowToAgent.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(CoordinatorCommand.Decide.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(CoordinatorCommand.Cancel.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(CoordinatorCommand.FindIds.class, m -> refuse(List.of(m.replyTo())))
        .onMessage(
            CoordinatorCommand.GetFormatVersions.class,
            m -> stay(coordinator.onGetFormatVersions(m)))
        .onMessage(CoordinatorCommand.GetTally.class, m -> stay(coordinator.onGetTally(m)))
        .onMessage(CoordinatorCommand.ListForAgent.class, m -> stay(coordinator.onListForAgent(m)))
        .onMessage(CoordinatorCommand.AskTokens.class, this::onAskTokens)
        .onMessage(CoordinatorCommand.TakeRecord.class, this::onTakeRecord)
        .onMessage(CoordinatorNews.LogLost.class, this::onLogLost)
        .onMessageEquals(Standstill.TRY, this::onTry)
        .onMessageEquals(Standstill.OVER, this::onOver)
        .onSignal(PostStop.class, signal -> coordinator.onStop())
        .onAnyMessage(m -> this)
        .build();
  }

  private Behavior<Message> stay(Behavior<Message> unused) {
    return this;
  }

  private Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(coordinator.status(message.requester()).halted(halt.reason()));
    return this;
  }

  private Behavior<Message> refuse(List<ActorRef<CoordinatorCommand.Reply>> clients) {
    clients.forEach(client -> client.tell(unwritable()));
    return this;
  }

  private static CoordinatorCommand.Unwritable unwritable() {
    return new CoordinatorCommand.Unwritable(Coordinator.UNRECORDED, Coordinator.BUSY_RETRY);
  }

  private Behavior<Message> onAskTokens(CoordinatorCommand.AskTokens message) {
    if (message.question().changes()) {
      message.replyTo().tell(unwritable());
      return this;
    }
    return stay(coordinator.onAskTokens(message));
  }

  private Behavior<Message> onTakeRecord(CoordinatorCommand.TakeRecord message) {
    message.replyTo().tell(unwritable());
    return this;
  }

  /** Of what was under way, or of the last try. */
  private Behavior<Message> onLogLost(CoordinatorNews.LogLost lost) {
    halt = halt.now(halt(lost.cause()));
    return refuse(lost.clients());
  }

  /** Whoever waited for a record has heard by now that there is none. */
  private Behavior<Message> onTry() {
    coordinator.stopActing();
    getContext()
        .pipeToSelf(
            log.submit(List.of(halt.entry())),
            (records, failure) ->
                failure == null
                    ? Standstill.OVER
                    : new CoordinatorNews.LogLost(failure, List.of()));
    return this;
  }

  private Behavior<Message> onOver() {
    throw new CoordinatorHalted();
  }
}
