package io.countersign.protocol.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlanTest {
  private static Plan plan(int t, int n, int bits, String firstDevice) {
    List<String> devices =
        IntStream.range(0, n).mapToObj(i -> i == 0 ? firstDevice : "device-" + i).toList();
    List<Plan.Seat> seats = new ArrayList<>();
    List<Plan.Agent> agents = new ArrayList<>();
    Map<String, Integer> quorums = new HashMap<>();
    for (String device : devices) {
      seats.add(new Plan.Seat(device, "device", "host:" + seats.size()));
      agents.add(new Plan.Agent(device + "-a", device, "agents", List.of("swa", "main")));
      agents.add(new Plan.Agent(device + "-b", device, "agents", List.of("swa", "main")));
      quorums.put(device, 2);
    }
    seats.add(new Plan.Seat("agents", "agents", "host:100"));
    seats.add(new Plan.Seat("hub", "coordinator", "host:101", "host:102"));
    seats.add(new Plan.Seat("clerk", "requester", ""));
    List<String> labels = List.of(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label());
    return new Plan(
        Plan.VERSION,
        "test",
        "0".repeat(32),
        1,
        2,
        firstDevice,
        seats,
        agents,
        List.of(
            new PlanKey(
                "swa", "admin", bits, t, Map.of("parallel", labels), devices, quorums, false),
            new PlanKey(
                "main",
                "document",
                bits,
                t,
                Map.of("parallel", labels, "serial", labels),
                devices,
                quorums,
                false)),
        PlanGuard.NONE,
        List.of(),
        RingBefore.NONE,
        PlanAccess.NONE);
  }

  @Test
  void hasOneFormAndOneId() {
    Plan plan = plan(2, 3, 2048, "amber");

    assertThat(Plan.read(plan.octets())).isEqualTo(plan);
    assertThat(Plan.read(plan.octets()).id()).isEqualTo(plan.id());
    byte[] pretty =
        new String(plan.octets(), StandardCharsets.UTF_8)
            .replace(",", ", ")
            .getBytes(StandardCharsets.UTF_8);
    assertThat(Json.read("test", pretty, PlanV1.class).plan()).isEqualTo(plan);
    assertThatThrownBy(() -> Plan.read(pretty)).isInstanceOf(EvidenceException.class);
  }

  /** The certificate of such a device would pass for the authority's, or the other way round. */
  @Test
  void refusesAPartyWithTheNameOfTheSwaKeyOrOfTheTable() {
    for (String name : List.of("swa", "table")) {
      assertThatThrownBy(() -> plan(2, 3, 2048, name))
          .isInstanceOf(EvidenceException.class)
          .hasMessageContaining("no party can have the name " + name);
    }
  }

  /** Anyone with a copy of the admin key would control the ring alone. */
  @Test
  void theSwaKeyIsNeverOneThatExisted() {
    Plan plan = plan(2, 3, 2048, "amber");

    assertThat(importing(plan, plan.keys().get(1).name()).keys().get(1).existed()).isTrue();
    assertThatThrownBy(() -> importing(plan, "swa"))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("it must be new");
  }

  /** Its lead would deal a key that counts, and throw its shares away. */
  @Test
  void aRehearsalTouchesNoKeyThatExists() {
    Plan plan = importing(plan(2, 3, 2048, "amber"), "main");

    assertThat(plan.rehearsed("1".repeat(32)).keys()).noneMatch(PlanKey::existed);
  }

  private static Plan importing(Plan plan, String name) {
    return new Plan(
        plan.v(),
        plan.ring(),
        plan.nonce(),
        plan.issued(),
        plan.notAfter(),
        plan.lead(),
        plan.seats(),
        plan.agents(),
        plan.keys().stream().map(key -> key.name().equals(name) ? imported(key) : key).toList(),
        plan.guard(),
        plan.manufacturers(),
        RingBefore.NONE,
        plan.access());
  }

  private static PlanKey imported(PlanKey key) {
    return new PlanKey(
        key.name(),
        key.purpose(),
        key.bits(),
        key.threshold(),
        key.algorithms(),
        key.devices(),
        key.quorums(),
        key.digestOnly(),
        key.lead(),
        new PlanKey.Existing("/own.key", ""));
  }

  @Test
  void refusesKeysWhoseSharesNoPartyCouldRead() {
    assertThat(plan(3, 16, 4096, "amber").keys()).hasSize(2);
    assertThatThrownBy(() -> plan(10, 16, 4096, "amber"))
        .isInstanceOf(EvidenceException.class)
        .hasMessageContaining("too large for one ceremony");
  }
}
