package io.countersign.deploy.simulate;

import io.countersign.deploy.simulate.internal.reshare.ReshareScenario;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests that a resharing, which replaces a key's shares, survives a crash. It numbers each write to
 * disk in a {@link ReshareSimulation}, and runs the simulation with a node killed at one of them.
 */
public final class ReshareCrashes {
  /** A persisted step of one scenario. */
  private record Point(ReshareScenario scenario, String step) {}

  /** Finds the steps on first use, because that takes a simulation of each scenario. */
  private static final class Survey {
    private static final List<Point> POINTS =
        Stream.of(ReshareScenario.REPLACE, ReshareScenario.REFRESH)
            .flatMap(
                one -> ReshareSimulation.stepsOf(one).stream().map(step -> new Point(one, step)))
            .toList();
  }

  private ReshareCrashes() {}

  /** Returns the persisted steps of every role in a replacement and in a refresh. */
  public static List<String> steps() {
    return Survey.POINTS.stream().map(point -> point.scenario() + ": " + point.step()).toList();
  }

  /**
   * Kills one node at one step, and restarts it a second later.
   *
   * @param number the position in {@link #steps}, from 1
   * @param reader receives the trace line by line; may be null
   */
  public static Outcome crash(long number, @Nullable Consumer<String> reader) {
    Point point = Survey.POINTS.get(Math.toIntExact(number - 1));
    Outcome outcome = ReshareSimulation.crash(point.scenario(), point.step(), reader);
    return new Outcome(
        number,
        outcome.digest(),
        outcome.signed(),
        outcome.broken().map(why -> why + " (killed " + point.step() + ")"));
  }
}
