package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.hosts.site.SiteJoin;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.internal.LentFiles;
import io.countersign.protocol.ceremony.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class TokenAndStoreOptionsIT {
  private static final String PEOPLE = "../docs/examples/people/";

  @TempDir private Path folder;
  private final List<String> asked = new ArrayList<>();

  private SiteJoin host(String... options) throws IOException, InterruptedException {
    Path file = folder.resolve("ring.conf");
    List<String> words =
        new ArrayList<>(
            List.of(
                "--ring=team",
                "--unlock=file",
                "--site=fra=a",
                "--site=ams=b",
                "--people=" + PEOPLE + "ada.enrol," + PEOPLE + "ben.enrol",
                "--output=" + file));
    words.addAll(List.of(options));
    CommandLine.populateCommand(new InitCommand(Optional.empty()), words.toArray(String[]::new))
        .call();
    return firstSite(file);
  }

  private SiteJoin firstSite(Path file) throws IOException {
    Plan plan = PlanFile.read(file, Clock.systemUTC());
    return new SiteJoin(plan, Sites.host(plan, "fra"), folder);
  }

  private Map<String, String> complete(
      SiteJoin host, List<String> options, boolean hasToken, String... typed) throws IOException {
    Queue<String> answers = new ArrayDeque<>(List.of(typed));
    Confirmation.Terminal terminal =
        question -> {
          asked.add(question);
          return answers.poll();
        };
    TokenOptions token = new TokenOptions();
    if (hasToken) {
      token.choose("pkcs11:token=fra", folder.resolve("pin"));
    }
    try (LentFiles pins = new LentFiles(System.getProperty("user.name"))) {
      return CommandLine.populateCommand(new TokenAndStoreOptions(), options.toArray(String[]::new))
          .complete(host, token, Optional.of(terminal).filter(any -> typed.length > 0), pins);
    }
  }

  @Test
  void asksUntilASiteNamesOrDeclinesEach() throws Exception {
    SiteJoin host = host("--formats=rpm");
    assertThat(complete(host, List.of(), false, "", "NONE", " ", "'ssh fra@vault'"))
        .isEqualTo(Map.of("--without", "token", "--via", "ssh fra@vault"));
    assertThat(asked)
        .map(question -> question.contains("token"))
        .containsExactly(true, true, false, false);
    assertThat(complete(host, List.of("--without=token"), false, "none"))
        .isEqualTo(Map.of("--without", "token,store"));
  }

  @Test
  void optionsAnswerTheQuestions() throws Exception {
    assertThat(complete(host("--formats=rpm"), List.of("--via=ssh vault"), true, "unused"))
        .isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void aRingFileWithoutASetUpAsksNothing() throws Exception {
    var _ = host();
    Path file = folder.resolve("ring.conf");
    String text = Files.readString(file);
    Files.writeString(file, text.substring(0, text.indexOf("setup {")));

    assertThat(complete(firstSite(file), List.of(), false, "unused")).isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void refusesSilenceAndContradictions() throws Exception {
    SiteJoin host = host("--formats=rpm");
    assertThatThrownBy(() -> complete(host, List.of(), false))
        .hasMessageContaining("--without token,store");
    assertThatThrownBy(() -> complete(host, List.of(), false, "none"))
        .hasMessageContaining("--without token,store");
    assertThatThrownBy(() -> complete(host, List.of("--without=token"), true))
        .hasMessageContaining("contradicts");
    assertThatThrownBy(() -> complete(host, List.of("--without=store", "--via=ssh vault"), true))
        .hasMessageContaining("contradicts");
  }
}
