package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/countersign} in a checkout, with fake java and mvn executables. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class LauncherScriptIT {
  private static final String JAVA =
      """
      #!/bin/sh
      for word; do
        case $word in
          -XshowSettings*) echo '    java.specification.version = 25'; exit 0 ;;
          -XX:-BackgroundCompilation) waits=yes ;;
          -XX:ArchiveClassesAtExit=*) [ -z "$waits" ] || : >"${word#*=}"; exit 0 ;;
        esac
      done
      printf 'LC_ALL=%s\\n' "${LC_ALL:-}"
      """;

  /** Fake Maven that finishes its build only once the gate file exists. */
  private static final String MAVEN =
      """
      #!/bin/sh
      echo built >>"$TOOLS/builds"
      read go <"$TOOLS/gate"
      : >deploy/target/deploy-0.jar
      """;

  @TempDir private Path folder = Path.of("");

  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void makeTools() throws Exception {
    executable(folder.resolve("tools/bin/java"), JAVA);
    executable(folder.resolve("tools/bin/mvn"), MAVEN);
    assertThat(new ProcessBuilder("mkfifo", folder.resolve("tools/gate").toString()).start())
        .matches(LauncherScriptIT::succeeds);
  }

  @AfterEach
  void endWhatIsLeft() {
    for (Process process : started) {
      List<ProcessHandle> below = process.descendants().toList();
      process.destroyForcibly();
      below.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void twoFirstRunsBuildOnce() throws Exception {
    assumeTrue(hasFlock(), "this system has no flock");
    Path checkout = checkout("checkout");
    Process first = run(checkout, Map.of());
    try (BufferedReader firstSays = first.errorReader()) {
      assertThat(firstSays.readLine()).startsWith("countersign: building");
      Process second = run(checkout, Map.of());
      try (BufferedReader secondSays = second.errorReader()) {
        assertThat(secondSays.readLine())
            .isEqualTo("countersign: waiting for another run that builds");
        Files.writeString(folder.resolve("tools/gate"), "go\n");
        assertThat(first).matches(LauncherScriptIT::succeeds);
        assertThat(second).matches(LauncherScriptIT::succeeds);
        assertThat(secondSays.readLine()).isNull();
      }
    }
    assertThat(Files.readAllLines(folder.resolve("tools/builds"))).hasSize(1);
    // Made while nothing is compiled beside it, else the methods in question stay interpreted.
    assertThat(checkout.resolve("deploy/target/countersign.jsa")).exists();
  }

  @Test
  void aBuildShowsItsSteps() throws Exception {
    maven(
        """
        echo '[INFO] Building Countersign 0.1.0-SNAPSHOT                    [1/3]'
        echo '[INFO] Building Countersign: protocol 0.1.0-SNAPSHOT          [2/3]'
        echo '[INFO] Downloading from central: a.pom'
        echo '[INFO] Downloading from central: a.jar'
        echo '[INFO] Building jar: protocol/target/protocol-0.jar'
        echo '[INFO] Building Countersign: signing device 0.1.0-SNAPSHOT    [3/3]'
        : >deploy/target/deploy-0.jar
        """);
    Process process = run(checkout("checkout"), Map.of());
    assertThat(errors(process).replaceAll("\\(\\d+ s so far\\)", "(TIME)").lines().skip(1))
        .containsExactly(
            "countersign: [1/3] building protocol (TIME)",
            "countersign: Maven is downloading libraries and plugins, which adds to the time",
            "countersign: [2/3] building signing device (TIME)",
            "countersign: [3/3] preparing class data (TIME)");
    assertThat(output(process)).doesNotContain("INFO", "countersign:");
    assertThat(process).matches(LauncherScriptIT::succeeds);
  }

  @Test
  void aFailedBuildShowsItsCause() throws Exception {
    maven(
        """
        seq -f '[INFO] step %g' 30
        echo "[ERROR] Main.java:[3,9] ';' expected"
        seq -f '[ERROR] advice %g' 30
        exit 1
        """);
    Path checkout = checkout("checkout");
    Process process = run(checkout, Map.of());
    assertThat(errors(process)).contains("';' expected", "countersign-build.log");
    assertThat(process.waitFor()).isEqualTo(1);
    assertThat(checkout.resolve("deploy/target/countersign.built")).doesNotExist();
  }

  @Test
  void mavenGetsOnlyOneCollector() throws Exception {
    maven("echo $MAVEN_OPTS; exit 1");
    Path checkout = checkout("checkout");
    assertThat(errors(run(checkout, Map.of("MAVEN_OPTS", "-XX:+UseG1GC"))).lines())
        .contains("-XX:+UseG1GC");
  }

  @Test
  void classDataIsRenewedOnceAfterJavaChanges() throws Exception {
    Path checkout = built("checkout");
    Files.delete(checkout.resolve("deploy/target/countersign.jsa"));
    assertThat(errors(run(checkout, Map.of()))).contains("preparing class data");
    assertThat(errors(run(checkout, Map.of()))).isEmpty();

    Files.setLastModifiedTime(folder.resolve("tools/bin/java"), FileTime.fromMillis(1_000_000));

    assertThat(errors(run(checkout, Map.of()))).contains("preparing class data");
    assertThat(errors(run(checkout, Map.of()))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deploy-0.jar", "lib/protocol-0.jar"})
  void classDataIsRenewedOnceAfterMavenWritesAJar(String jar) throws Exception {
    Path checkout = built("checkout");
    Path target = checkout.resolve("deploy/target");
    Files.createFile(Files.createDirectory(target.resolve("lib")).resolve("protocol-0.jar"));
    Files.delete(target.resolve("countersign.jsa"));
    assertThat(errors(run(checkout, Map.of()))).contains("preparing class data");
    for (String file : List.of("deploy-0.jar", "lib/protocol-0.jar", "countersign.jsa")) {
      Files.setLastModifiedTime(target.resolve(file), FileTime.fromMillis(1_000_000));
    }
    assertThat(errors(run(checkout, Map.of()))).isEmpty();

    Files.setLastModifiedTime(target.resolve(jar), FileTime.fromMillis(2_000_000));

    assertThat(errors(run(checkout, Map.of()))).contains("preparing class data");
    assertThat(errors(run(checkout, Map.of()))).isEmpty();
  }

  @Test
  void aColonInThePathIsRefusedByName() throws Exception {
    Path checkout = built("with:colon");
    Process process = run(checkout, Map.of());
    assertThat(process.waitFor()).isEqualTo(1);
    assertThat(errors(process)).contains(checkout.toRealPath().toString(), "':'", "move or clone");
  }

  @Test
  void namesOfFilesAreUtf8WhereTheLocaleKnowsOnlyAscii() throws Exception {
    Path checkout = built("checkout");
    for (Map<String, String> locale :
        List.<Map<String, String>>of(
            Map.of(),
            Map.of("LANG", "C"),
            Map.of("LC_CTYPE", "POSIX"),
            Map.of("LC_ALL", "C"),
            Map.of("LANG", "xx_XX.UTF-8"),
            Map.of("LANG", "C.UTF-8", "LC_TIME", "xx_XX.UTF-8"))) {
      assertThat(output(run(checkout, locale))).as("%s", locale).isEqualTo("LC_ALL=C.UTF-8\n");
    }
    assertThat(output(run(checkout, Map.of("LANG", "C.UTF-8")))).isEqualTo("LC_ALL=\n");
  }

  private void maven(String script) throws IOException {
    executable(folder.resolve("tools/bin/mvn"), "#!/bin/sh\n" + script);
  }

  private Path checkout(String name) throws IOException {
    Path checkout = folder.resolve(name);
    Path script = checkout.resolve("deploy/bin/countersign");
    Files.createDirectories(script.getParent());
    Files.copy(Path.of("bin", "countersign"), script);
    return checkout;
  }

  private Path built(String name) throws IOException {
    Path checkout = checkout(name);
    Path target = Files.createDirectories(checkout.resolve("deploy/target"));
    for (String file : List.of("countersign.built", "countersign.jsa", "deploy-0.jar")) {
      Files.createFile(target.resolve(file));
    }
    return checkout;
  }

  private Process run(Path checkout, Map<String, String> variables) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", checkout.resolve("deploy/bin/countersign").toString(), "--help");
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
    environment.putAll(variables);
    Path tools = folder.resolve("tools");
    environment.put("TOOLS", tools.toString());
    environment.put("JAVA_HOME", tools.toString());
    environment.put("PATH", tools.resolve("bin") + ":" + System.getenv("PATH"));
    Process process = builder.start();
    started.add(process);
    return process;
  }

  private static String errors(Process process) throws IOException {
    return text(process.getErrorStream().readAllBytes());
  }

  private static String output(Process process) throws IOException {
    return text(process.getInputStream().readAllBytes());
  }

  private static String text(byte[] octets) {
    return new String(octets, StandardCharsets.UTF_8);
  }

  private static boolean succeeds(Process process) {
    return process.onExit().join().exitValue() == 0;
  }

  private static boolean hasFlock() {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .anyMatch(place -> Files.isExecutable(Path.of(place, "flock")));
  }

  private static void executable(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
