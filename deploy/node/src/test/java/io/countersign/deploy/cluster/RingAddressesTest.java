package io.countersign.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.AddressFromURIString;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ceremony accepts exactly the names and addresses that a running ring can use. */
class RingAddressesTest {
  private static final String AMBER = "amber.fra.svc.cluster.local:25520";

  private final Path folder;
  private final String example =
      """
      version = 1, ring = continent, lead = amber
      devices = [
        { name = amber, address = "amber.fra.svc.cluster.local:25520", beats = "amber.fra.svc.cluster.local:25521" }
        { name = basalt, address = "b:1", beats = "b:2" } ]
      agents = [ { name = office, address = "o:1", cards { amber = [ ada, alan ], basalt = [ ben, cleo ] } } ]
      coordinators = [ { name = desk, address = "d:1", api = "desk-fra.fra.svc.cluster.local:8443" } ]
      requesters = [ pipeline ]
      heartbeat.sources = [ { name = pulse, address = "p:1" } ]
      keys = [ { name = swa, purpose = admin, bits = 3072, threshold = 2, quorum = 2 } ]
      """;

  RingAddressesTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void acceptsWhatAkkaParses() throws IOException {
    for (String address : List.of("[::1]:25520", "10.0.0.1:1", "Node-B:20402", "1a.example.:2")) {
      Plan plan = read(example.replace(AMBER, address));

      assertThat(AddressFromURIString.parse("akka://" + plan.ring() + "@" + address).hostPort())
          .isEqualTo(plan.ring() + "@" + address);
    }
  }

  @Test
  void refusesWhatAkkaCannotUseAndNamesTheFix() {
    Map.of(
            "node_b:20402", "give the host a name with '-'",
            "::1:25520", "in brackets, as \"[::1]:25520\"",
            "[fe80::1%eth0]:25520", "without '%'",
            "-bad:25520", "write HOST:PORT",
            "10.0.0.256:25520", "write HOST:PORT",
            "user@amber:25520", "write HOST:PORT",
            "tcp://amber:25520", "write HOST:PORT")
        .forEach((address, fix) -> assertRefused(example.replace(AMBER, address), fix));
    assertRefused(
        example.replace("desk-fra.fra.svc.cluster.local:8443", "desk_fra:8443"),
        "api 'desk_fra:8443'");
    assertRefused(example.replace("ring = continent", "ring = \"-bad\""), "begin it with a letter");
  }

  @Test
  void doesNotRestrictAddressesThatAreOnlyResolved() throws IOException {
    assertThat(read(example.replace("amber.fra.svc.cluster.local:25521", "node_b:25521")).seats())
        .anyMatch(seat -> seat.door().equals("node_b:25521"));
  }

  @Test
  void aStoredPlanWithSuchAnAddressOpensButBeginsNoCeremony() throws IOException {
    String stored =
        new String(read(example).octets(), StandardCharsets.UTF_8).replace(AMBER, "node_b:20402");

    Plan plan = Plan.read(stored.getBytes(StandardCharsets.UTF_8));

    assertThatThrownBy(() -> CeremonyFolder.of(folder, plan.ring()).begin(plan))
        .hasMessageContaining("'node_b:20402' of amber cannot be used");
  }

  private void assertRefused(String text, String fix) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(fix);
  }

  private Plan read(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("ring.conf"), text);
    return RingFileReader.read(file, "ab".repeat(16), Instant.ofEpochSecond(1_800_000_000));
  }
}
