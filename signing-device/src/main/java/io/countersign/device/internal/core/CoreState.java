package io.countersign.device.internal.core;

import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.log.NoticeLimiter;
import io.countersign.protocol.wire.HeadWitness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The immutable state of a {@link DeviceCore}. Only the ledger and the heads survive a restart.
 *
 * @param ledger the attempts that the device voted for
 * @param running the senders waiting for each running computation, in order of arrival
 * @param notices the rate limits on logging refusals
 * @param clock the stability of the wall clock
 * @param heads the latest log checkpoints of other nodes
 * @param crls the CRLs that are not in the ledger yet
 */
public record CoreState(
    AttemptLedger ledger,
    Map<Job.Id, List<String>> running,
    NoticeLimiter notices,
    ClockStability clock,
    HeadWitness heads,
    PendingCrls crls,
    PendingSlices slices) {
  public static final CoreState EMPTY =
      new CoreState(
          AttemptLedger.EMPTY,
          Map.of(),
          NoticeLimiter.NONE,
          ClockStability.NONE,
          HeadWitness.NONE,
          PendingCrls.NONE,
          PendingSlices.NONE);

  public CoreState {
    running = Map.copyOf(running);
  }

  public CoreState with(AttemptLedger other) {
    return new CoreState(other, running, notices, clock, heads, crls, slices);
  }

  public CoreState with(NoticeLimiter other) {
    return new CoreState(ledger, running, other, clock, heads, crls, slices);
  }

  public CoreState with(ClockStability other) {
    return new CoreState(ledger, running, notices, other, heads, crls, slices);
  }

  public CoreState with(HeadWitness other) {
    return new CoreState(ledger, running, notices, clock, other, crls, slices);
  }

  public CoreState with(PendingCrls other) {
    return new CoreState(ledger, running, notices, clock, heads, other, slices);
  }

  CoreState with(PendingSlices other) {
    return new CoreState(ledger, running, notices, clock, heads, crls, other);
  }

  /** Adds a sender to the waiters of a computation. */
  public CoreState waiting(Job.Id job, String from) {
    List<String> waiters = new ArrayList<>(running.getOrDefault(job, List.of()));
    waiters.add(from);
    Map<Job.Id, List<String>> more = new HashMap<>(running);
    more.put(job, List.copyOf(waiters));
    return new CoreState(ledger, more, notices, clock, heads, crls, slices);
  }

  public CoreState without(Job.Id job) {
    Map<Job.Id, List<String>> fewer = new HashMap<>(running);
    fewer.remove(job);
    return new CoreState(ledger, fewer, notices, clock, heads, crls, slices);
  }
}
