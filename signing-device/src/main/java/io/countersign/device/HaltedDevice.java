package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.CoreMessage.Asked;
import io.countersign.device.CoreMessage.Synced;
import io.countersign.device.CoreMessage.Ticked;
import io.countersign.device.CoreMessage.Unwritable;
import io.countersign.device.internal.core.Effect;
import io.countersign.protocol.internal.node.HaltedState;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Subject;
import java.time.Duration;
import java.util.List;

/**
 * The state of a device that cannot write its audit log (I7). It erases its shares from memory,
 * refuses all work and retries the log. Its unlogged decisions are void, so it does not resume:
 * once the log is writable it fails with {@link DeviceHalted}, and restarts from the log.
 *
 * <pre>
 *   Asked, a probe      reply Halted, with the reason
 *   Asked, Heads        reply with the log checkpoint
 *   Asked, other        refuse, log:unwritable
 *   Ticked              try to log the halt
 *   Unwritable          update the reason, keep waiting
 *   Synced              fail, once the guard's mark is durable: with a stale mark the halt
 *                       would count as heartbeat silence and could erase the device
 *   other messages      ignore
 * </pre>
 */
final class HaltedDevice {

  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ActorRef<DeviceFront.FromCore> front;
  private final HeadSpeaker speaker;
  private final HaltedState halted;
  private boolean recorded;

  /**
   * @throws DeviceHalted if retrying cannot fix the failure
   */
  HaltedDevice(
      ActorContext<CoreMessage> context,
      DeviceSetup setup,
      ActorRef<DeviceFront.FromCore> front,
      HeadSpeaker speaker,
      Throwable failure) {
    this.context = context;
    this.setup = setup;
    this.front = front;
    this.speaker = speaker;
    this.halted =
        new HaltedState(
            failure, setup.clock().instant(), cause -> DeviceHalted.by(setup.name(), cause));
  }

  /**
   * Enters the halted state.
   *
   * @param undone effects whose log entries were not written; their recipients get refusals
   * @param stopped releases the device's resources
   */
  Behavior<CoreMessage> begin(List<Effect> undone, Runnable stopped) {
    context.getLog().error("{} does nothing: {}", setup.name(), halted.reason());
    setup.vault().close();
    undone.forEach(this::refuse);
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Ticked(), HaltedState.RETRY_INTERVAL);
      return waiting(stopped);
    });
  }

  private void refuse(Effect effect) {
    if (effect instanceof Effect.Send send) {
      answer(send.to(), refused(Subject.of(send.message())));
    } else if (effect instanceof Effect.Report report) {
      answer(report.to(), halted(report.id()));
    } else if (effect instanceof Effect.TellHead tell) {
      answer(tell.to(), head());
    }
  }

  private Behavior<CoreMessage> waiting(Runnable stopped) {
    return Behaviors.receive(CoreMessage.class)
        .onMessage(Asked.class, this::onAsked)
        .onMessage(Ticked.class, message -> onTicked())
        .onMessage(Synced.class, message -> onSynced())
        .onMessage(Unwritable.class, this::onUnwritable)
        .onSignal(
            PostStop.class,
            signal -> {
              stopped.run();
              return Behaviors.same();
            })
        .onAnyMessage(message -> Behaviors.same())
        .build();
  }

  private Behavior<CoreMessage> onAsked(Asked asked) {
    front.tell(new DeviceFront.Taken(asked.from(), asked.bytes()));
    DeviceProtocol message = asked.message();
    if (message instanceof DeviceProtocol.Probe probe) {
      answer(asked.from(), halted(probe.id()));
    } else if (message instanceof DeviceProtocol.Heads told) {
      setup.log().requireOwnHead(asked.from(), told.heads(), setup.self());
      answer(asked.from(), head());
    } else {
      answer(asked.from(), refused(Subject.of(message)));
    }
    return Behaviors.same();
  }

  private void answer(String to, DeviceProtocol message) {
    front.tell(new DeviceFront.Answer(to, message));
  }

  private DeviceProtocol halted(long probe) {
    return new DeviceProtocol.Halted(probe, setup.name(), halted.reason());
  }

  private DeviceProtocol head() {
    Duration monotonic = NodeClock.monotonic(setup.clock());
    return new DeviceProtocol.HeadTold(speaker.state(setup.log().head(), monotonic));
  }

  private DeviceProtocol refused(Subject subject) {
    Refusal refusal = halted.refusal(setup.name() + " does nothing");
    return new DeviceProtocol.Refused(subject.request(), subject.attempt(), setup.name(), refusal);
  }

  private Behavior<CoreMessage> onTicked() {
    if (recorded) {
      return endIfMarked();
    }
    halted.retry(entry ->
        context.pipeToSelf(
            setup.log().append(List.of(entry)),
            (records, failure) -> failure == null ? new Synced() : new Unwritable(failure)));
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onUnwritable(Unwritable failed) {
    halted.writeFailed(failed.cause());
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onSynced() {
    recorded = true;
    return endIfMarked();
  }

  private Behavior<CoreMessage> endIfMarked() {
    if (setup.gate().isMarked()) {
      throw new DeviceHalted(setup.name() + " restarts: its log can be written again");
    }
    halted.setReason("its guard's mark cannot be written");
    return Behaviors.same();
  }
}
