package io.countersign.coordinator.internal.event;

import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.wire.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The course of a request, for people to read. It is derived from the stored events and is not
 * stored itself. A very long one loses entries in the middle. Immutable.
 */
public record Timeline(List<Moment> moments) {
  static final Timeline EMPTY = new Timeline(List.of());

  static final int MOMENTS_MAX = 200;
  private static final int DETAIL_MAX = 500;
  private static final String APPROVED = "approved";

  /** Returns the timeline after an event that led from one state to the other. */
  Timeline with(RequestEvent event, RequestState before, RequestState after) {
    List<Moment> all = new ArrayList<>(moments);
    of(event, before, after).forEach(moment -> add(all, moment));
    return new Timeline(List.copyOf(all));
  }

  /** Adds a moment. An approver who does the same at several devices gets one entry. */
  private static void add(List<Moment> all, Moment next) {
    int place = all.size();
    while (next.what().equals(APPROVED) && place > 0 && all.get(place - 1).time() > next.time()) {
      place--;
    }
    for (int at = place - 1; at >= 0 && isAlike(all.get(at), next); at--) {
      Moment same = all.get(at);
      if (same.who().equals(next.who()) && same.detail().equals(next.detail())) {
        List<String> devices =
            Stream.concat(same.devices().stream(), next.devices().stream()).distinct().toList();
        all.set(at, new Moment(same.time(), same.what(), same.who(), devices, same.detail()));
        return;
      }
    }
    all.add(place, next);
    if (all.size() > MOMENTS_MAX) {
      Moment dropped = all.remove(MOMENTS_MAX / 2);
      all.set(MOMENTS_MAX / 2, new Moment(dropped.time(), "omitted", "", List.of(), ""));
    }
  }

  private static boolean isAlike(Moment one, Moment other) {
    return one.time() == other.time() && one.what().equals(other.what());
  }

  private static List<Moment> of(RequestEvent event, RequestState before, RequestState after) {
    if (event instanceof RequestEvent.Accepted e) {
      return one(e.at(), "accepted", after.resolved().request().requester(), List.of(), "");
    }
    if (event instanceof RequestEvent.Covered e) {
      return one(
          e.at(), "covered", "", List.of(), "use " + (e.slot() + 1) + " of a batch or grant");
    }
    if (event instanceof RequestEvent.ApprovalsGathered e) {
      return approvals(e, before, after);
    }
    if (event instanceof RequestEvent.AgentDeclined e) {
      return one(e.at(), "declined", e.agent(), List.of(e.device()), e.reason());
    }
    if (event instanceof RequestEvent.Dissented e) {
      String what = e.act().equals(Dissent.REFUSE) ? "refused" : "withdrawn";
      String by = acting(() -> SignedDissent.again(e.evidence()).acting());
      String detail =
          by.isEmpty() || e.reason().isEmpty() ? by + e.reason() : by + ": " + e.reason();
      return one(e.at(), what, e.agent(), List.of(e.device()), detail);
    }
    return ofSigning(event, after);
  }

  private static List<Moment> ofSigning(RequestEvent event, RequestState after) {
    if (event instanceof RequestEvent.AttemptPlanned e) {
      String detail = "attempt " + e.attempt() + ", " + e.mode();
      return one(e.at(), "attempt", "", after.signerNames(), detail);
    }
    if (event instanceof RequestEvent.AttemptFailed e) {
      return one(e.at(), "attempt-failed", "", List.of(), e.reason());
    }
    if (event instanceof RequestEvent.Signed e) {
      String what = after.resolved().isUnwrap() ? "completed" : "signed";
      return one(e.at(), what, "", after.signerNames(), "");
    }
    if (event instanceof RequestEvent.Unlocked e) {
      return one(e.at(), "unlocked", "", List.of(), "");
    }
    if (event instanceof RequestEvent.Failed e) {
      // It is not cut, because it quotes people's refusals.
      String reason = Refusal.shown(e.reason(), e.reason().length());
      return List.of(new Moment(e.at(), "failed", "", List.of(), reason));
    }
    if (event instanceof RequestEvent.Expired e) {
      return one(e.at(), after.isCompleted() ? "completed" : "expired", "", List.of(), "");
    }
    return List.of();
  }

  /** Returns the new approvals: the event repeats those that the device had before. */
  private static List<Moment> approvals(
      RequestEvent.ApprovalsGathered event, RequestState before, RequestState after) {
    Map<String, SignedApproval> earlier = before.approvals().getOrDefault(event.device(), Map.of());
    List<String> known = earlier.values().stream().map(one -> one.jws().text()).toList();
    return after.approvals().getOrDefault(event.device(), Map.of()).values().stream()
        .filter(signed -> !known.contains(signed.jws().text()))
        .sorted(Comparator.comparing(signed -> signed.approval().agent()))
        .map(signed ->
            new Moment(
                timeOf(signed, event, after),
                APPROVED,
                signed.approval().agent(),
                List.of(event.device()),
                acting(signed::acting)))
        .toList();
  }

  /**
   * Returns when an approval was given. A machine's is stored only with its device's quorum, which
   * may be days later. The approver's clock may be wrong, so the time stays between that event and
   * the request's acceptance, or the approver's withdrawal.
   */
  private static long timeOf(
      SignedApproval signed, RequestEvent.ApprovalsGathered event, RequestState state) {
    RequestEvent.Dissented dissent = state.history().dissents().get(signed.approval().agent());
    long earliest = dissent == null ? state.accepted() : dissent.at();
    return Math.min(event.at(), Math.max(earliest, signed.approval().issued()));
  }

  /** Names a delegate or holder. A request must be recoverable even if this cannot be read. */
  private static String acting(Supplier<Optional<Acting>> acting) {
    try {
      return acting.get().map(Acting::text).orElse("");
    } catch (EvidenceException unreadable) {
      return "";
    }
  }

  private static List<Moment> one(
      long time, String what, String who, List<String> devices, String detail) {
    return List.of(new Moment(time, what, who, devices, Refusal.shown(detail, DETAIL_MAX)));
  }
}
