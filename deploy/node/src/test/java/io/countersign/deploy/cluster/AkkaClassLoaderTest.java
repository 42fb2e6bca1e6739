package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

class AkkaClassLoaderTest {
  private static Config settings(Role role) {
    Endpoint own = new Endpoint("127.0.0.1", 2552);
    return new ClusterSettings("ring", own, role, List.of(own))
        .toConfig(own, AkkaClassLoader.of(role));
  }

  @Test
  void onlyACoordinatorGetsTheDefaultsOfItsJournal() {
    Config coordinator = settings(Role.COORDINATOR);
    Config device = settings(Role.DEVICE);

    assertThat(List.of("akka.persistence.journal", "jdbc-journal"))
        .allMatch(coordinator::hasPath)
        .noneMatch(device::hasPath);
    assertThat(device.getConfig("akka.cluster.typed"))
        .isEqualTo(coordinator.getConfig("akka.cluster.typed"));
  }
}
