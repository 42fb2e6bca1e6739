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
import io.countersign.protocol.log.Halt;
import io.countersign.protocol.time.NodeClock;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadSpeaker;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Subject;
import java.time.Duration;
import java.util.List;

/**
 * A device whose log could not be written (I7): it holds no share, does nothing, says why, and
 * tries its log until that takes a record. What it had decided and could not record is void, so it
 * does not go on from there: it fails with {@link DeviceHalted}, and its next life begins with what
 * the log says.
 *
 * <pre>
 *   Asked a probe          Halted, with the reason
 *   Asked for its head     where its log stands
 *   Asked anything else    Refused, log:unwritable
 *   Ticked                 tries to record its standstill
 *   Unwritable             waits on, for what is the reason now
 *   Synced                 fails, as soon as its guard's mark is durable: an old mark counts the time
 *                          of the standstill as silence, and could erase the device
 *   anything else          nothing
 * </pre>
 */
final class HaltedDevice {
  /** Between two tries. */
  static final Duration RETRY = Duration.ofSeconds(1);

  private final ActorContext<CoreMessage> context;
  private final DeviceSetup setup;
  private final ActorRef<DeviceFront.FromCore> front;
  private final HeadSpeaker speaker;
  private Halt halt;
  private boolean trying;
  private boolean recorded;

  HaltedDevice(
      ActorContext<CoreMessage> context,
      DeviceSetup setup,
      ActorRef<DeviceFront.FromCore> front,
      HeadSpeaker speaker,
      Halt halt) {
    this.context = context;
    this.setup = setup;
    this.front = front;
    this.speaker = speaker;
    this.halt = halt;
  }

  /**
   * @param undone what rested on records that could not be written: who waits for it is refused
   * @param stopped closes what the device has
   */
  Behavior<CoreMessage> begin(List<Effect> undone, Runnable stopped) {
    context.getLog().error("{} does nothing: {}", setup.name(), halt.reason());
    setup.vault().close();
    undone.forEach(this::refuse);
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(new Ticked(), RETRY);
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
    front.tell(new DeviceFront.Taken(asked.from(), asked.octets()));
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
    return new DeviceProtocol.Halted(probe, setup.name(), halt.reason());
  }

  private DeviceProtocol head() {
    Duration monotonic = NodeClock.monotonic(setup.clock());
    return new DeviceProtocol.HeadTold(speaker.state(setup.log().head(), monotonic));
  }

  private DeviceProtocol refused(Subject subject) {
    String detail = setup.name() + " does nothing: " + halt.reason() + "; it goes on by itself";
    Refusal refusal = Refusal.of(Refusal.Code.NOT_READY, "log:unwritable", detail);
    return new DeviceProtocol.Refused(subject.request(), subject.attempt(), setup.name(), refusal);
  }

  private Behavior<CoreMessage> onTicked() {
    if (recorded) {
      return endIfMarked();
    }
    if (!trying) {
      trying = true;
      context.pipeToSelf(
          setup.log().append(List.of(halt.entry())),
          (records, failure) -> failure == null ? new Synced() : new Unwritable(failure));
    }
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onUnwritable(Unwritable failed) {
    trying = false;
    halt =
        Halt.of(failed.cause(), halt.since())
            .orElseThrow(() -> DeviceHalted.by(setup.name(), failed.cause()));
    return Behaviors.same();
  }

  private Behavior<CoreMessage> onSynced() {
    recorded = true;
    return endIfMarked();
  }

  private Behavior<CoreMessage> endIfMarked() {
    if (setup.gate().isMarked()) {
      throw new DeviceHalted(setup.name() + " begins anew: its log can be written again");
    }
    halt = new Halt("its guard's mark cannot be written", halt.since());
    return Behaviors.same();
  }
}
