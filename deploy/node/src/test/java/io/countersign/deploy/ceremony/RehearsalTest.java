package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a rehearsal reports what its ring can and cannot do, and leaves nothing behind. */
class RehearsalTest {
  private static final String RING =
      """
      version = 1, ring = small, lead = amber
      devices = [
        { name = amber, address = "h:1" }, { name = basalt, address = "h:2" }, { name = cobalt, address = "h:3" } ]
      agents = [ { name = office, address = "h:4"
        cards { amber = [ ada, alan ], basalt = [ ben, boris, bruno ], cobalt = [ cleo, carl ] } } ]
      coordinators = [ { name = hub, address = "h:5", api = "h:6" } ]
      requesters = [ operator ]
      keys = [
        { name = swa, purpose = admin, bits = 2048, threshold = 2, quorum = 2 }
        { name = main, purpose = document, bits = 2048, threshold = 2, quorum = 2, modes = [ parallel, serial ] } ]
      """;

  private final Rehearsal rehearsal = new Rehearsal(line -> {}, Clock.systemUTC());
  private final List<Path> places = new ArrayList<>();

  @TempDir private Path folder = Path.of("");
  private Optional<Plan> plan = Optional.empty();

  @BeforeEach
  void plan() throws IOException {
    Path file = Files.writeString(folder.resolve("ring.conf"), RING);
    plan = Optional.of(RingFileReader.read(file, "ab".repeat(16), Clock.systemUTC().instant()));
  }

  /** Damage done between the ceremony and the trial. */
  private interface Harm {
    void to(RingFolder ring) throws IOException;
  }

  private Rehearsal.Result run(Harm harm) throws IOException, InterruptedException {
    return rehearsal.run(
        plan.orElseThrow(),
        (home, same) -> {
          places.add(home);
          Optional<Fault> fault = CeremonyInOneProcess.make(home, same);
          harm.to(RingFolder.of(home, same.ring()));
          return fault;
        });
  }

  @Test
  @Tag("slow")
  void everySetOfDevicesSignsInEachModeAndEveryCardApproves() throws Exception {
    RingTrial.Report trial =
        rehearsal
            .run(
                plan.orElseThrow(),
                (home, same) -> {
                  places.add(home);
                  return CeremonyInOneProcess.makeWithNewCards(home, same);
                })
            .trial();

    assertThat(trial.problems()).isEmpty();
    assertThat(trial.signed())
        .hasSize(9)
        .contains(
            new RingTrial.Signed("swa", "parallel", List.of("amber", "basalt")),
            new RingTrial.Signed("main", "parallel", List.of("amber", "cobalt")),
            new RingTrial.Signed("main", "serial", List.of("basalt", "cobalt")));
    assertThat(trial.approved())
        .hasSize(14)
        .contains(new RingTrial.Approved("bruno", "basalt", "main"));
    assertThat(places).singleElement().satisfies(place -> assertThat(place).doesNotExist());
  }

  /** Keys on more than 16 devices use this family, which has no serial mode. */
  @Test
  @Tag("slow")
  void aKeyThatIsSharedByAPolynomialSignsWithEverySetOfDevices() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("ring.conf"),
            RING.replace("threshold = 2, quorum", "threshold = 2, family = poly, quorum")
                .replace("modes = [ parallel, serial ]", "modes = [ parallel ]"));
    plan = Optional.of(RingFileReader.read(file, "ab".repeat(16), Clock.systemUTC().instant()));
    List<String> shares = new ArrayList<>();

    RingTrial.Report trial =
        run(
                ring -> {
                  try (Stream<Path> files =
                      Files.list(ring.node("amber").path().resolve("shares"))) {
                    files.forEach(share -> shares.add(share.getFileName().toString()));
                  }
                })
            .trial();

    assertThat(trial.problems()).isEmpty();
    assertThat(trial.signed())
        .hasSize(6)
        .contains(
            new RingTrial.Signed("swa", "parallel", List.of("amber", "basalt")),
            new RingTrial.Signed("main", "parallel", List.of("basalt", "cobalt")));
    assertThat(shares).hasSize(2).allMatch(share -> share.contains("-poly-0-"));
  }

  /** A signal interrupts it, and an interrupted thread cannot write to files. */
  @Test
  void interruptedItLeavesNothingEither() throws IOException {
    ScratchDirectory place = ScratchDirectory.make("countersign-test-", line -> {});
    Files.writeString(place.path().resolve("secret"), "worth nothing");

    Thread.currentThread().interrupt();
    place.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(place.path()).doesNotExist();
  }

  private static Path share(Path shares, String name) throws IOException {
    try (Stream<Path> files = Files.list(shares)) {
      return files
          .filter(f -> f.getFileName().toString().startsWith(name))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  @Tag("slow")
  void aShareAndACardThatCannotBeUsedAreNamed() throws Exception {
    RingTrial.Report trial =
        run(
                ring -> {
                  Path shares = ring.node("cobalt").path().resolve("shares");
                  Path his = share(ring.node("amber").path().resolve("shares"), "main-add-0");
                  Files.copy(
                      his,
                      shares.resolve(his.getFileName()),
                      java.nio.file.StandardCopyOption.REPLACE_EXISTING);
                  Files.writeString(ring.node("office").keys().resolve("alan.pin"), "0000\n");
                })
            .trial();

    assertThat(trial.problems())
        .anyMatch(p -> p.startsWith("key main: the share of cobalt cannot be used"))
        .anyMatch(p -> p.startsWith("the card of alan cannot be used"))
        .contains("key main: only 1 of the 2 required agents approve at amber");
    assertThat(trial.signed())
        .contains(new RingTrial.Signed("main", "serial", List.of("amber", "cobalt")))
        .doesNotContain(new RingTrial.Signed("main", "parallel", List.of("amber", "cobalt")));
    assertThat(places).singleElement().satisfies(place -> assertThat(place).doesNotExist());
  }
}
