package io.countersign.coordinator.internal.excerpt;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Scheduler;
import io.countersign.coordinator.internal.ca.DeviceCalls;
import io.countersign.coordinator.internal.node.SecureChannel;
import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An Akka extension through which the coordinator's API asks a signing device for an excerpt of its
 * audit log. The signed answer is passed on unparsed, for the caller to verify. Each caller may
 * have one question under way, so that nobody can crowd out other readers. Thread-safe.
 */
public final class ExcerptRelay implements Extension {
  private static final ExtensionId<ExcerptRelay> ID =
      new ExtensionId<>() {
        @Override
        public ExcerptRelay createExtension(ActorSystem<?> system) {
          return new ExcerptRelay(system.scheduler());
        }
      };

  private final Scheduler scheduler;
  private final Set<String> asking = ConcurrentHashMap.newKeySet();
  private volatile @Nullable DeviceCalls calls;

  private ExcerptRelay(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public static ExcerptRelay get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void connect(ActorRef<SecureChannel.Message> channel) {
    calls = new DeviceCalls(channel, scheduler);
  }

  public CompletionStage<LogExcerpt.Signed> ask(String caller, LogQuestion question) {
    DeviceCalls devices = calls;
    if (devices == null || !asking.add(caller)) {
      return CompletableFuture.completedFuture(LogExcerpt.Signed.none(LogExcerpt.Signed.BUSY));
    }
    return devices
        .send(
            question.device(),
            id -> DeviceProtocol.enclose(new ExcerptMessage.AskExcerpt(id, question)))
        .thenApply(LogExcerpt.Signed.class::cast)
        .exceptionally(failure ->
            LogExcerpt.Signed.none("the device does not answer; see 'countersign status'"))
        .whenComplete((answer, failure) -> asking.remove(caller));
  }

  /** Returns true if the message is a device's answer, which is then passed on. */
  public boolean take(String from, WireMessage message) {
    DeviceCalls devices = calls;
    if (devices != null
        && DeviceProtocol.enclosed(message, ExcerptMessage.class).orElse(null)
            instanceof ExcerptMessage.ExcerptRead read) {
      devices.answered(from, read.id(), read.answer());
      return true;
    }
    return false;
  }
}
