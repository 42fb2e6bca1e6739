package io.countersign.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.countersign.deploy.ceremony.ExampleRing;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanGuard;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RingFileReaderTest {
  private static final Path EXAMPLE = ExampleRing.file();
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

  @TempDir private Path folder = Path.of("");
  private String example = "";

  @BeforeEach
  void readExample() throws IOException {
    example = Files.readString(EXAMPLE);
  }

  @Test
  void theShippedExampleIsAWholePlan() throws IOException {
    Plan plan = read(example);

    assertThat(plan.ring()).isEqualTo("harbour");
    assertThat(plan.seats(Role.DEVICE)).extracting(Plan.Seat::name).first().isEqualTo("amber");
    assertThat(plan.agentsOf("basalt"))
        .extracting(Plan.Agent::name)
        .containsExactlyInAnyOrder("ben", "boris", "carla");
    assertThat(plan.swa().tOfN()).isEqualTo(new Threshold(3, 5));
    assertThat(plan.swa().quorums())
        .isEqualTo(Map.of("amber", 2, "basalt", 2, "cobalt", 2, "dolomite", 2, "emerald", 2));
    assertThat(plan.agents())
        .extracting(Plan.Agent::keys)
        .as("one owner's people may approve for all of his keys")
        .containsOnly(List.of("swa", "main"));
    assertThat(plan.key("main").families()).containsExactlyInAnyOrder(Family.ADD, Family.MULT);
    assertThat(plan.notAfter() - plan.issued()).isEqualTo(825L * 24 * 3600);
    assertThat(Plan.read(plan.octets())).isEqualTo(plan);
  }

  @Test
  void allThatIsWrongIsNamedAtOnce() {
    String wrong =
        example
            .replace("lead = amber", "lead = granite")
            .replace("name = basalt,", "name = amber,")
            .replace(
                "bits = 3072, threshold = 3, quorum = 2 }",
                "bits = 1024, threshold = 6, quorum = 1 }");

    assertThat(problems(wrong))
        .anyMatch(p -> p.contains("lead is 'granite'"))
        .anyMatch(p -> p.contains("party amber twice"))
        .anyMatch(p -> p.contains("key swa: 1024 bits"))
        .anyMatch(p -> p.contains("t=6 n=5"))
        .anyMatch(p -> p.contains("one person alone could sign"));
  }

  @Test
  void aSlipOfThePenIsNamedBeforeTheRestIsJudged() {
    assertThat(problems(example.replace("requesters", "requestors").replace(":20401", "")))
        .hasSize(3)
        .anyMatch(p -> p.contains("requestors is not a setting"))
        .anyMatch(p -> p.contains("requesters is missing"))
        .anyMatch(p -> p.contains("devices[0].address: need host:port"));
  }

  @Test
  void aRingWithAHeartbeatHasAGuardAtEachDevice() throws IOException {
    String beats =
        """
        heartbeat {
          sources = [ { name = pulse-1, address = "127.0.0.1:20431" }, { name = pulse-2, address = "127.0.0.1:20432" } ]
          erase-after = 2 days
        }
        """;

    assertThat(problems(example + beats)).hasSize(5).allMatch(p -> p.contains("beats is missing"));
    String heard =
        example.replaceAll("\"(127.0.0.1:2040)(\\d)\"", "\"$1$2\", beats = \"127.0.0.1:2044$2\"");
    assertThat(read(heard + beats).guard())
        .isEqualTo(new PlanGuard(2, 0, List.of(), 1000, 15_000, 2 * 24 * 3600 * 1000));
    for (String never : List.of("", "erase-after = never", "erase-after = Never")) {
      assertThat(
              read(heard + beats.replace("erase-after = 2 days", never)).guard().eraseAfterMillis())
          .isEqualTo(HeartbeatPolicy.NEVER.toMillis());
    }
  }

  /** Row shares support at most 16 devices; polynomial shares support any number. */
  @Test
  void moreThanSixteenDevicesShareAPolynomialAndSignInParallelOnly() throws IOException {
    StringBuilder devices = new StringBuilder("devices = [\n");
    StringBuilder agents = new StringBuilder("agents = [\n");
    for (int i = 1; i <= 20; i++) {
      devices.append("{ name = d%d, address = \"h:%d\" }\n".formatted(i, i));
      agents.append(
          "{ name = a%d, address = \"h:%d\", cards { d%d = [ p%d, q%d ] } }\n"
              .formatted(i, 100 + i, i, i, i));
    }
    String large =
        example
            .replaceFirst("(?s)devices = \\[.*?\n\\]", devices + "]")
            .replaceFirst("(?s)agents = \\[.*?\n\\]", agents + "]")
            .replace("lead = amber", "lead = d1")
            .replace("threshold = 3", "threshold = 10");

    assertThat(problems(large))
        .singleElement()
        .asString()
        .contains("key main: mode serial works with at most 16 devices");
    String parallel = large.replace("modes = [ parallel, serial ]", "modes = [ parallel ]");
    assertThat(read(parallel).keys())
        .allSatisfy(key -> assertThat(key.families()).containsExactly(Family.POLY));
    assertThat(problems(parallel.replace("name = main,", "name = main, family = add,")))
        .singleElement()
        .asString()
        .contains("key main: family add works with at most 16 devices");
  }

  @Test
  void theFileMayWantAPolynomialForFewDevicesToo() throws IOException {
    Plan plan = read(example.replace("name = main,", "name = main, family = poly,"));

    assertThat(plan.key("main").families()).containsExactlyInAnyOrder(Family.POLY, Family.MULT);
    assertThat(plan.swa().families()).containsExactly(Family.ADD);
    assertThat(problems(example.replace("name = main,", "name = main, family = mult,")))
        .singleElement()
        .asString()
        .contains("key main: family 'mult', want add or poly");
  }

  /** A forgotten line must never grant a right. */
  @Test
  void whoMayApproveIsSaidOfEveryKeyOrOfNone() throws IOException {
    String one = example.replace("name = main,", "name = main, agents = [ quay, cleo, dan ],");

    assertThat(problems(one)).singleElement().asString().contains("key swa: agents is missing");
    String all =
        one.replace("name = swa, ", "name = swa, agents = [ quay, dock, mole, stranger ],");
    assertThat(problems(all))
        .anyMatch(p ->
            p.contains("key swa: agents: 'stranger' is neither an agent nor an approvers' node"));
  }

  @Test
  void aNodeStandsForItsPeopleAtTheDevicesOfTheKey() throws IOException {
    String rights =
        example
            .replace("name = swa, ", "name = swa, agents = [ quay, dock, mole ],")
            .replace(
                "name = main,",
                "name = main, devices = [ amber, cobalt, emerald ], agents = [ quay, cleo, dan,"
                    + " mole ],");
    Plan plan = read(rights);

    assertThat(plan.agentsOf("amber", "main")).extracting(Plan.Agent::name).contains("ada", "anna");
    assertThat(plan.agentsOf("cobalt", "main"))
        .extracting(Plan.Agent::name)
        .containsExactly("cleo", "dan");
    assertThat(plan.agentsOf("basalt", "main")).isEmpty();
    assertThat(plan.agentsOf("basalt", "swa")).hasSize(3);
    assertThat(problems(rights.replace("cleo, dan, mole", "cleo, ben, mole")))
        .anyMatch(p -> p.contains("agent ben may approve for 'main', of which their device basalt"))
        .anyMatch(p -> p.contains("cobalt asks 2 agents and has 1 who may approve for it"));
  }

  private List<String> problems(String text) {
    return catchThrowableOfType(ConfigException.class, () -> read(text)).problems();
  }

  private Plan read(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("ring.conf"), text);
    return RingFileReader.read(file, "ab".repeat(16), NOW);
  }
}
