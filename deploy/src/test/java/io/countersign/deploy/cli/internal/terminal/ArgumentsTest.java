package io.countersign.deploy.cli.internal.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.cli.internal.options.Algorithms;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ArgumentsTest {
  @Test
  void keywordsTakeTheSpellingOfTheHelp() {
    assertThat(value("--mode", "sign", "a", "--mode", "Serial")).isEqualTo("serial");
    assertThat(value("--combine", "sign", "a", "--combine=LATER")).isEqualTo("later");
    assertThat(value("--format", "status", "--format", "JSON")).isEqualTo(RingOptions.Format.json);
    assertThat(value("--may", "member", "token", "create", "ci", "--may", "Submit"))
        .isEqualTo("submit");
    assertThat(value("--split", "up", "--split", "ON")).isEqualTo("on");
    assertThat(value("--engine", "lab", "bench", "primitives", "--engine", "OpenSSL"))
        .isEqualTo("openssl");
    assertThat(value("--faults", "lab", "drill", "chaos", "--faults", "KILL,Disk-Full"))
        .isEqualTo(List.of("kill", "disk-full"));
  }

  @Test
  void namesAndUnknownWordsStayAsTyped() {
    assertThat(value("--output", "sign", "a", "-o", "PSS")).isEqualTo("PSS");
    assertThat(value("--mode", "sign", "a", "--mode", "Sideways")).isEqualTo("Sideways");
  }

  @Test
  void algorithmsHaveTheirUsualSpellings() {
    for (String hash : List.of("sha256", "SHA256", "sha-256", "SHA_256", "SHA2-256")) {
      for (String scheme : List.of("pkcs1", "PKCS1v15", "PKCS#1 v1.5", "RSASSA-PKCS1-v1_5")) {
        assertThat(Algorithms.of(scheme, hash))
            .isEqualTo(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256);
      }
      for (String scheme : List.of("PSS", "rsa-pss", "RSASSA-PSS")) {
        assertThat(Algorithms.of(scheme, hash).isPss()).isTrue();
      }
    }
    for (String other : List.of("sha1", "SHA3-256", "sha512-256", "sha224")) {
      assertThatThrownBy(() -> Algorithms.of("pss", other)).hasMessageContaining(other);
    }
  }

  @Test
  void anArgumentThatCouldNotBeDecodedIsRefused() {
    String garbled = "Gr" + Arguments.UNDECODABLE + "n";

    assertThatThrownBy(() -> value("--output", "sign", "a", "-o", garbled))
        .hasMessageContaining("is not valid UTF-8");
    assertThatThrownBy(() -> value("--note", "sign", "a", "--note", garbled))
        .hasMessageContaining("LC_ALL");
  }

  @Test
  void onlyAnOptionThatSendsALoginTakesOne() {
    String url = "https://ada:secret@a.test/";

    assertThat(value("--timestamp-url", "sign", "a", "--timestamp-url", url))
        .isEqualTo(Optional.of(url));
    assertThat(value("--note", "sign", "a", "--note", url).toString()).contains(url);
    assertThatThrownBy(() -> value("--service", "service", "status", "--service", url))
        .hasMessageStartingWith("--service takes no user name or password");
    assertThatThrownBy(() -> value("--proxy", "member", "connection", "--proxy", "ada:secret@a:1"))
        .hasMessageStartingWith("--proxy takes no user name or password");
  }

  private static Object value(String option, String... words) {
    CommandLine.ParseResult parsed = CountersignCommand.commandLine(words).parseArgs(words);
    Arguments.normalize(parsed);
    while (parsed.hasSubcommand()) {
      parsed = parsed.subcommand();
    }
    return parsed.matchedOption(option).getValue();
  }
}
