package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.SigningRequest;
import java.time.Instant;
import java.util.List;

/**
 * The transitions of a batch or grant. It collects approvals as any request does, but is never sent
 * to the devices, and goes on collecting once it is approved.
 */
final class Mandates {
  private static final String ENDED = "its requester ended it";

  private Mandates() {}

  /** Stores complete quorums at once, because uses count only stored approvals. */
  static void settle(TransitionBuilder step) {
    Quorums.store(step);
    Attempts.failIfImpossible(step);
    if (step.isOpen()) {
      ApprovalCollector.ask(step);
    }
  }

  /** Stores a slot, unless it is known. */
  static void useSlot(TransitionBuilder step, int slot, String document) {
    if (step.stored().mandate().slotOf(document).isEmpty()) {
      step.emit(new RequestEvent.SlotUsed(slot, document, step.seconds()));
    }
  }

  /** A batch ends with its last entry. */
  static void onEntriesSigned(TransitionBuilder step, List<Integer> slots) {
    slots.forEach(slot -> useSlot(step, slot, Integer.toString(slot)));
    if (step.stored().isCompleteBatch()) {
      step.emit(new RequestEvent.Expired(step.seconds()));
    }
  }

  static void onEnded(TransitionBuilder step, String statement) {
    step.emit(new RequestEvent.MandateEnded(statement, step.seconds()));
    step.emit(new RequestEvent.Failed(ENDED, step.seconds()));
  }

  /** Returns one sentence on why a batch or grant that has ended cannot be used. */
  static String whyEnded(RequestState mandate) {
    SigningRequest request = mandate.resolved().request();
    String why;
    if (mandate.ending().orElseThrow() instanceof RequestEvent.Failed failed) {
      why = "has ended: " + failed.reason();
    } else if (mandate.isCompleteBatch()) {
      why = "is completed";
    } else {
      why = "expired at " + Instant.ofEpochSecond(request.notAfter());
    }
    return "the %s %s; ask for a new one".formatted(request.purpose(), why);
  }
}
