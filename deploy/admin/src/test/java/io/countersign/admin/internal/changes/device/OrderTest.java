package io.countersign.admin.internal.changes.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrderTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final List<String> FIRST = List.of("device-1");
  private static final List<String> TWO = List.of("device-1", "device-2");

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();
  private final TestPeople people = new TestPeople(MADE);

  private Order order() {
    return new Order(ring, HolderSettings.DEFAULT);
  }

  private void sign(Order order) {
    people.take(ring, order.change());
  }

  private Ring.KeySet main() {
    return ring.key(TestRing.MAIN).orElseThrow();
  }

  private Custody.Reshare pending(String key) {
    return ring.policy().custody().reshare(key).orElseThrow();
  }

  private NewDevice create(String name) throws IOException {
    Files.createDirectories(RingFolder.of(home, ring.name()).node(TestRing.COORDINATOR).path());
    return new LocalDevices(ring, home)
        .create(name, "device-1", true, FirstToken.NONE, Instant.now());
  }

  @Test
  void aReplacementTakesThePlaceAndThePeopleOfTheOldDevice() throws IOException {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    NewDevice opal = create("opal");
    assertThat(create("opal")).as("a repeated command keeps the keys").isEqualTo(opal);

    sign(order().register(opal, "device-1").replace("device-1", "opal").retire(FIRST, FIRST));

    assertThat(ring.revokes("device-1")).isTrue();
    for (String key : List.of(RingRecord.SWA, TestRing.MAIN)) {
      assertThat(pending(key).devices())
          .extracting(Custody.Holder::device)
          .containsExactly("opal", "device-2", "device-3");
      assertThat(pending(key).holder("opal"))
          .contains(new Custody.Holder("opal", 2, List.of("ada", "bo", "cy")));
    }
    assertThat(ring.agentsOf("opal")).hasSize(3).allMatch(agent -> agent.keys().isEmpty());
    assertThat(
            order().replace("device-1", "opal").retire(FIRST, List.of()).change().changesNothing())
        .isTrue();
    assertThatThrownBy(() -> create("device-1")).hasMessageContaining("never used again");
  }

  @Test
  void aDeviceWithoutAKeyKeepsItsNamedApproversForLater() throws IOException {
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    sign(
        new Order(ring, new HolderSettings(List.of("bo", "cy"), Optional.empty()))
            .register(create("opal"), "device-1"));
    assertThatThrownBy(() ->
            new Order(ring, new HolderSettings(List.of(), Optional.of(3)))
                .add(main(), List.of("opal"), Optional.empty()))
        .hasMessageContainingAll("needs 3 approvers", "bo, cy", "--approvers");

    sign(order().add(main(), List.of("opal"), Optional.of(3)));

    assertThat(pending(TestRing.MAIN).threshold()).isEqualTo(3);
    assertThat(pending(TestRing.MAIN).holder("opal").orElseThrow().approvers())
        .containsExactly("bo", "cy");
    assertThat(ring.policy().custody().reshare(RingRecord.SWA)).isEmpty();
  }

  @Test
  void theAdminKeysThresholdStaysAMajority() throws IOException {
    List<String> opal = List.of("opal");
    sign(
        order()
            .register(create("opal"), "device-1")
            .add(ring.swa(), opal, Optional.empty())
            .add(main(), opal, Optional.empty()));

    assertThat(pending(RingRecord.SWA).threshold()).isEqualTo(3);
    assertThat(pending(TestRing.MAIN).threshold()).isEqualTo(2);
    assertThat(order().add(ring.swa(), opal, Optional.empty()).change().changesNothing()).isTrue();
  }

  @Test
  void aPendingOrderBlocksAnotherUntilItIsCancelled() {
    sign(order().remove(FIRST, Optional.empty()).retire(FIRST, List.of()));
    assertThat(ring.policy().custody().leaving()).isEqualTo(FIRST);
    assertThatThrownBy(() -> order().refresh(main()))
        .hasMessageContainingAll("pending order", "2 of device-2, device-3", "--cancel");

    sign(order().cancel(main()).cancel(ring.swa()));

    assertThat(ring.policy().custody()).isEqualTo(Custody.NONE);
    assertThat(order().cancel(main()).change().changesNothing()).isTrue();
    sign(order().refresh(main()));
    assertThat(order().refresh(main()).change().changesNothing()).isTrue();
  }

  @Test
  void tooFewDevicesAreRefused() {
    assertThatThrownBy(() -> order().remove(TWO, Optional.empty()))
        .hasMessageContaining("fewer devices (device-3) than its threshold of 2");
    assertThatThrownBy(() -> order().retire(TWO, TWO)).hasMessageContaining("--revoke-now");
    assertThatThrownBy(() -> order().replace("device-1", "device-2"))
        .hasMessageContaining("device-2 has a share");
  }

  @Test
  void aScheduleHasBounds() {
    sign(order().schedule(main(), DeviceChanges.interval("90d")));
    assertThat(ring.policy().custody().storage(TestRing.MAIN).refreshEvery()).isEqualTo(7_776_000);
    sign(order().schedule(main(), DeviceChanges.interval("never")));
    assertThat(ring.policy().custody()).isEqualTo(Custody.NONE);
    for (String wrong : List.of("0", "59s", "3651d", "soon")) {
      assertThatThrownBy(() -> DeviceChanges.interval(wrong)).hasMessageContaining("--every");
    }
  }
}
