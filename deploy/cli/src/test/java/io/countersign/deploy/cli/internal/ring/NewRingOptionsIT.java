package io.countersign.deploy.cli.internal.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.changes.policy.GuardChange;
import io.countersign.admin.internal.hosts.ring.RingWarnings;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.ceremony.TestRing;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.cli.internal.admin.GuardOptions;
import io.countersign.deploy.cli.internal.demo.DemoProcesses;
import io.countersign.deploy.cli.internal.options.SetupOptions;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.deploy.local.internal.ErasingNotice;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.testing.TestPeople;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The rings that {@code up}, {@code demo} and {@code ring create} plan, and their notices. */
class NewRingOptionsIT {
  private static final List<String> SMALL =
      List.of("--devices", "2", "--threshold", "2", "--bits", "2048");

  @TempDir private Path home = Path.of("");

  @Test
  void devicesHaveAGuardWithoutAnyFlag() {
    RingPlan plan = plan();

    assertThat(plan.guarding().sources()).isEqualTo(3);
    assertThat(plan.guarding().need()).isEqualTo(2);
    assertThat(plan.guarding().satellites()).isZero();
    assertThat(plan("--satellites", "3").guarding().needSatellites()).isEqualTo(2);
    assertThatThrownBy(() -> plan("--heartbeat-sources", "0", "--satellites", "3"))
        .hasMessageContaining("add --heartbeat-sources 3");
  }

  @Test
  void aNewRingErasesOnlyIfAsked() {
    assertThat(plan().guarding().eraseAfter()).isEqualTo(HeartbeatPolicy.NEVER);
    assertThat(plan().guarding().disarmAfter()).hasSeconds(30);
    assertThat(plan("--erase-after", "3 days").guarding().eraseAfter()).hasDays(3);
    assertThat(plan("--erase-after", "60000").guarding().eraseAfter()).hasMinutes(1);
    assertThat(plan("--disarm-after", "6000").guarding().disarmAfter()).hasSeconds(6);
    assertThatThrownBy(() -> plan("--erase-after", "24"))
        .hasMessage("erase-after must be 1 second to 366 days, got 24 milliseconds");
    assertThatThrownBy(() -> plan("--erase-after", "-1")).hasMessageContaining("negative");
  }

  @Test
  void everyTriggerOfErasingIsNamed() throws Exception {
    RingFolder folder = make(plan("--erase-after", "1d"));
    assertThat(ErasingNotice.lines(ring(folder), folder))
        .singleElement()
        .asString()
        .contains("ON for amber, basalt", "running for 1 day without 2 of its 3", "never");

    Files.writeString(
        folder.node("basalt").config(),
        "\n"
            + "device.guard.threats = [{ event = locked-out, count = 3, within = 1 hour, action ="
            + " erase }]\n",
        StandardOpenOption.APPEND);
    assertThat(ErasingNotice.lines(ring(folder), folder))
        .hasSize(2)
        .last()
        .asString()
        .contains("ON for basalt:", "3 of the event locked-out within 1 hour");
  }

  @Test
  void aChangeOfGuardsIsShownInUnits() throws Exception {
    RingFolder folder = make(plan());
    Ring ring = ring(folder);
    assertThat(ErasingNotice.lines(ring, folder)).isEmpty();

    assertThat(guard("--erase-after", "86400").consequences(ring, List.of()))
        .startsWith(
            "This changes the guard of amber, basalt:",
            "  erase-after: never -> 1 minute 26 seconds 400 milliseconds")
        .anyMatch(line -> line.contains("destroys its shares for good"))
        .anyMatch(line -> line.contains("erased at once"));
    assertThat(guard("--disarm-after", "2m").consequences(ring, List.of("amber")))
        .containsExactly(
            "This changes the guard of amber:",
            "  disarm-after: 30 seconds -> 2 minutes",
            "  From then on silence never erases.");
    assertThat(guard("--erase-after", "NEVER").consequences(ring, List.of())).isEmpty();
  }

  private static GuardChange guard(String... words) {
    return CommandLine.populateCommand(new GuardOptions(), words).change();
  }

  @Test
  void everyProcessStandsInOneLineOfTheDemo() throws Exception {
    RingFolder folder = make(plan("--split", "on", "--satellites", "1"));
    List<String> lines = DemoProcesses.lines(ring(folder));
    List<String> processes = lines.subList(0, lines.size() - 1);

    assertThat(lines).last().asString().contains("machines that APPROVE EVERYTHING");
    assertThat(processes.stream().flatMap(line -> Arrays.stream(names(line))))
        .containsExactlyInAnyOrderElementsOf(folder.nodeNames());
    assertThat(lines).anyMatch(line -> line.startsWith("heartbeat sources, without which"));
    assertThat(ring(folder).guard("amber").orElseThrow().heartbeat().need()).isEqualTo(2);
    assertThat(ring(folder).guard("amber").orElseThrow().satellites()).containsExactly("sat-1");
  }

  @Test
  void aRingWithoutAGuardIsSaidToHaveNone() throws Exception {
    RingFolder folder = make(plan("--heartbeat-sources", "0"));

    assertThat(RingWarnings.unguarded(ring(folder)).orElseThrow()).contains("NO GUARD");
    assertThat(DemoProcesses.lines(ring(folder))).anyMatch(line -> line.contains("NO GUARD"));
    assertThat(ring(folder).guard("amber")).isEmpty();
    assertThat(Files.readString(folder.node("amber").config())).doesNotContain("guard");
  }

  private static String[] names(String line) {
    return line.substring(line.indexOf(": ") + 2).split(", ");
  }

  private static RingPlan plan(String... words) {
    String[] all = Stream.concat(SMALL.stream(), Arrays.stream(words)).toArray(String[]::new);
    return CommandLine.populateCommand(new NewRingOptions(), all).plan("shape");
  }

  private static Ring ring(RingFolder folder) {
    try (Session session = Session.open(folder)) {
      return session.ring();
    }
  }

  private RingFolder make(RingPlan plan) throws Exception {
    return TestRing.make(home, plan);
  }

  @Test
  void noKeyIsLockedForMorePeopleThanALockTakes() throws Exception {
    TestPeople cards = new TestPeople(io.countersign.protocol.testing.TestRing.shared(2, 3));
    List<AccessPolicy.Person> people =
        IntStream.rangeClosed(1, Keepers.MOST + 1)
            .mapToObj(n -> new AccessPolicy.Person("p" + n, "", "", cards.enrol("p" + n)))
            .toList();
    ReleaseKeys keys =
        CommandLine.populateCommand(new SetupOptions(), "--unlock", "file")
            .keys(LocalPlan.MAIN, Optional.empty(), 2048);

    Plan planned =
        keys.replaceIn(
            LocalPlan.withoutDealer(
                plan(), Optional.empty(), people, Instant.now(), LocalPlan.LOOPBACK));

    assertThat(planned.keys())
        .hasSize(2)
        .noneMatch(key -> planned.access().policy().custody().isLocked(key.name()));
  }

  @Test
  void aTrialsMachinesApproveGrants() throws Exception {
    var plain =
        LocalPlan.fresh(
            plan(),
            Optional.of(LocalPlan.Main.fresh(plan())),
            List.of(),
            Instant.now(),
            LocalPlan.LOOPBACK);
    assertThat(plain.access().policy().machines())
        .isNotEmpty()
        .allMatch(machine -> machine.rules().stream().anyMatch(rule -> rule.grants("document")));
  }
}
