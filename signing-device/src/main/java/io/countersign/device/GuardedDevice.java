package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.admission.AdmissionFilter;
import io.countersign.device.internal.guard.AlarmBoard;
import io.countersign.device.internal.guard.BuildGate;
import io.countersign.device.internal.guard.GuardGate;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.protocol.wire.SealedEnvelope;

/**
 * A signing device combined with its guard. Only the guard opens the vault, and its {@link Gate} is
 * checked before every action.
 */
public final class GuardedDevice {
  static final String GUARD_DISPATCHER = "countersign.device.guard-dispatcher";

  private GuardedDevice() {}

  /**
   * Creates the device and its guard as one behavior. It fails with {@link DeviceErased} after the
   * guard has destroyed the shares, and otherwise as {@link SigningDevice#create} does.
   *
   * @param device a setup with the same log and the same, still empty, vault as the guard's; its
   *     gate is replaced by the guard's
   */
  public static Behavior<SealedEnvelope> create(GuardSetup guard, DeviceSetup device) {
    return Behaviors.setup(context -> {
      GuardGate gate =
          new GuardGate(
              guard.clock(),
              new AlarmBoard(guard.alarms()),
              new BuildGate(guard.ring(), guard.heartbeat().software().hex()));
      ActorRef<GuardMessage> watcher =
          context.spawn(
              DeviceGuard.create(guard, gate),
              "guard",
              DispatcherSelector.fromConfig(GUARD_DISPATCHER));
      context.watch(watcher);
      gate.onThreat(event -> watcher.tell(new GuardMessage.Threatened(event)));
      ActorRef<SealedEnvelope> guarded =
          context.spawn(SigningDevice.create(device.guardedBy(gate)), "guarded");
      context.watch(guarded);
      return Behaviors.receive(SealedEnvelope.class)
          .onMessage(
              SealedEnvelope.class,
              message -> {
                guarded.tell(message);
                return Behaviors.same();
              })
          .onSignal(ChildFailed.class, AdmissionFilter::failed)
          .build();
    });
  }
}
