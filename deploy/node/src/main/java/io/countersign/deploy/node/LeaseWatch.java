package io.countersign.deploy.node;

import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.Lease;
import io.countersign.coordinator.shared.SharedRecords;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * What {@link Succession} asks the coordinators' database. Thread: any, one call at a time; calls
 * wait for the database.
 */
final class LeaseWatch {
  private final Database database;
  private final Lease lease;
  private final SharedRecords records;
  private final Ring ring;
  private final InstantSource clock;
  private boolean prepared;

  LeaseWatch(
      Database database, Lease lease, SharedRecords records, Ring ring, InstantSource clock) {
    this.database = database;
    this.lease = lease;
    this.records = records;
    this.ring = ring;
    this.clock = clock;
  }

  /**
   * What a look found.
   *
   * @param other who serves, if another does
   * @param records of the ring that are not in force here yet, in order; whoever lacks one has no
   *     lease
   * @param unfit why this coordinator may not take the lease, though it is free
   */
  record Found(
      boolean ours, Optional<Lease.Holder> other, List<String> records, Optional<String> unfit) {
    Found {
      records = List.copyOf(records);
    }
  }

  /**
   * @param askRecords whether to look for records of the ring, too
   * @throws SQLException if the database does not answer
   * @throws IOException if this coordinator's own records cannot be read
   */
  Found look(Tenure.Wish wish, boolean askRecords) throws SQLException, IOException {
    if (!prepared) {
      database.prepare(ring.name(), ring.genesis());
      prepared = true;
    }
    if (wish == Tenure.Wish.RENEW && lease.renew()) {
      return new Found(true, Optional.empty(), missing(askRecords), Optional.empty());
    }
    Optional<Lease.Holder> other = lease.holder();
    if (wish != Tenure.Wish.TAKE || other.isPresent()) {
      return new Found(false, other, missing(askRecords), Optional.empty());
    }
    Optional<String> unfit = wrongClock();
    if (unfit.isPresent()) {
      return new Found(false, Optional.empty(), missing(askRecords), unfit);
    }
    List<String> missing = missing(true);
    if (missing.isEmpty() && lease.take()) {
      missing = missing(true); // Those that the former one took last.
      if (missing.isEmpty()) {
        return new Found(true, Optional.empty(), missing, Optional.empty());
      }
      lease.leave();
    }
    return new Found(false, Optional.empty(), missing, Optional.empty());
  }

  /** Who serves decides by his clock that requests have expired, which is for good (I6). */
  private Optional<String> wrongClock() throws SQLException {
    Duration ahead = lease.ahead(clock);
    return ahead.abs().toSeconds() <= SignedRequest.CLOCK_SKEW_SECONDS
        ? Optional.empty()
        : Optional.of(
            "nobody answers for the ring, and this one may not: its clock is %d s %s the database's; set it"
                .formatted(ahead.abs().toSeconds(), ahead.isNegative() ? "behind" : "ahead of"));
  }

  private List<String> missing(boolean ask) throws SQLException, IOException {
    return ask ? records.exchange(ring.sequence()) : List.of();
  }

  /** Another may take the lease. */
  void leave() {
    lease.leave();
  }
}
