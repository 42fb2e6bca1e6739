package io.countersign.coordinator.internal.entity;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.util.Optional;

/** Finds the request that a reply from a device or approvers' node belongs to. */
final class Routing {
  private Routing() {}

  /** Returns the request id, or empty if the message is not a reply about a request. */
  static Optional<Octets> requestOf(WireMessage message) {
    if (message instanceof DeviceProtocol.Voted m) {
      return Optional.of(m.request());
    }
    if (message instanceof DeviceProtocol.PartiallySigned m) {
      return Optional.of(m.request());
    }
    if (message instanceof DeviceProtocol.HopSigned m) {
      return Optional.of(m.request());
    }
    if (message instanceof DeviceProtocol.RoutedHop m) {
      return requestOf(m.signed());
    }
    if (message instanceof DeviceProtocol.RoutedPartial m) {
      return requestOf(m.signed());
    }
    if (message instanceof DeviceProtocol.RoutedRefusal m) {
      return requestOf(m.refused());
    }
    if (message instanceof DeviceProtocol.Proved m) {
      return Optional.of(m.request());
    }
    if (message instanceof DeviceProtocol.Refused m) {
      return Optional.of(m.request());
    }
    if (message instanceof AgentProtocol.Approved m) {
      return Optional.of(m.request());
    }
    if (message instanceof DeviceProtocol.Unlocking m) {
      return Optional.of(m.request());
    }
    if (message instanceof AgentProtocol.Answered m) {
      return Optional.of(m.request());
    }
    if (message instanceof AgentProtocol.Declined m) {
      return Optional.of(m.request());
    }
    return Optional.empty();
  }
}
