package io.countersign.deploy.doctor.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleCheckTest {
  @Test
  void aConsoleThatIsNotServedIsWrong(@TempDir Path folder) throws IOException {
    Ring ring = TestRing.shared(2, 3).ring();
    Optional<NodeConfig.Console> console =
        Optional.of(
            new NodeConfig.Console(
                URI.create("https://localhost"),
                new Endpoint("127.0.0.1", 443),
                folder,
                List.of(),
                Optional.empty()));
    assertThat(ConsoleCheck.of("agents-1", console, ring).orElseThrow().verdict())
        .isEqualTo(Diagnosis.Verdict.GOOD);

    Files.writeString(folder.resolve("not-served"), "cannot listen");

    assertThat(ConsoleCheck.of("agents-1", console, ring))
        .contains(
            Diagnoses.wrong("console", "is not served, so nobody can sign in: cannot listen"));
  }

  @Test
  void aNodeNeedsItsConsoleOnceTheRecordListsAPersonThere() {
    TestRing made = TestRing.of(2, 3);
    Ring ring = made.freshRing();
    TestPeople people = new TestPeople(made);
    assertThat(ConsoleCheck.of("agents-1", Optional.empty(), ring)).isEmpty();

    people.take(
        ring,
        new TestDelegation(people, ring)
            .addServed(RingChange.of(ring), "uma", "agents-1", List.of("device-1")));

    assertThat(ConsoleCheck.of("agents-2", Optional.empty(), ring)).isEmpty();
    assertThat(ConsoleCheck.of("agents-1", Optional.empty(), ring).orElseThrow().toString())
        .contains("uma cannot sign in");
  }
}
