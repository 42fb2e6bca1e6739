package io.countersign.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.CountersignCommand;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Evidence, bundles, logs, journals, plans and transcripts written by release 0.1.0 open with this
 * build. The scenario {@code stored} starts the rings of the same archive.
 */
class Version010SamplesTest {
  private static final String ARCHIVE = "src/test/resources/released/0.1.0/samples.tar.gz";

  @TempDir private static Path folder;

  @BeforeAll
  static void unpack() throws IOException, InterruptedException {
    Process tar =
        new ProcessBuilder("tar", "-xzf", ARCHIVE, "-C", folder.toString(), "--no-same-owner")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    assertThat(tar.waitFor()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "parallel, embedded, main",
    "serial, embedded, main",
    "further, embedded, further",
    "imported, database, main"
  })
  void evidenceVerifies(String document, String ring, String key) {
    assertThat(verify(document, "--ring=" + ring, "--require=key=" + key)).isZero();
  }

  @Test
  void theKeyMustBeNamedUnlessTheRingHasOnlyOneForFiles() {
    assertThat(verify("imported", "--ring=database", "--format=json")).isZero();
    assertThat(verify("further", "--ring=embedded", "--format=json")).isEqualTo(14);
    assertThat(verify("further", "--ring=embedded", "--require=requester=operator")).isEqualTo(14);
    assertThat(verify("further", "--ring=embedded", "--require=key=main")).isEqualTo(14);
  }

  private int verify(String document, String ring, String option) {
    String path = file(document).toString();
    return run("verify", path, path + ".sig", "--evidence", path + ".evidence", ring, option);
  }

  @Test
  void aBundleCombinesToAValidSignature() {
    Path document = file("later");

    assertThat(run("request", "combine", file("later.bundle"), document, "--ring", "embedded"))
        .isZero();
    assertThat(
            run("verify", document, file("later.sig"), "--public-key", file("embedded-main.pem")))
        .isZero();
  }

  @ParameterizedTest
  @CsvSource({"embedded,9", "database,7"})
  void everyNodesLogIsSound(String ring, int count) throws IOException {
    Path nodes = folder.resolve("home/rings/" + ring + "/nodes");

    assertThat(list(nodes))
        .hasSize(count)
        .allSatisfy(node -> assertThat(run("audit", "verify", node, "--ring", ring)).isZero());
  }

  @Test
  void theJournalGivesTheEvidenceThatTheReleaseGave() throws IOException {
    Path journal = folder.resolve("home/rings/embedded/nodes/coordinator/journal/events.journal");
    Path again = file("again.evidence");
    String id = Files.readString(file("parallel.id")).strip();

    assertThat(run("audit", "evidence", id, journal, "--ring", "embedded", "--output", again))
        .isZero();
    assertThat(again).hasSameBinaryContentAs(file("parallel.evidence"));
  }

  @Test
  void everyTranscriptVerifiesWithItsPlan() throws IOException {
    assertThat(list(folder.resolve("home/ceremonies")))
        .hasSize(3)
        .allSatisfy(kept ->
            assertThat(run("ring", "ceremony", "verify", kept.resolve("transcript"))).isZero());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void filesThatAnEditorSavedAgainStillOpen(String encoding) throws IOException {
    Path evidence = resaved(file("serial.evidence"), encoding);
    Path record = resaved(folder.resolve("home/rings/embedded/ring.jws"), encoding);
    Path original = list(folder.resolve("home/ceremonies")).get(0).resolve("transcript");
    Path plan = Files.writeString(file("plan"), Files.readAllLines(original).get(0) + "\n");
    Path example = Path.of("docs/examples/machines.conf");

    assertThat(
            run(
                "verify",
                file("serial"),
                file("serial.sig"),
                "--evidence",
                evidence,
                "--ring",
                record))
        .isZero();
    assertThat(
            run(
                "ring",
                "ceremony",
                "verify",
                resaved(original, encoding),
                "--plan",
                resaved(plan, encoding)))
        .isZero();
    assertThat(PlanFile.read(resaved(example, encoding), Clock.systemUTC()).ring())
        .isEqualTo("harbour");
  }

  /** A copy with a byte-order mark and Windows line ends. */
  private static Path resaved(Path original, String encoding) throws IOException {
    String text = "\ufeff" + Files.readString(original).replace("\n", "\r\n");
    Path copy = file("resaved-" + original.getFileName());
    return Files.writeString(copy, text, Charset.forName(encoding));
  }

  private static Path file(String name) {
    return folder.resolve("files").resolve(name);
  }

  private static List<Path> list(Path parent) throws IOException {
    try (Stream<Path> children = Files.list(parent)) {
      return children.toList();
    }
  }

  private static int run(Object... words) {
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--home", folder.resolve("home")))
            .map(Object::toString)
            .toArray(String[]::new);
    return CountersignCommand.commandLine(arguments).execute(arguments);
  }
}
