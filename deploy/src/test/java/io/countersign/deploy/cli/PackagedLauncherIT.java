package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The launcher of the packages, with a Java that only prints how it was started. */
@Timeout(60)
class PackagedLauncherIT {
  private static final String JAVA =
      """
      #!/bin/sh
      for word; do
        case $word in -XX:ArchiveClassesAtExit=*) : >"${word#*=}"; exit 0 ;; esac
      done
      echo "LC_ALL=${LC_ALL:-} $*"
      """;

  @TempDir private Path home = Path.of("");

  @BeforeEach
  void install() throws IOException {
    Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
    assertThat(Files.writeString(java, JAVA).toFile().setExecutable(true)).isTrue();
    Files.copy(
        Path.of("src/dist/bin/countersign"),
        Files.createDirectory(home.resolve("bin")).resolve("countersign"));
  }

  @Test
  void shortCommandsDoNotWaitForClassData() throws Exception {
    for (String command : List.of("--version", "sign file", "status", "up --help")) {
      assertThat(run("C", command)).endsWith(command + "\n").doesNotContain("SharedArchiveFile");
    }
    assertThat(home.resolve("countersign.jsa")).doesNotExist();
  }

  @Test
  void aCommandThatStartsNodesPreparesClassDataOnceAndSaysSo() throws Exception {
    assertThat(run("C", "up")).contains("preparing class data", "-XX:SharedArchiveFile=");
    assertThat(run("C", "up")).doesNotContain("preparing");
  }

  @Test
  void classDataOfAnotherJavaIsNotUsedAndIsRenewed() throws Exception {
    run("C", "--prepare");
    for (String built : List.of("2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z")) {
      Files.setLastModifiedTime(
          home.resolve("runtime/bin/java"), FileTime.from(Instant.parse(built)));

      assertThat(run("C", "status")).doesNotContain("countersign.jsa", "class data");
      assertThat(run("C", "up")).contains("preparing class data", "-XX:SharedArchiveFile=");
      assertThat(run("C", "up")).doesNotContain("preparing");
    }
  }

  @Test
  void aBuildThatWasUnpackedForARingChecksItsNodes(@TempDir Path ring) throws Exception {
    assertThat(run("C", "--prepare")).doesNotContain("StartCheck");
    Path first = home;
    home = Files.move(first, Files.createDirectory(ring.resolve("software")).resolve("abc"));
    Files.createDirectory(first);
    Path node = Files.createDirectories(ring.resolve("nodes/amber"));
    Path conf = Files.createFile(node.resolve("node.conf"));

    assertThat(run("C", "--prepare")).endsWith(".StartCheck " + conf.toRealPath() + "\n");
  }

  @Test
  void classDataOfAnotherFolderIsRenewed(@TempDir Path other) throws Exception {
    run("C", "--prepare");
    Path first = home;
    home = Files.move(first, other.resolve("moved"));
    Files.createDirectory(first);

    assertThat(run("C", "up")).contains("preparing class data");
  }

  @Test
  void rootIsGivenUpWhereverALinkOfTheServiceUserPoints() throws Exception {
    Path own = Files.createDirectory(home.resolve("own"));
    Files.createFile(own.resolve("node.conf"));
    Files.createSymbolicLink(Files.createDirectory(home.resolve("theirs")).resolve("fra"), own);
    Files.createSymbolicLink(home.resolve("indirect"), Path.of("theirs/fra"));
    Path launcher = home.resolve("bin/countersign");
    Path setsid = Files.writeString(home.resolve("bin/setsid"), "#!/bin/sh\necho \"$*\"\n");
    assertThat(setsid.toFile().setExecutable(true)).isTrue();

    Files.writeString(
        launcher,
        """
        cd '%1$s/theirs' && PATH='%1$s/bin':$PATH
        id() { echo 0; }
        stat() { case $* in */var/lib/countersign) echo countersign ;; *) echo root ;; esac; }
        namei() { command namei "$@" | sed 's/d .* theirs$/d countersign countersign theirs/'; }
        """
                .formatted(home)
            + Files.readString(launcher));

    for (String folder : List.of("fra", home + "/indirect")) {
      assertThat(run("C", "node run --conf " + folder + "/node.conf"))
          .contains("--reuid=countersign");
    }
    assertThat(run("C", "node run --conf " + own + "/node.conf")).contains("deploy.Main");
  }

