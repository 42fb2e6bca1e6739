package io.countersign.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.cli.internal.terminal.Arguments;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParseResult;

/** The fast path against picocli. */
class PlainLineTest {
  @Test
  void aPlainLineSetsEveryFieldAsPicocliDoes() {
    for (String line :
        List.of(
            "status",
            "status --home /a --ring=b --format json --non-interactive",
            "sign",
            "sign a",
            "sign @a ${user.home} \"b\" help status",
            "sign a --force b --evidence true --key k=1 c",
            "sign --wait 90 -o=b a",
            "sign --wait=10m --output b a --format=json",
            "sign a -o b --wait 0s --home=${user.home} --ring B")) {
      String[] words = line.split(" ", -1);
      ParseResult parsed = CountersignCommand.commandLine(words).parseArgs(words);
      Arguments.normalize(parsed);
      assertThat(PlainLine.parse(List.of(words)).orElseThrow())
          .as(line)
          .usingRecursiveComparison()
          .ignoringFields("spec") // The parser's own state, which only --list reads.
          .isEqualTo(parsed.subcommand().commandSpec().userObject());
    }
  }

  @Test
  void anyOtherLineIsLeftToPicocli() {
    for (String line :
        List.of(
            "up",
            "status a",
            "status --help",
            "status --force",
            "status --format JSON",
            "status --home",
            "status --home=",
            "status --home a\0",
            "status --homes=a",
            "sign -",
            "sign -- --force",
            "sign a\ufffd",
            "sign a --force --force",
            "sign a --force=false",
            "sign a --key b --key c",
            "sign --key --force a",
            "sign a -o b --output c",
            "sign a --wait soon",
            "sign --list a",
            "sign a --as jar")) {
      assertThat(PlainLine.parse(List.of(line.split(" ", -1)))).as(line).isEmpty();
    }
  }

  @Test
  void aFailureHasTheSameExitCode(@TempDir Path home) {
    for (String line :
        List.of(
            "status", "status --ring B", "status --format json", "sign", "sign a --format=json")) {
      List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
      words.add("--home=" + home);
      assertThat(PlainLine.run(PlainLine.parse(words).orElseThrow(), words))
          .as(line)
          .isNotZero()
          .isEqualTo(CountersignCommand.run(words.toArray(String[]::new)));
    }
  }
}
