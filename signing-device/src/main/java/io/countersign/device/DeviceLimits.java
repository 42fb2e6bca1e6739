package io.countersign.device;

import io.countersign.protocol.evidence.KeyRecord;
import java.time.Duration;

/**
 * Resource limits of a device (I8).
 *
 * @param messagesInWork requests that may be queued or in progress; more are refused as busy
 * @param octetsInWork bytes that may wait for the core, above which requests are refused as busy;
 *     the same number may wait for the front, above which they are dropped
 * @param computations computations that may run or wait at once; more are refused as busy
 * @param retryAfter the delay that a busy refusal recommends
 * @param openRequests requests kept in full until they expire; signed ones make room for others,
 *     and requests to sign a configuration record are exempt
 * @param openAttempts attempts kept in full, over all requests
 * @param finishedRequests signed or abandoned requests of which only the highest attempt number is
 *     kept until they expire, at 16 bytes each
 * @param attemptsPerRequest attempts kept in full per request; unused votes make room for others
 * @param largestAttempt highest attempt number accepted
 * @param approvals approvals accepted with one request
 * @param noticesPerMinute refusals and bad messages logged per minute; the rest are only counted
 * @param noticesPerDay the same limit per 24 hours
 * @param tick interval at which expired requests are dropped
 * @param witnessEvery minimum interval between logged checkpoints of one other node
 * @param lockOut the rule for locking out a sender
 * @param preparesProofs true to precompute parts of proofs while idle
 */
public record DeviceLimits(
    int messagesInWork,
    int octetsInWork,
    int computations,
    Duration retryAfter,
    int openRequests,
    int openAttempts,
    int finishedRequests,
    int attemptsPerRequest,
    int largestAttempt,
    int approvals,
    int noticesPerMinute,
    int noticesPerDay,
    Duration tick,
    Duration witnessEvery,
    LockOutPolicy lockOut,
    boolean preparesProofs) {
  /** The default limits. */
  public static final DeviceLimits DEFAULT =
      new DeviceLimits(
          256,
          16 * 1024 * 1024,
          64,
          Duration.ofMillis(250),
          20_000,
          40_000,
          1_000_000,
          64,
          1_000_000,
          KeyRecord.MAX_QUORUM,
          60,
          5_000,
          Duration.ofSeconds(10),
          Duration.ofMinutes(10),
          LockOutPolicy.DEFAULT,
          /* preparesProofs= */ true);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException naming the first that is not positive
   */
  public DeviceLimits {
    positive("messagesInWork", messagesInWork);
    positive("octetsInWork", octetsInWork);
    positive("computations", computations);
    positive("retryAfter in milliseconds", retryAfter.toMillis());
    positive("openRequests", openRequests);
    positive("openAttempts", openAttempts);
    positive("finishedRequests", finishedRequests);
    positive("attemptsPerRequest", attemptsPerRequest);
    positive("largestAttempt", largestAttempt);
    positive("approvals", approvals);
    positive("noticesPerMinute", noticesPerMinute);
    positive("noticesPerDay", noticesPerDay);
    positive("tick in milliseconds", tick.toMillis());
    positive("witnessEvery in milliseconds", witnessEvery.toMillis());
  }

  /** Returns a copy with another lock-out policy. */
  public DeviceLimits with(LockOutPolicy policy) {
    return with(policy, preparesProofs);
  }

  /** Returns a copy that disables precomputation of proofs. */
  public DeviceLimits unprepared() {
    return with(lockOut, /* prepares= */ false);
  }

  private DeviceLimits with(LockOutPolicy policy, boolean prepares) {
    return new DeviceLimits(
        messagesInWork,
        octetsInWork,
        computations,
        retryAfter,
        openRequests,
        openAttempts,
        finishedRequests,
        attemptsPerRequest,
        largestAttempt,
        approvals,
        noticesPerMinute,
        noticesPerDay,
        tick,
        witnessEvery,
        policy,
        prepares);
  }

  private static void positive(String what, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(what + " must be at least 1, got " + value);
    }
  }
}
