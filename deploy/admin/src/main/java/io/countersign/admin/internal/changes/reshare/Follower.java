package io.countersign.admin.internal.changes.reshare;

import io.countersign.admin.internal.approving.unlock.UnlockRequests;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Deadline;
import io.countersign.coordinator.CustodyView;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Follows ordered resharings until they are committed, and reports the result. */
public final class Follower {
  private static final Duration POLL = Duration.ofMillis(250);

  /** How long to wait for receipts after the commit. A device that is down sends its own later. */
  private static final Duration RECEIPTS = Duration.ofSeconds(10);

  /** An opened share is reported as locked until the next probe, so wait for two probes. */
  private static final int POLLS_UNTIL_UNLOCK = 20;

  private final Map<String, Integer> lockedPolls = new HashMap<>();
  private final RingUpdater updater;
  private final Goal goal;
  private final Map<String, String> said = new HashMap<>();
  private final Set<String> phases = new HashSet<>();

  /**
   * The end of an order.
   *
   * @param keys those that must have no order left
   * @param joining devices that must have their shares
   * @param leaving devices that must be revoked
   */
  public record Goal(List<String> keys, List<String> joining, List<String> leaving) {
    boolean isReached(CustodyView view, long ordered) {
      return view.record() >= ordered
          && orders(view).noneMatch(order -> order.cause().equals("ordered"))
          && keys(view).allMatch(key -> Collections.disjoint(key.absent(), joining))
          && Collections.disjoint(view.leaving(), leaving);
    }

    Stream<CustodyView.Order> orders(CustodyView view) {
      return view.orders().stream().filter(order -> keys.contains(order.key()));
    }

    Stream<CustodyView.Key> keys(CustodyView view) {
      return view.keys().stream().filter(key -> keys.contains(key.name()));
    }
  }

  public Follower(RingUpdater updater, Goal goal) {
    this.updater = updater;
    this.goal = goal;
  }

  /** Follows the orders of these keys, for a command that changes no device. */
  public static void follow(RingUpdater updater, List<String> keys)
      throws IOException, InterruptedException {
    new Follower(updater, new Goal(keys, List.of(), List.of())).follow();
  }

  /** Waits for the goal, and sets the updater's outcome if the time is up first. */
  public void follow() throws IOException, InterruptedException {
    long ordered = updater.ring().sequence();
    CustodyView view = await(updater.timeout(), now -> goal.isReached(now, ordered));
    boolean reached = goal.isReached(view, ordered);
    if (reached) {
      view =
          await(
              RECEIPTS,
              now -> goal.keys(now).allMatch(key -> key.absent().containsAll(key.undestroyed())));
    }
    updater.report("keys", goal.keys(view).toList());
    updater.report("orders", goal.orders(view).toList());
    if (reached) {
      goal.keys(view).flatMap(key -> lines(key).stream()).forEach(updater::progress);
    } else {
      boolean blocked = goal.orders(view).anyMatch(CustodyView.Order::blocked);
      updater.progress(
          "the order is approved but not finished. %s; repeat this command to follow it"
              .formatted(
                  blocked
                      ? "It stands still until somebody does what it waits for"
                      : "The ring goes on by itself"));
      updater.endWith(blocked ? Outcome.CANNOT_SUCCEED : Outcome.PENDING);
    }
  }

  private CustodyView await(Duration limit, Predicate<CustodyView> done)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(limit);
    while (true) {
      boolean late = deadline.hasPassed();
      try {
        CustodyView view = updater.session().api().custody();
        if (view.record() > updater.ring().sequence()) {
          updater.fetch();
        }
        goal.orders(view).forEach(order -> progress(order, late));
        askToUnlock(view, late);
        if (late || done.test(view)) {
          return view;
        }
      } catch (ApiException e) {
        if (late || !e.transientFailure()) {
          throw e;
        }
        say("", "waiting for a coordinator: " + e.getMessage());
      }
      deadline.pause(POLL);
    }
  }

  /** Files an unlock request for each key that has held up an order or a departure for a while. */
  private void askToUnlock(CustodyView view, boolean late)
      throws IOException, InterruptedException {
    Set<String> keys = new TreeSet<>();
    goal.orders(view)
        .filter(order ->
            order.blocked()
                && order.waitingFor().stream().anyMatch(wait -> wait.reason().equals("locked")))
        .forEach(order ->
            keys.add(order.phase().equals(CustodyView.COMMITTING) ? RingRecord.SWA : order.key()));
    Ring ring = updater.ring();
    if (goal.orders(view).findAny().isEmpty()
        && !Collections.disjoint(AutomaticDrafts.removable(ring), goal.leaving())
        && ring.policy().custody().isLocked(RingRecord.SWA)
        && OpenShares.areTooFewToCommit(ring, updater.session().api().locks())) {
      keys.add(RingRecord.SWA);
    }
    lockedPolls.keySet().retainAll(keys);
    for (String key : keys) {
      if (lockedPolls.merge(key, 1, Integer::sum) == POLLS_UNTIL_UNLOCK || late) {
        UnlockRequests.file(updater.session(), key, updater.note())
            .ifPresent(request ->
                say(
                    "unlock " + key,
                    "the approvers of key %s must unlock it: request %s"
                        .formatted(key, request.id())));
      }
    }
  }

  /**
   * Reports a phase when the first key reaches it, and what blocks an order or holds it up when the
   * time is over.
   */
  private void progress(CustodyView.Order order, boolean late) {
    boolean newPhase = phases.add(order.phase());
    if (newPhase || late || order.blocked() || !order.culprits().isEmpty()) {
      say(order.key(), "key " + order.key() + ", " + order.text());
    }
  }

  private void say(String topic, String text) {
    if (!text.equals(said.put(topic, text))) {
      updater.progress(text);
    }
  }

  /** Describes a key's epoch, its receipts and who is missing. */
  static List<String> lines(CustodyView.Key key) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "key %s is in epoch %d since %s, with the same public key: %d of %s"
            .formatted(
                key.name(),
                key.epoch(),
                Instant.ofEpochSecond(key.since()),
                key.threshold(),
                Names.listed(key.devices())));
    if (!key.destroyed().isEmpty()) {
      lines.add("  old shares destroyed, with signed receipts: " + Names.listed(key.destroyed()));
    }
    if (!key.undestroyed().isEmpty()) {
      lines.add("  no receipt yet from: " + Names.listed(key.undestroyed()));
    }
    if (!key.absent().isEmpty()) {
      lines.add("  without a share until they are back: " + Names.listed(key.absent()));
    }
    return lines;
  }
}
