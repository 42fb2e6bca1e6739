package io.countersign.deploy.bench.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.bench.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compares source trees whose launchers are scripts. A ring is one sleeping process. */
@EnabledOnOs(OS.LINUX)
class ComparisonIT {

  @TempDir private Path directory = Path.of("");

  @SuppressWarnings("NullAway.Init")
  private Workspace workspace;

  @BeforeEach
  void open() throws IOException {
    workspace = Workspace.create(warning -> {});
  }

  @AfterEach
  void close() {
    workspace.close();
  }

  private Build tree(String name, String firstStep) throws IOException {
    Path root = directory.resolve(name);
    Files.createDirectories(root.resolve("deploy/target"));
    Path launcher = Files.createDirectory(root.resolve("deploy/bin")).resolve("countersign");
    Files.writeString(
        launcher,
        """
        #!/bin/sh
        log='%s'
        echo "%s $1" >>"$log/calls"
        echo "$COUNTERSIGN_HOME" >"$log/home"
        ring=$COUNTERSIGN_HOME/rings/$COUNTERSIGN_RING
        %s
        case $1 in
          up)
            echo "$(tail -n 1 "$log/calls")${4:+ $4}" >>"$log/starts"
            mkdir -p "$ring/nodes/amber/run" && : >"$ring/ring.jws"
            sleep 600 &
            echo $! >>"$log/pids"
            echo "$! $(cut -d' ' -f22 /proc/$!/stat) $(cat /proc/sys/kernel/random/boot_id)" \\
              >"$ring/nodes/amber/run/pid" ;;
          sign) [ -f "$2" ] && [ ! -f "$2.sig" ] && : >"$2.sig" ;;
          verify) [ -f "$2" ] && [ -f "$3" ] && [ -f "$5" ] ;;
          demo)
            [ ! -f "$2" ] || exit 0
            [ -d "${0%%/*}/../target" ] || echo "$2 does not exist" >&2
            exit 1 ;;
        esac
        """
            .formatted(directory, name, firstStep));
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    return Build.inSources(name, root);
  }

  private Comparison comparison(String firstStepOfOld) throws IOException {
    return new Comparison(
        workspace,
        tree("new", ""),
        tree("old", firstStepOfOld),
        new Comparison.Settings(2, 1, 1, Duration.ZERO, List.of()),
        progress -> {});
  }

  private List<String> logged(String file) throws IOException {
    return Files.readAllLines(directory.resolve(file));
  }

  /** An orphan that was killed stays a zombie where nothing reaps it, so it has no command line. */
  private void assertAllEnded() throws Exception {
    for (String pid : logged("pids")) {
      await(() ->
          ProcessHandle.of(Long.parseLong(pid)).flatMap(one -> one.info().command()).isEmpty());
    }
  }

  private static void await(BooleanSupplier condition) throws Exception {
    for (int i = 0; i < 3_000 && !condition.getAsBoolean(); i++) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  @Test
  void theBuildsTakeTurns() throws Exception {
    Comparison comparison = comparison("");

    assertThat(comparison.help().target()).isEqualTo(Goal.HELP.target());
    assertThat(comparison.demo().detail()).contains("search for primes");

    assertThat(String.join(", ", logged("calls")))
        .isEqualTo(
            "old --help, new --help, new --help, old --help, old demo, new demo, new demo, old demo");
  }

  @Test
  @Tag("slow")
  void ringsAreMeasuredAndStopped() throws Exception {
    Comparison comparison = comparison("");

    List<Row> rows = comparison.withRings(Set.of(Goal.SIGN, Goal.MEMORY), List.of());

    assertThat(rows).extracting(Row::unit).containsExactly("x", "x");
    assertThat(rows.get(1).detail()).contains("MiB, median of 2", "resident");
    assertThat(rows.get(1).ratio()).isFinite().isPositive();
    assertThat(comparison.verify().name()).startsWith("verify");
    assertThat(logged("calls")).doesNotContain("new status");
    assertAllEnded();
  }

  @Test
  @Tag("slow")
  void onlyThisBuildStartsInOneProcessAndItsPlainStartDoesNotCount() throws Exception {
    List<Row> rows = comparison("").withRings(Set.of(Goal.STATUS, Goal.UP), List.of());

    assertThat(String.join(", ", logged("starts")))
        .isEqualTo("old up, new up, new up --one-process, new up, new up --one-process, old up");
    assertThat(rows)
        .hasSize(2)
        .allSatisfy(row ->
            assertThat(row.detail()).matches("new .* median of 2 .*; old .* median of 2 .*"));
  }

  @Test
  @Tag("slow")
  void aPartTakesTurnsOnRingsWithSeparateProcesses() throws Exception {
    List<String> turns = new ArrayList<>();
    Comparison.Part part =
        new Comparison.Part() {
          @Override
          public void measure(Build build, TrialRing ring) {
            turns.add(build.label());
          }

          @Override
          public List<Row> rows(Build own, Build other) {
            return List.of(Row.reported(own.label() + " / " + other.label(), 1, "x", ""));
          }
        };

    assertThat(comparison("").withRings(Set.of(), List.of(part)))
        .extracting(Row::name)
        .containsExactly("new / old");
    assertThat(turns).containsExactly("old", "new", "new", "old");
    assertThat(logged("starts")).containsExactly("old up", "new up", "new up", "old up");
    assertAllEnded();
  }

  @Test
  void verifyAloneMakesItsSignatureOnce() throws Exception {
    assertThat(comparison("").verify().ratio()).isPositive();

    assertThat(logged("starts")).containsExactly("old up", "new up");
    assertAllEnded();
  }

  @Test
  void aFirstBuildStartsFromSourcesAlone() throws Exception {
    assertThat(comparison("").firstBuild().ratio()).isPositive();
  }

  @Test
  void aBuildThatFailsIsNotTimed() throws Exception {
    assertThatThrownBy(comparison("echo the build failed >&2; exit 1")::firstBuild)
        .isInstanceOf(StepFailedException.class)
        .hasMessageContaining("the build failed");
  }

  @Test
  void closingEndsTheCommandItsChildrenAndTheRing() throws Exception {
    Comparison comparison =
        comparison(
            "[ $1 != status ] || { sleep 600 & echo $! >>\"$log/pids\"; : >\"$log/hung\"; wait; }");
    FutureTask<List<Row>> run =
        new FutureTask<>(() -> comparison.withRings(Set.of(Goal.STATUS), List.of()));
    new Thread(run).start();
    await(() -> Files.exists(directory.resolve("hung")));

    workspace.close();

    assertThatThrownBy(run::get).hasCauseInstanceOf(InterruptedException.class);
    assertAllEnded();
    assertThat(Path.of(logged("home").get(0))).doesNotExist();
  }

  @Test
  void aRatioIsThatOfTheMedians() throws IOException {
    Build own = tree("new", "");
    Build other = tree("old", "");
    Samples samples = new Samples("s");
    List.of(9.0, 1.0, 2.0).forEach(value -> samples.add(own, value));
    List.of(100.0, 7.0, 9.0, 1.0).forEach(value -> samples.add(other, value));

    assertThat(samples.row(Goal.SIGN, "sign", own, other, "").ratio()).isEqualTo(0.25);
  }
}
