package io.countersign.coordinator;

import java.time.Duration;

/** Limits whose deadlines a slow machine does not reach, for tests that run in real time. */
final class PatientLimits {
  private static final Duration LONG = Duration.ofMinutes(5);

  static final CoordinatorLimits DEFAULT =
      of(
          CoordinatorLimits.defaults().openRequests(),
          CoordinatorLimits.defaults().openContentOctets());

  private PatientLimits() {}

  static CoordinatorLimits of(int openRequests, long openContentOctets) {
    CoordinatorLimits d = CoordinatorLimits.defaults();
    return new CoordinatorLimits(
        LONG,
        LONG,
        LONG,
        d.probeInterval(),
        LONG,
        LONG,
        d.askAgainMax(),
        d.retryMin(),
        d.retryMax(),
        d.approvalFlush(),
        d.attemptsBeforeLongPauses(),
        d.attemptsAtOnce(),
        openRequests,
        openContentOctets,
        d.endedKept(),
        d.waitersPerRequest(),
        d.recoveries(),
        d.scheduling());
  }
}
