package io.countersign.coordinator.internal.request;

import io.countersign.assessment.internal.BuildDifference;
import io.countersign.assessment.internal.LiveGrant;
import io.countersign.assessment.internal.NotableRequests;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import java.util.List;
import java.util.Optional;

/**
 * Builds an {@link NotableRequests} from a list of requests: the grants (approvals in advance) with
 * signatures left, and the requests whose file differs from a site's own build. Pure.
 */
public final class NotableRequestViews {
  private NotableRequestViews() {}

  /**
   * Returns the part that a caller may see. Other requesters' grants are only for a caller who may
   * propose changes of the ring. A difference names no file or requester, and is for all.
   *
   * @param caller a requester or a proposer's card; empty for a console
   */
  public static NotableRequests of(List<RequestView> views, Ring ring, String caller) {
    boolean seesAll =
        ring.policy()
            .requester(caller)
            .map(rights -> rights.keys().contains(RingRecord.SWA))
            .orElse(true);
    return new NotableRequests(
        grants(views).stream().filter(one -> seesAll || one.requester().equals(caller)).toList(),
        views.stream().flatMap(view -> difference(view).stream()).toList(),
        List.of());
  }

  /** Returns the grants that are approved and not used up. */
  public static List<LiveGrant> grants(List<RequestView> views) {
    return views.stream()
        .filter(view -> view.state().equals(RequestView.APPROVED))
        .flatMap(view -> GrantUses.of(view).map(uses -> grant(view, uses)).stream())
        .filter(grant -> grant.used() < grant.count())
        .toList();
  }

  private static LiveGrant grant(RequestView view, String uses) {
    String[] numbers = uses.split(" of ", 2);
    return new LiveGrant(
        view.id(),
        view.requester(),
        view.key(),
        Long.parseLong(numbers[0]),
        Long.parseLong(numbers[1]),
        view.notAfter());
  }

  private static Optional<BuildDifference> difference(RequestView view) {
    List<String> devices =
        BuildDifference.reports(view).stream()
            .map(RequestView.DeclinedView::device)
            .distinct()
            .toList();
    return devices.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new BuildDifference(view.id(), view.key(), devices, view.state(), view.ended()));
  }
}
