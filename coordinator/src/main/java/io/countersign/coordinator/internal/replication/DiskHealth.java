package io.countersign.coordinator.internal.replication;

import io.countersign.coordinator.internal.assessment.facts.DiskReport;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Knows how much room one coordinator's disk has, and which damage it has had. A coordinator keeps
 * two reserves: it takes no new requests without the room to copy the journal, and it stops voting
 * before a vote or an entry could fail to be written. Thread-safe.
 */
final class DiskHealth {
  private static final long MIB = 1L << 20;

  /** Enough for the Raft entries that may be on their way, and for a vote. */
  private static final long VOTING_RESERVE = 16 * MIB;

  /** A full disk counts as such until it has this much, so that a member does not come and go. */
  private static final long RESUME_VOTING_BYTES = 2 * VOTING_RESERVE;

  private final Replica replica;
  private final Gauge gauge;

  /** The damaged files without a good copy, by their paths in the journal's directory. */
  private final ConcurrentSkipListSet<String> unmended = new ConcurrentSkipListSet<>();

  private volatile boolean full;
  private volatile String lowRoom = "";
  private volatile String lastDamage = "";

  /** Measures the free bytes beside a file. */
  @FunctionalInterface
  interface Gauge {
    long freeBytes(Path path) throws IOException;
  }

  DiskHealth(Replica replica, Gauge gauge) {
    this.replica = replica;
    this.gauge = gauge;
  }

  /**
   * Measures the disk again, and reads the note of the latest damage, which an operator may delete.
   */
  void refresh() throws IOException {
    long free = gauge.freeBytes(replica.folder());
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

  /** Notes whether a file is damaged, with no good copy to be found. */
  void setUnmended(String path, boolean damaged) {
    if (damaged) {
      unmended.add(path);
    } else {
      unmended.remove(path);
    }
  }

  /** Returns the paths that {@link #setUnmended} has noted. */
  List<String> unmended() {
    return List.copyOf(unmended);
  }

  DiskReport report() {
    return new DiskReport(lowRoom, unmended.stream().findFirst().orElse(""), lastDamage);
  }
}
