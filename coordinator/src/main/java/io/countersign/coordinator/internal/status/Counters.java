package io.countersign.coordinator.internal.status;

import io.countersign.coordinator.CountsView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.HealthBoard;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Metrics counters since the coordinator started. The number of labels is bounded, so varied bad
 * input cannot exhaust memory. Thread-safe.
 */
public final class Counters {
  private static final int KINDS_MAX = 200;
  private static final String OTHERS = "others";

  private final Map<String, Long> ended = new TreeMap<>();
  private final Map<String, Long> refusals = new TreeMap<>();

  /** Keyed by device and check, joined by a space; neither contains one. */
  private final Map<String, Long> culprits = new TreeMap<>();

  private final long[] signedWithin = new long[CountsView.BOUNDS.size() + 1];
  private double signedSeconds;
  private long accepted;
  private long attempts;
  private long failedAttempts;
  private long partials;
  private final Activity activity;

  /**
   * @param activity is told of accepted and ended requests
   */
  public Counters(Activity activity) {
    this.activity = activity;
  }

  /**
   * Counts the events that a request has just persisted.
   *
   * @param after the state after them
   * @param took time since the request was accepted
   */
  public synchronized void stored(List<RequestEvent> events, RequestState after, Duration took) {
    List<SigningRequest> requests = after.resolved().requests(); // A slice counts as its entries.
    for (RequestEvent event : events) {
      if (event instanceof RequestEvent.Accepted) {
        accepted += requests.size();
        requests.forEach(_ -> activity.accepted());
      } else if (event instanceof RequestEvent.AttemptPlanned) {
        attempts++;
      } else if (event instanceof RequestEvent.AttemptFailed failed) {
        failedAttempts++;
        failed.excluded().stream()
            .filter(RequestEvent.Exclusion::culprit)
            .forEach(e -> add(culprits, after.resolved().nameOf(e.device()) + ' ' + e.check()));
      } else if (event instanceof RequestEvent.Combined made) {
        partials +=
            after.resolved().isUnwrap()
                ? 0
                : (long) requests.size() * made.partials().size() + made.hops().size();
      } else if (event instanceof RequestEvent.Signed && after.resolved().isUnwrap()) {
        unsigned(RequestView.COMPLETED);
      } else if (event instanceof RequestEvent.Signed) {
        requests.forEach(_ -> signed(took));
        requests.forEach(_ -> add(ended, RequestView.SIGNED));
      } else if (event instanceof RequestEvent.Failed) {
        requests.forEach(_ -> unsigned(RequestView.REFUSED));
      } else if (event instanceof RequestEvent.Expired) {
        requests.forEach(
            _ -> unsigned(after.isCompleted() ? RequestView.COMPLETED : RequestView.EXPIRED));
      } else if (!(event instanceof RequestEvent.ApprovalsGathered
          || event instanceof RequestEvent.AgentDeclined
          || event instanceof RequestEvent.Covered
          || event instanceof RequestEvent.Sliced
          || event instanceof RequestEvent.SlotUsed
          || event instanceof RequestEvent.AnswerGiven
          || event instanceof RequestEvent.AnswersChecked
          || event instanceof RequestEvent.Unlocked
          || event instanceof RequestEvent.Consented
          || event instanceof RequestEvent.MandateEnded
          || event instanceof RequestEvent.Dissented)) {
        throw new IllegalStateException("no handler for " + event.getClass());
      }
    }
  }

  private void unsigned(String state) {
    add(ended, state);
    activity.unsigned(state);
  }

  private void signed(Duration took) {
    activity.signed(took);
    double seconds = took.toMillis() / 1e3;
    int at = 0;
    while (at < CountsView.BOUNDS.size() && seconds > CountsView.BOUNDS.get(at)) {
      at++;
    }
    signedWithin[at]++;
    signedSeconds += seconds;
  }

  /** Counts the rejection of a client or approver. */
  public synchronized void refused(String check) {
    add(refusals, check);
  }

  private static void add(Map<String, Long> counts, String kind) {
    boolean full = counts.size() >= KINDS_MAX && !counts.containsKey(kind);
    counts.merge(full ? OTHERS : kind, 1L, Long::sum);
  }

  /**
   * Returns a snapshot of all metrics.
   *
   * @param attemptsWaiting see {@link CountsView}
   * @param copiesWaiting see {@link CountsView}
   * @param ring source of the nodes and certificates
   * @param board source of the nodes' reply times
   * @param now monotonic time
   */
  public synchronized CountsView view(
      int attemptsWaiting, int copiesWaiting, Ring ring, HealthBoard board, Instant now) {
    return new CountsView(
        accepted,
        ended,
        attempts,
        failedAttempts,
        partials,
        refusals,
        culprits.entrySet().stream().map(Counters::culprit).toList(),
        Arrays.stream(signedWithin).boxed().toList(),
        signedSeconds,
        attemptsWaiting,
        copiesWaiting,
        Ages.of(ring, board, now),
        Ages.certificates(ring),
        ring.record().cards(),
        Ages.ofSources(ring, board));
  }

  private static CountsView.Culprit culprit(Map.Entry<String, Long> entry) {
    String[] words = entry.getKey().split(" ", 2);
    return new CountsView.Culprit(words[0], words[words.length - 1], entry.getValue());
  }
}
