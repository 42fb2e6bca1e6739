package io.countersign.deploy.node;

import io.countersign.coordinator.shared.Lease;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Takes or renews the lease on behalf of {@link LeaderElection}, and fetches new configuration
 * records. Calls block, and must not overlap.
 */
final class LeasePoller {
  private final Store store;
  private final Ring ring;
  private final InstantSource clock;
  private boolean prepared;

  /**
   * What decides who has the lease: the coordinators' Raft group ({@link GroupLease}) or their
   * database. Only a database throws {@link SQLException}, when it does not answer.
   */
  interface Store {
    void prepare(Ring ring) throws SQLException;

    Optional<Lease.Holder> holder() throws SQLException;

    /** Throws {@link NodeStopException} if the store has failed for good. */
    default void requireWorking() {}

    /** Is told at each poll whether this coordinator would take the lease, or keep it. */
    default void setWilling(boolean willing) {}

    /** Returns why this coordinator cannot take a free lease. */
    default Optional<String> obstacle() {
      return Optional.empty();
    }

    /** Returns false while this coordinator has no part in deciding, as when it joins a group. */
    default boolean hasVote() {
      return true;
    }

    /** Returns how far a clock is ahead of {@link #referenceClock}. */
    Duration ahead(InstantSource clock) throws SQLException;

    /** Says whose clock counts as right. */
    default String referenceClock() {
      return "the database's";
    }

    boolean take() throws SQLException;

    boolean renew() throws SQLException;

    void leave();

    /** Returns the later configuration records, which it must apply before it takes the lease. */
    List<String> recordsAfter(long sequence) throws SQLException, IOException;
  }

  LeasePoller(Store store, Ring ring, InstantSource clock) {
    this.store = store;
    this.ring = ring;
    this.clock = clock;
  }

  /**
   * The result of one poll.
   *
   * @param other the lease holder, if it is another coordinator
   * @param records configuration records not yet applied here, in order; a coordinator must apply
   *     them all before it can take the lease
   * @param ineligible the reason why this coordinator may not take a free lease
   */
  record Result(
      boolean ours,
      Optional<Lease.Holder> other,
      List<String> records,
      Optional<String> ineligible) {
    Result {
      records = List.copyOf(records);
    }
  }

  /**
   * @param askRecords true to fetch new configuration records too
   * @throws SQLException if the database does not answer
   * @throws IOException if this coordinator's own configuration records cannot be read
   */
  Result poll(LeadershipState.LeaseAction leaseAction, boolean askRecords)
      throws SQLException, IOException {
    if (!prepared) {
      store.prepare(ring);
      prepared = true;
    }
    store.requireWorking();
    store.setWilling(leaseAction != LeadershipState.LeaseAction.POLL);
    if (leaseAction == LeadershipState.LeaseAction.RENEW && store.renew()) {
      return new Result(true, Optional.empty(), missing(askRecords), Optional.empty());
    }
    Optional<Lease.Holder> other = store.holder();
    if (other.isPresent()) {
      Optional<String> ineligible =
          store.hasVote() ? Optional.empty() : Optional.of("it has no vote");
      return new Result(false, other, missing(askRecords), ineligible);
    }
    if (leaseAction != LeadershipState.LeaseAction.TAKE) {
      return new Result(false, other, missing(askRecords), store.obstacle());
    }
    Optional<String> ineligible = wrongClock().or(store::obstacle);
    if (ineligible.isPresent()) {
      return new Result(false, Optional.empty(), missing(askRecords), ineligible);
    }
    List<String> missing = missing(true);
    if (missing.isEmpty() && store.take()) {
      missing = missing(true); // The previous holder may have added records in the meantime.
      if (missing.isEmpty()) {
        return new Result(true, Optional.empty(), missing, Optional.empty());
      }
      store.leave();
    }
    return new Result(false, Optional.empty(), missing, Optional.empty());
  }

  /**
   * Reports excessive clock skew. The active coordinator expires requests by its own clock,
   * irreversibly, so a wrong clock would lose requests (I6).
   */
  private Optional<String> wrongClock() throws SQLException {
    Duration ahead = store.ahead(clock);
    return ahead.abs().toSeconds() <= SignedRequest.CLOCK_SKEW_SECONDS
        ? Optional.empty()
        : Optional.of(
            "this coordinator cannot take the free lease: its clock is %d s %s %s; correct the clock"
                .formatted(
                    ahead.abs().toSeconds(),
                    ahead.isNegative() ? "behind" : "ahead of",
                    store.referenceClock()));
  }

  private List<String> missing(boolean ask) throws SQLException, IOException {
    return ask ? store.recordsAfter(ring.sequence()) : List.of();
  }

  /** Releases the lease. */
  void leave() {
    store.leave();
  }
}
