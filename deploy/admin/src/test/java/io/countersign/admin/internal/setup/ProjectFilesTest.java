package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.coordinator.internal.assessment.facts.RecommendedRing;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ProjectFilesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String CLIENT = "https://a.example/it's.zip";
  private static final Map<FormatGroup, String> KEYS =
      Map.of(FormatGroup.RAW, TestRing.MAIN, FormatGroup.CMS, TestRing.MAIN);

  @TempDir private Path folder;
  private final Ring ring = MADE.freshRing();

  private ProjectFiles files(SetupBlock.CiSystem system, String... formats) {
    SetupBlock.Ci ci =
        new SetupBlock.Ci(
            system, "https://a.example/b/c", "7", "https://a.example", CLIENT, "ab".repeat(32));
    return new ProjectFiles(
        folder,
        new SetupBlock(
            List.of(formats),
            "Example",
            List.of(),
            RecommendedRing.REFRESH,
            Optional.empty(),
            Optional.of(ci)));
  }

  private void write(ProjectFiles files) throws IOException, InterruptedException {
    files.write(
        ring,
        ConnectionFile.of(
            ring,
            List.of(
                new ClientConfig.Coordinator(
                    TestRing.COORDINATOR, new Endpoint("a.example", 7443)))),
        KEYS);
  }

  @Test
  void keepsEditsAndWritesWhatIsMissing() throws Exception {
    ProjectFiles files = files(SetupBlock.CiSystem.GITHUB, "raw");
    write(files);
    Files.writeString(folder.resolve("signing.conf"), "edited");
    Files.delete(folder.resolve("keys/main.pem"));
    files.requireFreeFor(Optional.of(ring.genesis()));
    write(files);
    assertThat(folder.resolve("signing.conf")).hasContent("edited");
    assertThat(folder.resolve("keys/main.pem")).content().contains("BEGIN PUBLIC KEY");
    assertThat(folder.resolve(".github/actions/countersign/sign.sh"))
        .hasSameTextualContentAs(Path.of("../ci/github/sign.sh"));
    assertThat(folder.resolve(".github/workflows/signed-release.yml"))
        .content()
        .contains("URL: 'https://a.example/it''s.zip'\n");
  }

  @Test
  void checksumsGetASecondRoundOnlyIfSigningChangesFiles() throws Exception {
    Path workflow = folder.resolve(".github/workflows/signed-release.yml");
    write(files(SetupBlock.CiSystem.GITHUB, "raw"));
    assertThat(folder.resolve("indexes.conf")).doesNotExist();
    assertThat(workflow).content().contains("contents: write").doesNotContain("indexes");
    Files.delete(workflow);
    write(files(SetupBlock.CiSystem.GITHUB, "jar"));
    assertThat(folder.resolve("indexes.conf")).content().contains("SHA256SUMS, as = cms");
    assertThat(workflow).content().contains("list: indexes.conf").containsOnlyOnce("make publish");
  }

  @Test
  void namesAllFilesOfAnotherRing() throws Exception {
    ProjectFiles files = files(SetupBlock.CiSystem.GITLAB, "raw");
    write(files);
    for (Optional<Octets> other :
        List.of(Optional.<Octets>empty(), Optional.of(ring.genesis().sha256()))) {
      assertThatThrownBy(() -> files.requireFreeFor(other))
          .hasMessageContainingAll("ring.connection", "main.pem", ".gitlab-ci.yml");
    }
  }

  @Test
  void writesGitLabsJobsBesideAProjectsOwnPipeline() throws Exception {
    byte[] own = "# café\nbuild: {script: make}\n".getBytes(StandardCharsets.ISO_8859_1);
    Files.write(folder.resolve(".gitlab-ci.yml"), own);
    ProjectFiles files = files(SetupBlock.CiSystem.GITLAB, "raw");
    files.requireFreeFor(Optional.empty());
    write(files);
    assertThat(folder.resolve(".gitlab-ci.yml")).hasBinaryContent(own);
    assertThat(folder.resolve(".gitlab/signed-release.yml"))
        .content()
        .contains("audience: countersign:" + ring.genesis().hex())
        .doesNotContain("\nworkflow:", "\nbuild:");
    assertThatThrownBy(() -> files.requireFreeFor(Optional.empty()))
        .hasMessageContaining("signed-release.yml")
        .hasMessageNotContaining(".gitlab-ci.yml");
  }

  @Test
  void aRepeatDoesNotWriteGitLabsJobsTwice() throws Exception {
    ProjectFiles files = files(SetupBlock.CiSystem.GITLAB, "raw");
    write(files);
    write(files);
    assertThat(folder.resolve(".gitlab")).doesNotExist();
  }

  @Test
  void theListSignsProgramsInsideWhateverTheCaseOfTheirNames() throws IOException {
    Path dist = Files.createDirectories(folder.resolve("dist"));
    for (String name : List.of("SETUP.EXE", "b.Exe", "c.dll", "e.MSI", "d.txt")) {
      Files.writeString(dist.resolve(name), name);
    }
    assertThat(ListedFiles.of(list(List.of("authenticode", "openpgp"), dist)).all())
        .map(item -> item.result().getFileName().toString())
        .containsExactlyInAnyOrder("SETUP.EXE", "b.Exe", "c.dll", "e.MSI", "d.txt.asc");
  }

  private SigningList list(List<String> formats, Path dist) throws IOException {
    Map<FormatGroup, String> keys =
        Stream.of(FormatGroup.values())
            .collect(Collectors.toMap(group -> group, RecommendedRing::keyName));
    String text =
        ListText.of(formats, keys)
            .replace("from = dist", "from = \"" + dist.toString().replace('\\', '/') + "\"");
    return SigningList.read(Files.writeString(folder.resolve("signing.conf"), text));
  }

  @Test
  void refusesACertificateOfUnknownOrigin() throws Exception {
    ProjectFiles files = files(SetupBlock.CiSystem.GITHUB, "jar");
    files.requireFreeFor(Optional.empty());
    files.add("keys/code.pem", "an earlier ring's");
    assertThatThrownBy(() -> files.requireFreeFor(Optional.empty()))
        .hasMessageContaining("code.pem");
  }

  static Stream<List<String>> formats() {
    List<String> all =
        Stream.of(FormatGroup.values()).flatMap(group -> group.formats().stream()).toList();
    return Stream.concat(all.stream().map(List::of), Stream.of(all));
  }

  @ParameterizedTest
  @MethodSource("formats")
  void eachRuleOfTheListHasResultsOfItsOwn(List<String> formats) throws IOException {
    Path dist = Files.createDirectories(folder.resolve("dist"));
    for (String name :
        List.of("a.tar", "a.rpm", "a.exe", "a.jar", "a.intoto", "a.payload", "Release")) {
      Files.writeString(dist.resolve(name), name);
    }
    SigningList list = list(formats, dist);
    assertThat(list.signedPaths()).isTrue();
    assertThat(list.rules())
        .map(SigningList.Rule::key)
        .isEqualTo(formats.stream().map(SetupBlock::group).map(RecommendedRing::keyName).toList());
    List<ListedFiles.Item> items = ListedFiles.of(list).all();
    assertThat(items).map(ListedFiles.Item::rule).containsAll(list.rules());
    assertThat(items).map(ListedFiles.Item::result).doesNotHaveDuplicates();
  }
}
