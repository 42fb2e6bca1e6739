package io.countersign.assessment.internal.facts;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.StatusView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.testing.Work;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MarginTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);

  private static Margin margin(Ring ring, String... lost) {
    Set<String> gone = Set.of(lost);
    List<StatusView.DeviceView> devices =
        ring.parties(Role.DEVICE).stream()
            .map(Ring.Party::name)
            .map(name -> device(name, gone.contains(name) ? "down" : "up"))
            .toList();
    List<StatusView.AgentView> agents =
        devices.stream()
            .flatMap(device -> ring.agentsOf(device.name()).stream())
            .map(one ->
                agent(one, gone.contains(one.name()) || ring.revokes(one) ? "expired" : "up"))
            .toList();
    StatusView status = new StatusView("", 0, "", "", 0, devices, agents, List.of(), 0, List.of());
    return Margin.of(status, ring).stream()
        .filter(margin -> margin.key().equals(TestRing.MAIN))
        .findFirst()
        .orElseThrow();
  }

  private static StatusView.DeviceView device(String name, String state) {
    return new StatusView.DeviceView(
        name, state, "", List.of("main/add"), "", true, 0, "", 0, 0, 0, 0, List.of(), List.of());
  }

  private static StatusView.AgentView agent(Ring.Agent agent, String state) {
    return new StatusView.AgentView(
        agent.name(), agent.device(), agent.node(), state, "", "", List.copyOf(agent.keys()));
  }

  @Test
  void theWorkGrowsNoFasterThanTheApprovers() {
    assertThat(workWith(500)).isLessThan(15 * workWith(50));
  }

  private static long workWith(int people) {
    List<StatusView.DeviceView> devices =
        IntStream.rangeClosed(1, 3).mapToObj(i -> device("device-" + i, "up")).toList();
    List<StatusView.AgentView> agents =
        IntStream.range(0, people)
            .mapToObj(i ->
                new StatusView.AgentView(
                    "p" + i, devices.get(i % 3).name(), "", "up", "", "", List.of(TestRing.MAIN)))
            .toList();
    StatusView status = new StatusView("", 0, "", "", 0, devices, agents, List.of(), 0, List.of());
    return Work.of(() -> assertThat(Margin.of(status, RING.ring())).anyMatch(Margin::bearsLoss));
  }

  @Test
  void aDeviceCountsOnlyIfItIsUpWithEnoughApprovers() {
    Ring ring = RING.ring();
    assertThat(margin(ring).text()).isEqualTo("key main can lose 1 device");
    assertThat(margin(ring, "agent-1-1").text())
        .isEqualTo("one more loss and key main cannot sign");
    assertThat(margin(ring, "agent-1-1", ring.swa().device(2).name()).spare()).isEqualTo(-1);
  }

  @Test
  void aPersonAndTheirRoleCountOnce() {
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    List<String> all = List.of("device-1", "device-2", "device-3");
    people.take(
        ring, new TestDelegation(people, ring).addRole(RingChange.of(ring), "desk", all, "bo"));

    assertThat(margin(ring, "ada").needed()).containsExactly("bo", "cy");
    assertThat(margin(ring, "ada", "cy").spare()).isNegative();
  }

  @Test
  void aPersonWhomEveryDeviceNeedsIsNamed() {
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo"));
    assertThat(margin(ring).needed()).containsExactlyInAnyOrder("ada", "bo");
    assertThat(margin(ring).bearsLoss()).isFalse();
  }
}
