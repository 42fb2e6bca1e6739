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
 * A dry run: a whole ceremony with disposable keys in a temporary directory, followed by a check
 * that the ring can sign. Leaves nothing behind.
 *
 * <p>Secrets: all of the disposable ring's, until the run returns.
 */
public final class Rehearsal {
  private static final Person AGREES =
      roster -> CompletableFuture.completedFuture(Optional.empty());

  private final Consumer<String> say;
  private final Clock clock;

  /** Creates a plan's ring in a home directory, or returns the fault that stopped it. */
  @FunctionalInterface
  interface Maker {
    Optional<Fault> make(Path home, Plan plan) throws IOException, InterruptedException;
  }

  /**
   * The result of a rehearsal.
   *
   * @param fault the fault that stopped the ceremony, in which case no trial ran
   */
  public record Result(Optional<Fault> fault, RingTrial.Report trial) {}

  /**
   * @param say receives progress messages
   */
  public Rehearsal(Consumer<String> say, Clock clock) {
    this.say = say;
    this.clock = clock;
  }

  /**
   * Rehearses a plan under a fresh nonce, so that nothing signed by the disposable keys refers to
   * the real ceremony.
   *
   * @throws IOException on a local failure
   */
  public Result run(Plan plan) throws IOException, InterruptedException {
    return run(
        plan.rehearsed(PlanFile.nonce()),
        (home, same) -> new LocalCeremony(home, same, AGREES, say, clock).run(/* apart= */ false));
  }

  Result run(Plan real, Maker maker) throws IOException, InterruptedException {
    StandIns people = StandIns.of(real);
    Plan plan = people.plan();
    try (ScratchDirectory place = ScratchDirectory.make("countersign-rehearsal-", say)) {
      Optional<Fault> fault = maker.make(place.path(), plan);
      if (fault.isPresent()) {
        return new Result(fault, RingTrial.Report.NONE);
      }
      say.accept("the ceremony is over; now every set of devices and every card signs");
      RingFolder ring = RingFolder.of(place.path(), plan.ring());
      try (InstalledRing installed = InstalledRing.open(ring, Engines.best(), clock)) {
        installed.add(people.cards());
        return new Result(fault, RingTrial.of(installed, clock));
      }
    }
  }
}
