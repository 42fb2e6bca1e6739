package io.countersign.admin.internal.setup.ceremony;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.Plan;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdministratorCardTest {
  private static final Instant START = Instant.ofEpochSecond(1_800_000_000);

  private final Plan plan =
      RingFileReader.read(Path.of("../docs/examples/ring.conf"), "ab".repeat(16), START);

  @Test
  void aCeremonyBeginsOnlyWhileItsTemporaryCertificatesAreValid() {
    Instant end = START.plus(Duration.ofHours(12));

    assertThatCode(() -> AdministratorCard.requireInTime(plan, end)).doesNotThrowAnyException();
    assertThatThrownBy(() -> AdministratorCard.requireInTime(plan, end.plusSeconds(1)))
        .hasMessageContaining("write a new plan");
  }

  @Test
  void aMissingCardIsAskedForByItsHoldersName(@TempDir Path home) {
    assertThatThrownBy(() ->
            AdministratorCard.unlock(
                plan, CeremonyFolder.of(home, plan.ring()), Optional::empty, START))
        .hasMessageContaining("administrator ada signs with a card");
  }
}
