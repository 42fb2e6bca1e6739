package io.countersign.agent;

import java.time.Duration;

/**
 * The resource limits of an approvers' node.
 *
 * @param pendingPerAgent the most approvals in progress for one agent; further requests get Busy
 * @param keptPerAgent the most approvals cached for one agent; the oldest is evicted first
 * @param cardThreads the number of threads that compute signatures
 * @param witnessEvery the minimum interval between logging two log heads of the same peer
 */
public record AgentLimits(
    int pendingPerAgent, int keptPerAgent, int cardThreads, Duration witnessEvery) {
  public static final AgentLimits DEFAULT =
      new AgentLimits(
          64,
          2048,
          Math.max(1, Runtime.getRuntime().availableProcessors()),
          Duration.ofMinutes(10));

  public AgentLimits {
    if (witnessEvery.toMillis() < 1) {
      throw new IllegalArgumentException("witnessEvery must be at least 1 ms, got " + witnessEvery);
    }
    if (pendingPerAgent < 1 || keptPerAgent < 1 || cardThreads < 1) {
      throw new IllegalArgumentException(
          "limits must be at least 1, got "
              + pendingPerAgent
              + ", "
              + keptPerAgent
              + ", "
              + cardThreads);
    }
  }
}
