package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.assessment.internal.facts.RecommendedRing;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectFilesTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final String CLIENT = "https://a.example/it's.zip";
  private static final Map<FormatGroup, String> KEYS =
      Map.of(FormatGroup.RAW, TestRing.MAIN, FormatGroup.CMS, TestRing.MAIN);
  private static final Map<FormatGroup, String> ALL_KEYS =
      Stream.of(FormatGroup.values())
          .collect(Collectors.toMap(group -> group, RecommendedRing::keyName));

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

  @ParameterizedTest
  @ValueSource(strings = {"apt,openpgp", "openpgp,apt"})
  void anAptRepositoryGetsOnlyTheSignaturesThatAptReads(String formats) throws IOException {
    Path dist =
        directory(
            "dist",
            "app.tar",
            "apt/dists/stable/Release",
            "apt/dists/stable/main/binary-amd64/Release",
            "apt/dists/stable/main/binary-amd64/Packages",
            "apt/pool/main/a/app/app_1_all.deb");
    assertThat(results(list(SetupBlock.formats(List.of(formats)), dist)))
        .containsExactlyInAnyOrder(
            "app.tar.asc as openpgp",
            "apt/dists/stable/InRelease as openpgp-clear",
            "apt/dists/stable/Release.gpg as openpgp");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dnf", "rpm,dnf"})
  void aDnfRepositoryIsIndexedAfterItsPackagesAreSigned(String typed) throws IOException {
    List<String> formats = SetupBlock.formats(List.of(typed));
    assertThat(results(list(formats, directory("dist", "noarch/a.rpm"))))
        .containsExactly("noarch/a.rpm as rpm");
    assertThat(ListText.hasSecondRound(formats)).isTrue();

    Path signed = directory("signed", "noarch/a.rpm", "repodata/repomd.xml", "SHA256SUMS");
    String second =
        ListText.ofIndexes(formats, ALL_KEYS)
            .replace("from = signed", "from = " + quoted(signed))
            .replace("after = signing.conf", "after = " + quoted(folder.resolve("signing.conf")));
    assertThat(results(SigningList.read(Files.writeString(folder.resolve("indexes.conf"), second))))
        .containsExactly("SHA256SUMS.asc as openpgp", "repodata/repomd.xml.asc as openpgp");
  }

  @ParameterizedTest
  @EnumSource(SetupBlock.CiSystem.class)
  void theWorkflowIndexesTheSignedRpmsBeforeItListsChecksums(SetupBlock.CiSystem system)
      throws IOException {
    assertThat(workflow(system, "dnf")).containsSubsequence("createrepo_c", "sha256sum");
    assertThat(workflow(system, "rpm")).doesNotContain("createrepo_c");
  }

  @Test
  void theChecksumsLeaveOutAnAptRepository() throws IOException {
    assertThat(workflow(SetupBlock.CiSystem.GITLAB, "apt", "dnf"))
        .contains("find . ! -path './apt/*' -type f -printf '%P");
    assertThat(workflow(SetupBlock.CiSystem.GITLAB, "dnf")).contains("find . -type f -printf '%P");
  }

  @Test
  void gitHubsWorkflowCarriesTheAptRepositoryToTheJobThatVerifiesIt() throws IOException {
    String workflow = workflow(SetupBlock.CiSystem.GITHUB, "apt");
    assertThat(workflow)
        .containsSubsequence("make dist", "path: dist/apt", "path: signed/apt", "step: collect");
    assertThat(Path.of("../ci/github/action.yml"))
        .content()
        .contains(
            workflow
                .lines()
                .filter(line -> line.contains("-artifact@"))
                .map(line -> line.replaceFirst(".*uses: ", ""))
                .toList());
  }

  private String workflow(SetupBlock.CiSystem system, String... formats) throws IOException {
    SetupBlock setup = files(system, formats).setup();
    return Workflows.of(setup.ci().orElseThrow(), "file", ring.genesis(), setup.formats())
        .get("file");
  }

  private Path directory(String name, String... files) throws IOException {
    for (String file : files) {
      Path path = folder.resolve(name).resolve(file);
      Files.createDirectories(path.getParent());
      Files.writeString(path, file);
    }
    return folder.resolve(name);
  }

  private static List<String> results(SigningList list) throws IOException {
    return ListedFiles.of(list).all().stream()
        .map(item ->
            list.to().relativize(item.result()).toString().replace('\\', '/')
                + " as "
                + item.rule().format().orElseThrow().name())
        .toList();
  }

  private static String quoted(Path path) {
    return "\"" + path.toString().replace('\\', '/') + "\"";
  }

  private SigningList list(List<String> formats, Path dist) throws IOException {
    String text = ListText.of(formats, ALL_KEYS).replace("from = dist", "from = " + quoted(dist));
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
