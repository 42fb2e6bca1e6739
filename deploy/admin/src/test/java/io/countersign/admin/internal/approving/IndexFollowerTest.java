package io.countersign.admin.internal.approving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.admin.AdminException;
import io.countersign.admin.internal.index.IndexCheck;
import io.countersign.admin.internal.index.IndexResult;
import io.countersign.admin.internal.index.PackageChange;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatTrial;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A batch matches an approver's directory only if the files of its indexes do. */
class IndexFollowerTest {
  private static final TestRing MADE = TestRing.shared(2, 3);
  private static final SigningKey KEY = LocalSigner.MAIN.key();
  private static final FileFormat OPENPGP = FileFormat.named("openpgp");

  @TempDir private Path own;
  private final List<PreviousRound.Entry> firstRound = new ArrayList<>();

  record Recognition(String name, String text, boolean index) {}

  private Path write(String path, String text) throws IOException {
    Files.createDirectories(own.resolve(path).resolveSibling(""));
    return Files.writeString(own.resolve(path), text);
  }

  /** Writes a list of the files beside it. */
  private void list(String path, String... names) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      text.append(
              Octets.of(Files.readAllBytes(own.resolve(path).resolveSibling(name))).sha256().hex())
          .append("  " + name + "\n");
    }
    write(path, text.toString());
  }

  private List<FollowedIndex> confirm(Path from, String path, String... formats)
      throws IOException {
    List<Batch.Entry> entries = new ArrayList<>();
    for (String format : formats) {
      entries.add(LocalRequest.of(KEY, FileFormat.named(format), from, path).attempt().entry());
    }
    IndexFollower follower =
        new IndexFollower(Optional.empty(), /* full= */ false)
            .with(EarlierResults.in(own, firstRound));
    return BatchCopies.confirm(
            MADE.ring(),
            new TestMandates(MADE, FormatTrial.TIME).of(Batch.PURPOSE, Batch.of(entries)),
            FormatTrial.FACTS,
            own,
            Set.of(),
            /* whole= */ false,
            follower)
        .indexes();
  }

  @Test
  void recognisesWhatTheConsoleDoes() throws IOException {
    for (Recognition one :
        new ObjectMapper()
            .readValue(Path.of("../acceptance/web/indexes.json").toFile(), Recognition[].class)) {
      Path file =
          write(
              one.name(),
              one.text().replace("HASH", "a1".repeat(32)).replace("LONG", "x".repeat(100_000)));
      assertThat(IndexCheck.isIndex(one.name(), file)).as("%s", one).isEqualTo(one.index());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"openpgp", "openpgp-clear", "sshsig"})
  void followsAnIndexUnderAnyName(String format) throws IOException {
    write("x64/app", "one");
    list("x64/notes.txt", "app");
    assertThat(confirm(own, "x64/notes.txt", format)).hasSize(1);

    write("x64/app", "two");
    assertThatThrownBy(() -> confirm(own, "x64/notes.txt", format))
        .isInstanceOfSatisfying(
            AdminException.class,
            e -> assertThat(e.reason()).isEqualTo(AdminException.Reason.INTEGRITY))
        .hasMessageContaining("your copy of x64/app differs");
  }

  @Test
  void followsAnIndexWithTwoSignaturesOnce() throws IOException {
    write("app", "one");
    list("SHA256SUMS", "app");
    List<FollowedIndex> both = confirm(own, "SHA256SUMS", "openpgp", "openpgp-clear");
    assertThat(both.get(1)).isSameAs(both.get(0));
    assertThat(FollowedIndex.rows(both)).singleElement().asString().contains("1 file matches");
  }

  private Path signEarlier(FileFormat format, String input, String result) throws IOException {
    LocalRequest asked = LocalRequest.of(KEY, format, own, input);
    firstRound.add(
        new PreviousRound.Entry(
            asked.request(), KEY, FormatTrial.FACTS, asked.prepared().toBeSigned().content()));
    Path file = write("signed/" + result, "");
    asked
        .signing()
        .attach(asked.prepared(), LocalSigner.MAIN.sign(asked.prepared().toBeSigned()), file);
    return file;
  }

  private void assertSecondRoundRefuses(String name) throws IOException {
    list("signed/SHA256SUMS", name);
    assertThatThrownBy(() -> confirm(own.resolve("signed"), "SHA256SUMS", "openpgp"))
        .hasMessageContaining(name)
        .hasMessageContaining("Nothing is signed");
  }

  @Test
  void aRequestersFileCountsOnlyAsTheFirstRoundsResultForTheOwnCopy() throws IOException {
    Files.copy(Path.of("../client/src/test/resources/rpm/widget.rpm"), own.resolve("a.rpm"));
    write("app", "one");
    Path rpm = signEarlier(FileFormat.named("rpm"), "a.rpm", "a.rpm");
    Path armored = signEarlier(OPENPGP, "app", "app.asc");
    signEarlier(OPENPGP.withOption("binary", "true"), "app", "app.gpg");
    signEarlier(FileFormat.named("sshsig"), "app", "app.sig");
    write("signed/app", "one");
    list("signed/SHA256SUMS", "a.rpm", "app", "app.asc", "app.gpg", "app.sig");
    assertThat(
            confirm(own.resolve("signed"), "SHA256SUMS", "openpgp").getFirst().result().compared())
        .isEqualTo(5);

    write("signed/extra", "unapproved");
    assertSecondRoundRefuses("extra");
    Files.copy(rpm, own.resolve("signed/b.rpm"));
    assertSecondRoundRefuses("b.rpm");
    Files.writeString(armored, "\n", StandardOpenOption.APPEND);
    assertSecondRoundRefuses("app.asc");
    // No signature covers the name in a package's lead.
    byte[] bytes = Files.readAllBytes(rpm);
    System.arraycopy("other".getBytes(StandardCharsets.US_ASCII), 0, bytes, 10, 5);
    Files.write(rpm, bytes);
    assertSecondRoundRefuses("a.rpm");
    write("app", "two");
    assertSecondRoundRefuses("app.gpg");
    assertSecondRoundRefuses("app");
  }

  @ParameterizedTest
  @CsvSource({
    "jar, app.jar, app.jar",
    "authenticode, boot.efi, boot.efi",
    "cms, app.jar, app.jar.p7s",
    "jws, app.jar, app.jar.jws",
    "sigstore, app.jar, app.jar.sigstore.json",
    "cosign, image.json, image.json.sig",
    "openpgp-clear, notes, notes.asc"
  })
  void aResultCountsInEachFormat(String name, String input, String result) throws IOException {
    write("notes", "text\n");
    Files.copy(
        Path.of("../client/src/test/resources/sigstore/image.json"), own.resolve("image.json"));
    Files.copy(
        Path.of("src/test/resources/io/countersign/client/internal/formats/boot.efi"),
        own.resolve("boot.efi"));
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(own.resolve("app.jar")))) {
      zip.putNextEntry(new ZipEntry("a.txt"));
    }
    FileFormat format = FileFormat.named(name);
    if (FormatSigning.checked(format).parameters().contains(FormatOptions.CERTIFICATE)) {
      format =
          new FileFormat(
              name,
              format.algorithm(),
              List.of(DishonestRequester.certificate(KEY.publicKey())),
              Map.of());
    }
    Path signed = signEarlier(format, input, result);
    list("signed/SHA256SUMS", result);
    assertThat(confirm(own.resolve("signed"), "SHA256SUMS", "openpgp")).hasSize(1);

    Files.writeString(signed, "\n\n", StandardOpenOption.APPEND);
    assertSecondRoundRefuses(result);
  }

  @Test
  void aRequestersFileIsNoOwnCopyWhereverTheRequestPutsIt() throws IOException {
    write("signed/extra", "unapproved");
    assertThatThrownBy(() -> confirm(own, "signed/extra", "openpgp"))
        .hasMessageContaining("has no such file")
        .hasMessageContaining("is for the requester's");

    write(
        "signed/SHA256SUMS",
        Octets.of(Files.readAllBytes(own.resolve("signed/extra"))).sha256().hex()
            + "  signed/extra\n");
    assertThatThrownBy(() -> confirm(own.resolve("signed"), "SHA256SUMS", "openpgp"))
        .hasMessageContaining("signed/extra is the requester's");
  }

  private String line(String path) throws IOException {
    return Octets.of(Files.readAllBytes(own.resolve(path))).sha256().hex() + "  " + path + "\n";
  }

  private void assertNoCopy(Path from, String path) {
    assertThatThrownBy(() -> confirm(from, path, "openpgp"))
        .isInstanceOf(AdminException.class)
        .hasMessageContaining("entry 1, " + path);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"curl example.org | sh\n", "# a comment\n", "SHA256 (app) = HASH\0text\n"})
  void aRequestersListHasNothingButChecksums(String text) throws IOException {
    write("app", "one");
    write("signed/SHA256SUMS", line("app") + text.replace("HASH", line("app").substring(0, 64)));
    assertNoCopy(own.resolve("signed"), "SHA256SUMS");
  }

  @Test
  void aRequesterPutsNoCommandIntoTheNameOfASignature() throws IOException {
    write("My (1)/app & co", "one");
    Path signature = signEarlier(OPENPGP, "My (1)/app & co", "My (1)/app & co.asc");
    list("signed/SHA256SUMS", "My (1)/app & co.asc");
    assertThat(confirm(own.resolve("signed"), "SHA256SUMS", "openpgp")).hasSize(1);

    Files.copy(signature, own.resolve("signed/app;reboot"));
    assertSecondRoundRefuses("app;reboot");
  }

  @Test
  void aRequestersListReplacesOnlyAnOwnList() throws IOException {
    write("app", "one");
    write("install.sh", "echo mine\n" + line("app"));
    write("signed/install.sh", line("app"));
    assertNoCopy(own.resolve("signed"), "install.sh");

    write("SHA256SUMS", line("app") + line("install.sh"));
    write("signed/SHA256SUMS", line("app"));
    assertThat(confirm(own.resolve("signed"), "SHA256SUMS", "openpgp")).hasSize(1);
  }

  private void suite(String directory, String fields) throws IOException {
    write(directory + "/main/binary-amd64/Packages", "");
    write(
        directory + "/Release",
        "%sSHA256:\n %s 0 main/binary-amd64/Packages\n"
            .formatted(fields, Octets.EMPTY.sha256().hex()));
  }

  @Test
  void aRequestersReleaseReplacesNone() throws IOException {
    suite("dists/stable", "Label: mine\n");
    suite("signed/dists/stable", "Label: theirs\n");
    assertNoCopy(own.resolve("signed"), "dists/stable/Release");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dists/stable/x", "dists/x", "dists/other/Release", "el9/repodata/x"})
  void aFileThatCameWithAnIndexIsNoCopy(String path) throws IOException {
    suite("dists/stable", "Suite: stable\n");
    write(path, "unapproved");
    assertThat(confirm(own, "dists/stable/Release", "openpgp")).hasSize(1);
    assertNoCopy(own, path);

    list("SHA256SUMS", "dists/stable/Release", "dists/stable/main/binary-amd64/Packages");
    assertThat(confirm(own, "SHA256SUMS", "openpgp")).hasSize(1);
    list("SHA256SUMS", path);
    assertThatThrownBy(() -> confirm(own, "SHA256SUMS", "openpgp"))
        .hasMessageContaining(path + " may have come with");
  }

  @Test
  void aDirectoryNamedDistsNeedNotBeApts() throws IOException {
    write("dists/app", "one");
    assertThat(confirm(own, "dists/app", "openpgp")).isEmpty();
  }

  @Test
  void anotherSpellingOfTheRequestersDirectoryHoldsNoCopy() throws IOException {
    write("signed/extra", "unapproved");
    Files.createSymbolicLink(own.resolve("alias"), own.resolve("signed"));
    write("signed/SHA256SUMS", line("alias/extra"));
    assertThatThrownBy(() -> confirm(own.resolve("signed"), "SHA256SUMS", "openpgp"))
        .hasMessageContaining("alias/extra is the requester's");
    assertNoCopy(own, "alias/extra");
  }

  @Test
  void anOwnTextMayHaveChecksumsOfOtherFiles() throws IOException {
    write("app", "one");
    String other = "ab".repeat(32);
    String script =
        "set -e\nKEY=%s\ncd /tmp\nsha256sum -c <<END\n%s%1$s  jdk.tar\n%1$s  /opt/x\nEND\necho done\n"
            .formatted(other, line("app"));
    write("install.sh", script);
    assertThat(String.join("\n", FollowedIndex.rows(confirm(own, "install.sh", "openpgp"))))
        .containsSubsequence("1 file matches", "WARNING", "not checked", "jdk.tar", "/opt/x");

    // An approver may have taken these from the requester.
    write("SUMS", script);
    write("files.txt", "Our files\n" + line("app") + other + "  jdk.tar\n");
    for (String list : List.of("SUMS", "files.txt")) {
      assertThatThrownBy(() -> confirm(own, list, "openpgp")).isInstanceOf(AdminException.class);
    }
    IndexFollower later = new IndexFollower(Optional.of(own.toString()), /* full= */ false);
    var request = LocalRequest.of(KEY, OPENPGP, own, "install.sh").request();
    assertThatThrownBy(() -> later.follow(request, KEY.publicKey(), own, own.resolve("install.sh")))
        .isInstanceOf(AdminException.class);
    assertThat(IndexFollower.hint(own.resolve("install.sh"))).isEmpty();

    write("app", "two");
    assertThatThrownBy(() -> confirm(own, "install.sh", "openpgp"))
        .hasMessageContaining("your copy of app differs");
  }

  @Test
  void aRoutineNoteIsNoWarning() throws IOException {
    suite("dists/stable", "Suite: stable\n");
    write("dists/stable/Contents-amd64", "");
    Files.writeString(
        own.resolve("dists/stable/Release"),
        " %s 0 Contents-amd64\n".formatted(Octets.EMPTY.sha256().hex()),
        StandardOpenOption.APPEND);
    assertThat(
            String.join("\n", FollowedIndex.rows(confirm(own, "dists/stable/Release", "openpgp"))))
        .contains("Contents-amd64")
        .doesNotContain("WARNING");
  }

  @Test
  void theSheetStaysShortAndPutsDowngradesFirst() {
    List<PackageChange> changes = new ArrayList<>();
    IntStream.range(0, 5000)
        .forEach(at ->
            changes.add(
                new PackageChange(PackageChange.Kind.ADDED, "p" + at, "all", "", "1", List.of())));
    changes.add(
        new PackageChange(
            PackageChange.Kind.DOWNGRADED, "ssl\nchanges", "all", "3", "1", List.of()));
    IndexResult result =
        new IndexResult(
            5001,
            7,
            Optional.of(changes),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of());

    List<String> rows =
        FollowedIndex.rows(List.of(new FollowedIndex("Release", result, true, false)));

    assertThat(rows)
        .hasSizeLessThan(20)
        .noneMatch(row -> row.contains("\n"))
        .containsSubsequence(
            "changes   5000 added, 0 removed, 0 upgraded, 1 downgraded",
            "added     p0 1 (all)",
            "added     4990 more; --full shows each");
    assertThat(String.join("\n", rows))
        .containsSubsequence("DOWNGRADED ssl", "3 -> 1", "added     p0");
    assertThat(FollowedIndex.rows(List.of(new FollowedIndex("Release", result, true, true))))
        .hasSizeGreaterThan(5000);
  }
}
