package io.countersign.deploy.node;

import io.countersign.coordinator.internal.replication.CoordinatorGroup;
import io.countersign.coordinator.internal.replication.UnreadableEntry;
import io.countersign.coordinator.shared.Lease;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * Adapts the coordinators' Raft group for the poller that takes and renews the lease, which is the
 * right to serve requests. Only the group's leader can hold it.
 */
record GroupLease(CoordinatorGroup group, HttpsPeerLink link) implements LeasePoller.Store {
  /** Does nothing: only a database needs preparing. */
  @Override
  public void prepare(Ring ring) {}

  /** Tells the group whether this coordinator would serve if it led. */
  @Override
  public void setWilling(boolean willing) {
    group.setWilling(willing);
  }

  @Override
  public void requireWorking() {
    Optional<Throwable> failure = group.failure();
    if (failure.isPresent()) {
      throw new NodeStopException(
          failure.get() instanceof UnreadableEntry ? NodeExit.INTEGRITY : NodeExit.LOG_UNWRITABLE,
          "the journal cannot be replicated: " + Causes.of(failure.get()),
          null);
    }
  }

  @Override
  public Optional<Lease.Holder> holder() {
    return group
        .servingPeer()
        .flatMap(name -> link.api(name).map(api -> new Lease.Holder(name, api.toString())));
  }

  /** Returns why no coordinator can serve, if this one knows. */
  @Override
  public Optional<String> obstacle() {
    return group.obstacle();
  }

  @Override
  public boolean hasVote() {
    return group.hasVote();
  }

  /**
   * Returns how far this coordinator's clock is ahead of the others'. The group reads that clock
   * itself.
   */
  @Override
  public Duration ahead(InstantSource clock) {
    return group.clockAhead();
  }

  @Override
  public String referenceClock() {
    return "the other coordinators'";
  }

  @Override
  public boolean take() {
    return group.takeLease();
  }

  @Override
  public boolean renew() {
    return group.renewLease();
  }

  @Override
  public void leave() {
    group.releaseLease();
  }

  /**
   * Returns the ring's configuration records that have arrived and that this node has not applied.
   * The group knows the node's current record, so it needs no {@code sequence}.
   */
  @Override
  public List<String> recordsAfter(long sequence) throws IOException {
    return group.records().pending();
  }
}
