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
    if (message instanceof DeviceProtocol.Prepare m) {
      return Optional.ofNullable(m.content());
    } else if (message instanceof DeviceProtocol.PrepareUse m) {
      return of(m.prepare());
    } else if (message instanceof AgentProtocol.AskApproval m) {
      return Optional.ofNullable(m.content());
    } else if (message instanceof AgentProtocol.AskChainedApproval m) {
      return Optional.ofNullable(m.content());
    }
    return Optional.empty();
  }

  /**
   * Returns the message with other content.
   *
   * @throws WireException {@code wire:type} if messages of its type carry none
   */
  static WireMessage with(WireMessage message, @Nullable Octets content) {
    if (message instanceof DeviceProtocol.Prepare m) {
      return with(m, content);
    } else if (message instanceof DeviceProtocol.PrepareUse m) {
      return new DeviceProtocol.PrepareUse(with(m.prepare(), content), m.use());
    } else if (message instanceof AgentProtocol.AskApproval m) {
      return new AgentProtocol.AskApproval(
          m.request(), m.agent(), m.device(), m.signedRequest(), content);
    } else if (message instanceof AgentProtocol.AskChainedApproval m) {
      return new AgentProtocol.AskChainedApproval(
          m.request(), m.agent(), m.device(), m.signedRequest(), content, m.chain());
    }
    throw new WireException("wire:type", Wire.typeOf(message) + " carries no content");
  }

  private static DeviceProtocol.Prepare with(DeviceProtocol.Prepare m, @Nullable Octets content) {
    return new DeviceProtocol.Prepare(
        m.request(), m.signedRequest(), content, m.plan(), m.header(), m.approvals());
  }
}
