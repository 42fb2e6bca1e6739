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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends each veto to the key's devices, and each revocation of a delegation to all devices, until
 * they answer. Both are offered again whenever they are read from the journal, and a new veto stays
 * in a {@link VetoStore} until all its devices have answered.
 */
public final class VetoForwarder extends AbstractBehavior<VetoForwarder.Message> {
  private static final Duration RESEND = Duration.ofSeconds(2);

  /** Keeps unconfirmed vetoes across restarts and takeovers. Calls take effect in their order. */
  public interface VetoStore {
    /** Stores a veto in place of another for its request. Completes with false if that fails. */
    CompletableFuture<Boolean> put(Forward veto);

    /** Removes a request's veto in the background. One that stays is only sent again. */
    void remove(Octets request);

    /** Returns the stored vetoes, unverified, as soon as the storage can be read. */
    CompletionStage<List<Forward>> all();
  }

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

  /**
   * Forwards a new veto, and stores it until the devices have answered.
   *
   * @param kept is told, on any thread, whether the veto will outlast a restart
   */
  public record Keep(Forward forward, Consumer<Boolean> kept) implements Message {}

  /** This coordinator has become the active one, and takes over the stored vetoes. */
  public record Serve(VetoStore store) implements Message {}

  private record Loaded(List<Forward> vetoes) implements Message {}

  private record Write(DeviceProtocol.Veto veto, CompletableFuture<Boolean> done) {}

  private record Resend() implements Message {}

  private final VetoQueue queue = new VetoQueue();
  private final RevocationQueue revocations = new RevocationQueue();
  private final CoordinatorSetup setup;
  private final HealthBoard board;
  private final ActorRef<SecureChannel.Message> channel;
  private final TimerScheduler<Message> timers;
  private final Map<Octets, Write> written = new HashMap<>();
  private Optional<VetoStore> store = Optional.empty();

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
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new VetoForwarder(context, timers, setup, board, channel)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Forward.class, this::onForward)
        .onMessage(Keep.class, this::onKeep)
        .onMessage(Serve.class, this::onServe)
        .onMessage(Loaded.class, this::onLoaded)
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
    Ring ring = setup.ring().snapshot();
    queue
        .first(message.veto().request(), ring, setup.clock().instant(), ready(ring))
        .forEach(channel::tell);
    if (!timers.isTimerActive(new Resend())) {
      timers.startSingleTimer(new Resend(), RESEND);
    }
    return this;
  }

  private Behavior<Message> onKeep(Keep message) {
    Forward forward = message.forward();
    Octets request = forward.veto().request();
    boolean queued = queue.add(forward.veto(), forward.devices());
    if (queued && store.isPresent()) {
      DeviceProtocol.Veto veto = queue.waiting(request).orElseThrow();
      Write write = written.get(request);
      if (write == null || !write.veto().equals(veto) || !write.done().getNow(true)) {
        write = new Write(veto, store.get().put(new Forward(veto, forward.devices())));
        written.put(request, write);
      }
      var _ = write.done().thenAccept(message.kept());
    } else {
      message.kept().accept(queued);
    }
    return onForward(forward);
  }

  private Behavior<Message> onServe(Serve message) {
    store = Optional.of(message.store());
    ActorRef<Message> self = getContext().getSelf();
    message.store().all().thenAccept(vetoes -> self.tell(new Loaded(vetoes)));
    return this;
  }

  private Behavior<Message> onLoaded(Loaded message) {
    for (Forward one : message.vetoes()) {
      if (queue.add(one.veto(), one.devices())) {
        written.putIfAbsent(
            one.veto().request(), new Write(one.veto(), CompletableFuture.completedFuture(true)));
      }
    }
    return send();
  }

  private void removeIfDone(Octets request) {
    if (queue.waiting(request).isEmpty() && written.remove(request) != null) {
      store.orElseThrow().remove(request);
    }
  }

  private Predicate<String> ready(Ring ring) {
    Health health = board.latest();
    return device ->
        health.device(device).filter(Health.Device::reachable).isPresent()
            && !health.isBehind(device, ring.sequence());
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
    Predicate<String> ready = ready(ring);
    queue.round(ring, setup.clock().instant(), ready).forEach(channel::tell);
    revocations.round(ring, setup.clock().instant(), ready).forEach(channel::tell);
    List.copyOf(written.keySet()).forEach(this::removeIfDone);
    if (!queue.isEmpty() || !revocations.isEmpty()) {
      timers.startSingleTimer(new Resend(), RESEND);
    }
    return this;
  }
}
