package io.countersign.device;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import io.countersign.device.MessageServer.FromNet;
import io.countersign.device.MessageServer.Message;
import io.countersign.device.MessageServer.Retry;
import io.countersign.device.MessageServer.Synced;
import io.countersign.device.MessageServer.Unwritable;
import io.countersign.device.internal.server.ServerLog;
import io.countersign.protocol.internal.node.HaltedState;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.internal.node.NodeEndpoint;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.ServerProtocol.Urgency;

/**
 * The state of a message server that cannot write its audit log (I7). It forwards nothing, answers
 * probes with the reason and other messages with busy, and retries the log. Once that succeeds it
 * fails with {@link DeviceHalted}, to be restarted.
 */
final class HaltedServer {
  private final ActorContext<Message> context;
  private final MessageServerSetup setup;
  private final InboundBudget inbound;
  private final NodeEndpoint endpoint;
  private final HaltedState halted;
  private final ServerLog log;

  /**
   * @throws DeviceHalted if retrying cannot fix the failure
   */
  HaltedServer(
      ActorContext<Message> context,
      MessageServerSetup setup,
      InboundBudget inbound,
      NodeEndpoint endpoint,
      ServerLog log,
      Throwable failure) {
    this.context = context;
    this.setup = setup;
    this.inbound = inbound;
    this.endpoint = endpoint;
    this.halted =
        new HaltedState(
            failure, setup.clock().instant(), cause -> DeviceHalted.by(setup.name(), cause));
    this.log = log;
  }

  /**
   * Enters the halted state.
   *
   * @param stopped releases the server's resources
   */
  Behavior<Message> begin(Function<PostStop, Behavior<Message>> stopped) {

    context.getLog().error("{} forwards nothing: {}", setup.name(), halted.reason());
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(Retry.LOG, HaltedState.RETRY_INTERVAL);
      return waiting(stopped);
    });
  }

  private Behavior<Message> waiting(Function<PostStop, Behavior<Message>> stopped) {
    return Behaviors.receive(Message.class)
        .onMessage(FromNet.class, this::onFromNet)
        .onMessage(Retry.class, retry -> onRetry())
        .onMessage(Unwritable.class, this::onUnwritable)
        .onMessage(Synced.class, synced -> onSynced())
        .onSignal(PostStop.class, stopped)
        .onAnyMessage(message -> Behaviors.same())
        .build();
  }

  private Behavior<Message> onFromNet(FromNet net) {
    inbound.release(net.sealed());
    endpoint
        .openOrWarn(net.sealed(), context.getLog())
        .filter(opened -> opened.message() instanceof Pass)
        .ifPresent(opened -> answer(opened.from(), (Pass) opened.message()));
    return Behaviors.same();
  }

  private void answer(String to, Pass message) {
    long retryAfter = setup.limits().retryAfter().toMillis();
    Refusal busy = Refusal.busy(setup.name() + " forwards nothing: " + halted.reason(), retryAfter);
    ServerProtocol answer =
        message.urgency() == Urgency.PROBE
            ? new ServerProtocol.ServerHalted(halted.reason())
            : new ServerProtocol.TurnedAway(message.request(), message.attempt(), busy);
    endpoint.send(to, answer);
  }

  private Behavior<Message> onRetry() {
    halted.retry(entry ->
        context.pipeToSelf(
            log.afterFailure(entry),
            (records, failure) -> failure == null ? new Synced() : new Unwritable(failure)));
    return Behaviors.same();
  }

  private Behavior<Message> onUnwritable(Unwritable failed) {
    halted.writeFailed(failed.cause());
    return Behaviors.same();
  }

  private Behavior<Message> onSynced() {
    throw new DeviceHalted(setup.name() + " restarts: its log can be written again");
  }
}
