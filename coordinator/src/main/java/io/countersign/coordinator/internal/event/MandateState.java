package io.countersign.coordinator.internal.event;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import scala.collection.immutable.HashMap;

/**
 * The part of a request's state that concerns batches and grants. Immutable.
 *
 * @param cover for a use, its mandate and slot
 * @param slots for a mandate, the used slots by document. The map shares its structure with earlier
 *     ones, so replaying thousands of uses takes linear time
 * @param end for a mandate, the statement with which its requester ended it
 */
public record MandateState(
    Optional<Cover> cover, HashMap<String, Integer> slots, Optional<String> end) {
  static final MandateState NONE =
      new MandateState(Optional.empty(), new HashMap<>(), Optional.empty());

  /**
   * The batch or grant that a request uses, and the request's slot in it.
   *
   * @param content as in {@link RequestEvent.Covered}
   */
  public record Cover(SignedRequest mandate, Octets content, int slot) {
    /** Returns the slots of a use with this cover. */
    public List<Integer> slots(SigningRequest use) {
      return Slice.isOrder(use) ? Slice.slots(use) : List.of(slot);
    }

    /** Returns the form that devices and evidence take. */
    public Use use(Octets mandateContent) {
      return new Use(mandate.jws().text(), mandateContent, slot);
    }
  }

  /** Returns the slot that the session id covers, if this is a use of a grant. */
  public OptionalInt grantSlot() {
    return cover
        .map(one -> Use.grantSlot(one.mandate().request(), one.slot()))
        .orElse(OptionalInt.empty());
  }

  /** Returns the number of used slots. */
  public int used() {
    return slots.size();
  }

  /** Returns the slot that a document has. */
  public Optional<Integer> slotOf(String document) {
    return slots.contains(document) ? Optional.of(slots.apply(document)) : Optional.empty();
  }

  MandateState with(RequestEvent.Covered event, Ring ring) {
    Cover covered =
        new Cover(RequesterKeys.reread(event.mandate(), ring), event.content(), event.slot());
    return new MandateState(Optional.of(covered), slots, end);
  }

  MandateState with(RequestEvent.SlotUsed event) {
    return new MandateState(cover, slots.updated(event.document(), event.slot()), end);
  }

  MandateState with(RequestEvent.MandateEnded event) {
    return new MandateState(cover, slots, Optional.of(event.statement()));
  }
}
