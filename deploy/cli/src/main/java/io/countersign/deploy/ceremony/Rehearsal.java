package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.Engines;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A whole ceremony with throw-away keys in a throw-away place, and then the proof that its ring can
 * sign. Nothing is left of it.
 *
 * <p>Secrets: all of the ring's, worth nothing, until it returns.
 */
public final class Rehearsal {
  private static final Person AGREES =
      roster -> CompletableFuture.completedFuture(Optional.empty());

  private final Consumer<String> say;
  private final Clock clock;

  /** Makes the ring of a plan in a home, or says why it stopped. */
  @FunctionalInterface
  interface Maker {
    Optional<Fault> make(Path home, Plan plan) throws IOException, InterruptedException;
  }

  /**
   * What came of it.
   *
   * @param fault why the ceremony stopped; then nothing was tried
   */
  public record Result(Optional<Fault> fault, RingTrial.Report trial) {}

  /**
   * @param say is told what happens, one sentence at a time
   */
  public Rehearsal(Consumer<String> say, Clock clock) {
    this.say = say;
    this.clock = clock;
  }

  /**
   * @param plan what is rehearsed; under another nonce, so that what the throw-away keys sign is
   *     about no ceremony that counts
   * @throws IOException if something of this machine failed
   */
  public Result run(Plan plan) throws IOException, InterruptedException {
    return run(
        plan.rehearsed(PlanFile.nonce()),
        (home, same) -> new LocalCeremony(home, same, AGREES, say, clock).run(/* apart= */ false));
  }

  Result run(Plan plan, Maker maker) throws IOException, InterruptedException {
    try (ThrowAwayPlace place = ThrowAwayPlace.make("countersign-rehearsal-", say)) {
      Optional<Fault> fault = maker.make(place.path(), plan);
      if (fault.isPresent()) {
        return new Result(fault, RingTrial.Report.NONE);
      }
      say.accept("the ceremony is over; now every set of devices and every card signs");
      RingFolder ring = RingFolder.of(place.path(), plan.ring());
      try (InstalledRing installed = InstalledRing.open(ring, Engines.best(), clock)) {
        return new Result(fault, RingTrial.of(installed, clock));
      }
    }
  }
}
