package io.countersign.deploy.cli.internal.ring;

import io.countersign.deploy.ceremony.RingMaking;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Stages;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Clock;

/** Creates a local ring from the options of {@code up} or {@code ring create}. */
final class RingCreation {
  private final RingOptions options;
  private final NewRingOptions shape;
  private final ImportOptions existing;
  private final PeopleOptions people;
  private final Stages stages;

  RingCreation(
      RingOptions options,
      NewRingOptions shape,
      ImportOptions existing,
      PeopleOptions people,
      Stages stages) {
    this.people = people;
    this.stages = stages;
    this.options = options;
    this.shape = shape;
    this.existing = existing;
  }

  /**
   * Creates the ring.
   *
   * @throws FileAlreadyExistsException if a ring with that name exists
   */
  void run() throws IOException, InterruptedException {
    RingPlan plan = shape.plan(options.ring());
    try {
      LocalPlan.Main main = existing.main(plan);
      stages.begin("creating ring " + options.ring() + " and generating its keys");
      RingFolder made =
          new RingMaking(options.home(), stages::detail, Clock.systemUTC())
              .approvedBy(people.people(options))
              .make(plan, main);
      shape.database().giveTo(made);
    } finally {
      existing.forget();
    }
  }

  /**
   * Creates the ring unless it exists or another process is creating it.
   *
   * @return true if this call created it
   */
  boolean runIfMissing() throws IOException, InterruptedException {
    RingFolder ring = options.folder();
    if (!ring.exists()) {
      try {
        run();
        return true;
      } catch (FileAlreadyExistsException e) {
        if (!ring.exists()) {
          throw e;
        }
      }
    }
    existing.refuseFor(options.ring());
    people.refuseFor(ring);
    shape.database().giveTo(ring);
    return false;
  }
}
