package io.countersign.deploy.chaos;

import io.countersign.deploy.local.RingPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What is drilled.
 *
 * @param plan of the ring
 * @param length of the time with faults
 * @param documents after so many it ends earlier; 0 for no limit
 * @param clients documents in work at the same time
 * @param pauseMillis of a client between two documents
 * @param nemeses faults at the same time
 * @param kinds of faults, of {@link #KINDS}
 * @param lasting how long each fault lasts; empty for one to six seconds
 * @param shared why the nodes get no hosts and disks of their own; empty if this process has
 *     network and mounts for itself
 * @param seed repeats the choices
 */
public record Settings(
    RingPlan plan,
    Duration length,
    int documents,
    int clients,
    long pauseMillis,
    int nemeses,
    List<String> kinds,
    Optional<Duration> lasting,
    Optional<String> shared,
    long seed) {
  /** All kinds of faults, in the order in which they are told. */
  public static final List<String> KINDS =
      List.of(
          "kill",
          "pause",
          "clock",
          "deaf",
          "cut",
          "split",
          "loss",
          "delay",
          "disk-full",
          "io-error",
          "power-cut",
          "old-disk");

  public Settings {
    kinds = List.copyOf(kinds);
  }

  /** Why a node cannot have a host of its own, if a program is missing. */
  public static Optional<String> missing() {
    return Tool.missing(Hosts.NEEDS);
  }

  /** For people. */
  String title() {
    return "%d of %d devices, %d-bit keys, coordinators: %d; clients: %d; seed %d; %s"
        .formatted(
            plan.threshold().t(),
            plan.threshold().n(),
            plan.bits(),
            plan.coordinators(),
            clients,
            seed,
            shared.isEmpty()
                ? "each node in a network namespace with a disk of its own"
                : "all nodes on loopback");
  }
}
