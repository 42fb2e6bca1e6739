package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.SoftToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenCeremonyIT {
  private static final String RING =
      """
      version = 1, ring = small, lead = amber
      devices = [ { name = amber, address = "h:1" }, { name = basalt, address = "h:2" } ]
      agents = [ { name = office, address = "h:3", cards { amber = [ ada, alan ], basalt = [ ben, boris ] } } ]
      coordinators = [ { name = hub, address = "h:4", api = "h:5" } ]
      requesters = [ operator ]
      keys = [ { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 } ]
      """;

  @TempDir private Path home;
  @TempDir private Path hsm;

  @Test
  @Tag("slow")
  @SuppressWarnings("AddressSelection") // A literal address has no alternatives.
  void aDeviceHasNoPlainSecretDuringOrAfterItsCeremony() throws Exception {
    Clock clock = Clock.systemUTC();
    Plan plan =
        RingFileReader.read(
            Files.writeString(home.resolve("ring.conf"), RING), "ab".repeat(16), clock.instant());
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    SoftToken token = SoftToken.in(hsm);
    Map<String, List<String>> atRoster = new ConcurrentHashMap<>();
    try (TableRun table =
        TableRun.begin(
            plan,
            Optional.empty(),
            folder,
            new InetSocketAddress("127.0.0.1", 0),
            roster ->
                List.of("amber", "basalt")
                    .forEach(name -> atRoster.put(name, plainSecrets(folder.seat(name)))),
            line -> {},
            clock)) {
      BroughtCards.give(folder, plan);
      token.choice().enrol(folder.seat("amber"), "amber");
      assertThat(CeremonyInOneProcess.join(home, plan, table.port())).isEmpty();
    }

    assertThat(atRoster.get("basalt")).contains("secrets", "identity.pem", "shares.passphrase");
    assertThat(atRoster.get("amber")).isEmpty();
    assertThat(plainSecrets(folder.ring().node("amber").keys())).isEmpty();
    NodeConfig config = NodeConfigReader.read(folder.ring().node("amber").config());
    ProtectedFiles.forget();
    NodeKeys.open(config, clock).close();
    token.withdraw();
    assertThatThrownBy(() -> ExistingDevice.device(config).passphrase().bytes())
        .hasMessageContaining("token");
  }

  private static List<String> plainSecrets(Path folder) {
    List<String> plain = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.toList()) {
        String name = String.valueOf(file.getFileName());
        if (name.matches("secrets|.*[.](pem|passphrase)") && !ProtectedFiles.isEncrypted(file)) {
          plain.add(name);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return plain;
  }
}
