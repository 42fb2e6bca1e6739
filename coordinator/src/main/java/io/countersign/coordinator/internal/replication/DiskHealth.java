package io.countersign.coordinator.internal.replication;

import io.countersign.assessment.internal.facts.DiskReport;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Tracks the free space and the damaged files of one coordinator's disk, for {@code status} and for
 * the coordinator's own decisions. It applies two limits. With too little space to copy the
 * journal, the coordinator refuses new requests. With too little for a Raft vote or log entry, it
 * stops voting, before such a write can fail. Thread-safe.
 */
final class DiskHealth {
  private static final long MIB = 1L << 20;

  /**
   * The member stops voting below this much free space, which covers the Raft writes in progress.
   */
  private static final long VOTING_RESERVE = 16 * MIB;

  /** It votes again above this much. The gap keeps it from stopping and starting repeatedly. */
  private static final long RESUME_VOTING_BYTES = 2 * VOTING_RESERVE;

  private final Replica replica;
  private final Gauge gauge;

  /** The damaged files without a good copy, by their paths in the journal's directory. */
  private final ConcurrentSkipListSet<String> unrepaired = new ConcurrentSkipListSet<>();

  private volatile boolean full;
  private volatile String lowRoom = "";
  private volatile String lastDamage = "";

  /** Measures the free bytes on a path's file system. */
  @FunctionalInterface
  interface Gauge {
    long freeBytes(Path path) throws IOException;
  }

  DiskHealth(Replica replica, Gauge gauge) {
    this.replica = replica;
    this.gauge = gauge;
  }

  /**
   * Measures the free space again, and reads the latest note of damage in {@code set-aside}. An
   * operator dismisses that note by deleting it.
   */
  void refresh() throws IOException {
    long free = gauge.freeBytes(replica.folder());
    // A copy writes the journal twice: as it arrives, and when it is installed.
    long wanted = 2 * replica.journal().length() + CopyReceiver.RESERVE_BYTES;
    full = free < (full ? RESUME_VOTING_BYTES : VOTING_RESERVE);
    lowRoom =
        free >= wanted
            ? ""
            : "%s has %d MiB free, and needs %d"
                .formatted(replica.folder(), free / MIB, Math.ceilDiv(wanted, MIB));
    try {
      lastDamage = new SetAside(replica.folder()).lastDamage();
    } catch (NoSuchFileException beingDeleted) {
      lastDamage = "";
    }
  }

  /** Returns true if there is too little room to vote. */
  boolean isFull() {
    return full;
  }

  /** Adds a file to the damaged ones that have no good copy, or removes it from them. */
  void setUnrepaired(String path, boolean damaged) {
    if (damaged) {
      unrepaired.add(path);
    } else {
      unrepaired.remove(path);
    }
  }

  /** Returns the paths of the damaged files that have no good copy. */
  List<String> unrepaired() {
    return List.copyOf(unrepaired);
  }

  /** Returns the space and damage as of the last refresh, and the first unrepaired file. */
  DiskReport report() {
    return new DiskReport(lowRoom, unrepaired.stream().findFirst().orElse(""), lastDamage);
  }
}
