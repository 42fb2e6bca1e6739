package io.countersign.coordinator.internal.ca;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CopyMessage.CopiesKept;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.CrlKnown;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import scala.concurrent.ExecutionContext;

/** Sends a device one message, and awaits its reply. Thread-safe. */
public final class DeviceCalls {

  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  private record Call(String device, long id) {}

  private final ActorRef<SecureChannel.Message> channel;
  private final Scheduler scheduler;
  private final Map<Call, CompletableFuture<Object>> open = new ConcurrentHashMap<>();

  /** Starts at the time, so that a reply to an earlier process matches no call. */
  private final AtomicLong ids = new AtomicLong(System.nanoTime());

  public DeviceCalls(ActorRef<SecureChannel.Message> channel, Scheduler scheduler) {
    this.channel = channel;
    this.scheduler = scheduler;
  }

  /**
   * @param message makes the message from its id
   * @return fails if the device does not answer, and at once if it has never reported
   */
  CompletionStage<CrlKnown> call(String device, LongFunction<DeviceProtocol> message) {
    return send(device, message).thenApply(CrlKnown.class::cast);
  }

  /** As {@link #call}, for copies of certificates. */
  CompletionStage<CopiesKept> copies(String device, LongFunction<CopyMessage> message) {
    return send(device, id -> DeviceProtocol.enclose(message.apply(id)))
        .thenApply(CopiesKept.class::cast);
  }

  /** As {@link #call}, for any message. */
  public CompletionStage<Object> send(String device, LongFunction<DeviceProtocol> message) {
    return AskPattern.<SecureChannel.Message, Map<String, Integer>>ask(
            channel, SecureChannel.ShowVersions::new, TIMEOUT, scheduler)
        .thenComposeAsync(
            versions -> {
              if (!versions.containsKey(device)) {
                throw new IllegalStateException(device + " has not reported");
              }
              Call call = new Call(device, ids.incrementAndGet());
              CompletableFuture<Object> reply = new CompletableFuture<>();
              open.put(call, reply);
              channel.tell(new SecureChannel.Send(device, message.apply(call.id())));
              after(TIMEOUT, () -> reply.completeExceptionally(new TimeoutException()));
              return reply.whenComplete((known, failure) -> open.remove(call, reply));
            },
            Runnable::run); // Akka's stage would otherwise continue on the common pool.
  }

  /** Runs a short task later, on the actor system's time. */
  void after(Duration pause, Runnable task) {
    scheduler.scheduleOnce(pause, task, ExecutionContext.fromExecutor(Runnable::run));
  }

  public void answered(String device, long id, Object reply) {
    CompletableFuture<Object> call = open.get(new Call(device, id));
    if (call != null) {
      call.complete(reply);
    }
  }
}
