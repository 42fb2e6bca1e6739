package io.countersign.deploy.cli.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.approving.accounts.ConsoleNodes;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.backup.CopyEntries;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * The {@code member account} commands on a machine that has one approvers' node and no requester.
 */
class ConsoleAccountsIT {
  private static final TestRing MADE = TestRing.shared(2, 3);

  @TempDir private static Path safe;
  private static Custody.Custodian standby;

  @TempDir private Path home;
  private final Ring ring = MADE.freshRing();

  @BeforeAll
  static void createTheStandbysCard() throws IOException {
    String pin = "the standby's PIN";
    DurableFiles.create(safe.resolve("pin"), pin.getBytes(StandardCharsets.UTF_8));
    try (ApproverCard card =
        CardLocation.of(safe.resolve("card")).create("spare", pin.toCharArray())) {
      standby =
          new Custody.Custodian(
              "spare", Octets.of(card.agreement().orElseThrow().publicKey().getEncoded()).hex());
    }
  }

  @BeforeEach
  void installTheNode() throws Exception {
    Newcomer web = Newcomer.of(home, "web");
    web.create(Role.AGENTS, "localhost:7000", "", Instant.now());
    String record =
        new TestPeople(MADE)
            .take(ring, PartyChanges.addNodes(ring, List.of(web.request()), List.of()));
    Custody.Copy copy =
        CopyEntries.draft(
            ring, ring.party("web").orElseThrow(), Custody.Copy.STANDBY, 1, List.of(standby));
    String listed =
        new TestPeople(MADE).take(ring, RingChange.of(ring).custody(all -> all.with(copy)));
    Welcome welcome =
        new Welcome(1, Welcome.TYPE, List.of(MADE.text(), record, listed), Map.of(), Map.of());
    Path file = Files.write(home.resolve("ring.welcome"), welcome.encoded().toByteArray());
    CommandLine.populateCommand(
            new InstallCommand(),
            file.toString(),
            "--home=" + home,
            "--fingerprint=" + ring.genesis().hex())
        .call();
  }

  private void run(String words, String... more) throws Exception {
    assertThat(exit(words, more)).isZero();
  }

  private int exit(String words, String... more) throws Exception {
    List<String> all = new ArrayList<>(List.of(words.split(" ")));
    all.addAll(List.of(more));
    all.addAll(List.of("--home", home.toString(), "--ring", ring.name(), "--non-interactive"));
    String[] arguments = all.toArray(String[]::new);
    List<CommandLine> commands =
        CountersignCommand.commandLine(arguments).parseArgs(arguments).asCommandLineList();
    Callable<Integer> command = commands.get(commands.size() - 1).getCommand();
    return command.call();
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
    refused("member account invite uma --device all", "node configure NODE --console URL");
    switchOn();
    refused("member account invite uma", "either --device");
    refused("member account invite uma --viewer --device all", "either --device");
    refused("member account invite ../uma --viewer", "is not 1 to 32");
    refused("member account invite uma --device nowhere", "nowhere");
    refused("member account invite agent-1-1 --device all", "already uses the name");
    refused("member account consent uma", "has not enrolled");
    refused("member account erase uma --yes", "has not enrolled");
    assertThat(invited()).isEmpty();
  }

  @Test
  void anInvitationHoldsItsPlaceUntilItIsErased() throws Exception {
    switchOn();
    run("member account invite uma --device all");
    refused("member account invite yuri --device all", "with yuri, web alone could sign");
    run("member account invite audit --viewer");
    assertThat(invited()).isEqualTo(Map.of("uma", "all"));

    run("member account erase uma --yes");
    run("member account invite yuri --device all");
    assertThat(invited()).isEqualTo(Map.of("yuri", "all"));
  }

  @Test
  void aRestoreBringsAccountsBackSuspendedAndNoInvitation(
      @TempDir Path usb, @TempDir Path emptyHome) throws Exception {
    switchOn();
    run("member account invite uma --device all");
    String enrolment = new TestPeople(MADE).enrol("audit");
    String account =
        """
        {"v":1,"name":"audit","device":"","revision":2,"consented":true,
         "key":{"enrolment":"%s","userKey":"%s","bundle":"wrapped"},"next":[],
         "factors":{"totp":"","step":0,"passkeys":[],"sources":[]}}
        """
            .formatted(enrolment, Enrolment.verified(enrolment).userKey());
    Files.writeString(console().resolve("audit.account"), account);
    run("backup seal web --output", usb.toString());

    home = emptyHome;
    try (Stream<Path> files = Files.list(usb)) {
      int code =
          exit(
              "backup restore",
              files.findFirst().orElseThrow().toString(),
              "--card=" + safe.resolve("card"),
              "--pin-file=" + safe.resolve("pin"),
              "--fingerprint=" + ring.genesis().hex(),
              "--yes");
      assertThat(code).as("no record lists the restore yet").isEqualTo(4);
    }
    assertThat(invited()).isEmpty();
    assertThat(console().resolve("audit.account")).hasContent(account);
    ConsoleFolder restored = new ConsoleFolder(console());
    assertThat(restored.list()).extracting(ConsoleFolder.Entry::suspended).containsExactly(true);
    run("member account consent audit");
    assertThat(restored.list()).extracting(ConsoleFolder.Entry::suspended).containsExactly(false);
  }

  private Path console() {
    return RingFolder.of(home, ring.name()).node("web").path().resolve(ConsoleFolder.NAME);
  }
}
