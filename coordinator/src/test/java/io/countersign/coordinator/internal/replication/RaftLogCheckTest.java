package io.countersign.coordinator.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The check of a log that Ratis is writing. {@code SelfRepairIT} has the damaged ones. */
class RaftLogCheckTest {
  @Test
  void aSegmentThatRatisHasJustCreatedIsLeftAlone(@TempDir Path log) throws IOException {
    Path created = Files.createFile(log.resolve(TornSegment.OPEN + 6));

    new RaftLogCheck(new MemberFolder.Checkpoint(1, 1, 5, 0), 5).run(log, Pace.NONE);

    assertThat(created).exists();
  }
}
