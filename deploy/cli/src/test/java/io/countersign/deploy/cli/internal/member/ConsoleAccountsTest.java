package io.countersign.deploy.cli.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.agent.ConsoleNodes;
import io.countersign.admin.internal.host.RingHome;
import io.countersign.admin.internal.join.Welcome;
import io.countersign.admin.internal.party.Newcomer;
import io.countersign.admin.internal.party.PartyChanges;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The {@code agent} commands on a machine that has one approvers' node and no requester. */
class ConsoleAccountsTest {
  private static final TestRing MADE = TestRing.of(2, 3);

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();

  @BeforeEach
  void installTheNode() throws Exception {
    Newcomer web = Newcomer.of(home, "web");
    web.create(Role.AGENTS, "localhost:7000", "", Instant.now());
    String record =
        new TestPeople(MADE)
            .take(ring, PartyChanges.addNodes(ring, List.of(web.request()), List.of()));
    Welcome welcome =
        new Welcome(1, Welcome.TYPE, List.of(MADE.text(), record), Map.of(), Map.of());
    Path file = Files.write(home.resolve("ring.welcome"), welcome.encoded().toByteArray());
    CommandLine.populateCommand(
            new InstallCommand(),
            file.toString(),
            "--home=" + home,
            "--fingerprint=" + ring.genesis().hex())
        .call();
  }

  private void run(String words, String... more) throws Exception {
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.addAll(List.of(more));
    all.addAll(List.of("--home", home.toString(), "--ring", ring.name(), "--non-interactive"));
    String[] arguments = all.toArray(String[]::new);
    List<CommandLine> commands =
        CountersignCommand.commandLine(arguments).parseArgs(arguments).asCommandLineList();
    Callable<Integer> command = commands.get(commands.size() - 1).getCommand();
    assertThat(command.call()).isZero();
  }

  private void refused(String words, String reason) {
    assertThatThrownBy(() -> run(words)).hasMessageContaining(reason);
  }

  private void switchOn() throws Exception {
    run(
        "node configure web --console https://localhost:8443 --console-api",
        TestRing.COORDINATOR + "=localhost:8444");
  }

  private Map<String, String> invited() throws IOException {
    ConsoleNodes nodes = new ConsoleNodes(new RingHome(home, ring.name(), Listener.SILENT));
    return nodes.named("web").store().approvers(Instant.now());
  }

  @Test
  void mistakesAreExplained() throws Exception {
    refused("agent invite uma --device all", "node configure NODE --console URL");
    switchOn();
    refused("agent invite uma", "either --device");
    refused("agent invite uma --viewer --device all", "either --device");
    refused("agent invite ../uma --viewer", "is not 1 to 32");
    refused("agent invite uma --device nowhere", "nowhere");
    refused("agent invite agent-1-1 --device all", "already uses the name");
    refused("agent consent uma", "has not enrolled");
    refused("agent erase uma --yes", "has not enrolled");
    assertThat(invited()).isEmpty();
  }

  @Test
  void anInvitationHoldsItsPlaceUntilItIsErased() throws Exception {
    switchOn();
    run("agent invite uma --device all");
    refused("agent invite yuri --device all", "with yuri, web alone could sign");
    run("agent invite audit --viewer");
    assertThat(invited()).isEqualTo(Map.of("uma", "all"));

    run("agent erase uma --yes");
    run("agent invite yuri --device all");
    assertThat(invited()).isEqualTo(Map.of("yuri", "all"));
  }
}