  @Test
  void aDeviceStartsInItsOwnMainClassUnderTheUsualWords() throws Exception {
    Path conf = home.resolve("node.conf");
    for (String text :
        List.of(
            "role = device\n",
            "\ufeffrole=device\r\n",
            "# role = agents\n\trole : \"device\" # role = agents",
            "{\"version\": 1, \"role\": \"device\"}")) {
      Files.writeString(conf, text);
      for (String options :
          List.of(
              "--conf " + conf, "--parent 7 --conf=" + conf, "--conf " + conf + " --parent=7")) {
        assertThat(run("C", "node run " + options))
            .as(text)
            .endsWith(".DeviceMain io.countersign.deploy.Main node run " + options + "\n");
      }
    }
    for (String other : List.of(" --help", " --parent x", " --conf " + conf)) {
      assertThat(run("C", "node run --conf " + conf + other)).doesNotContain("DeviceMain");
    }
  }

  @Test
  void otherRolesStartInTheUsualMainClass() throws Exception {
    for (String text :
        List.of("role = agents", "// role = device", "role = device\nrole = agents", "")) {
      Path conf = Files.writeString(home.resolve("node.conf"), text);
      assertThat(run("C", "node run --conf " + conf))
          .as(text)
          .contains("deploy.Main")
          .doesNotContain("DeviceMain");
    }
  }

  @Test
  void prepareDoesNothingElse() throws Exception {
    assertThat(run("C", "--prepare")).contains("preparing class data").doesNotContain("Main");
    assertThat(home.resolve("countersign.jsa")).exists();
  }

  @Test
  void fileNamesAreUtf8WhereTheLocaleKnowsOnlyAscii() throws Exception {
    for (String locale : List.of("C", "POSIX", "xx_XX.UTF-8")) {
      assertThat(run(locale, "status")).as(locale).contains("LC_ALL=C.UTF-8 ");
    }
  }

  @Test
  void aListAndItsCopyCountByTheSizeOfTheirDirectory() throws Exception {
    Path dist = Files.createDirectory(home.resolve("dist"));
    Path list = Files.writeString(home.resolve("signing.conf"), "from = \"" + dist + "\"\r\n");
    for (int size : List.of(100, 65 << 20)) {
      byte[] incompressible = new byte[size];
      new Random(1).nextBytes(incompressible);
      Files.write(dist.resolve("file"), incompressible);
      for (String command :
          List.of("sign --list " + list, "verify --list=" + list, "approve --document " + dist)) {
        assertThat(run("C", command).contains("TieredStopAtLevel=1 -XX:Tier3"))
            .as(command)
            .isEqualTo(size == 100);
      }
    }
  }

  @Test
  void nativeAccessIsAllowed() throws Exception {
    assertThat(run("C", "status")).contains("--enable-native-access=ALL-UNNAMED");
  }

  @Test
  void onlyLongWorkGetsTheOptimizingCompiler() throws Exception {
    String quick = "-XX:TieredStopAtLevel=1";
    Path small = Files.writeString(home.resolve("small"), "text");
    Path medium = Files.write(home.resolve("medium"), new byte[512 << 10]);
    Path large = home.resolve("large");
    try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
      file.setLength(17 << 20);
    }
    for (String command :
        List.of(
            "status",
            "sign " + small,
            "sign" + (" " + small).repeat(41),
            "node kill amber",
            "serve acme")) {
      assertThat(run("C", command)).contains(quick).endsWith(command + "\n");
    }
    for (String command :
        List.of(
            "node run",
            "sign -",
            "sign " + large,
            "sign" + (" " + medium).repeat(41),
            "approve --document=" + large)) {
      assertThat(run("C", command)).doesNotContain(quick).endsWith(command + "\n");
    }
  }

  @Test
  void aCommandOfAGroupGetsItsOwnOptions() throws Exception {
    String quick = "-XX:TieredStopAtLevel=1";
    assertThat(run("C", "ring ceremony verify")).doesNotContain("preparing class data");
    assertThat(run("C", "ring ceremony run")).contains("preparing class data");
    for (String command :
        List.of(
            "ring join",
            "serve console",
            "serve pkcs11",
            "serve timestamp",
            "lab bench primes",
            "key add",
            "backup restore",
            "release fetch",
            "release install")) {
      assertThat(run("C", command)).contains("-Xmx256m").doesNotContain(quick);
    }
    for (String command :
        List.of("ring ceremony verify", "request combine", "lab drill simulate")) {
      assertThat(run("C", command)).contains("-Xmx512m").doesNotContain(quick);
    }
    for (String command : List.of("verify file", "request download", "lab bench growth")) {
      assertThat(run("C", command)).contains("-Xmx512m", quick);
    }
    assertThat(run("C", "ring history")).contains("-Xmx256m", quick);
    assertThat(run("C", "lab drill simulate")).contains("-Dcountersign.log=OFF");
  }

  private String run(String locale, String command) throws Exception {
    List<String> words = new ArrayList<>(List.of("sh", home + "/bin/countersign"));
    words.addAll(List.of(command.split(" ", -1)));
    ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("LC_"));
    builder.environment().put("LANG", locale);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
