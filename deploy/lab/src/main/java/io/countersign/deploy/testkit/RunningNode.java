package io.countersign.deploy.testkit;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.PostStop;
import akka.actor.typed.Props;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node's actor from one start to its stop, under a parent that notices if it ends by itself. */
final class RunningNode<T> {
  private static final long TIMEOUT_SECONDS = 60;

  private final CompletableFuture<ActorRef<T>> started = new CompletableFuture<>();
  private final CompletableFuture<Done> stopped = new CompletableFuture<>();
  private final Function<SealedEnvelope, T> wrap;
  private final ActorRef<Done> parent;

  /**
   * @param name unique in the actor system
   * @param failed gets the cause if the node ends without {@link #stop}
   */
  RunningNode(
      ActorSystem<?> system,
      String name,
      Behavior<T> behavior,
      Function<SealedEnvelope, T> wrap,
      Consumer<String> failed) {
    this.wrap = wrap;
    parent = system.systemActorOf(parentOf(behavior, failed), name, Props.empty());
  }

  private Behavior<Done> parentOf(Behavior<T> behavior, Consumer<String> failed) {
    return Behaviors.setup(context -> {
      ActorRef<T> node = context.spawn(behavior, "node");
      context.watch(node);
      started.complete(node);
      return Behaviors.receive(Done.class)
          .onAnyMessage(stop -> Behaviors.stopped())
          .onSignal(
              Terminated.class,
              ended -> {
                failed.accept(
                    ended instanceof ChildFailed child
                        ? child.getCause().toString()
                        : "it stopped");
                return Behaviors.stopped();
              })
          .onSignal(
              PostStop.class,
              signal -> {
                stopped.complete(Done.done());
                return Behaviors.same();
              })
          .build();
    });
  }

  ActorRef<T> actor() {
    return started.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }

  void deliver(SealedEnvelope envelope) {
    actor().tell(wrap.apply(envelope));
  }

  /** Returns once the node has closed its files. */
  void stop() {
    parent.tell(Done.done());
    stopped.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }
}
