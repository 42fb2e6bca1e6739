package io.countersign.deploy.chaos;

import io.countersign.deploy.local.RingPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The parameters of a chaos drill.
 *
 * @param plan the ring to create
 * @param length the length of the period with faults
 * @param documents ends that period early after this many documents; 0 for no limit
 * @param clients the number of concurrent requests
 * @param pauseMillis a client's pause between two documents
 * @param nemeses the number of concurrent faults
 * @param kinds the fault kinds, from {@link #KINDS}
 * @param lasting the duration of each fault; empty for a random one to six seconds, and some of 150
 *     s or more
 * @param shared the reason why nodes cannot get their own hosts and disks; empty if this process
 *     has private network and mount namespaces
 * @param seed the seed of all random choices
 * @param faultCount if not 0, the period ends early only after this many faults, one of each kind,
 *     and {@code documents} signatures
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
    long seed,
    int faultCount) {
  /** The fault kinds that an operator brings about with the product's commands. */
  static final List<String> CHANGES =
      List.of("refresh", "reshare", "revoke", "replace-card", "restore", "stale-restore");

  /** The fault kinds that need several coordinators. */
  static final List<String> OF_REPLICAS =
      List.of(
          "one-way",
          "journal-full",
          "torn-write",
          "wipe",
          "old-journal",
          "kill-all",
          "changed-byte",
          "lost-file",
          "full-election",
          "full-repair");

  /** All fault kinds, in display order. */
  public static final List<String> KINDS =
      Stream.of(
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
                  SlowDisk.KIND,
                  "power-cut",
                  "old-disk"),
              CHANGES,
              OF_REPLICAS)
          .flatMap(List::stream)
          .toList();

  public Settings {
    kinds = List.copyOf(kinds);
  }

  /** Returns a message naming the first missing program that virtual hosts need, if any. */
  public static Optional<String> missing() {
    return SystemCommand.missing(Hosts.NEEDS);
  }

  /** Returns a human-readable summary. */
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
