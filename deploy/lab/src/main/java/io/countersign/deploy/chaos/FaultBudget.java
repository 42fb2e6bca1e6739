package io.countersign.deploy.chaos;

import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits concurrent faults so that t devices with their agents and a majority of the coordinators
 * stay healthy, which is the condition for the ring's guarantees. A single coordinator may also be
 * faulted, because it restarts. A resharing that leaves one device less to spare holds a failure
 * domain from before its order until the ring has its shape back. Thread-safe.
 */
final class FaultBudget {
  private final Set<FailureDomain> harmed = new HashSet<>();
  private final Set<String> coordinators;
  private final int devicesAtOnce;
  private final int coordinatorsAtOnce;
  private boolean awaited;

  FaultBudget(Threshold threshold, Set<String> coordinators) {
    this.coordinators = Set.copyOf(coordinators);
    this.devicesAtOnce = threshold.n() - threshold.t();
    this.coordinatorsAtOnce = Math.max(1, (coordinators.size() - 1) / 2);
  }

  /**
   * Reserves a node's failure domain for a fault. Returns false if it, or too many others, already
   * have one.
   */
  synchronized boolean take(String node) {
    FailureDomain site = FailureDomain.of(node);
    return (!awaited || isCoordinator(site)) && reserve(site);
  }

  /** Waits to reserve a device's failure domain, ahead of {@link #take}. One thread may call it. */
  synchronized void await(String node) throws InterruptedException {
    awaited = true;
    while (!reserve(FailureDomain.of(node))) {
      wait();
    }
    awaited = false;
  }

  private boolean reserve(FailureDomain site) {
    boolean coordinator = isCoordinator(site);
    long alike = harmed.stream().filter(other -> isCoordinator(other) == coordinator).count();
    return alike < (coordinator ? coordinatorsAtOnce : devicesAtOnce) && harmed.add(site);
  }

  /** Releases a node's failure domain after it has recovered. */
  synchronized void free(String node) {
    harmed.remove(FailureDomain.of(node));
    notifyAll();
  }

  private boolean isCoordinator(FailureDomain site) {
    return coordinators.contains(site.name());
  }
}
