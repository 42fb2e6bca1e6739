package io.countersign.coordinator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.Coordinator.Message;
import io.countersign.coordinator.internal.entity.RequestNotice;
import io.countersign.coordinator.internal.node.ConfigDistributor;
import io.countersign.coordinator.internal.node.CustodyActor;
import io.countersign.coordinator.internal.support.Replies;
import io.countersign.protocol.internal.node.HaltedState;
import io.countersign.protocol.log.GroupCommitter;
import java.time.Clock;
import java.util.List;
import java.util.function.Function;

/**
 * The behavior of a coordinator whose audit log cannot be written (I7). It accepts and carries out
 * nothing, but still reports the ring's status and why it is halted. It retries the log every
 * second. Once a write succeeds it fails with {@link CoordinatorHalted}, so that it restarts from
 * the audit log and the journal.
 */
final class HaltedCoordinator extends AbstractBehavior<Message> {

  /**
   * The parts of the coordinator that keep working while it is halted.
   *
   * @param queries handlers that write nothing and keep the current behavior
   * @param status returns the ring's status for a requester
   * @param stopActing stops every child that could act
   */
  record Remains(
      ReceiveBuilder<Message> queries,
      Function<String, StatusView> status,
      Runnable stopActing,
      Clock clock) {}

  private final Remains remains;
  private final GroupCommitter log;
  private final HaltedState halt;

  /**
   * Enters the halted state.
   *
   * @param failure the audit log's failure
   * @throws CoordinatorHalted if the failure is not one that waiting can fix
   */
  HaltedCoordinator(
      Remains remains,
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      GroupCommitter log,
      Throwable failure) {
    super(context);
    this.remains = remains;
    this.log = log;
    this.halt = new HaltedState(failure, remains.clock().instant(), CoordinatorHalted::new);
    context.getLog().error("the coordinator is halted: {}", halt.reason());
    timers.startTimerWithFixedDelay(InternalMessage.Retry.DUE, HaltedState.RETRY_INTERVAL);
  }

  @Override
  public Receive<Message> createReceive() {
    return remains
        .queries()
        .onMessage(CoordinatorCommand.GetStatus.class, this::onStatus)
        .onMessage(CoordinatorCommand.Submit.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.SubmitUse.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.EndMandate.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ListGrants.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.Show.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ShowToAgent.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ShowChains.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ShowTimeline.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.Decide.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.Cancel.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.GetCustody.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.GetProgress.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.FindIds.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.AskTokens.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ChangeDelegation.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.TakeRecord.class, m -> refuse(m.replyTo()))
        .onMessage(CoordinatorCommand.ReportHead.class, this::onReportHead)
        .onMessage(InternalMessage.LogLost.class, m -> onLogLost(m.cause()))
        .onMessage(InternalMessage.FromRequest.class, m -> onRequestNotice(m.notice()))
        .onMessage(
            InternalMessage.FromDistributor.class,
            m ->
                m.notice() instanceof ConfigDistributor.LogFailed failed
                    ? onLogLost(failed.cause())
                    : this)
        .onMessage(
            InternalMessage.FromCustody.class,
            m ->
                m.notice() instanceof CustodyActor.LogFailed failed
                    ? onLogLost(failed.cause())
                    : this)
        .onMessage(
            InternalMessage.FromDelegations.class,
            m -> m.notice().logFailure().map(this::onLogLost).orElse(this))
        .onMessage(
            InternalMessage.FromPauses.class,
            m -> m.notice().logFailure().map(this::onLogLost).orElse(this))
        .onMessageEquals(InternalMessage.Retry.DUE, this::onTry)
        .onMessageEquals(InternalMessage.Retry.SUCCEEDED, this::onOver)
        // Nobody waits for a reply to these, and acting on them would need the audit log.
        .onMessage(CoordinatorCommand.Serve.class, m -> this)
        .onMessage(CoordinatorCommand.Remember.class, m -> this)
        .onMessage(CoordinatorCommand.Refused.class, m -> this)
        .onMessage(InternalMessage.FromChannel.class, m -> this)
        .onMessage(InternalMessage.Supervision.class, m -> this)
        .onMessage(InternalMessage.HealthChanged.class, m -> this)
        .onAnyMessage(m -> {
          throw new IllegalStateException("no handler for " + m.getClass());
        })
        .build();
  }

  private Behavior<Message> onStatus(CoordinatorCommand.GetStatus message) {
    message.replyTo().tell(remains.status().apply(message.requester()).halted(halt.reason()));
    return this;
  }

  /** Witnesses nothing. The service repeats its head. */
  private Behavior<Message> onReportHead(CoordinatorCommand.ReportHead message) {
    message.replyTo().tell(List.of());
    return this;
  }

  private Behavior<Message> refuse(ActorRef<? super CoordinatorCommand.Unwritable> client) {
    client.tell(Replies.LOG_UNWRITABLE);
    return this;
  }

  private Behavior<Message> onRequestNotice(RequestNotice notice) {
    if (notice instanceof RequestNotice.LogFailed failed) {
      halt.writeFailed(failed.cause());
      failed.clients().forEach(this::refuse);
    }
    return this;
  }

  /** Handles the failure of a write that was already under way, or of the latest retry. */
  private Behavior<Message> onLogLost(Throwable cause) {
    halt.writeFailed(cause);
    return this;
  }

  /**
   * Stops the children, which have seen their writes fail by now, and tries the audit log again.
   */
  private Behavior<Message> onTry() {
    remains.stopActing().run();
    halt.retry(entry ->
        getContext()
            .pipeToSelf(
                log.submit(List.of(entry)),
                (records, failure) ->
                    failure == null
                        ? InternalMessage.Retry.SUCCEEDED
                        : new InternalMessage.LogLost(failure)));
    return this;
  }

  private Behavior<Message> onOver() {
    throw new CoordinatorHalted();
  }
}
