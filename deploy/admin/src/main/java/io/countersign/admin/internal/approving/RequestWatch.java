package io.countersign.admin.internal.approving;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.ApiException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A watch on one request, or on all open ones, which reports their progress until they end. */
public final class RequestWatch {
  private static final Duration POLL = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** How long a watch without a limit retries a coordinator, long enough for it to restart. */
  private static final Duration RECONNECT_TIMEOUT = Duration.ofMinutes(1);

  private String request;
  private final Duration wait;
  private final Listener listener;
  private final Map<String, RequestView> followed = new LinkedHashMap<>();
  private final Map<String, RequestProgress> progress = new HashMap<>();

  /** The source of the current state of the watched requests. */
  @FunctionalInterface
  interface Source {
    List<RequestView> now() throws InterruptedException;
  }

  /** The last known state of the watched requests. */
  public record Result(List<RequestView> requests) {
    /** Returns pending if any is still open, and otherwise refused unless all succeeded. */
    public Outcome outcome() {
      if (requests.stream().allMatch(RequestWatch::hasSucceeded)) {
        return Outcome.DONE;
      }
      return requests.stream().allMatch(view -> view.over() || hasSucceeded(view))
          ? Outcome.REFUSED
          : Outcome.PENDING;
    }
  }

  /**
   * @param request an id, a unique prefix, or empty for all open requests
   * @param wait zero for no limit
   */
  public RequestWatch(String request, Duration wait, Listener listener) {
    this.request = request.isEmpty() ? "" : RequestIds.digits(request);
    this.wait = wait;
    this.listener = listener;
  }

  public Result follow(Approver person) throws InterruptedException {
    return follow(
        request.isEmpty()
            ? () -> person.inbox().list()
            : () -> List.of(person.inbox().show(id(person), POLL).view()));
  }

  public Result follow(Session session) throws InterruptedException {
    return follow(
        request.isEmpty()
            ? () -> session.api().requests()
            : () -> List.of(session.api().show(id(session), POLL)));
  }

  Result follow(Source source) throws InterruptedException {
    Deadline end = wait.isZero() ? Deadline.never() : Deadline.after(wait);
    Deadline reconnect = Deadline.after(RECONNECT_TIMEOUT);
    while (true) {
      try {
        source.now().forEach(this::observe);
        reconnect = Deadline.after(RECONNECT_TIMEOUT);
        if (result().outcome() != Outcome.PENDING) {
          return result();
        }
      } catch (ApiException e) {
        boolean nothingToTell = followed.isEmpty() && end.hasPassed();
        if (!e.transientFailure() || nothingToTell || (wait.isZero() && reconnect.hasPassed())) {
          throw e;
        }
      }
      if (!end.pause(PAUSE) && !followed.isEmpty()) {
        return result();
      }
    }
  }

  private Result result() {
    return new Result(List.copyOf(followed.values()));
  }

  /**
   * Resolves and stores the full id, so that a later request with the same prefix causes no
   * ambiguity.
   */
  private String id(Approver person) throws InterruptedException {
    request = RequestIds.resolve(request, person.inbox());
    return request;
  }

  private String id(Session session) throws InterruptedException {
    request = RequestIds.resolve(request, session.api());
    return request;
  }

  /** Tracks a request if it was named or has been seen open. */
  private void observe(RequestView view) {
    if (!view.over() || followed.containsKey(view.id()) || !request.isEmpty()) {
      followed.put(view.id(), view);
      progress
          .computeIfAbsent(view.id(), id -> new RequestProgress(listener::progress))
          .accept(view);
    }
  }

  /** Returns true for a signed request, and for a batch or grant that is approved or completed. */
  private static boolean hasSucceeded(RequestView view) {
    return List.of(RequestView.SIGNED, RequestView.APPROVED, RequestView.COMPLETED)
        .contains(view.state());
  }
}
