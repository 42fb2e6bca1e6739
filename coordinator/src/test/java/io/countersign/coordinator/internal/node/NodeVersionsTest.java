package io.countersign.coordinator.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.internal.form.Versions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the tracking of the record formats that nodes announce. */
class NodeVersionsTest {
  private final NodeVersions versions = new NodeVersions();

  @Test
  void aNodeIsSentOnlyVersionsThatItHasAnnounced() {
    assertThat(versions.reads("amber", 1)).isTrue();
    assertThat(versions.reads("amber", 2)).isFalse();

    versions.announced("amber", 2, Duration.ZERO);
    assertThat(versions.reads("amber", 2)).isTrue();

    versions.announced("amber", 1, Duration.ZERO);
    assertThat(versions.reads("amber", 2)).as("after a downgrade").isFalse();
  }

  @Test
  void aSilentOlderNodeBecomesUnknownAndACurrentOneStaysKnown() {
    versions.announced("amber", 1, Duration.ZERO);
    versions.announced("basalt", Versions.RECORDS, Duration.ZERO);

    assertThat(versions.known(NodeVersions.OLDER_EXPIRES.minusMillis(1)))
        .isEqualTo(Map.of("amber", 1, "basalt", Versions.RECORDS));
    assertThat(versions.known(NodeVersions.OLDER_EXPIRES))
        .isEqualTo(Map.of("basalt", Versions.RECORDS));
  }
}
