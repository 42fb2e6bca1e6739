package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.List;
import java.util.Optional;

/** An input to the state machine of a request. */
public sealed interface RequestInput {
  /**
   * A client submitted the request. {@code Admission} has checked it and its enclosed approvals.
   */
  record Submitted(
      SignedRequest request,
      Optional<Octets> content,
      List<SignedApproval> approvals,
      Optional<Under> under)
      implements RequestInput {
    public Submitted(
        SignedRequest request, Optional<Octets> content, List<SignedApproval> approvals) {
      this(request, content, approvals, Optional.empty());
    }
  }

  /** The batch or grant that admitted a request, and the slot that it gave. */
  record Under(RequestState mandate, int slot) {}

  /** The current state of the batch or grant that this request uses. */
  record MandateSeen(RequestState mandate) implements RequestInput {}

  /** A slot of this grant is given to a document. */
  record SlotUsed(int slot, String document) implements RequestInput {}

  /** These entries of this batch were signed. */
  record EntriesSigned(List<Integer> slots) implements RequestInput {}

  /** The requester ended this batch or grant with a verified statement. */
  record MandateEnded(String statement) implements RequestInput {}

  /** The request was recovered from the journal. */
  record Resumed() implements RequestInput {}

  /**
   * A reply from a device.
   *
   * @param device the authenticated sender
   */
  record FromDevice(String device, DeviceProtocol message) implements RequestInput {}

  /**
   * A reply from an approvers' node.
   *
   * @param node the authenticated sender
   */
  record FromAgents(String node, AgentProtocol message) implements RequestInput {}

  /** Wraps a network message as an input. */
  static RequestInput from(String party, WireMessage message) {
    return message instanceof DeviceProtocol m
        ? new FromDevice(party, m)
        : new FromAgents(party, (AgentProtocol) message);
  }

  /** An approver's decision, which {@link Decisions} has validated against the current state. */
  record Decided(List<RequestEvent> events) implements RequestInput {}

  /** The requester cancelled the request. */
  record Cancelled() implements RequestInput {}

  /** A combining job finished. */
  record Computed(int attempt, CombineOutcome outcome) implements RequestInput {}

  /**
   * The committed signature is logged, and a certificate or CRL is stored.
   *
   * @param line of the audit log
   * @param statement the coordinator's, that it logged this line
   */
  record HandedOut(String line, String statement) implements RequestInput {}

  /** Time passed, or the ring's health changed. */
  record Tick() implements RequestInput {}
}
