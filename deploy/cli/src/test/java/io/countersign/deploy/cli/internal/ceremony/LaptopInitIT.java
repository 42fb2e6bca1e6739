package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.setup.ceremony.LaptopRisks;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.internal.JoinLines;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.AccessPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LaptopInitIT {
  private final Path file;

  LaptopInitIT(@TempDir Path folder) {
    this.file = folder.resolve("ring.conf");
  }

  private Plan init(String holders, String... options) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(
        List.of(
            "--ring=master",
            "--force",
            "--output=" + file,
            "--holders=" + holders.replaceAll("\\w+", "../docs/examples/people/$0.enrol")));
    CommandLine.populateCommand(new InitCommand(Optional.empty()), arguments.toArray(String[]::new))
        .call();
    return PlanFile.read(file, Clock.systemUTC());
  }

  @Test
  void everyKeyNeedsAMajorityOfLaptopsAndOfCards() throws Exception {
    Plan plan = init("ada,alan,anna,ben", "--x509-root");
    AccessPolicy policy = plan.access().policy();

    assertThat(Laptop.in(plan)).map(Laptop::holder).containsExactly("ada", "alan", "anna", "ben");
    assertThat(plan.seats())
        .containsExactlyInAnyOrderElementsOf(
            Laptop.in(plan).stream().flatMap(one -> one.seats().stream()).toList());
    assertThat(plan.guard()).isEqualTo(PlanGuard.NONE);
    assertThat(plan.keys())
        .hasSize(3)
        .allMatch(
            key -> key.threshold() == 3 && Set.copyOf(key.quorums().values()).equals(Set.of(3)))
        .allMatch(key -> policy.selfApproval(key.name()));
    assertThat(LaptopRisks.lines(plan)).anyMatch(line -> line.contains("the loss of 2 laptops"));
  }

  @Test
  void onlyAnRsaKeyHasADealer() throws Exception {
    assertThat(init("ada,alan,ben", "--x509-root").keys())
        .filteredOn(PlanKey::hasDealer)
        .map(PlanKey::name)
        .containsExactly("root");
    assertThat(init("ada,alan,ben", "--x509-root", "--no-dealer").keys())
        .noneMatch(PlanKey::hasDealer);
    assertThat(init("ada,alan,ben", "--type=rsa", "--bits=4096").key("primary").bits())
        .isEqualTo(4096);
  }

  @Test
  void eachLaptopButTheFirstJoinsWithOneCommand() throws Exception {
    Plan plan = init("ada,alan,ben");

    assertThat(JoinLines.of(plan, "HASH", "TABLE", Laptop.of("ada").seats()))
        .containsExactly(
            "countersign ring join --laptop alan-laptop --plan HASH --table TABLE",
            "countersign ring join --laptop ben-laptop --plan HASH --table TABLE");
  }

  @Test
  void aLaptopJoinsForFurtherKeysAsItDidAtFirst() throws Exception {
    assertThat(JoinLines.ofDevices(init("ada,alan,ben"), "HASH", "TABLE", List.of()))
        .contains("countersign ring join --laptop ada-laptop --plan HASH --table TABLE");
  }

  @Test
  void refusesWhatDoesNotFitSuchARing() {
    assertThatThrownBy(() -> init("ada,ben")).hasMessageContaining("3 to 11 holders, not 2");
    assertThatThrownBy(() -> init("ada,alan,ben", "--site=fra=fra.example"))
        .hasMessageContaining("leave out --site");
    assertThatThrownBy(() -> init("ada,alan,ben", "--import-key=old.key"))
        .hasMessageContaining("--published");
    assertThat(file).doesNotExist();
  }
}
