package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.HEAD;
import static io.countersign.admin.internal.index.AptRepository.PACKAGES;
import static io.countersign.admin.internal.index.AptRepository.RELEASE;
import static io.countersign.admin.internal.index.AptRepository.SUITE;
import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.AptRepository.control;
import static io.countersign.admin.internal.index.AptRepository.hash;
import static io.countersign.admin.internal.index.IndexCheckTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.openpgp.ClearSignedFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AptFormatTest {
  private static final String WIDGET = "pool/widget_1.deb";
  private static final String SOURCES = "main/source/Sources";
  private static final byte[] TARBALL = bytes("sources");
  private static final String DSC =
      "Format: 3.0 (native)\nSource: widget\nVersion: 1\nBuild-Depends: make\nChecksums-Sha256:\n"
          + line(TARBALL, "widget_1.tar.xz");

  @TempDir Path folder;
  private AptRepository own;
  private String widget;

  @BeforeEach
  void start() throws IOException {
    own = new AptRepository(folder.resolve("own"));
    widget = own.add("widget", "1");
  }

  private static String line(byte[] content, String name) {
    return " %s %d %s\n".formatted(hash("SHA-256", content), content.length, name);
  }

  @Test
  void recognisesAReleaseUnderAnyName() throws IOException {
    String release = own.packages(widget).release();
    AptFormat format = new AptFormat();

    assertThat(format.recognises("notes.txt", bytes(release))).isTrue();
    assertThat(format.recognises("notes.txt", bytes("\n" + release.replace("SHA", "sha"))))
        .isTrue();
    assertThat(format.recognises("x", bytes(own.signed(new ClearSignedFormat(), release))))
        .isTrue();
    assertThat(format.recognises(RELEASE, new byte[IndexCheck.HEAD_BYTES])).isTrue();
    assertThat(format.recognises("notes.txt", bytes("For example:\n\n" + release))).isFalse();
    assertThat(format.recognises("Packages", bytes(widget))).isFalse();
    assertThat(format.recognises("widget.dsc", bytes(DSC))).isFalse();
    assertThat(format.recognises("main/source/Release", bytes("Component: main\n"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "Release, ./a.deb, a.deb",
    "repo/Release, a.deb, repo/a.deb",
    "repo/amd64/Release, amd64/a.deb, repo/amd64/a.deb",
    "dists/stable/Release, pool/a.deb, pool/a.deb",
    "out/apt/dists/stable/updates/Release, pool//a.deb, out/apt/pool/a.deb",
    "mydists/x/Release, a.deb, mydists/x/a.deb"
  })
  void findsThePoolOfEachLayout(String release, String stated, String path) {
    assertThat(AptRelease.parse(release, bytes(HEAD)).packagePath(stated)).isEqualTo(path);
  }

  @Test
  void refusesALineThatSha256sumWouldCheck() throws IOException {
    String hidden = "Description: tools\n " + "a".repeat(64) + "  other.iso\n";
    byte[] release = bytes(own.packages(widget).release(hidden));

    assertRefused(
        () -> new AptFormat().read(RELEASE, release, new DirectoryFiles(own.root)), "other.iso");
  }

  @Test
  void readsTheDatesThatAptReads() {
    for (String date : List.of("Mon, 05 Oct 2026 09:00:00 +0000", "Mon,  5 Oct 2026 9:00:00 UTC")) {
      assertThat(AptRelease.parse(RELEASE, bytes("Date: " + date)).date())
          .contains(Instant.parse("2026-10-05T09:00:00Z"));
    }
    for (String date :
        List.of("Mon, 05 Oct 2026 09:00:00 +0100", "Mon, 31 Nov 2026 09:00:00 Z", "")) {
      assertRefused(() -> AptRelease.parse(RELEASE, bytes("Date: " + date)), "Date is not a time");
    }
    assertRefused(
        () -> AptRelease.parse(RELEASE, bytes("Valid-Until: Mon, 05 Oct 2026 09:00:00 Z")),
        "no Date");
  }

  @Test
  void ignoresTheLineThatAptFtparchiveWritesForTheReleaseItself() throws IOException {
    String release = own.packages(widget).release();
    String listed = release.replace("SHA256:\n", "SHA256:\n" + line(TARBALL, "Release"));

    assertThat(own.follow(listed).compared()).isOne();
    assertThat(new AptFormat().differences(RELEASE, bytes(listed), bytes(release))).isEmpty();
  }

  @Test
  void refusesAReleaseThatClientsCouldReadInTwoWays() throws IOException {
    String release = own.packages(widget).release();

    assertRefused(() -> own.follow(release + "\nSuite: x\n"), "exactly one stanza");
    assertRefused(() -> own.follow(release + "sha256:\n"), "repeats the field sha256");
    assertRefused(
        () -> own.follow(release.replace("SHA256:\n", "SHA256:\n" + line(TARBALL, PACKAGES))),
        "two sizes or hashes for " + PACKAGES);
    assertRefused(() -> own.follow(release.replace(" main/", " ./main/")), "a dot: ./main/");
    assertRefused(() -> own.follow(release.replace(" main/", " ../main/")), "leaves");
    assertRefused(() -> own.follow(release.replaceFirst("(?s)SHA256:.*", "")), "no strong hash");
  }

  @ParameterizedTest
  @ValueSource(strings = {".gz", ".xz", ".bz2", ".zst"})
  void everyFormMustSayTheSame(String suffix) throws IOException {
    assertThat(own.list(PACKAGES, widget, "", suffix).follow().compared()).isOne();

    own.list(PACKAGES, widget.replace("libc6", "other"), suffix);
    assertRefused(own::follow, SUITE + PACKAGES + suffix + " does not say the same");
  }

  @Test
  void aPlainFormThatIsLeftOutMustBeTheContentOfTheOthers() throws IOException {
    own.packages(widget);
    Files.delete(own.root.resolve(SUITE + PACKAGES));
    assertThat(own.follow().compared()).isOne();

    own.list(PACKAGES, widget.replace("libc6", "other"), "");
    Files.delete(own.root.resolve(SUITE + PACKAGES));
    assertRefused(own::follow, "Packages.gz does not say the same as " + SUITE + PACKAGES);
  }

  @Test
  void aListMustBeThereAndHaveItsHash() throws IOException {
    own.packages(widget).write(SUITE + PACKAGES + ".gz", bytes("not gzip"));
    assertRefused(own::follow, "Packages.gz differs from the file that " + RELEASE + " lists");

    Files.delete(own.root.resolve(SUITE + PACKAGES + ".gz"));
    assertRefused(own::follow, "Packages.gz, which is missing");

    own.packages(widget).write(SUITE + PACKAGES, bytes(widget.replace("a tool", "b tool")));
    assertRefused(own::follow, "Packages differs");
  }

  @Test
  void aFormByHashStandsInForItsNameAndMustMatchToo() throws IOException {
    String byHash = SUITE + "main/binary-amd64/by-hash/SHA256/" + hash("SHA-256", bytes(widget));
    String release = own.list(PACKAGES, widget, "").release(HEAD + "Acquire-By-Hash: yes\n");
    own.write(byHash, TARBALL);
    assertRefused(own::follow, byHash + " differs");

    own.write(byHash, bytes(widget));
    own.write(SUITE + PACKAGES, TARBALL);
    assertRefused(() -> own.follow(release), "Packages differs");

    Files.delete(own.root.resolve(SUITE + PACKAGES));
    assertThat(own.follow(release).compared()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "main/binary-amd64/Packages.diff/Index, without pdiffs",
    "main/i18n/Translation-en.diff/Index, without pdiffs",
    "main/binary-amd64/Packages.lz4, leave that form out",
    "main/binary-amd64/Packages.lzma, leave that form out",
    "main/installer-amd64/current/images/SHA256SUMS, sign it on its own",
    "en, sign it on its own"
  })
  void whatCannotBeCheckedIsNoMatch(String name, String step) {
    assertRefused(() -> own.packages(widget).list(name, "", "").follow(), name, step);
  }

  @Test
  void cataloguesAreHashedAndNotCounted() throws IOException {
    own.packages(widget)
        .list("main/binary-amd64/Release", "Component: main\n", "")
        .list("main/Contents-amd64", "usr/bin/widget utils/widget\n", "", ".gz")
        .list("main/dep11/Components-amd64.yml", "---\n", ".xz");

    assertThat(own.follow().compared()).isOne();
    assertThat(own.follow().notes())
        .singleElement()
        .asString()
        .endsWith(": main/Contents-amd64, main/dep11/Components-amd64.yml");
    assertRefused(() -> own.list("main/Contents-amd64", "x\n", ".gz").follow(), "not say the same");
  }

  @Test
  void aTranslationCannotMakeAPackageEssential() throws IOException {
    String text = "Package: widget\nDescription-md5: 0\nDescription-de: ein Werkzeug\n";

    assertThat(
            own.packages(widget).list("main/i18n/Translation-de", text, ".bz2").follow().compared())
        .isOne();
    own.list("main/i18n/Translation-de", text + "Essential: yes\n", ".bz2");
    assertRefused(own::follow, "Translation-de", "gives widget the field Essential");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".gz", ".xz", ".zst"})
  void readsTheControlFileInEachCompression(String suffix) throws IOException {
    assertThat(own.packages(own.add(WIDGET, control("widget", "1"), suffix)).follow().compared())
        .isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "Package: widget, Package: libc6, Package",
    "Version: 1, Version: 9, Version",
    "amd64, all, Architecture",
    "libc6, backdoor, Depends",
    "Depends, Suggests, no Depends",
    "Depends, Essential: yes|Depends, no Essential",
    "Depends, pre-DEPENDS: x|Depends, no Pre-Depends",
    "Depends, Task: desktop|Depends, no Task",
    "Depends, Priority: Required|Depends, no Priority",
    "Depends, Not-Invented-Yet: x|Depends, no Not-Invented-Yet"
  })
  void aFieldThatClientsActOnMustAgree(String honest, String forged, String named) {
    String entry = widget.replace(honest, forged.replace('|', '\n'));

    assertRefused(() -> own.packages(entry).follow(), "the entry of " + WIDGET, named);
  }

  @Test
  void anArchiveMayOverrideReorderAndFoldFields() throws IOException {
    String entry =
        "Section: admin\nPriority: extra\nMaintainer: Us\nVERSION:1\n"
            + widget
                .replace("Version: 1\n", "")
                .replace("libc6 ", "libc6\n\t")
                .replace("a tool", "short");

    assertThat(own.packages(entry.replace("\n", "\r\n")).follow().compared()).isOne();
  }

  @Test
  void anEntryMustNameAPackage() throws IOException {
    own.write(WIDGET, TARBALL);

    own.packages(AptRepository.entry(control("widget", "1"), WIDGET, TARBALL));
    assertRefused(own::follow, WIDGET + " cannot be read as a Debian package");
    assertRefused(() -> own.packages(control("widget", "1")).follow(), "widget has no Filename");
    assertRefused(
        () -> own.packages(widget.replace("amd64", "source")).follow(), "the architecture source");
  }

  @Test
  void whatCameWithTheListsIsNoCopy() throws IOException {
    own.packages(own.add(SUITE + "main/evil.deb", control("evil", "1"), ""));
    assertRefused(own::follow, SUITE + "main/evil.deb", "outside dists");

    own.packages(own.add("Contents-amd64", control("evil", "1"), ""));
    assertRefused(own::follow, "Contents-amd64", "ends in .deb");
  }

  /** Writes a source package, and returns its entry. */
  private String source(String file) throws IOException {
    own.write("pool/widget_1.dsc", bytes(file));
    own.write("pool/widget_1.tar.xz", TARBALL);
    return DSC.replace("Source:", "Package:")
        + line(bytes(file), "widget_1.dsc")
        + "Directory: pool\n";
  }

  private IndexResult followSource(String entry) throws IOException {
    return own.list(SOURCES, entry, ".gz").follow();
  }

  @Test
  void followsASourcePackageWithOrWithoutASignature() throws IOException {
    assertThat(followSource(source(DSC)).compared()).isEqualTo(2);
    assertThat(followSource(source(own.signed(new ClearSignedFormat(), DSC))).compared())
        .isEqualTo(2);
  }

  @Test
  void aSourceEntryMustAgreeWithItsDsc() throws IOException {
    String entry = source(DSC);
    String tarball = line(TARBALL, "widget_1.tar.xz");
    own.write("pool/more", TARBALL);

    assertRefused(() -> followSource(entry.replace("make", "x")), "widget_1.dsc", "Build-Depends");
    assertRefused(() -> followSource(entry.replace("Package: w", "Package: x")), "Package: xidget");
    assertRefused(
        () -> followSource(entry.replace(tarball, tarball + line(TARBALL, "more"))), "Files: more");
    assertRefused(() -> followSource(entry.replace(tarball, "")), "no Files");
    assertRefused(() -> followSource(entry.replace(".dsc", ".txt")), "exactly one .dsc");
    assertRefused(() -> followSource(entry.replace("Directory: ", "Directory: ../")), "leaves");
    own.write("pool/widget_1.tar.xz", bytes("changed"));
    assertRefused(() -> followSource(entry), "widget_1.tar.xz differs");
    assertRefused(
        () -> followSource(entry.replace(tarball, line(bytes("changed"), "widget_1.tar.xz"))),
        "another widget_1.tar.xz");
  }

  @Test
  void doesNotFetchAPublishedListThatHasNotChanged() throws IOException {
    AptRepository server = new AptRepository(folder.resolve("server"));
    PublishedRepository published = server.publish(own.packages(widget).release());
    Files.delete(own.root.resolve(WIDGET));

    assertThat(own.follow(published).unchanged()).isOne();
    assertThat(own.follow(published).changes()).contains(List.of());
  }
}
