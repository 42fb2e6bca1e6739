package io.countersign.deploy.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.simulate.internal.site.AgentsNode;
import io.countersign.deploy.simulate.internal.site.CoordinatorNode;
import io.countersign.deploy.simulate.internal.site.DeviceNode;
import io.countersign.deploy.simulate.internal.site.Node;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CatchUpIT {
  private static final GrownRing GROWN =
      new GrownRing(World.of(1, null), new Growth.Size(0, 3, 9, 30));
  private static final List<String> RECORDS = GROWN.records();

  private static Site site() {
    return new Site(World.of(1, GROWN.fixture(), Optional.empty(), null), Optional.empty());
  }

  @ParameterizedTest
  @ValueSource(classes = {DeviceNode.class, AgentsNode.class, CoordinatorNode.class})
  void aNodeGetsAllRecordsAfterOneProbe(Class<?> kind) {
    try (Site site = site()) {
      Node node = site.nodes.stream().filter(kind::isInstance).findFirst().orElseThrow();

      assertThat(CatchUp.run(site, node, RECORDS)).isLessThan(Duration.ofSeconds(1));
      assertThat(node.disk().mount().records().values())
          .containsExactlyElementsOf(RECORDS.subList(1, RECORDS.size()));
      assertThat(node.disk().backUp().entries()).isGreaterThanOrEqualTo(RECORDS.size());
      assertThat(site.world.trace().broken()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {DeviceNode.class, CoordinatorNode.class})
  void lostAndRepeatedMessagesOnlyDelayIt(Class<?> kind) {
    try (Site site = site()) {
      site.network.degrade(0.3, 0.3, Duration.ofMillis(300));

      Node node = site.nodes.stream().filter(kind::isInstance).findFirst().orElseThrow();
      var _ = CatchUp.run(site, node, RECORDS);

      assertThat(node.disk().mount().records().values())
          .containsExactlyElementsOf(RECORDS.subList(1, RECORDS.size()));
      assertThat(site.world.trace().broken()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {DeviceNode.class, CoordinatorNode.class})
  void aNodeStopsBeforeARecordWithAWrongSignature(Class<?> kind) {
    List<String> records = new ArrayList<>(RECORDS);
    String signature = records.get(6).substring(records.get(6).lastIndexOf('.'));
    records.set(7, records.get(7).substring(0, records.get(7).lastIndexOf('.')) + signature);
    try (Site site = site()) {
      Node node = site.nodes.stream().filter(kind::isInstance).findFirst().orElseThrow();

      assertThatThrownBy(() -> CatchUp.run(site, node, records))
          .hasMessageEndingWith("stays at record 6");
      assertThat(node.disk().mount().records()).hasSize(6);
    }
  }
}
