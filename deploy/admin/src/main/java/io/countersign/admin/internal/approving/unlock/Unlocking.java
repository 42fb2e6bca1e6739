package io.countersign.admin.internal.approving.unlock;

import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The opening of a key's locked shares, from the request to the devices' next report. */
public final class Unlocking {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration LOCKING = Duration.ofSeconds(15);
  private static final Duration NEXT_REPORT = Duration.ofSeconds(2);

  private static final Duration REPORT_OF_RENEWAL = Duration.ofSeconds(5);

  private final Session session;
  private final String key;

  /**
   * The state after the wait.
   *
   * @param request its id; empty if no running device was locked
   */
  public record Result(Outcome outcome, String key, Optional<String> request, LocksView locks) {
    public List<LocksView.Share> shares() {
      return sharesOf(locks, key);
    }
  }

  public Unlocking(Session session, String key) {
    this.session = session;
    this.key = session.key(key).name();
  }

  /** Files a request, or finds the open one, and waits for the approvers. */
  public Result run(String note, Duration wait) throws IOException, InterruptedException {
    LocksView locks = awaitNone(LockState.LOCKING, LOCKING);
    // Read once: a request that ended between two readings would be filed again.
    List<RequestView> requests = session.api().requests();
    if (UnlockRequests.isStale(locks, key)) {
      locks = awaitCurrent(timeForRenewal(requests));
    }
    if (UnlockRequests.hasNothingToOpen(session.ring(), key, locks)) {
      session.listener().progress(UnlockRequests.NOTHING_TO_OPEN.formatted(key));
      return new Result(Outcome.DONE, key, Optional.empty(), locks);
    }
    Optional<RequestView> request =
        UnlockRequests.file(session, key, note, forSigning(locks), requests);
    if (request.isPresent()) {
      return follow(request.get(), wait);
    }
    List<LocksView.Share> shares = sharesOf(locks, key);
    if (!shares.isEmpty() && shares.stream().noneMatch(Unlocking::isOpen)) {
      session
          .listener()
          .progress(
              "no device of key "
                  + key
                  + " is ready to be unlocked: start them, and run this command again");
      return new Result(Outcome.CANNOT_SUCCEED, key, Optional.empty(), locks);
    }
    return new Result(Outcome.DONE, key, Optional.empty(), locks);
  }

  private Result follow(RequestView request, Duration wait) throws InterruptedException {
    Answer answer = session.follow(request, wait);
    RequestView view = RequestOutcomes.view(answer);
    Reply reply = Reply.of(answer, view.state().equals(RequestView.COMPLETED));
    String sentence =
        reply.isDone()
            ? "request " + view.id() + " is completed"
            : RequestOutcomes.sentence(
                view, view.over() ? Outcome.REFUSED : Outcome.PENDING, view.name());
    session.listener().progress(sentence);
    LocksView locks = reply.isDone() ? awaitRenewal() : session.api().locks();
    return new Result(reply.outcome(), key, Optional.of(request.id()), locks);
  }

  /** Waits briefly for the devices' next report, and for locks that follow a change of cards. */
  private LocksView awaitRenewal() throws InterruptedException {
    LocksView next = awaitNone(LockState.LOCKED, NEXT_REPORT);
    return UnlockRequests.isStale(next, key) ? awaitCurrent(LOCKING) : next;
  }

  private LocksView awaitCurrent(Duration limit) throws InterruptedException {
    return Deadline.after(limit)
        .poll(POLL, session.api()::locks, locks -> !UnlockRequests.isStale(locks, key));
  }

  /**
   * Returns how long to wait for stale locks to follow by themselves. Devices report their new
   * locks some time after a request has completed, which may be another requester's.
   */
  private Duration timeForRenewal(List<RequestView> newestFirst) {
    Optional<RequestView> newest =
        newestFirst.stream()
            .filter(view -> view.name().equals(UnlockRequests.title(key, "")))
            .findFirst();
    if (newest.filter(view -> !view.over()).isPresent()) {
      return Duration.ZERO;
    }
    return newest.filter(view -> view.state().equals(RequestView.COMPLETED)).isPresent()
        ? LOCKING
        : REPORT_OF_RENEWAL;
  }

  /** Waits briefly until none of the key's shares is in a state. */
  private LocksView awaitNone(String state, Duration limit) throws InterruptedException {
    return Deadline.after(limit)
        .poll(
            POLL,
            session.api()::locks,
            locks ->
                sharesOf(forSigning(locks), key).stream()
                    .noneMatch(share -> share.state().equals(state)));
  }

  private LocksView forSigning(LocksView locks) {
    return new LocksView(
        locks.shares().stream()
            .map(share -> OpenShares.forSigning(session.ring(), share))
            .toList());
  }

  private static List<LocksView.Share> sharesOf(LocksView locks, String key) {
    return locks.shares().stream().filter(share -> share.key().equals(key)).toList();
  }

  private static boolean isOpen(LocksView.Share share) {
    return share.state().equals(LockState.ARMED) || share.state().equals(LockState.HELD);
  }
}
