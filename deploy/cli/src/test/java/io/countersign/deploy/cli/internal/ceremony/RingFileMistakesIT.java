package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.setup.ImportedKeys;
import io.countersign.admin.internal.setup.PublishedKey;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.ceremony.Plan;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The mistakes in a recommended ring's file that must show before there is a ring. */
class RingFileMistakesIT {
  private static final String TEAM =
      "--ring team --site fra=a --site ams=b --site par=c --people "
          + Stream.of("ada", "ben", "anna")
              .map(name -> "../docs/examples/people/" + name + ".enrol")
              .collect(Collectors.joining(","));
  private static final String PUBLISHED =
      " --published ../node/src/test/resources/insecure-openpgp/locked-public.asc";

  private final Path file;

  RingFileMistakesIT(@TempDir Path folder) {
    this.file = folder.resolve("ring.conf");
  }

  private Plan init(String options) throws Exception {
    String[] arguments =
        Stream.concat(Stream.of((TEAM + " " + options).split(" ")), Stream.of("--output=" + file))
            .toArray(String[]::new);
    CommandLine.populateCommand(new InitCommand(Optional.empty()), arguments).call();
    return PlanFile.read(file, Clock.systemUTC());
  }

  @Test
  void theTableObjectsToAnImportedKeyThatIsNotThePublishedOne() throws Exception {
    Plan plan = init("--formats rpm,dsse --import-key /dev/shm/old.key" + PUBLISHED);
    SetupBlock setup = SetupBlock.in(file).orElseThrow();
    PublishedKey published = PublishedKey.read(setup.published().orElseThrow());
    KeyCheck check = ImportedKeys.read(file, plan, List.of(), line -> {});
    PublicKey own =
        OpenPgpCertificate.readAll(published.content().toByteArray())
            .get(0)
            .primary()
            .material()
            .orElseThrow();
    PublicKey other = KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic();
    assertThat(check.objection("packages", own)).isEmpty();
    assertThat(check.objection("provenance", other)).isEmpty();
    assertThat(check.objection("packages", other).orElseThrow())
        .contains("not the one in locked-public.asc");
  }

  @Test
  void onlyCommentsOfARingFileMayBeInAnotherEncoding() throws Exception {
    init("--formats rpm --publisher M\u00fcller");
    String text = Files.readString(file);
    Charset windows = Charset.forName("windows-1252");
    Files.write(file, text.getBytes(windows));
    long line = text.substring(0, text.indexOf("publisher =")).lines().count();
    assertThatThrownBy(() -> PlanFile.read(file, Clock.systemUTC()))
        .hasMessageContainingAll("line " + line, "save the file as UTF-8");
    Files.write(file, ("# M\u00fcller\n" + text.replace("\u00fc", "ue")).getBytes(windows));
    assertThat(PlanFile.read(file, Clock.systemUTC()).ring()).isEqualTo("team");
  }

  @Test
  void planRefusesAPublisherThatTheTableWouldRefuse() throws Exception {
    init("--formats rpm --publisher Example");
    Files.writeString(file, Files.readString(file).replace("Example", "x".repeat(65)));
    assertThatThrownBy(() -> new CeremonyCommands().plan(file, Optional.empty()))
        .hasMessageContaining("1 to 64 characters");
  }
}
