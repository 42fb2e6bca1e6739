package io.countersign.deploy.simulate.internal.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.simulate.internal.runtime.Timeline;
import io.countersign.deploy.simulate.internal.runtime.Trace;
import io.countersign.protocol.log.Restoration;
import io.countersign.protocol.log.Rollback;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shows that each of the simulator's rollback checks can fail. */
class RollbackCheckerTest {
  private static final DeviceProtocol VOTE =
      new DeviceProtocol.Voted(Octets.EMPTY, 1, Octets.EMPTY, 1, Octets.EMPTY);

  private final Trace trace = new Trace(new Timeline(new Random(1)), null);
  private final RollbackChecker checker = new RollbackChecker(trace, "coordinator");

  @BeforeEach
  void theCoordinatorRecordsEntryTen() {
    checker.logged("coordinator", line("witness", "\"n\":10,\"node\":\"amber\""));
  }

  private static String line(String kind, String body) {
    return "{\"n\":3,\"at\":\"2026-06-01T08:00:00.000Z\",\"prev\":\"%s\",\"kind\":\"%s\",\"body\":{%s}}"
        .formatted("0".repeat(64), kind, body);
  }

  @Test
  void aVoteOnAWitnessedRollbackBreaks() {
    checker.restored("amber", 8);
    checker.left("amber", "coordinator", VOTE);

    assertThat(trace.broken().orElseThrow()).contains("acts for the coordinator");
  }

  @Test
  void aWitnessedRollbackThatNeverHaltsBreaks() {
    checker.restored("amber", 8);
    checker.requireSettled();

    assertThat(trace.broken().orElseThrow()).contains("has not recovered from");
  }

  @Test
  void aHaltThatDoesNotLastBreaks() {
    checker.restored("amber", 8);
    checker.logged("amber", line(Rollback.FOUND, ""));
    checker.started("amber");

    assertThat(trace.broken().orElseThrow()).contains("was not accepted");
  }

  @Test
  void aHaltWithoutARollbackBreaks() {
    checker.halts("amber");

    assertThat(trace.broken().orElseThrow()).contains("was not rolled back");
  }

  @Test
  void aHaltAfterARestoreFromABackupBreaks() {
    checker.restored("amber", 8);
    checker.logged("amber", line(Restoration.RESTORED, ""));
    checker.halts("amber");

    assertThat(trace.broken().orElseThrow()).contains("restored from a backup");
  }

  @Test
  void anAcceptedRollbackBreaksNothing() {
    checker.restored("amber", 8);
    checker.logged("amber", line(Rollback.FOUND, ""));
    checker.halts("amber");
    checker.logged("amber", line(Rollback.ACCEPTED, ""));
    checker.started("amber");
    checker.left("amber", "coordinator", VOTE);
    checker.requireSettled();

    assertThat(trace.broken()).isEmpty();
  }
}
