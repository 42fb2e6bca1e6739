package io.countersign.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.protocol.internal.node.InboundBudget;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.SealedEnvelope;
import java.util.List;
import org.junit.jupiter.api.Test;

class InboundGateTest {
  private static final int MEBIBYTE = 1024 * 1024;

  private final InboundBudget limit = new InboundBudget(InboundGate.MAX_BYTES);
  private final BehaviorTestKit<SealedEnvelope> front =
      BehaviorTestKit.create(InboundGate.create(limit, Behaviors.ignore()));
  private final TestInbox<AgentNode.Message> node = front.childInbox("node");

  @Test
  void dropsWhatExceedsTheLimitUntilTheNodeHasCaughtUp() {
    send(40, MEBIBYTE);

    List<AgentNode.Message> waiting = node.getAllReceived();
    assertThat(waiting).hasSize(InboundGate.MAX_BYTES / MEBIBYTE - 1);
    assertThat(limit.takeDropped()).isEqualTo(40 - waiting.size());

    waiting.forEach(message -> ((AgentNode.FromWire) message).release().run());
    send(waiting.size(), MEBIBYTE);

    assertThat(node.getAllReceived()).hasSameSizeAs(waiting);
    assertThat(limit.takeDropped()).isZero();
  }

  @Test
  void limitsEmptyEnvelopesToo() {
    send(20_000, 0);

    assertThat(limit.takeDropped()).isPositive();
  }

  private void send(int count, int bytes) {
    SealedEnvelope envelope =
        new SealedEnvelope(Octets.EMPTY, Octets.EMPTY, 1, 1, 2, Octets.of(new byte[bytes]));
    for (int i = 0; i < count; i++) {
      front.run(envelope);
    }
  }
}
