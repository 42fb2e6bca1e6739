package io.countersign.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client archive's entry point and launcher. */
class ClientMainIT {
  @ParameterizedTest
  @CsvSource({
    "node new ci --role requester, true",
    "node new --role=requester ci, true",
    "node new --help, true",
    "node install ci.welcome, true",
    "node new requester --role heartbeat, false",
    "node run --conf install, false"
  })
  void ofTheNodeCommandsOnlyThoseForARequesterRun(String line, boolean runs) {
    assertThat(ClientMain.makesRequester(List.of(line.split(" ")))).isEqualTo(runs);
  }

  @ParameterizedTest
  @CsvSource({
    "node replace operator --local --card ada.card, true",
    "node replace fra.rebuild, true",
    "node welcome, true",
    "node replace pulse --local, false",
    "node start fra --card ada.card, false"
  })
  void anAdministratorReplacesALostParty(String line, boolean runs) {
    assertThat(ClientMain.replacesParty(List.of(line.split(" ")))).isEqualTo(runs);
  }

  @ParameterizedTest
  @CsvSource({
    "CN=??, CN=山田, Cp1252, U+5C71",
    "CN=Lukasz, CN=Łukasz, Cp1252, U+0141",
    "CN=Łukasz, CN=Łukasz, Cp1250,",
    "Müller?, Müller?, Cp1252,",
    "CN=山田, CN=山田, UTF-8,",
    "CN=??, , Cp1252, countersign.cmd",
    "pkcs11:?module-path=x, , Cp1252,"
  })
  void anArgumentThatJavaExeChangedIsNoticed(
      String arrived, String copy, String codePage, String words) {
    assertThat(WindowsArguments.damage(List.of(arrived), copy, codePage))
        .matches(found -> words == null ? found.isEmpty() : found.orElse("").contains(words));
  }

  /** Scripts stand in for uname, cygpath and java.exe. */
  @Test
  void underGitBashJavaGetsWindowsPathsAndWholeTexts(@TempDir Path root) throws Exception {
    Path bin = Files.createDirectories(root.resolve("bin"));
    Path lib = Files.createDirectories(root.resolve("lib"));
    Files.createFile(lib.resolve("a.jar"));
    Files.createFile(lib.resolve("b.jar"));
    Path launcher = Files.copy(Path.of("src/dist/client/countersign"), bin.resolve("countersign"));
    script(bin.resolve("uname"), "echo MINGW64_NT-10.0");
    script(bin.resolve("cygpath"), "[ $1 = -m ] && echo 'C:/My Tools/lib' || echo '" + root + "'");
    script(
        bin.resolve("java"),
        "printf '[%s]' \"$@\" \"$COUNTERSIGN_ARGUMENTS\" \"$MSYS2_ARG_CONV_EXCL\"");
    ProcessBuilder shell =
        new ProcessBuilder("sh", launcher.toString(), "a b", "--subject", "/CN=A", "*", "--note");
    shell.environment().merge("PATH", bin.toString(), (rest, first) -> first + ":" + rest);
    shell.environment().put("JAVA_HOME", "C:\\Java");

    byte[] said = shell.redirectErrorStream(true).start().getInputStream().readAllBytes();

    assertThat(new String(said, StandardCharsets.UTF_8))
        .contains(
            "[-cp][C:/My Tools/lib/a.jar;C:/My Tools/lib/b.jar]",
            "[a b][--subject=/CN=A][*][--note][countersign a b --subject=/CN=A * --note][--subject=;");
  }

  private static void script(Path file, String line) throws Exception {
    assertThat(Files.writeString(file, "#!/bin/sh\n" + line + "\n").toFile().setExecutable(true))
        .isTrue();
  }
}
