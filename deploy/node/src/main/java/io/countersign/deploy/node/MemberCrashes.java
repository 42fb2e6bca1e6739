package io.countersign.deploy.node;

import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.internal.text.Causes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Counts the crashes of a node's Akka cluster member, an actor system that is replaced when it
 * ends. The node survives a crash, so unlocked shares stay in memory. {@link #LIMIT} crashes within
 * {@link #WINDOW} stop the node, so that its supervisor shows the fault. Thread-safe.
 */
final class MemberCrashes {
  static final int LIMIT = 5;
  static final Duration WINDOW = Duration.ofMinutes(10);

  private final InstantSource clock;
  private final List<Instant> recent = new ArrayList<>();
  private final CompletableFuture<String> lasting = new CompletableFuture<>();

  MemberCrashes(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns a member's root behavior, which counts the end of a watched child and then stops. */
  Behavior<Void> counting() {
    return Behaviors.receive(Void.class)
        .onSignal(ChildFailed.class, failed -> count(Causes.of(failed.getCause())))
        .onSignal(Terminated.class, ended -> count(ended.getRef().path().name() + " stopped"))
        .build();
  }

  private synchronized Behavior<Void> count(String cause) {
    Instant now = clock.instant();
    recent.removeIf(at -> Duration.between(at, now).abs().compareTo(WINDOW) > 0);
    recent.add(now);
    if (recent.size() >= LIMIT) {
      lasting.complete(cause);
    }
    return Behaviors.stopped();
  }

  /** Returns an actor for the role's guardian to watch. It fails once the limit is reached. */
  Behavior<String> alarm() {
    return Behaviors.setup(context -> {
      var _ = lasting.thenAccept(context.getSelf()::tell);
      return Behaviors.receiveMessage(cause -> {
        throw new NodeStopException(
            NodeExit.FAULT,
            "its cluster member crashed %d times within %d minutes: %s"
                .formatted(LIMIT, WINDOW.toMinutes(), cause),
            null);
      });
    });
  }
}
