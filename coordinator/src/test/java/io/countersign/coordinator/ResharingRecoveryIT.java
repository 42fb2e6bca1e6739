package io.countersign.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.WireMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commit of a resharing with the real actors and journal. */
class ResharingRecoveryIT {
  @Test
  void theRecordThatDevicesSignedIsFinishedAfterACrash(@TempDir Path folder) {
    TestRing made = TestRing.shared(2, 3, 2, 2);
    new TestPeople(made).take(made.ring(), RingChange.of(made.ring()).refresh(TestRing.MAIN));
    List<WireMessage> sent = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> promised = new CompletableFuture<>();
    CompletableFuture<Void> committed = new CompletableFuture<>();
    try (FakeNet net = new FakeNet(made)) {
      net.watch(message -> {
        sent.add(message);
        if (message instanceof DeviceProtocol.SignPartially && !promised.isDone()) {
          net.cut();
          promised.complete(null);
        } else if (message instanceof DeviceProtocol.Reshare m
            && ReshareMessage.of(m) instanceof ReshareMessage.AskReceipt) {
          committed.complete(null);
        }
      });
      for (CompletableFuture<Void> end : List.of(promised, committed)) {
        try (TestCoordinator coordinator = TestCoordinator.start(made, net, folder)) {
          TestCoordinator.await(end);
          assertThat(coordinator.status().halted()).isEmpty();
        }
      }
    }

    List<Octets> documents =
        sent.stream()
            .filter(DeviceProtocol.Prepare.class::isInstance)
            .map(message -> Objects.requireNonNull(((DeviceProtocol.Prepare) message).content()))
            .toList();
    assertThat(documents).hasSizeGreaterThan(2).containsOnly(documents.get(0));
    assertThat(sent).noneMatch(AgentProtocol.AskApproval.class::isInstance);
    assertThat(KeyEpochs.epoch(made.ring().key(TestRing.MAIN).orElseThrow())).isEqualTo(1);
  }
}
