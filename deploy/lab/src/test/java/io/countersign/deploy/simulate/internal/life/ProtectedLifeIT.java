package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.Outcome;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Simulates a ring that has all protections together, and shows that each is put to use. */
class ProtectedLifeIT {
  private final List<String> lines = new ArrayList<>();

  @Test
  void aPausedRingRestoresARenewedBackupAndThenSignsWithinItsLimits() {
    var events = List.of(Event.PROTECT, Event.BATCH, Event.GRANT, Event.PAUSE, Event.RESTORE);
    var plan = new Plan(new Threshold(2, 3), Versions.RECORDS, true, false, events);

    Outcome outcome =
        Life.run(
            1, plan, new Founding.Types(plan.admin(), KeyType.ED25519), lines::add, this::inspect);

    assertThat(outcome.broken()).isEmpty();
    assertThat(lines)
        .anyMatch(line -> line.endsWith("is stopped"))
        .anyMatch(line -> line.endsWith("Refused (request:paused) to impostor"))
        .anyMatch(line -> line.endsWith("resumes: stored"))
        .anyMatch(line -> line.contains("cannot approve grant: content:limit"))
        .anyMatch(line -> line.endsWith("Refused (content:limit) to impostor"))
        .anyMatch(line -> line.endsWith("approval:seen"));
  }

  private void inspect(Cast cast) {
    assertThat(cast.site().world.trace().broken()).isEmpty();
    Ring ring = cast.machines().ring();
    assertThat(ring.formatVersion()).isEqualTo(Versions.RECORDS);
    assertThat(KeyType.of(ring.swa()).hasDealer()).isFalse();
    assertThat(ring.policy().custody().restores())
        .singleElement()
        .matches(restore -> restore.copy().startsWith(RenewingBackups.ID_PREFIX));
    assertThat(KeyEpochs.epoch(ring.swa())).as("the refresh after the restore").isPositive();
    assertThat(cast.copies().backups())
        .hasSize(3)
        .allSatisfy(file -> {
          assertThat(ring.keys()).allMatch(file.shares()::holds);
          assertThat(file.shares().lock(ring.swa())).isPresent();
        });
    assertThat(cast.requester().signatures().keySet())
        .filteredOn(errand -> errand.key().equals(Client.KEY))
        .as("the batch, and a file after the pause")
        .hasSizeGreaterThanOrEqualTo(3)
        .allMatch(cast.artifacts()::match);
  }
}
