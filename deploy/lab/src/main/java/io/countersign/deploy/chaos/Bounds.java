package io.countersign.deploy.chaos;

import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.HashSet;
import java.util.Set;

/**
 * Who may be harmed at the same time, so that t devices with their agents and a majority of the
 * coordinators stay: what the ring promises, it promises under that condition. A lone coordinator
 * may be harmed, too; it comes back. Thread-safe.
 */
final class Bounds {
  private final Set<Site> harmed = new HashSet<>();
  private final Set<String> coordinators;
  private final int devicesAtOnce;
  private final int coordinatorsAtOnce;

  Bounds(Threshold threshold, Set<String> coordinators) {
    this.coordinators = Set.copyOf(coordinators);
    this.devicesAtOnce = threshold.n() - threshold.t();
    this.coordinatorsAtOnce = Math.max(1, (coordinators.size() - 1) / 2);
  }

  /** Takes a node's site for a fault, unless it or too many others are harmed already. */
  synchronized boolean take(String node) {
    Site site = Site.of(node);
    boolean coordinator = isCoordinator(site);
    long alike = harmed.stream().filter(other -> isCoordinator(other) == coordinator).count();
    return alike < (coordinator ? coordinatorsAtOnce : devicesAtOnce) && harmed.add(site);
  }

  /** It is well again. */
  synchronized void free(String node) {
    harmed.remove(Site.of(node));
  }

  private boolean isCoordinator(Site site) {
    return coordinators.contains(site.name());
  }
}
