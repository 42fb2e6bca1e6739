package io.countersign.admin.internal.hosts.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LateLocksTest {
  @Test
  void aLockedKeyIsReportedUntilItHasNewShares(@TempDir Path home) throws IOException {
    TestRing made = TestRing.shared(2, 3);
    TestPeople people = new TestPeople(made);
    Ring ring = made.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo", "cy"));
    RingFolder folder = RingFolder.of(home, ring.name());
    Files.createDirectories(folder.client());
    Files.createFile(folder.clientConfig());
    LateLocks locks = new LateLocks(folder);

    locks.note(ring.key(TestRing.MAIN).orElseThrow());
    assertThat(locks.findings(ring)).as("not approved yet").isEmpty();

    people.take(
        ring,
        RingChange.of(ring).custody(all -> all.withUnlock(TestRing.MAIN, Custody.Storage.REQUEST)));
    assertThat(locks.findings(ring).get(0).cure().get(0).line())
        .contains("key refresh " + TestRing.MAIN);

    people.take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    new TestResharing(made).commit(ring, TestRing.MAIN);
    assertThat(ring.policy().custody().reshares()).isEmpty();
    assertThat(locks.findings(ring)).isEmpty();
  }
}
