package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.SliceRule;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides whether a batch or grant admits a use, and in which slot. Pure. Only the mandate's actor
 * calls it, and stores a grant's slot before the next call, so no two documents get the same one.
 */
public final class Slots {
  private Slots() {}

  /**
   * Returns the slot for a use. A document that has a slot of a grant keeps it.
   *
   * @param mandate the state of a request of the use's requester
   * @param entry the entry of a batch that the requester named
   * @throws EvidenceException {@code mandate:parent}, {@code mandate:ended}, {@code
   *     mandate:not-approved}, {@code mandate:used-up}, {@code mandate:slot-used}; those of {@link
   *     Use#check} and {@link SliceRule}
   */
  public static int admit(
      RequestState mandate,
      QuorumView view,
      SignedRequest use,
      Optional<Octets> content,
      OptionalInt entry,
      Ring ring,
      Instant now) {
    ResolvedRequest resolved = mandate.resolved();
    if (!mandate.isMandate()) {
      throw new EvidenceException(
          "mandate:parent", "request " + resolved.id().hex() + " is no batch or grant");
    }
    if (mandate.isEnded()) {
      throw new EvidenceException("mandate:ended", Mandates.whyEnded(mandate));
    }
    if (!view.planner().approvalsComplete()) {
      throw new EvidenceException(
          "mandate:not-approved",
          "the %s is not approved: %s"
              .formatted(resolved.request().purpose(), view.planner().missing(view.noun())));
    }
    int slot =
        resolved.mandate().terms() instanceof Grant grant
            ? ofGrant(mandate, grant, use, entry)
            : entry.orElseThrow(
                () -> new EvidenceException("mandate:slot", "a use of a batch must name its slot"));
    Mandate terms =
        new Use(resolved.signed().jws().text(), resolved.content().orElseThrow(), slot)
            .check(use, ring, now);
    if (terms.terms() instanceof Batch) {
      requireUnsigned(
          mandate, Slice.isOrder(use.request()) ? Slice.slots(use.request()) : List.of(slot));
    }
    if (Slice.isOrder(use.request())) {
      requireApproved(
          view,
          resolved,
          SliceRule.require(ring, resolved.key(), use, terms, content.orElse(Octets.EMPTY), now));
    }
    return slot;
  }

  /** An entry has one signature, whether it was asked for alone or in a slice (I6). */
  private static void requireUnsigned(RequestState batch, List<Integer> slots) {
    for (int slot : slots) {
      if (batch.mandate().slotOf(Integer.toString(slot)).isPresent()) {
        throw new EvidenceException(
            "mandate:slot-used",
            "entry %d of the batch is signed already: ask for it as before".formatted(slot + 1));
      }
    }
  }

  /** Refuses a slice that would wait for approvals which only some of its entries lack. */
  private static void requireApproved(QuorumView view, ResolvedRequest batch, Slice slice) {
    Comparison needed = Comparison.ofAll(view.ring(), slice.entries());
    for (String device : view.devices()) {
      Quorum quorum = Quorum.ofUse(view.ring(), batch.request(), slice.entries(), device);
      view.approvals(device)
          .forEach((agent, approval) -> {
            needed.require(approval);
            view.ring().agent(agent, device).ifPresent(quorum::requireEntitled);
          });
    }
  }

  private static int ofGrant(
      RequestState mandate, Grant grant, SignedRequest use, OptionalInt entry) {
    if (entry.isPresent()) {
      throw new EvidenceException(
          "mandate:slot", "the coordinator chooses the slot of a grant: leave it out");
    }
    int slot = mandate.mandate().slotOf(document(use.request())).orElse(mandate.mandate().used());
    if (slot >= grant.count()) {
      throw new EvidenceException(
          "mandate:used-up",
          "the grant is used up, %d of %d: ask for a new one".formatted(slot, grant.count()));
    }
    return slot;
  }

  /** Returns the input that a mandate takes before it lets a use in: a grant stores the slot. */
  public static RequestInput admitted(RequestState mandate, SigningRequest use, int slot) {
    return mandate.resolved().mandate().terms() instanceof Grant
        ? new RequestInput.SlotUsed(slot, document(use))
        : new RequestInput.Tick();
  }

  /** Returns what a device binds a grant's slot to. The journal stores this text. */
  public static String document(SigningRequest use) {
    return String.join(":", use.purpose(), use.alg(), use.digest());
  }
}
