package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.SampleRepodata.REPOMD;
import static io.countersign.admin.internal.index.SampleRepodata.replaced;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.index.IndexedFile.PackageName;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepomdFormatTest {
  private static final Clock CLOCK = Clock.fixed(Instant.ofEpochSecond(1800000000), ZoneOffset.UTC);

  private final SampleRepodata sample = new SampleRepodata();
  private final RepomdFormat format = new RepomdFormat();
  private RequestersFiles requesters = OwnIndexes.NONE;
  private Optional<PublishedRepository> published = Optional.empty();

  @TempDir Path own;

  @BeforeEach
  void buildThePackage() throws IOException {
    Files.write(own.resolve("widget.rpm"), SampleRepodata.resource("widget.rpm"));
    Files.createDirectory(own.resolve("repodata"));
  }

  private IndexResult follow() throws IOException {
    return follow(sample.repomd());
  }

  private IndexResult follow(String repomd) throws IOException {
    for (var file : sample.files().entrySet()) {
      Files.write(own.resolve(file.getKey()), file.getValue());
    }
    byte[] content = repomd.getBytes(UTF_8);
    return new OwnIndexes(own, CLOCK, published, requesters).follow(REPOMD, content, content);
  }

  private static void refused(ThrowingCallable call, String... words) {
    assertThatThrownBy(call).isInstanceOf(IndexException.class).hasMessageContainingAll(words);
  }

  private static Octets entry(SampleRepodata repodata) throws IOException {
    return repodata.read().files().getFirst().entry();
  }

  @Test
  void acceptsWhatCreaterepoWrote() throws IOException {
    assertThat(follow().compared()).isEqualTo(1);
    assertThat(sample.read().files().getFirst().of())
        .contains(new PackageName("widget", "2:1.0~rc1-3", "noarch"));
    assertThat(sample.read().date()).contains(Instant.ofEpochSecond(1700000000));
  }

  @Test
  void refusesAnotherPackage() throws IOException {
    Files.writeString(own.resolve("widget.rpm"), "another");
    refused(this::follow, "widget.rpm differs");
  }

  @Test
  void checksTheFormThatWasSignedInside(@TempDir Path other) throws IOException {
    Path signed = Files.move(own.resolve("widget.rpm"), other.resolve("signed.rpm"));
    Files.writeString(own.resolve("widget.rpm"), "unsigned");
    requesters = _ -> Optional.of(signed);
    assertThat(follow().compared()).isEqualTo(1);
    sample.replacing("primary", "rival", "other");
    refused(this::follow, "widget.rpm", "conflicts other");
  }

  @Test
  void whatIsPublishedNeedsNoCopyUntilItChanges(@TempDir Path server) throws IOException {
    published = Optional.of(sample.with("group", "groups").publish(server));
    Files.delete(own.resolve("widget.rpm"));
    assertThat(follow().unchanged()).isEqualTo(2);
    sample.replacing("filelists", "data<", "other<").with("group", "other groups");
    refused(this::follow, "widget.rpm is new or changed", "comps.xml is new or changed");
  }

  @Test
  void showsADowngrade(@TempDir Path server) throws IOException {
    published = Optional.of(new SampleRepodata().replacing("primary", "~rc1", "").publish(server));
    assertThat(follow().changes().orElseThrow())
        .containsExactly(
            new PackageChange(
                PackageChange.Kind.DOWNGRADED,
                "widget",
                "noarch",
                "2:1.0-3",
                "2:1.0~rc1-3",
                List.of()));
  }

  @Test
  void refusesAFileThatIsNoPackage() throws IOException {
    byte[] text = new byte[(int) Files.size(own.resolve("widget.rpm"))];
    Files.write(own.resolve("widget.rpm"), text);
    sample.replacing("primary", "\\p{XDigit}{64}", SampleRepodata.sha256(text));
    sample.replacing("filelists", "\\p{XDigit}{64}", SampleRepodata.sha256(text));
    refused(this::follow, "widget.rpm", "not an RPM package");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          primary | <name>widget | <name>bash | its name is 'bash'
          primary | <arch>noarch | <arch>x86_64 | its architecture
          primary | <version epoch="2" | <version epoch="3" | its version is '3:1.0~rc1-3'
          primary | <version epoch="2" ver=" | <version epoch="0" ver="2: | its version
          primary | ver="1.0~rc1" | ver="1.0" | its version
          primary | rel="3" | rel="4" | its version
          primary | >Example< | >Fedora< | its vendor
          primary | widget-1.0~rc1-3.src | bash-1-1.src | its source package
          primary | widget-1.0~rc1-3.src | (none)$0 | its source package
          primary | build=" | build="1 | its build time
          primary | https://example.org | https://example.com | its URL
          primary | <rpm:provides> | $0<rpm:entry name="bash"/> | index has 'provides bash'
          primary | <rpm:entry name="thing"/> | `` | package has 'provides thing'
          primary | <rpm:requires> | $0<rpm:entry name="telnet"/> | index has 'requires telnet'
          primary | <rpm:entry name="base".*> | `` | package has 'requires base >= 1.0'
          primary | flags="GE" | flags="GT" | index has 'requires base > 1.0'
          primary | flags="GE" epoch="0" | flags="GE" epoch="1" | 'requires base >= 1:1.0'
          primary | name="base".*> | name="base >= 1.0"/> | index has 'requires base >= 1.0'
          primary | pre="1" | `` | index has 'requires setup'
          primary | GLIBC_2.34 | GLIBC_2.4 | package has 'requires libc.so.6(GLIBC_2.34)
          primary | <rpm:entry name="/usr/share.*> | `` | package has 'requires /usr/share
          primary | a or b | a or c | index has 'requires (a or c)'
          primary | (?s)<rpm:conflicts>.*</rpm:conflicts> | `` | package has 'conflicts rival < 2'
          primary | old-widget | openssh | index has 'obsoletes openssh <= 0.9-1'
          primary | friend | foe | index has 'recommends foe'
          primary | "hint" | "foe" | index has 'suggests foe > 1'
          primary | x and y | bash or y | index has 'supplements (bash or y)'
          primary | "host" | "bash" | index has 'enhances bash'
          primary | </format> | <file>/bin/sh</file>$0 | index has 'file /bin/sh'
          primary | <file>/usr/bin/widget</file> | `` | package has 'file /usr/bin/widget'
          filelists | </package> | <file>/usr/lib/libc.so</file>$0 | filelists.xml has other files
          filelists | <file>/usr/share/widget/data</file> | `` | filelists.xml has other files
          """)
  void refusesAnEntryThatTheHeaderDoesNotConfirm(String type, String from, String to, String why)
      throws IOException {
    sample.replacing(type, from, to);
    refused(this::follow, "the entry of widget.rpm", why);
    assertThat(entry(sample)).isNotEqualTo(entry(new SampleRepodata()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          name="late" | $0 pre="1"
          <rpm:requires> | $0<rpm:entry name="libc.so.6()(64bit)"/><rpm:entry name="thing"/>
          </format> | <file>/usr/share/widget/data</file>$0
          >widget< | ><![CDATA[wid]]><!-- - -->&#103;et<
          """)
  void acceptsOtherTrueEntries(String from, String to) throws IOException {
    sample.replacing("primary", from, to);
    assertThat(follow().compared()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          primary | href="widget | href="../widget | ../widget.rpm leaves
          primary | href="widget | href="/widget | /widget.rpm leaves
          primary | href="widget | href="https://example.org/widget | example.org/widget.rpm leaves
          primary | href="widget | href="./RepoData/widget | package inside repodata
          primary | <location | $0 xml:base="https://example.org/" | without --baseurl
          primary | type="sha256" | type="sha" | --checksum sha256
          primary | </format> | $0<name>bash</name> | a second <name>
          primary | </format> | <name>bash</name>$0 | <name> in <format>
          primary | </format> | <rpm:requires/>$0 | a second <rpm:requires>
          primary | </format> | <rpm:freshens/>$0 | <rpm:freshens>
          primary | (?s)rpm:conflicts>(.*)rpm:conflicts> | x:conflicts>$1x:conflicts> | <x:conflicts>
          primary | name="friend" | $0 kind="pattern" | 'kind' in <rpm:entry>
          primary | name="friend" | x:$0 | 'x:name' in <rpm:entry>
          primary | name="friend" | $0 flags="" | malformed dependency
          primary | name="early" | $0 pre="10" | malformed dependency
          primary | <package | $0 pkgid="00" | 'pkgid' in <package>
          primary | </metadata> | <patch/>$0 | <patch>
          primary | (?s)<package.*</package> | $0$0 | widget.rpm twice
          primary | <metadata | <!DOCTYPE metadata [<!ENTITY a "b">]>$0 | a DTD
          primary | UTF-8 | ISO-8859-1 | not XML 1.0 in UTF-8
          primary | </metadata> | $0<metadata/> | not well-formed
          primary | </metadata> | `` | not well-formed
          filelists | </package> | <rpm:obsoletes/>$0 | <rpm:obsoletes>
          filelists | (?s)<package.*</package> | `` | lacks widget.rpm
          filelists | (?s)(<package.*?>).*</package> | $0$1</package> | two lists of files for widget
          other | </package> | <location href="a.rpm"/>$0 | <location> in <package>
          other | </otherdata> | <package/>$0 | in place of a hash
          """)
  void refusesAListThatDnfCouldReadOtherwise(String type, String from, String to, String why) {
    sample.replacing(type, from, to);
    refused(this::follow, why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          (<checksum type="sha256">).{8} | $100000000 | repodata/primary.gz does not have the checksum
          (<open-checksum type="sha256">).{8} | $100000000 | primary.gz does not have the open-checksum
          <size> | <size>1 | primary.gz does not have the checksum and size
          <size>\\d | <size> | primary.gz does not have the checksum and size
          <open-size> | <open-size>1 | open-size
          sha256 | md5 | --checksum sha256
          primary.gz | absent.gz | repodata/absent.gz, which is missing
          repodata/primary | primary | outside repodata
          repodata/primary | repodata/../../primary | leaves
          <location | $0 xml:base="https://example.org/" | without --baseurl
          type="other" | type="primary" | repeated
          (?s)<data type="filelists".*?</data> | `` | names no filelists.xml
          <timestamp>17 | <timestamp>19 | in the future
          <timestamp>17 | <timestamp>x | timestamp
          """)
  void refusesAWrongRepomd(String from, String to, String why) {
    refused(() -> follow(replaced(sample.repomd(), from, to)), why);
  }

  @Test
  void refusesARepomdThatIsAlsoAListOfChecksums() {
    String line = "<!--\n" + "ab".repeat(32) + "  system.iso\n-->";
    refused(() -> follow(sample.repomd() + line), "does not begin with a tag");
  }

  @ParameterizedTest
  @CsvSource({
    "primary_db, with --no-database",
    "primary_zck, without --zck",
    "group_zck, without --zck",
    "prestodelta, without --deltas",
    "filelists-ext, without --filelists-ext"
  })
  void namesTheOptionThatLeavesOutWhatCannotBeChecked(String type, String option)
      throws IOException {
    sample.with(type, "anything");
    refused(this::follow, "repodata/" + type + ".gz", "createrepo_c " + option);
    assertThat(
            format
                .readPublished(
                    REPOMD, sample.repomd().getBytes(UTF_8), sample, new SampleRepodata().read())
                .files())
        .isEqualTo(new SampleRepodata().read().files());
  }

  @ParameterizedTest
  @CsvSource({
    "group_gz, comps.xml",
    "updateinfo, updateinfo.xml",
    "modules, modules.yaml",
    "primary_gz, primary_gz"
  })
  void metadataWithoutAPackageNeedsTheApproversOwnFile(String type, String name)
      throws IOException {
    sample.with(type, "the requester's");
    refused(this::follow, name + ", and you have no copy");
    Files.writeString(own.resolve(name), "mine");
    refused(this::follow, name + " differs");
    sample.with(type, "mine");
    assertThat(follow().compared()).isEqualTo(2);
  }

  @Test
  void allFormsOfTheGroupsSayTheSame() {
    sample.with("group", "one").with("group_gz", "another");
    refused(this::follow, "repodata/group_gz.gz differs from another form of comps.xml");
  }

  @Test
  void anEntryIsUnchangedWhenOnlyItsFileTimeOrChangelogIs() throws IOException {
    sample.replacing("primary", "file=\"\\d+", "file=\"5").replacing("other", "First", "Second");
    sample.with("primary", sample.text("primary").replaceAll(">\\s+<", "><"));
    assertThat(entry(sample)).isEqualTo(entry(new SampleRepodata()));
  }

  @Test
  void theTagsNameTheRepository() throws IOException {
    String tagged = replaced(sample.repomd(), "<data", "<tags><repo>stable</repo></tags>$0");
    assertThat(format.read(REPOMD, tagged.getBytes(UTF_8), sample).identity())
        .isEqualTo("repo stable");
  }

  @Test
  void pathsBeginAtTheDirectoryThatHasRepodata() throws IOException {
    byte[] repomd = sample.with("group", "mine").repomd().getBytes(UTF_8);
    assertThat(format.read("el9/" + REPOMD, repomd, path -> sample.open(path.substring(4))).files())
        .extracting(IndexedFile::path)
        .containsExactly("el9/widget.rpm", "el9/comps.xml");
    refused(
        () -> format.read("repomd.xml", repomd, sample), "give the directory that has repodata");
  }

  @Test
  void boundsAnEntryButNotTheNumberOfEscapes() throws IOException {
    sample.replacing("other", "First", "&lt;".repeat(200_000));
    assertThat(follow().compared()).isEqualTo(1);
    sample.replacing("filelists", "<file>", "<file/>".repeat(StrictXml.MOST_ELEMENTS) + "$0");
    refused(sample::read, "filelists.gz has an entry of more than 250000 elements");
    sample.with("primary", "<metadata packages='" + "1".repeat(StrictXml.MOST_CHARACTERS));
    refused(sample::read, "primary.gz has an entry of more than 16 MiB");
  }

  @Test
  void refusesAnotherEncoding() {
    sample.with("primary", sample.text("primary").getBytes(ISO_8859_1));
    refused(this::follow, "primary.gz is not UTF-8");
  }

  @Test
  void isRecognisedUnderAnyName() {
    String repomd = sample.repomd();
    String padding = " ".repeat(IndexCheck.HEAD_BYTES);
    assertThat(OwnIndexes.isIndex("notes.txt", repomd.getBytes(UTF_8))).isTrue();
    assertThat(OwnIndexes.isIndex("notes.txt", repomd.getBytes(UTF_16))).isTrue();
    assertThat(OwnIndexes.isIndex("a", ("<!--" + padding + "--><repomd/>").getBytes(UTF_8)))
        .isTrue();
    assertThat(OwnIndexes.isIndex("a", (padding + "<repomd/>").getBytes(UTF_8))).isTrue();
    assertThat(OwnIndexes.isIndex("a.pom", ("<project><repomd/>" + padding).getBytes(UTF_8)))
        .isFalse();
    assertThat(OwnIndexes.isIndex("a.html", ("<!doctype html>" + padding).getBytes(UTF_8)))
        .isFalse();
    assertThat(OwnIndexes.isIndex("a.rpm", SampleRepodata.resource("widget.rpm"))).isFalse();
  }
}
