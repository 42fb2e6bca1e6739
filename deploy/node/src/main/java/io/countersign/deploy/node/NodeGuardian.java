package io.countersign.deploy.node;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.internal.text.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The root actor of a node. It starts the role's actor and its transport, and stops the process if
 * either fails, or a record revokes, moves or replaces the node. Restarting is left to the process
 * supervisor.
 */
final class NodeGuardian {
  private static final Duration REVOCATION_POLL = Duration.ofMillis(500);

  /**
   * How long a moved or replaced node goes on, so that a coordinator can still spread the record.
   */
  private static final Duration LINGER = Duration.ofSeconds(2);

  private final BiConsumer<NodeExit, String> stop;
  private final Function<Throwable, NodeExit> exitOf;

  private NodeGuardian(Function<Throwable, NodeExit> exitOf, BiConsumer<NodeExit, String> stop) {
    this.exitOf = exitOf;
    this.stop = stop;
  }

  /**
   * @param revoked returns true if the current configuration revokes this node
   * @param change returns why the node must restart, if it must
   * @param ending receives the exit code and the reason before the actor system is stopped
   */
  static Behavior<Void> create(
      String name,
      NodePart part,
      NodeTransport transport,
      BooleanSupplier revoked,
      Supplier<Optional<String>> change,
      Function<Throwable, NodeExit> exitOf,
      BiConsumer<NodeExit, String> ending) {
    return Behaviors.setup(context -> {
      context
          .getSystem()
          .scheduler()
          .scheduleWithFixedDelay(
              REVOCATION_POLL,
              REVOCATION_POLL,
              () -> {
                if (revoked.getAsBoolean()) {
                  ending.accept(NodeExit.REVOKED, "the ring's configuration revokes this node");
                  context.getSystem().terminate();
                }
              },
              context.getExecutionContext());
      NodeGuardian guardian =
          new NodeGuardian(
              exitOf,
              (how, why) -> {
                ending.accept(how, why);
                context.getSystem().terminate();
              });
      guardian.start(context, name, part, transport);
      guardian.restartOnChange(context, change);
      return guardian.watching(context);
    });
  }

  private void start(
      ActorContext<Void> context, String name, NodePart part, NodeTransport transport) {
    transport.admit(
        context,
        part,
        () ->
            stop.accept(
                NodeExit.REJOIN,
                "it is not in the other coordinators' cluster; restart to join it"));
    context.getLog().info("node {} is starting", name);
  }

  private void restartOnChange(ActorContext<Void> context, Supplier<Optional<String>> change) {
    ActorSystem<Void> system = context.getSystem();
    AtomicBoolean seen = new AtomicBoolean();
    system
        .scheduler()
        .scheduleWithFixedDelay(
            REVOCATION_POLL,
            REVOCATION_POLL,
            () ->
                change
                    .get()
                    .filter(why -> !seen.getAndSet(true))
                    .ifPresent(why ->
                        system
                            .scheduler()
                            .scheduleOnce(
                                LINGER,
                                () -> stop.accept(NodeExit.REJOIN, why),
                                system.executionContext())),
            system.executionContext());
  }

  private Behavior<Void> watching(ActorContext<Void> context) {
    return Behaviors.receive(Void.class)
        .onSignal(
            ChildFailed.class,
            failed -> {
              Throwable cause = failed.getCause();
              NodeExit exit = exitOf.apply(cause);
              if (exit != NodeExit.STANDBY) {
                context.getLog().error("{} failed", failed.getRef().path().name(), cause);
              }
              stop.accept(exit, Causes.of(cause));
              return Behaviors.same();
            })
        .onSignal(
            Terminated.class,
            ended -> {
              stop.accept(NodeExit.FAULT, ended.getRef().path().name() + " stopped");
              return Behaviors.same();
            })
        .build();
  }
}
