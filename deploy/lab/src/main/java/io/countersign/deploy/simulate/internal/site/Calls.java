package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.CoordinatorCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lets a script call the honest coordinator and wait, while the ring runs. */
public final class Calls {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final World world;
  private final CoordinatorNode coordinator;
  private int made;
  private Instant noJump = Instant.MIN;

  /** Ends the script once an invariant is broken. */
  public static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  public Calls(World world, CoordinatorNode coordinator) {
    this.world = world;
    this.coordinator = coordinator;
  }

  /** Reports a broken invariant, and returns the exception that ends the script. */
  public Broken broken(String invariant, String who, String what) {
    world.trace().broken(invariant, who, what);
    return new Broken();
  }

  /** Returns the answer, unless the coordinator is down or ends meanwhile. */
  public <T> Optional<T> call(Function<ActorRef<T>, CoordinatorCommand> command) {
    if (coordinator.api().isEmpty()) {
      return Optional.empty();
    }
    int incarnation = coordinator.incarnation();
    BooleanSupplier ended = () -> !coordinator.isUp() || coordinator.incarnation() != incarnation;
    List<T> answers = new ArrayList<>();
    send(command, answers::add);
    await(() -> !answers.isEmpty() || ended.getAsBoolean(), TIMEOUT);
    return ended.getAsBoolean() ? Optional.empty() : answers.stream().findFirst();
  }

  /** Sends a command without waiting. It is lost if the coordinator is down. */
  public <T> void send(Function<ActorRef<T>, CoordinatorCommand> command, Consumer<T> onAnswer) {
    Behavior<T> listener =
        Behaviors.receiveMessage(answer -> {
          onAnswer.accept(answer);
          return Behaviors.stopped();
        });
    coordinator
        .api()
        .ifPresent(api ->
            api.tell(
                command.apply(
                    world.actors().systemActorOf(listener, "call-" + ++made, Props.empty()))));
  }

  /** Runs the ring until a condition holds, and returns false if it does not in time. */
  public boolean await(BooleanSupplier done, Duration most) {
    Duration end = world.timeline().now().plus(most);
    do {
      if (world.trace().broken().isPresent()) {
        throw new Broken();
      }
      if (done.getAsBoolean()) {
        return true;
      }
    } while (world.timeline().step(end));
    return false;
  }

  public void runFor(Duration time) {
    await(() -> false, time);
  }

  /** Keeps time from jumping, because the coordinator cannot notice an absence within a jump. */
  public void runThrough(Duration time) {
    noJump = world.now().plus(time);
  }

  /** Lets a long time pass at no cost, and the nodes then find one another again. */
  public void sleepUntil(Instant time) {
    if (time.isAfter(world.now())) {
      runFor(Duration.between(world.now(), world.now().isAfter(noJump) ? world.now() : noJump));
    }
    if (time.isAfter(world.now())) {
      world.trace().say("time", "jumps to " + time.truncatedTo(ChronoUnit.SECONDS));
      world.timeline().skip(Duration.between(world.now(), time));
      runFor(TIMEOUT);
    }
  }
}
