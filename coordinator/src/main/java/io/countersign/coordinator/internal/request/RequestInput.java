package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.combine.CombineOutcome;
import io.countersign.coordinator.internal.event.RequestEvent;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.List;
import java.util.Optional;

/** What may happen to a request. */
public sealed interface RequestInput {
  /** A client submits it; {@code Admission} checked it, and the approvals that came with it. */
  record Submitted(SignedRequest request, Optional<Octets> content, List<SignedApproval> approvals)
      implements RequestInput {
    public Submitted(SignedRequest request, Optional<Octets> content) {
      this(request, content, List.of());
    }
  }

  /** The journal was read. */
  record Resumed() implements RequestInput {}

  /**
   * @param device name of the device, known by its signature
   */
  record FromDevice(String device, DeviceProtocol message) implements RequestInput {}

  /**
   * @param node name of the agents' node, known by its signature
   */
  record FromAgents(String node, AgentProtocol message) implements RequestInput {}

  /** What came over the network. */
  static RequestInput from(String party, WireMessage message) {
    return message instanceof DeviceProtocol m
        ? new FromDevice(party, m)
        : new FromAgents(party, (AgentProtocol) message);
  }

  /** A person decided; {@link Decisions} checked it in this very state. */
  record Decided(RequestEvent event) implements RequestInput {}

  /** Its requester does not want it any more. */
  record Cancelled() implements RequestInput {}

  /** A computation of an attempt ended. */
  record Computed(int attempt, CombineOutcome outcome) implements RequestInput {}

  /** Time passed, or who is there changed. */
  record Tick() implements RequestInput {}
}
