package io.countersign.coordinator.internal.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Sends each veto to the key's devices, and each revocation of a delegation to all devices, until
 * they answer. It stores nothing: both are offered again whenever they are read from the journal.
 */
public final class VetoForwarder extends AbstractBehavior<VetoForwarder.Message> {
  private static final Duration RESEND = Duration.ofSeconds(2);

  public sealed interface Message {}

  /** A veto is stored, and must reach these devices. */
  public record Forward(DeviceProtocol.Veto veto, List<String> devices) implements Message {}

  /** The stored delegations, whose revocations must reach all devices. */
  public record Revocations(DelegationBook book) implements Message {}

  /**
   * A device has logged the veto of a request or the revocation of a certificate, or will never
   * accept it.
   */
  public record Answered(Octets request, String device) implements Message {}

  private record Resend() implements Message {}

  private final VetoQueue queue = new VetoQueue();
  private final RevocationQueue revocations = new RevocationQueue();
  private final CoordinatorSetup setup;
  private final HealthBoard board;
  private final ActorRef<SecureChannel.Message> channel;
  private final TimerScheduler<Message> timers;

  private VetoForwarder(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      CoordinatorSetup setup,
      HealthBoard board,
      ActorRef<SecureChannel.Message> channel) {
    super(context);
    this.timers = timers;
    this.setup = setup;
    this.board = board;
    this.channel = channel;
  }

  public static Behavior<Message> create(
      CoordinatorSetup setup, HealthBoard board, ActorRef<SecureChannel.Message> channel) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new VetoForwarder(context, timers, setup, board, channel)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Forward.class, this::onForward)
        .onMessage(Revocations.class, this::onRevocations)
        .onMessage(Answered.class, this::onAnswered)
        .onMessage(Resend.class, m -> send())
        .build();
  }

  private Behavior<Message> onForward(Forward message) {
    if (!queue.add(message.veto(), message.devices())) {
      getContext()
          .getLog()
          .warn(
              "the veto of request {} is not forwarded: too many are waiting for devices",
              message.veto().request());
    }
    return send();
  }

  private Behavior<Message> onRevocations(Revocations message) {
    revocations.add(message.book(), setup.clock().instant());
    return send();
  }

  private Behavior<Message> onAnswered(Answered message) {
    revocations.answered(message.request(), message.device());
    queue.answered(message.request(), message.device());
    return this;
  }

  private Behavior<Message> send() {
    Ring ring = setup.ring().snapshot();
    Health health = board.latest();
    Predicate<String> ready =
        device ->
            health.device(device).filter(Health.Device::reachable).isPresent()
                && !health.isBehind(device, ring.sequence());
    queue.round(ring, setup.clock().instant(), ready).forEach(channel::tell);
    revocations.round(ring, setup.clock().instant(), ready).forEach(channel::tell);
    if (!queue.isEmpty() || !revocations.isEmpty()) {
      timers.startSingleTimer(new Resend(), RESEND);
    }
    return this;
  }
}
