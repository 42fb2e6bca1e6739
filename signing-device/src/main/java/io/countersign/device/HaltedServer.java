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
import io.countersign.device.internal.admission.ByteBudget;
import io.countersign.device.internal.server.ServerLog;
import io.countersign.protocol.log.Halt;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.ServerProtocol;
import io.countersign.protocol.wire.ServerProtocol.Pass;
import io.countersign.protocol.wire.ServerProtocol.Urgency;
import io.countersign.protocol.wire.WireException;
import java.util.Optional;

/**
 * The state of a message server that cannot write its audit log (I7). It forwards nothing, answers
 * probes with the reason and other messages with busy, and retries the log. Once that succeeds it
 * fails with {@link DeviceHalted}, to be restarted.
 */
final class HaltedServer {
  private final ActorContext<Message> context;
  private final MessageServerSetup setup;
  private final ByteBudget intake;
  private final EnvelopeOpener opener;
  private final EnvelopeSealer sealer;
  private final ServerLog log;

  HaltedServer(
      ActorContext<Message> context,
      MessageServerSetup setup,
      ByteBudget intake,
      EnvelopeOpener opener,
      EnvelopeSealer sealer,
      ServerLog log) {
    this.context = context;
    this.setup = setup;
    this.intake = intake;
    this.opener = opener;
    this.sealer = sealer;
    this.log = log;
  }

  /**
   * Enters the halted state.
   *
   * @param failure the log's failure
   * @param stopped releases the server's resources
   * @throws DeviceHalted if retrying cannot fix the failure
   */
  Behavior<Message> begin(Throwable failure, Function<PostStop, Behavior<Message>> stopped) {
    Halt halt = halt(failure);
    context.getLog().error("{} hands nothing on: {}", setup.name(), halt.reason());
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Retry.LOG, HaltedDevice.RETRY);
          return waiting(halt, stopped);
        });
  }

  private Behavior<Message> waiting(Halt halt, Function<PostStop, Behavior<Message>> stopped) {
    return Behaviors.receive(Message.class)
        .onMessage(FromNet.class, net -> onFromNet(net, halt))
        .onMessage(Retry.class, retry -> onRetry(halt))
        .onMessage(Unwritable.class, lost -> waiting(halt.now(halt(lost.cause())), stopped))
        .onMessage(Synced.class, synced -> onSynced())
        .onSignal(PostStop.class, stopped)
        .onAnyMessage(message -> Behaviors.same())
        .build();
  }

  private Halt halt(Throwable failure) {
    return Halt.of(failure, setup.clock().instant())
        .orElseThrow(() -> DeviceHalted.by(setup.name(), failure));
  }

  private Behavior<Message> onFromNet(FromNet net, Halt halt) {
    intake.taken(net.sealed());
    open(net)
        .filter(opened -> opened.message() instanceof Pass)
        .ifPresent(opened -> answer(opened.from(), (Pass) opened.message(), halt));
    return Behaviors.same();
  }

  /** Opens an envelope. An invalid one is dropped, with a line in the operator log only. */
  private Optional<EnvelopeOpener.Opened> open(FromNet net) {
    try {
      return Optional.of(opener.open(net.sealed()));
    } catch (WireException e) {
      context.getLog().warn("{}: {}", e.check(), e.getMessage());
      return Optional.empty();
    }
  }

  private void answer(String to, Pass message, Halt halt) {
    long retryAfter = setup.limits().retryAfter().toMillis();
    Refusal busy = Refusal.busy(setup.name() + " hands nothing on: " + halt.reason(), retryAfter);
    ServerProtocol answer =
        message.urgency() == Urgency.PROBE
            ? new ServerProtocol.ServerHalted(halt.reason())
            : new ServerProtocol.TurnedAway(message.request(), message.attempt(), busy);
    setup.outbox().send(to, sealer.seal(to, answer));
  }

  /** Tries to log the halt. If the writer's queue is full, that counts as another failed write. */
  private Behavior<Message> onRetry(Halt halt) {
    context.pipeToSelf(
        log.afterFailure(halt.entry()),
        (records, failure) -> failure == null ? new Synced() : new Unwritable(failure));
    return Behaviors.same();
  }

  private Behavior<Message> onSynced() {
    throw new DeviceHalted(setup.name() + " begins anew: its log can be written again");
  }
}
