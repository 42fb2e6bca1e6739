package io.countersign.admin.internal.hosts.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.RingHome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingCreationTest {
  private static final FirstPeople MACHINES = new FirstPeople(false, Optional.empty());

  @TempDir private Path home;

  private RingHome here() {
    return new RingHome(home, "test", Listener.SILENT);
  }

  private boolean repeat(KeyImport key) throws IOException, InterruptedException {
    return new RingCreation(
            here(),
            () -> {
              throw new AssertionError("an existing ring needs no plan");
            },
            new DatabaseSettings(null, "", null),
            key,
            /* noDealer= */ false,
            MACHINES,
            Optional.empty(),
            Listener.SILENT,
            Listener.SILENT)
        .runIfMissing();
  }

  @Test
  void anExistingRingIsKeptAndTakesNoImportedKey() throws Exception {
    Files.createDirectories(here().folder().path());
    Files.writeString(here().folder().record(), "record");
    assertThat(repeat(new KeyImport(null, null))).isFalse();
    assertThatThrownBy(() -> repeat(new KeyImport(home.resolve("key.pem"), null)))
        .hasMessageContaining("into a new ring only");
  }

  @Test
  void anEmptyListOfPeopleDoesNotFallBackToMachines() throws IOException {
    assertThat(MACHINES.people(here())).isEmpty();
    assertThatThrownBy(() -> new FirstPeople(false, Optional.of(List.of())).people(here()))
        .hasMessageContaining("at least two people");
  }

  @Test
  void aTemporaryRingIsRemovedOnce() throws IOException {
    Path own = Files.createDirectory(home.resolve("temporary"));
    TemporaryRing ring = new TemporaryRing(own, Listener.SILENT);
    ring.remove();
    assertThat(own).doesNotExist();
    Files.createDirectory(own);
    ring.remove();
    assertThat(own).exists();
  }
}
