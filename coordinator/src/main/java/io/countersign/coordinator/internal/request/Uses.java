package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.event.MandateState;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.ArrayList;
import java.util.List;

/**
 * The transitions of a request that is made under a batch or grant. Nobody is asked: the mandate's
 * current approvals count ({@link QuorumView}), and the request fails if the mandate ends first.
 */
final class Uses {
  /** A use stores a copy of its mandate's content up to this size, which every grant is below. */
  private static final int COPIED_BYTES_MAX = 2048;

  private Uses() {}

  static void onAccepted(TransitionBuilder step, RequestInput.Under under) {
    String mandate = under.mandate().resolved().signed().jws().text();
    Octets content = under.mandate().resolved().content().orElseThrow();
    Octets copy = content.length() <= COPIED_BYTES_MAX ? content : Octets.EMPTY;
    step.emit(new RequestEvent.Covered(mandate, copy, under.slot(), step.seconds()));
    SigningRequest use = step.resolved().request();
    if (Slice.isOrder(use)) {
      step.emit(
          RequestEvent.Sliced.of(
              Slice.of(under.mandate().resolved().mandate(), use), step.seconds()));
    }
    onMandate(step, under.mandate());
  }

  /** Takes the mandate's state, and restarts an attempt that was waiting for it. */
  static void onMandate(TransitionBuilder step, RequestState mandate) {
    boolean waited = awaitsMandate(step);
    step.progress(step.progress().withMandate(mandate));
    if (mandate.isEnded()) {
      step.emit(new RequestEvent.Failed(Mandates.whyEnded(mandate), step.seconds()));
    } else if (waited && step.stored().running()) {
      Attempts.resume(step);
    }
  }

  /** Returns true for a use that was recovered before its mandate, and so must not act yet. */
  static boolean awaitsMandate(TransitionBuilder step) {
    return step.stored().isUse() && step.progress().mandate().isEmpty();
  }

  /** Adds the mandate to a message for a device. */
  static DeviceProtocol prepare(TransitionBuilder step, DeviceProtocol.Prepare prepare) {
    MandateState.Cover cover = step.stored().mandate().cover().orElseThrow();
    Octets content = step.progress().mandate().orElseThrow().resolved().content().orElseThrow();
    return new DeviceProtocol.PrepareUse(prepare, cover.use(content));
  }

  /**
   * Verifies the mandate's approvals at the signers once more before a handout, and stores them as
   * this request's evidence.
   *
   * @return false if a signer no longer has its quorum
   */
  static boolean confirm(TransitionBuilder step) {
    SignedRequest mandate = step.stored().mandate().cover().orElseThrow().mandate();
    QuorumView view = QuorumView.of(step);
    List<RequestEvent> evidence = new ArrayList<>();
    for (String signer : step.stored().signerNames()) {
      Quorum quorum = view.quorum(signer);
      List<SignedApproval> counting =
          quorum.counting(view.texts(signer), mandate, step.wallClock(), reason -> {});
      if (counting.size() < quorum.need()) {
        return false;
      }
      evidence.add(
          new RequestEvent.ApprovalsGathered(signer, Quorums.texts(counting), step.seconds()));
    }
    evidence.forEach(step::emit);
    return true;
  }
}
