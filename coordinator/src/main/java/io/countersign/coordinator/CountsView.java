package io.countersign.coordinator;

import java.util.List;
import java.util.Map;

/**
 * Metrics of a coordinator: counters since it started, and current queue lengths.
 *
 * @param accepted accepted requests
 * @param ended ended requests, by final state
 * @param attempts planned attempts
 * @param failedAttempts failed attempts
 * @param partials partial signatures and hops in the signatures that were handed out
 * @param refusals rejections of clients and approvers, by failed check
 * @param culprits devices that gave wrong values
 * @param signedWithin signed requests per bucket of {@link #BOUNDS}; not cumulative
 * @param signedSeconds total time from acceptance to signature
 * @param attemptsWaiting approved requests that wait for an attempt slot
 * @param copiesWaiting requests whose documents wait to be sent to agents
 * @param nodes age of the latest information from each device and approvers' node
 * @param certificates TLS certificate expiry by party, in seconds since 1970
 * @param cards card expiry by agent, in seconds since 1970
 * @param sources the heartbeat sources, as each reachable device last reported them
 */
public record CountsView(
    long accepted,
    Map<String, Long> ended,
    long attempts,
    long failedAttempts,
    long partials,
    Map<String, Long> refusals,
    List<Culprit> culprits,
    List<Long> signedWithin,
    double signedSeconds,
    int attemptsWaiting,
    int copiesWaiting,
    List<NodeAges> nodes,
    Map<String, Long> certificates,
    Map<String, Long> cards,
    List<SourceAge> sources) {
  /**
   * Upper bounds, in seconds, of the histogram of time from acceptance to signature. One more
   * bucket is unbounded.
   */
  public static final List<Double> BOUNDS =
      List.of(0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 600.0, 3600.0, 86400.0);

  /** A device that gave wrong values, and the check that failed. */
  public record Culprit(String device, String check, long times) {}

  /**
   * Ages of the latest information from one node, in milliseconds.
   *
   * @param role {@code device} or {@code agents}
   * @param answer since its last reply; -1 if it never replied
   * @param logHead since it last reported its log head; -1 if it never did
   * @param beats since a device's guard last had heartbeats from enough sources; -1 for other nodes
   *     or if unknown
   */
  public record NodeAges(String node, String role, long answer, long logHead, long beats) {}

  /** The time since a device last heard one heartbeat source. */
  public record SourceAge(String device, String source, long millis) {}

  public CountsView {
    sources = List.copyOf(sources);
    nodes = List.copyOf(nodes);
    certificates = Map.copyOf(certificates);
    cards = Map.copyOf(cards);
    ended = Map.copyOf(ended);
    refusals = Map.copyOf(refusals);
    culprits = List.copyOf(culprits);
    signedWithin = List.copyOf(signedWithin);
  }
}
