package io.countersign.deploy.compat;

import static io.countersign.deploy.compat.Samples.list;
import static io.countersign.deploy.compat.Samples.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.coordinator.internal.replication.RegroupOrder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.protocol.evidence.RingState;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that release 0.8.0 added to the stored formats opens with this build. {@code
 * deploy/acceptance/release/freeze-0.8.0.sh} had the release write the samples. The step {@code
 * stored/release-0.8.0} and the check {@code stored-laptops} open those that need a running ring.
 *
 * <pre>
 * Format                                Sample                  Test
 * Records with three coordinators       records/, team.state    everyCoordinator...
 * A group's files and Raft log          journal/                everyCoordinator..., the step
 * Order to regroup                      regrouping/             anOrder...
 * Parties that are shut out             shutting-out/           aSite...
 * Imported chain, access tokens         journal/                the step
 * Signed RPM, JAR, EXE; a waiting list  signed/, waiting.conf   the step
 * Laptops, with attendance 1            laptops/                everyLog..., the check
 * </pre>
 */
class Version080SamplesIT {
  @TempDir private static Path folder;
  private static Samples samples;

  @BeforeAll
  static void unpack() throws IOException {
    samples = new Samples("0.8.0", "team", folder);
  }

  @AfterAll
  static void close() {
    samples.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"coordinator-1", "coordinator-2", "coordinator-3"})
  void everyCoordinatorHasTheStoredStateAndAReplicatedJournal(String name) throws IOException {
    assertThat(RingState.encode(samples.keys(name).ring())).isEqualTo(samples.bytes("team.state"));
    assertThat(new MemberFolder(samples.node(name + "/journal")).wasReplicated()).isTrue();
  }

  @Test
  void anOrderToRegroupNamesItsSource() throws IOException {
    RegroupOrder order = new MemberFolder(samples.file("regrouping")).order().orElseThrow();

    assertThat(order.source()).isEqualTo("coordinator-1");
    assertThat(order.fresh()).isFalse();
  }

  @Test
  void aSiteThatIsShutOutHasTheSerialsOfItsTwoNodes() throws IOException {
    assertThat(new RecordFiles(samples.file("shutting-out/ring.jws")).shutOut())
        .containsExactlyInAnyOrder(
            "980df374a2a8963a0d6601d3475b3854", "c9dfe9c388489965c632873cd9c94156");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ada", "bo", "cy"})
  void everyLogOfALaptopIsSound(String holder) throws IOException {
    Path home = samples.file("laptops/" + holder + "/.countersign");

    assertThat(list(home.resolve("rings/master/nodes"), ".*"))
        .map(node -> run(home, "audit", "verify", node, "--ring=master"))
        .containsExactly(0, 0);
  }
}
