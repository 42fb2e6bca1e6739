package io.countersign.admin.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordReadersTest {
  private static final TestRing MADE = TestRing.split(2, 3);
  private static final Ring RING = MADE.ring();

  private final Map<String, Integer> reported = new HashMap<>();
  private final RecordReaders readers;

  RecordReadersTest(@TempDir Path home) {
    RING.parties().forEach(party -> reported.put(party.name(), 6));
    reported.remove(TestRing.REQUESTER);
    readers =
        new RecordReaders(
            RingFolder.of(home, RING.name()),
            RecordFolder.beside(home.resolve("ring.jws")),
            () -> reported);
  }

  @Test
  void namesOlderAndUnknownNodesWithTheNextStep() throws Exception {
    readers.require(RING);
    reported.put("agents-1", 1);
    reported.remove(TestRing.server(2));

    assertThatThrownBy(() -> readers.require(RING))
        .hasMessageContaining("version 6")
        .hasMessageContaining("cannot read them: agents-1. Upgrade and restart")
        .hasMessageContaining("can read them: device-2-server.")
        .hasMessageContaining("--confirm NAME")
        .isInstanceOfSatisfying(
            AdminException.class, e -> assertThat(e.reason()).isEqualTo(Reason.CANNOT_SUCCEED));
  }

  @Test
  void aRevokedDeviceDoesNotBlockTheUpgrade() throws Exception {
    reported.remove("device-3");
    reported.remove(TestRing.server(3));
    Ring revoked = MADE.freshRing();
    new TestPeople(MADE).take(revoked, RingChange.of(revoked).revoke("device-3"));

    readers.require(revoked);

    assertThatThrownBy(() -> readers.require(RING)).hasMessageContaining("device-3");
  }

  @Test
  void aConfirmationCountsUntilTheNodeSaysOtherwise() throws Exception {
    reported.keySet().removeAll(List.of("device-1", "device-2"));
    readers.confirm(RING, List.of("device-1"));
    readers.confirm(RING, List.of("device-2"));
    readers.require(RING);

    reported.put("device-1", 1);

    assertThatThrownBy(() -> readers.require(RING))
        .hasMessageContaining("cannot read them: device-1.");
  }
}
