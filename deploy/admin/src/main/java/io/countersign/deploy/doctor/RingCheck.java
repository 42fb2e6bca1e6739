package io.countersign.deploy.doctor;

import io.countersign.deploy.doctor.internal.Examination;
import io.countersign.deploy.local.RingFolder;
import java.time.Clock;

/** Checks the parts of a ring that are on this machine, and assesses the ring. */
public final class RingCheck {
  private final RingFolder ring;
  private final Clock clock;

  public RingCheck(RingFolder ring, Clock clock) {
    this.ring = ring;
    this.clock = clock;
  }

  /** Runs all checks. A failed check does not prevent the others. */
  public Diagnosis examine() throws InterruptedException {
    return Examination.of(ring, clock).diagnosis();
  }
}
