package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorSystem;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.runtime.Threadless;
import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.deploy.simulate.internal.storage.SimulatedDisk;
import io.countersign.deploy.simulate.internal.storage.SimulatedJournal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The context shared by all parts of one simulation run. */
public record World(
    long seed, Timeline timeline, Trace trace, FixtureRing known, ActorSystem<Void> actors) {

  /**
   * Creates the context of one seed.
   *
   * @param reader receives the trace line by line; may be null
   */
  public static World of(long seed, @Nullable Consumer<String> reader) {
    return of(seed, FixtureRing.get(), Optional.empty(), reader);
  }

  /** Creates the context of one seed for another ring than the usual one. */
  public static World of(
      long seed, FixtureRing known, Optional<Path> caFolder, @Nullable Consumer<String> reader) {
    Timeline timeline = new Timeline(random(seed, "order"));
    Trace trace = new Trace(timeline, reader);
    SimulatedDisk empty = new SimulatedDisk(timeline, new Random(seed), line -> {});
    ActorSystem<Void> actors =
        Threadless.start(timeline, new SimulatedJournal(empty.mount()), caFolder);
    return new World(seed, timeline, trace, known, actors);
  }

  /** Returns the true wall-clock time. */
  public Instant now() {
    return SimulatedClock.rightAt(timeline.now());
  }

  /**
   * Returns a separate random stream for each purpose, so that an extra draw for one purpose does
   * not change the others.
   */
  public static Random random(long seed, String purpose) {
    return new Random(seed * 0x9e3779b97f4a7c15L + purpose.hashCode());
  }

  public Random random(String purpose) {
    return random(seed, purpose);
  }
}
