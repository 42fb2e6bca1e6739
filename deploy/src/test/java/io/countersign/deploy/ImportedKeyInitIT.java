package io.countersign.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.internal.ceremony.InitCommand;
import io.countersign.deploy.config.RingFileReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Has {@code ring init} open a key that is on this machine. It does so in a child process, which
 * needs this module's main class.
 */
class ImportedKeyInitIT {
  private static final Path SAMPLES =
      Path.of("node/src/test/resources/insecure-openpgp").toAbsolutePath();
  private static final Path PUBLISHED = SAMPLES.resolve("locked-public.asc");
  private static final String PEOPLE =
      "ada,alan,ben".replaceAll("\\w+", "docs/examples/people/$0.enrol");
  private static final String LAPTOPS = "--holders=";
  private static final String SITES =
      "--formats=rpm --site=a=a.example --site=b=b.example --people=";

  @TempDir private Path folder;

  private void init(String kind, String secret, String passphrase) throws Exception {
    List<String> arguments = new ArrayList<>(List.of((kind + PEOPLE).split(" ", -1)));
    arguments.addAll(
        List.of(
            "--ring=master",
            "--non-interactive",
            "--output=" + folder.resolve("ring.conf"),
            "--import-key=" + SAMPLES.resolve(secret),
            "--published=" + PUBLISHED));
    if (!passphrase.isEmpty()) {
      arguments.add(
          "--import-passphrase-file="
              + Files.writeString(folder.resolve("passphrase"), passphrase));
    }
    CommandLine.populateCommand(new InitCommand(), arguments.toArray(String[]::new)).call();
  }

  @ParameterizedTest
  @ValueSource(strings = {LAPTOPS, SITES})
  void aMissingOrWrongPassphraseWritesNoRingFile(String kind) {
    String secret =
        "locked.gpg" + (kind.equals(SITES) ? "#35974737C02919392D572286C18A596F3D9F7A08" : "");
    assertThatThrownBy(() -> init(kind, secret, "")).hasMessageContaining("passphrase");
    assertThatThrownBy(() -> init(kind, secret, "wrong")).hasMessageContaining("passphrase");
    assertThat(folder.resolve("ring.conf")).doesNotExist();
  }

  @Test
  void theRingFileOfLaptopsNamesThePublishedKey() throws Exception {
    assertThatThrownBy(() -> init(LAPTOPS, "plain.gpg", "")).hasMessageContaining("it has no key");
    init(LAPTOPS, "locked.gpg", "geheim \u00e4");
    Path file = folder.resolve("ring.conf");
    assertThat(RingFileReader.published(file, PlanFile.read(file, Clock.systemUTC())))
        .isEqualTo(Map.of("primary", PUBLISHED));
  }
}
