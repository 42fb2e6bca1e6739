package io.countersign.protocol.internal.node;

import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Wire;
import io.countersign.protocol.wire.WireException;
import io.countersign.protocol.wire.WireMessage;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the document in the messages that carry one. */
final class EnclosedContent {
  private EnclosedContent() {}

  static Optional<Octets> of(WireMessage message) {
    return switch (message) {
      case DeviceProtocol.Prepare m -> Optional.ofNullable(m.content());
      case DeviceProtocol.PrepareUse m -> of(m.prepare());
      case AgentProtocol.AskApproval m -> Optional.ofNullable(m.content());
      case AgentProtocol.AskChainedApproval m -> Optional.ofNullable(m.content());
      default -> Optional.empty();
    };
  }

  /**
   * Returns the message with other content.
   *
   * @throws WireException {@code wire:type} if messages of its type carry none
   */
  static WireMessage with(WireMessage message, @Nullable Octets content) {
    return switch (message) {
      case DeviceProtocol.Prepare m -> with(m, content);
      case DeviceProtocol.PrepareUse m ->
          new DeviceProtocol.PrepareUse(with(m.prepare(), content), m.use());
      case AgentProtocol.AskApproval m ->
          new AgentProtocol.AskApproval(
              m.request(), m.agent(), m.device(), m.signedRequest(), content);
      case AgentProtocol.AskChainedApproval m ->
          new AgentProtocol.AskChainedApproval(
              m.request(), m.agent(), m.device(), m.signedRequest(), content, m.chain());
      default -> throw new WireException("wire:type", Wire.typeOf(message) + " carries no content");
    };
  }

  private static DeviceProtocol.Prepare with(DeviceProtocol.Prepare m, @Nullable Octets content) {
    return new DeviceProtocol.Prepare(
        m.request(), m.signedRequest(), content, m.plan(), m.header(), m.approvals());
  }
}
