package io.countersign.device.internal.core;

import io.countersign.device.DeviceLimits;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.DeviceEvent.Act;
import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.wire.Refusal;
import java.util.Optional;

/** Limits the number of concurrent computations, and merges repeated requests for a running one. */
final class ComputationLimiter {
  private final String device;
  private final DeviceLimits limits;

  ComputationLimiter(String device, DeviceLimits limits) {
    this.device = device;
    this.limits = limits;
  }

  static boolean runs(CoreState state, Job job) {
    return state.running().containsKey(job.id());
  }

  /** Sends the attempt's stored proof, or starts computing it if there is none. */
  Step prove(Step step, String from, Job job, Attempt attempt) {
    return attempt
        .proof()
        .map(given -> step.send(from, Replies.proved(job.id().request(), attempt, given)))
        .orElseGet(() -> begin(step, from, job, Optional.empty()));
  }

  /**
   * Starts a computation, or adds the sender to the waiters of the running one.
   *
   * @param act the action to log before computing
   * @throws RefusalException {@code busy}
   */
  Step begin(Step step, String from, Job job, Optional<? extends Act> act) {
    if (runs(step.state(), job)) {
      return step.with(step.state().waiting(job.id(), from));
    }
    int running = step.state().running().size();
    if (running >= limits.computations()) {
      throw new RefusalException(
          Refusal.busy(
              device + " computes for " + running + " attempts, its limit",
              limits.retryAfter().toMillis()));
    }
    Step first = act.isPresent() ? step.act(act.get()) : step;
    return first.compute(job, from);
  }
}
