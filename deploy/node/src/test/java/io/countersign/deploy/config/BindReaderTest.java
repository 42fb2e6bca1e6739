package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.coordinator.journal.FileJournalStore;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.membership.internal.OwnHost;
import io.countersign.protocol.internal.net.FakeNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BindReaderTest {
  private static final String COMMON =
      """
      version = 1, ring = local, node = amber, log = log
      record { file = secret, sha256 = "%s" }
      listen { host = "node.example", port = 25520 }
      identity = secret, agreement = secret
      tls { keystore = secret, passphrase-file = secret }
      """
          .formatted("0".repeat(64));
  private static final String DEVICE =
      """
      role = device
      device { shares = log, passphrase-file = secret
        guard { listen { host = "node.example", port = 25521 }, folder = log } }
      """;
  private static final String COORDINATOR =
      """
      role = coordinator
      coordinator { api { host = "api.example", port = 443 }, journal = log }
      """;

  private final Path folder;

  BindReaderTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    Files.setPosixFilePermissions(
        Files.createDirectory(folder.resolve("log")), PosixFilePermissions.fromString("rwx------"));
    for (String name : new String[] {"secret", "log/" + FileJournalStore.NAME}) {
      Files.setPosixFilePermissions(
          Files.writeString(folder.resolve(name), "x"),
          PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void withoutItANodeBindsWhatItAnnounces() throws IOException {
    NodeConfig config = read(COORDINATOR);

    assertThat(config.common().bind()).isEqualTo(new Endpoint("node.example", 25520));
    assertThat(config.apiBind()).contains(new Endpoint("api.example", 443));
  }

  @Test
  void theHostAppliesToEverySocketAndChangesNothingThatIsAnnounced() throws IOException {
    NodeConfig config = read(DEVICE + "bind { host = \"0.0.0.0\" }");

    assertThat(config.listen()).hasToString("node.example:25520");
    assertThat(config.common().bind()).hasToString("0.0.0.0:25520");
    assertThat(((NodeConfig.DevicePart) config.part()).guard().orElseThrow().listen())
        .hasToString("0.0.0.0:25521");
  }

  private NodeConfig started(String text, String... addresses) throws IOException {
    FakeNetwork network = new FakeNetwork("192.0.2.1", "2001:db8::1");
    Stream.of("node.example", "api.example").forEach(name -> network.name(name, addresses));
    return Moves.bound(
        new OwnHost(network), Files.writeString(folder.resolve("started.conf"), text), read(text));
  }

  @Test
  void aNameThatOneAddressCannotCoverBindsAllInterfaces() throws IOException {
    String wildcard = "bind.host = \"0.0.0.0\"";
    for (String role : List.of(DEVICE, COORDINATOR)) {
      assertThat(started(role, "127.0.1.1")).isEqualTo(read(role + wildcard));
      assertThat(started(role, "192.0.2.1", "2001:db8::1")).isEqualTo(read(role + wildcard));
    }
  }

  @Test
  void aSingleAddressAnotherMachinesNameAndAnOperatorsChoiceStay() throws IOException {
    assertThat(started(DEVICE, "192.0.2.1")).isEqualTo(read(DEVICE));
    assertThat(started(DEVICE, "192.0.2.9", "2001:db8::9")).isEqualTo(read(DEVICE));
    String chosen = DEVICE + "bind.host = node.example";
    assertThat(started(chosen, "192.0.2.1", "2001:db8::1")).isEqualTo(read(chosen));
  }

  @Test
  void aSocketMayHaveItsOwnHostOrPort() throws IOException {
    NodeConfig config =
        read(COORDINATOR + "bind { host = \"::\", listen.host = \"10.0.0.5\", api.port = 8443 }");

    assertThat(config.common().bind()).hasToString("10.0.0.5:25520");
    assertThat(config.apiBind()).contains(new Endpoint("::", 8443));
    assertThat(((NodeConfig.CoordinatorPart) config.part()).api()).hasToString("api.example:443");
  }

  @Test
  void namesABadPortAndASocketThatTheNodeLacks() {
    ConfigException refusal =
        catchThrowableOfType(
            ConfigException.class, () -> read(DEVICE + "bind { listen.port = 0, api.port = 1 }"));

    assertThat(refusal.problems())
        .anyMatch(p -> p.contains("bind.listen: port must be in 1..65535"))
        .anyMatch(p -> p.contains("bind.api is not a setting"));
  }

  private NodeConfig read(String role) throws IOException {
    return NodeConfigReader.read(Files.writeString(folder.resolve("node.conf"), COMMON + role));
  }
}
