package io.countersign.deploy.chaos;

import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Queries every request once more after the ring has recovered and records its final state, whether
 * or not that matches earlier responses.
 */
final class FinalCheck {
  private static final long POLL_MILLIS = 500;
  static final int NOT_FOUND = 404;

  private final ChaosRing ring;
  private final Approvers approvers;
  private final HistoryWriter history;
  private final Set<String> seen = new HashSet<>();

  FinalCheck(ChaosRing ring, Approvers approvers, HistoryWriter history) {
    this.approvers = approvers;
    this.ring = ring;
    this.history = history;
  }

  /**
   * Records each request's final state, waiting up to {@code timeout} for those that should be
   * signed and are not yet.
   */
  void settle(List<Client.Open> all, Duration timeout) throws IOException, InterruptedException {
    List<Client.Open> left = new ArrayList<>(all);
    // The first pass has no limit: it reads thousands of requests, and reminds the approvers.
    long end = Long.MAX_VALUE;
    Set<Client.Open> reminded = new HashSet<>();
    while (!left.isEmpty()) {
      boolean last = System.nanoTime() > end;
      for (Iterator<Client.Open> each = left.iterator(); each.hasNext(); ) {
        Client.Open open = each.next();
        String state = state(open.request().id().hex());
        boolean settled =
            state.equals(RequestView.SIGNED)
                || state.equals(RequestView.REFUSED)
                || state.equals(RequestView.EXPIRED)
                || state.equals("unknown");
        if (settled || last || open.scenario() == ApprovalScenario.REFUSED && !state.isEmpty()) {
          history.add("state", Map.of("request", open.request().id().hex(), "state", state));
          each.remove();
        } else if (!state.isEmpty() && reminded.add(open)) {
          approvers.approveAgain(open);
        }
      }
      end = Math.min(end, System.nanoTime() + timeout.toNanos());
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
  }

  /**
   * Returns the request's state, or an empty string if no coordinator answered. It records a signed
   * request's signature. It records an open request's approvals when it first sees them, because a
   * reminder would hide a lost one.
   */
  private String state(String id) throws IOException, InterruptedException {
    try {
      RequestView view = ring.api().show(id, Duration.ZERO);
      if (!view.over() && seen.add(id)) {
        history.add("open", Map.of("request", id, "approved", view.people().approved()));
      }
      if (view.state().equals(RequestView.SIGNED)) {
        history.answered(id, ring.api().signature(id));
      }
      return view.state();
    } catch (ApiException e) {
      if (e.status() == NOT_FOUND) {
        return "unknown";
      } else if (ChaosRing.mayPass(e)) {
        return "";
      }
      throw e;
    }
  }
}
