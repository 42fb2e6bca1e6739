package io.countersign.deploy.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.LocksView;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CustodyFindingsTest {
  @Test
  void namesTheFilesOfAKilledRestore(@TempDir Path home) throws IOException, InterruptedException {
    RingFolder ring = RingFolder.of(home, "local");
    Path staged = Files.createDirectories(ring.stagedRestore("amber"));

    assertThat(new RingCheck(ring, Clock.systemUTC()).examine().leaves())
        .anyMatch(finding -> finding.text().startsWith(staged + " holds the decrypted files"));
  }

  @Test
  void namesAStaleLock() {
    LocksView locks =
        new LocksView(
            List.of(
                new LocksView.Share("main", "amber", "locked", 2, List.of(), "earlier cards"),
                new LocksView.Share("main", "basalt", "locked", 2, List.of(), "")));

    assertThat(ServiceCheck.of(locks))
        .extracting(Diagnosis::subject)
        .containsExactly("lock of key main at amber");
  }
}
