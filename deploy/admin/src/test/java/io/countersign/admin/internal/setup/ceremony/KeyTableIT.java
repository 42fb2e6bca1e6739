package io.countersign.admin.internal.setup.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.TableRun;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyTableIT {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private final Ring ring = MADE.freshRing();
  private final List<String> said = new ArrayList<>();
  private final Path home;
  private final KeyTable table;

  KeyTableIT(@TempDir Path home) {
    this.home = home;
    table =
        new KeyTable(
            home,
            ring,
            new Endpoint("127.0.0.1", TestPorts.reserve()),
            Clock.systemUTC(),
            said::add);
  }

  private Plan plan(String key) throws Exception {
    Path file = home.resolve("keys.conf");
    PrivateFiles.replace(
        file,
        "version = 2, ring = %s, lead = device-1, keys = [{ name = %s, purpose = document, bits = 2048, threshold = 2, quorum = 2 }]"
            .formatted(ring.name(), key));
    return table.plan(file);
  }

  private TableRun open(Plan plan) throws IOException {
    return TableRun.begin(
        plan,
        CeremonyFolder.of(home, ring.name()),
        Table.socket(table.listen()),
        roster -> {},
        said::add,
        table.clock());
  }

  @Test
  void resumesItsCeremonyAndEndsAnotherUnlessThatRuns() throws Exception {
    Plan first = plan("first");
    assertThat(table.isNeededFor(first, true)).isTrue();
    TableRun running = open(first);
    try (running) {
      assertThatThrownBy(() -> plan("second")).hasMessageContaining("another process");
    }
    assertThat(plan("first")).isEqualTo(first);

    Plan second = plan("second");

    assertThat(second.nonce()).isNotEqualTo(first.nonce());
    assertThat(said).anyMatch(line -> line.contains("because it was for other keys"));
    open(second).close();
  }

  @Test
  void resumesAfterARecordUnlessThatChangesWhoTakesPart() throws Exception {
    Plan first = plan("first");
    open(first).close();

    MADE.take(
        ring,
        RingChange.of(ring)
            .renew(TestRing.REQUESTER, TestRing.freshCertificate(TestRing.REQUESTER), false));
    assertThat(plan("first")).isEqualTo(first);

    MADE.take(ring, RingChange.of(ring).revoke("device-3"));
    Plan second = plan("first");
    assertThat(second.seats()).extracting(Plan.Seat::name).containsExactly("device-1", "device-2");
    assertThat(said).anyMatch(line -> line.contains("because the ring has changed"));
    open(second).close();
  }

  @Test
  void waitsNeitherForAnotherCommandNorForALostLocalDevice() throws Exception {
    Plan plan = plan("first");
    assertThatThrownBy(() -> table.isNeededFor(plan, false))
        .hasMessageContaining("key add first --purpose document");

    var node = CeremonyFolder.of(home, ring.name()).ring().node("device-1");
    PrivateFiles.folder(node.path());
    PrivateFiles.replace(node.config(), "");

    assertThatThrownBy(() -> table.isNeededFor(plan, true))
        .hasMessageContaining("device-2 must take part");
  }

  @Test
  void aSiteDropsAnEarlierCeremonyAndKeepsItsRing() throws Exception {
    CeremonyFolder site = CeremonyFolder.of(home.resolve("site"), ring.name());
    PrivateFiles.folder(site.ring().nodes());
    site.begin(plan("first"));

    assertThat(site.makeWayFor(plan("second"))).isTrue();

    assertThat(site.path()).doesNotExist();
    assertThat(site.ring().nodes()).exists();
  }

  @Test
  void theScriptNamesItsFileAndGivesSitesSudo() throws Exception {
    assertThat(
            String.join("\n", RoomScript.of(plan("first"), true, "keys.plan", List.of("device-1"))))
        .contains(
            "table keys.plan", "sudo countersign ring join --site device-1", "--seat device-2")
        .doesNotContain("ring.plan");
  }
}
