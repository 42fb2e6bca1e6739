package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.internal.FirewallRules;
import io.countersign.deploy.ceremony.internal.PeopleRisks;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class InitCommandIT {
  private static final String ADA = "../docs/examples/people/ada.enrol";
  private static final String BEN = "../docs/examples/people/ben.enrol";
  private static final String SITES = "--site fra=FRA.example --site ams=::1 --site 007=a:9000,b";
  private static final String WHOLE =
      "--ring null --unlock file " + SITES + " --people " + ADA + "," + BEN;

  private final Path folder;
  private final Path file;

  InitCommandIT(@TempDir Path folder) {
    this.folder = folder;
    this.file = folder.resolve("ring.conf");
  }

  private Plan init(String options, Optional<Confirmation.Terminal> terminal)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(options.split(" ")));
    arguments.add("--output=" + file);
    CommandLine.populateCommand(new InitCommand(terminal), arguments.toArray(String[]::new)).call();
    return PlanFile.read(file, Clock.systemUTC());
  }

  private Plan init(String options) throws IOException, InterruptedException {
    return init(options, Optional.empty());
  }

  @Test
  void writesARingOfPeopleFarFromTheirEnrolments() throws Exception {
    Plan plan = init(WHOLE + " --key release --type ed25519 --bits 2048 --coordinators 3");

    assertThat(plan.ring()).isEqualTo("null");
    assertThat(Sites.hosts(plan))
        .map(host -> host.name() + " " + host.seats().get(0).address())
        .containsExactly(
            "fra fra.example:7100", "ams [::1]:7100", "007 b:9000", "007-server a:9000");
    assertThat(plan.seats(Role.COORDINATOR)).hasSize(3);
    assertThat(plan.swa().hasDealer()).isFalse();
    assertThat(plan.key("release").hasDealer()).isFalse();
    assertThat(plan.access().policy().machines()).isEmpty();
    assertThat(plan.access().policy().requester("operator").orElseThrow().person()).isEmpty();
  }

  @Test
  void withAThirdPersonTheFirstCountsOnlyForHerOwnChanges() throws Exception {
    String three = WHOLE + ",../docs/examples/people/anna.enrol --force";
    var policy = init(three).access().policy();

    assertThat(policy.requester("operator").orElseThrow().person()).isEqualTo("ada");
    assertThat(policy.selfApproval("main")).isFalse();
    assertThat(policy.selfApproval("swa")).isTrue();
  }

  @Test
  void fourPeopleChooseWhetherTwoCanRevokeAStolenCard() throws Exception {
    String four =
        WHOLE + ",../docs/examples/people/anna.enrol,../docs/examples/people/alan.enrol --force";
    assertThat(PeopleRisks.lines(init(four)))
        .anyMatch(line -> line.contains("--unlinked-operator"));
    Plan plan = init(four + " --unlinked-operator");
    assertThat(plan.access().policy().requester("operator").orElseThrow().person()).isEmpty();
    assertThat(PeopleRisks.lines(plan))
        .anyMatch(line -> line.contains("left 2, needed 2; they revoke it"));
  }

  @Test
  void theOnlyRecordVersionIsTheNewest() throws Exception {
    assertThat(init(WHOLE).v()).isEqualTo(Plan.NEW_RING);
    Plan plan = init(WHOLE + " --record-version 6");
    assertThat(plan.rehearsed("cd".repeat(16)).v()).isEqualTo(Plan.NEW_RING);
    assertThatThrownBy(() -> init(WHOLE + " --record-version 5"))
        .hasMessageContaining("leave out this option");
  }

  @Test
  void withoutASpareCardTheLockMustBeChosen() throws Exception {
    String two = WHOLE.replace("--unlock file ", "");
    assertThatThrownBy(() -> init(two))
        .hasMessageContainingAll("no spare card", "--unlock file", "--unlock request");
    assertThat(folder).isEmptyDirectory();
    assertThat(init(two + " --unlock request").access().policy().custody().isLocked("main"))
        .isTrue();
  }

  @Test
  void threeSitesHaveThreeCoordinatorsUnlessOneIsTyped() throws Exception {
    assertThat(init(WHOLE).seats(Role.COORDINATOR)).hasSize(3);
    assertThat(init(WHOLE + " --force --site lis=c").seats(Role.COORDINATOR)).hasSize(3);
    assertThat(init(WHOLE + " --force --coordinators 1").seats(Role.COORDINATOR)).hasSize(1);
    String twoSites = WHOLE.replace(" --site ams=::1", "") + " --force";
    assertThat(init(twoSites).seats(Role.COORDINATOR)).hasSize(1);
    assertThatThrownBy(() -> init(twoSites + " --coordinators 3")).hasMessageContaining("not 3");
  }

  @Test
  void preparesAnApproversNodeWhereThePortsLeaveRoom() throws Exception {
    Plan plan = init(WHOLE);
    assertThat(plan.seats(Role.AGENTS))
        .map(seat -> seat.name() + " " + seat.address())
        .containsExactly(
            "fra-approvers fra.example:7105", "ams-approvers [::1]:7105", "007-approvers a:9005");
    assertThat(new FirewallRules(plan).lines())
        .contains(
            "    TCP 7105 from [::1], a, once fra-approvers is used",
            "    TCP 9006 from the console's users, once 007-approvers is used");
    for (String more : List.of("--site lis=a:9006", "--site lis=c:65531")) {
      assertThat(init(WHOLE + " --force " + more).seats(Role.AGENTS)).isEmpty();
    }
  }

  @Test
  void asksForWhatTheOptionsLeaveOut() throws Exception {
    Path near = Files.copy(Path.of(ADA), folder.resolve("ada's \"card\".enrol"));
    Queue<String> answers =
        new ArrayDeque<>(
            List.of("team ", "fra = a", "ams=b", "", near.toString(), BEN, "", "", ""));

    Plan plan = init("--unattended", Optional.of(question -> answers.poll()));

    assertThat(Sites.names(plan)).containsExactly("fra", "ams");
    assertThat(plan.distinctAgents()).map(Plan.Agent::name).containsExactly("ada", "ben");
    assertThat(file).content().contains("enrolment = \"ada's");
    assertThatThrownBy(() -> init("--force", Optional.of(question -> null)))
        .hasMessageContaining("the input has ended");
    assertThatThrownBy(() -> init(SITES)).hasMessageContaining("give --ring NAME");
  }

  @Test
  void canBeRepeatedAndReplacesAnotherFileOnlyIfForced() throws Exception {
    init(WHOLE);
    init(WHOLE);

    assertThatThrownBy(() -> init(WHOLE + " --key other")).hasMessageContaining("--force");
    assertThat(init(WHOLE + " --key other --force").key("other").bits()).isEqualTo(3072);
  }

  @Test
  void listsAllProblemsAndWritesNothing() {
    assertThatThrownBy(
            () -> init("--ring Team --site fra --site ams=a_b --people no.enrol --coordinators 2"))
        .hasMessageContainingAll(
            "'Team' is no name", "NAME=HOST", "'a_b'", "no.enrol", "two people", "not 2");
    assertThatThrownBy(() -> init(WHOLE + " --bits 1024"))
        .hasMessageStartingWith("No ring file was written")
        .hasMessageContaining("1024 bits");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void onlyAnOptionMakesARingWithoutADealer() throws Exception {
    assertThat(init(WHOLE).dealtBy("fra")).map(PlanKey::name).containsExactly("main");
    assertThat(init(WHOLE + " --force --no-dealer").leads()).isEmpty();
    assertThat(init(WHOLE + " --no-dealer --type ed25519").leads()).isEmpty();
    for (String other : List.of("--type rsa", "--bits 3072", "--formats jar", "--formats cosign")) {
      assertThatThrownBy(() -> init(WHOLE + " --no-dealer " + other))
          .hasMessageContaining("leave out");
    }
  }
}
