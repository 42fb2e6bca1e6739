package io.countersign.admin.internal.ring;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.host.RingHome;
import io.countersign.deploy.ceremony.RingMaking;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Clock;
import java.util.function.Supplier;

/**
 * The creation of a local ring.
 *
 * @param shape asked only if the ring is created, so that it cannot fail an existing ring
 * @param stages hears the title of each stage
 * @param details hears the steps within one
 */
public record RingCreation(
    RingHome here,
    Supplier<RingPlan> shape,
    DatabaseSettings database,
    KeyImport existing,
    FirstPeople people,
    Listener stages,
    Listener details) {

  /**
   * Creates the ring.
   *
   * @throws FileAlreadyExistsException if a ring with that name exists
   */
  public void run() throws IOException, InterruptedException {
    RingPlan plan = shape.get();
    try {
      LocalPlan.Main main = existing.main(plan);
      stages.progress("creating ring " + here.ring() + " and generating its keys");
      RingFolder made =
          new RingMaking(here.home(), details::progress, Clock.systemUTC())
              .approvedBy(people.people(here))
              .make(plan, main);
      database.giveTo(made, here.listener());
    } finally {
      existing.forget();
    }
  }

  /**
   * Creates the ring unless it exists or another process is creating it.
   *
   * @return true if this call created it
   */
  public boolean runIfMissing() throws IOException, InterruptedException {
    RingFolder ring = here.folder();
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
    existing.refuseFor(here.ring());
    people.refuseFor(ring);
    database.giveTo(ring, here.listener());
    return false;
  }
}
