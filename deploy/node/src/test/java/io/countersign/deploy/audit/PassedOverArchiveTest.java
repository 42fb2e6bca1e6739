package io.countersign.deploy.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.node.LogOwners;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LatestRecords;
import io.countersign.protocol.log.LogArchive;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.HeadWitness;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Witnessed heads against a log whose archive is not read, as a service's. */
class PassedOverArchiveTest {
  private static final TestRing RING = TestRing.shared(2, 2, 2, 2);
  private static final Ring.Party NODE = RING.ring().party("device-1").orElseThrow();
  private static final LogOwner OWNER = LogOwners.of(NODE.name(), RING.identity(NODE.name()));

  @Test
  void onlyAHeadOutsideTheArchiveCanBeMissing(@TempDir Path folder, @TempDir Path archive)
      throws IOException {
    List<LogHead> heads = new ArrayList<>();
    try (NodeLog log = NodeLog.create(FileLogStore.open(folder), OWNER, Clock.systemUTC(), 1)) {
      log.remember(new LatestRecords(record -> Optional.empty()));
      for (int i = 0; i < 4; i++) {
        log.commit(List.of(LogEntry.of("call", Map.of("text", "x".repeat(1_000)))));
        heads.add(log.head());
      }
    }
    assertThat(LogArchive.move(folder, OWNER, Instant.MAX, Integer.MAX_VALUE, archive))
        .isEqualTo(3);
    LogHead forked = new LogHead(heads.get(3).n(), "ab".repeat(32));
    heads.add(forked);

    WitnessCheck check = new WitnessCheck(folder, NODE, List.of(), Optional.empty());
    WitnessCheck.Collector collector = check.collector("agents-2");
    for (LogHead head : heads) {
      HeadStatement said =
          HeadStatement.sign(OWNER.identity(), head, RING.identity(NODE.name())::sign);
      HeadWitness.NONE
          .take(List.of(said), RING.ring(), "agents-2", Instant.EPOCH, Duration.ZERO)
          .findings()
          .forEach(found -> collector.record(LogRecord.of(Instant.EPOCH, found.entry())));
    }
    check.finish();

    assertThat(collector.heads()).isEqualTo(5);
    assertThat(check.contradictions().shown())
        .extracting(Contradictions.Contradiction::hash)
        .containsExactly(forked.hash());
  }
}
