package io.countersign.deploy.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingFolderTest {
  @TempDir private Path home = Path.of("");

  /** A device's name must not affect which compilers it runs with. */
  @Test
  void aNodeIsWhatItsConfigurationSaysWhateverItsName() throws IOException {
    RingFolder ring = RingFolder.of(home, "harbour");
    node(ring, "coordinator", "role = device");
    node(ring, "hub", "role: \"coordinator\"");
    node(ring, "zinc", "role = nonsense");

    assertThat(ring.coordinators().get(0).name()).isEqualTo("hub");
    assertThat(ring.node("coordinator").role()).contains(Role.DEVICE);
    assertThat(ring.node("zinc").role()).isEmpty();
    assertThat(ring.node("nobody").role()).isEmpty();
  }

  /** A plan's second requester may be the ring's only party on its machine. */
  @Test
  void whoeverJoinedAloneIsTheRequesterHere() throws IOException {
    RingFolder ring = RingFolder.of(home, "harbour");
    assertThat(ring.hasRequester()).isFalse();
    Path release = Files.createDirectories(ring.path().resolve("client-release"));
    Files.writeString(release.resolve("client.conf"), "");
    assertThat(ring.hasRequester()).isTrue();
    assertThat(ring.clientConfig()).isEqualTo(release.resolve("client.conf"));

    Files.createDirectories(ring.client());
    assertThat(ring.clientConfig()).isEqualTo(ring.client().resolve("client.conf"));
  }

  private static void node(RingFolder ring, String name, String role) throws IOException {
    Files.createDirectories(ring.node(name).path());
    Files.writeString(ring.node(name).config(), "version = 1\n" + role + "\n");
  }
}
