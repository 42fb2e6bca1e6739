package io.countersign.admin.internal.signing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SigningListTest {
  private static final String COPY = "{ files = a.rpm, as = rpm, key = a }\n";

  @TempDir Path folder;

  @BeforeEach
  void build() throws IOException {
    create("a.rpm", "x/a.rpm", "x/y/b.rpm", "app.tar", ".hidden.rpm");
  }

  private void create(String... names) throws IOException {
    for (String name : names) {
      Path file = folder.resolve("dist").resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, name);
    }
  }

  /** Returns a list whose rules begin on line 3. */
  private String text(String to, String rules) {
    return "from = \"DIR/dist\", to = \"DIR/%s\", evidence = \"DIR/%s\"\nsign = [\n%s\n]\n"
        .formatted(to, to, rules)
        .replace("DIR", ListedFiles.portable(folder));
  }

  private List<String> results(String to, String rules) throws IOException {
    return results(text(to, rules).getBytes(StandardCharsets.UTF_8));
  }

  private List<String> results(byte[] list) throws IOException {
    return ListedFiles.of(SigningList.read(Files.write(folder.resolve("signing.conf"), list)))
        .all()
        .stream()
        .map(item -> ListedFiles.portable(folder.relativize(item.result())))
        .toList();
  }

  @Test
  void aPatternWithManyStarsIsMatchedAtOnce() throws IOException {
    create("a".repeat(100));

    assertThatThrownBy(() -> results("out", "{ files = \"" + "*a".repeat(25) + "*b\", key = a }"))
        .hasMessageContaining("matches no file");
  }

  @Test
  void resultsKeepTheirDirectoriesAndAreSortedByKeyAndPath() throws IOException {
    String rules =
        """
        { files = ["**/*.rpm", "x/*.rpm"], as = rpm, key = b }
        { files = app.tar, key = a } # key = b
        { files = "./*.{tar,zip}", as = OpenPGP, key = a }
        """;
    assertThat(results("out", rules))
        .containsExactly(
            "out/app.tar.asc", "out/app.tar.sig", "out/a.rpm", "out/x/a.rpm", "out/x/y/b.rpm");
  }

  @ParameterizedTest
  @ValueSource(strings = {"dist", "dist/signed"})
  void aSecondRunDoesNotMatchResults(String to) throws IOException {
    String rules = "{ files = \"**\", as = openpgp, key = a }";
    List<String> first = results(to, rules);
    for (String result : first) {
      create("../" + result, "../" + result + ".evidence", "../" + to + "/signing.conf.release");
    }
    assertThat(results(to, rules)).hasSize(4).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aListFromWindowsReadsTheSame(String charset) throws IOException {
    String list = "\ufeff" + text("out", "{ files = app.tar, key = a }").replace("\n", "\r\n");
    assertThat(results(list.getBytes(Charset.forName(charset)))).containsExactly("out/app.tar.sig");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          { files = ["a.rpm", "*.deb"], key = a }          | '*.deb' matches no file
          { files = a.rpm, kye = a }                       | no setting 'kye'
          { files = a.rpm }                                | needs 'files' and 'key'
          { files = a.rpm, key = a, as = rmp }             | no format 'rmp'
          { files = a.rpm, key = a, namespace = git }      | format raw has no setting 'namespace'
          { files = a.rpm, key = a, as = cms, pem = maybe } | true or false
          { files = a.rpm, key = a, hash = md5 }           | 'hash' is sha256
          { files = a.rpm, key = a, files = app.tar }      | 'files' is set twice
          ], sign = [ { files = a.rpm, key = a }           | 'sign' is set twice
          ], too = [                                       | no setting 'too'
          { files = *.rpm, key = a }                       | double quotes
          { files = 'a.rpm', key = a }                     | double quotation marks
          { files = "a-${TAG}", key = a }                  | is not expanded
          { files = "[a", key = a }                        | is not a pattern
          { files = "{a,{b}", key = a }                    | is not a pattern
          { files = "{a.rpm,../*}", key = a }              | leaves the directory
          { files = "../*", key = a }                      | leaves the directory
          { files = app.tar, key = b }                     | also the result of line 3
          { files = a.rpm, key = a, as = rpm }             | would replace
          { files = a.rpm, key = a, except = "*.rpm" }     | leaves the rule no file
          { files = a.rpm, key = a, except = "[a" }        | is not a pattern
          { files = a.rpm, key = a, result = "../{name}" } | without a directory
          { files = a.rpm, key = a, result = "{file}.s" }  | without a directory
          { files = "*", key = a, result = one.sig }       | also the result of line 4
          ], signed-paths = 1, console = [                 | true or false
          """)
  void aMistakeNamesItsLine(String rule, String cause) {
    assertThatThrownBy(() -> results("dist", "{ files = app.tar, key = a }\n" + rule))
        .isInstanceOf(AdminException.class)
        .hasMessageContainingAll("signing.conf", "line 4", cause);
  }

  @ParameterizedTest
  @CsvSource({"'', true", "signed-paths = true, true", "signed-paths = false, false"})
  void pathsAreSignedUnlessTheListIsOfAnEarlierRelease(String setting, boolean signed)
      throws IOException {
    String list = text("out", "{ files = app.tar, key = a }") + setting;
    assertThat(SigningList.read(Files.writeString(folder.resolve("a.conf"), list)).signedPaths())
        .isEqualTo(signed);
  }

  @Test
  void aSecondRunDoesNotMatchThePendingRequests() throws IOException {
    create("../signing.conf.pending/1.pending", "orders.pending");
    String list = text("out", "{ files = \"**/*.pending\", key = a }").replace("/dist\"", "\"");

    assertThat(results(list.getBytes(StandardCharsets.UTF_8)))
        .containsExactly("out/dist/orders.pending.sig");
  }

  @Test
  void exceptionsAndResultNamesApply() throws IOException {
    String rules =
        """
        { files = "**/*.rpm", except = a.rpm, as = rpm, key = a }
        { files = "*.rpm", as = openpgp, key = a }
        { files = "*.rpm", as = openpgp, key = b, result = "{name}.new.asc" }
        ], except = [ "**/y/**"
        """;
    assertThat(results("out", rules))
        .containsExactly("out/a.rpm.asc", "out/x/a.rpm", "out/a.rpm.new.asc");
  }

  private ListFindings findings(String rules) throws IOException {
    Path list = Files.writeString(folder.resolve("signing.conf"), text("out", rules));
    return new ListFindings(ListedFiles.of(SigningList.read(list)));
  }

  private static String hex(String hash, String text) throws NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance(hash).digest(text.getBytes(StandardCharsets.UTF_8)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          files = "*.{rpm, tar}"                       | line 3: ' tar' in
          files = "{x,z}/*.{rpm}"                      | line 3: 'z' in
          files = "{[a,b],c}.rpm"                      | line 3: 'c' in
          files = ["a.rpm", "*.tar"], except = app.tar | line 3: '*.tar' selects no file
          files = a.rpm, except = b.rpm                | line 3: 'b.rpm' selects no file
          """)
  void aLikelyMistakeGivesOneWarning(String settings, String words) throws IOException {
    assertThat(findings("{ key = a, " + settings + " }").beforeSigning())
        .filteredOn(line -> line.startsWith("warning: "))
        .singleElement()
        .asString()
        .contains(words);
  }

  @Test
  void unsignedFilesAreCounted() throws IOException {
    assertThat(
            findings("{ files = \"**/*.rpm\", key = a } ], except = [ x/y/b.rpm").beforeSigning())
        .satisfiesExactly(
            line -> assertThat(line).contains("no rule takes 2 files", ".hidden.rpm", "app.tar"),
            line -> assertThat(line).contains("leaves out 1 file", "b.rpm"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SUMS       | SHA-256 | UTF-8  | HEX *a.rpm
          SUMS       | SHA-512 | UTF-8  | SHA512 (a.rpm) = HEX
          hashes.txt | SHA-256 | UTF-16 | SHA256 UPPER a.rpm
          a.rpm.sha1 | SHA-1   | UTF-8  | HEX
          a.rpm.md5  | MD5     | UTF-8  | HEX
          index.gz   | SHA-256 | UTF-8  | <checksum>HEX</checksum>
          latest.yml | SHA-512 | UTF-8  | sha512: BASE64
          a.jsonl    | SHA-256 | UTF-8  | {"payload":"STATEMENT"}
          """)
  void aSignedDigestOfAChangedFileIsRejected(String name, String hash, String charset, String form)
      throws Exception {
    for (String described : List.of("a.rpm", "app.tar")) {
      String hex = hex(hash, described);
      Base64.Encoder base64 = Base64.getEncoder();
      String text =
          form.replace("HEX", hex)
              .replace("UPPER", hex.toUpperCase(Locale.ROOT))
              .replace("BASE64", base64.encodeToString(HexFormat.of().parseHex(hex)))
              .replace(
                  "STATEMENT",
                  base64.encodeToString(
                      ("{\"sha256\":\"" + hex + "\"}").getBytes(StandardCharsets.UTF_8)));
      try (OutputStream file = Files.newOutputStream(folder.resolve("dist/" + name));
          OutputStream out = name.endsWith(".gz") ? new GZIPOutputStream(file) : file) {
        out.write(text.getBytes(Charset.forName(charset)));
      }
      assertThat(findings(COPY + "{ files = " + name + ", key = a }").rejections())
          .hasSize(described.equals("a.rpm") ? 1 : 0)
          .allSatisfy(line -> assertThat(line).contains("line 4: ", name, "line 3 changes"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.rpm", "repodata/repomd.xml"})
  void aDetachedSignatureOverAChangedFileIsRejected(String name) throws IOException {
    create(name);
    assertThat(findings(COPY + "{ files = " + name + ", key = a }").rejections()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.rpm.sha1", "a.rpm.asc"})
  void anUnsignedCompanionIsRejectedUntilItIsMadeAgain(String name) throws Exception {
    Files.writeString(folder.resolve("dist/" + name), hex("SHA-1", "a.rpm"));
    assertThat(findings(COPY).rejections()).hasSize(1);
    create("../out/" + name);
    assertThat(findings(COPY).rejections()).isEmpty();
  }

  @Test
  void aFileThatMayNotBePublishedOnlyWarns() throws Exception {
    Files.writeString(folder.resolve("dist/build.log"), hex("SHA-256", "a.rpm"));
    assertThat(findings(COPY).rejections()).isEmpty();
    assertThat(findings(COPY).warnings()).first().asString().contains("warning: ", "build.log");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {**/b.rpm,**/*.tar}   | app.tar x/y/b.rpm
          {x/{a,y/b},a}.rpm     | a.rpm x/a.rpm x/y/b.rpm
          {,x/}a.rpm            | a.rpm x/a.rpm
          x/{,y}/*.rpm          | x/a.rpm x/y/b.rpm
          {.hidden,a}.rpm       | .hidden.rpm a.rpm
          """)
  void bracesExpandAsInAShell(String pattern, String names) throws IOException {
    assertThat(results("out", "{ files = \"" + pattern + "\", key = a }"))
        .map(result -> result.replaceAll("^out/|\\.sig$", ""))
        .containsExactly(names.split(" "));
  }

  @Test
  void aResultThatAnotherNeedsAsItsDirectoryIsRefused() throws IOException {
    create("app.tar.sig/inner");
    assertThatThrownBy(() -> results("out", "{ files = \"**\", key = a }"))
        .hasMessageContaining("both a file and a directory");
  }

  @Test
  void noResultIsWrittenThroughALinkedDirectory() throws IOException {
    Path out = Files.createDirectory(folder.resolve("out"));
    Files.createSymbolicLink(out.resolve("x"), folder.resolve("dist"));
    assertThatThrownBy(() -> ListedJobs.output(out, out.resolve("x/new/a.sig"), true, List.of()))
        .hasMessageContaining("is a symbolic link");
    assertThat(folder.resolve("dist/new")).doesNotExist();
  }

  @Test
  void whatTheListDoesNotWriteIsNamedAmongTheResults() throws IOException {
    create("../out/x/a.rpm.sig", "../out/x/old.sig", "../out/extra.exe");
    assertThat(findings("{ files = x/a.rpm, key = a }").beforeSigning())
        .filteredOn(line -> line.contains("does not cover"))
        .singleElement()
        .asString()
        .contains("old.sig", "extra.exe")
        .doesNotContain("a.rpm.sig");
  }

  @Test
  void anOutdatedBlockMapWarnsUntilItIsMadeAgain() throws IOException {
    create("a.rpm.blockmap");
    ListFindings signed = findings(COPY + "{ files = a.rpm.blockmap, key = a }");
    assertThat(signed.rejections()).isEmpty();
    assertThat(signed.warnings()).anyMatch(line -> line.contains("a.rpm.blockmap will not fit"));
    assertThat(findings(COPY).warnings()).anyMatch(line -> line.contains("will not fit"));
    create("../out/a.rpm.blockmap");
    assertThat(findings(COPY).warnings()).noneMatch(line -> line.contains("will not fit"));
  }

  @Test
  void onlyAStaleFileOfTheListItselfIsSureToBeRejected() throws Exception {
    Files.writeString(folder.resolve("dist/a.rpm.sha1"), hex("SHA-1", "a.rpm"));
    String signed = COPY + "{ files = a.rpm.sha1, key = a }";
    assertThat(findings(signed).certainRejections()).hasSize(1);
    assertThat(findings(COPY).certainRejections()).isEmpty();
  }

  @Test
  void aProgramWithoutASignatureInsideIsNamed() throws IOException {
    for (String name : List.of("a.exe", "SETUP.EXE", "core.Dll", "vendor.dll", "left.sys")) {
      try (InputStream in =
          getClass().getResourceAsStream("/io/countersign/client/internal/formats/app.exe")) {
        Files.copy(in, folder.resolve("dist/" + name));
      }
    }
    create("text.dll");
    String detached = "{ files = \"*\", except = [a.exe, left.sys], key = a }\n";
    String inside = "{ files = \"*.exe\", except = vendor.dll, as = authenticode, key = a }";
    assertThat(findings(detached + inside).missedEmbedding(false))
        .singleElement()
        .asString()
        .contains("SETUP.EXE", "core.Dll", "left.sys")
        .doesNotContain("a.exe", "vendor.dll", "text.dll");
    assertThat(findings(detached).missedEmbedding(false))
        .singleElement()
        .asString()
        .contains("SETUP.EXE", "core.Dll", "vendor.dll")
        .doesNotContain("a.exe", "left.sys");
    String bySuffix = "{ files = \"*.{EXE,Dll,dll}\", key = a }";
    assertThat(findings(bySuffix).missedEmbedding(false)).isEmpty();
    assertThat(findings(bySuffix).missedEmbedding(true))
        .singleElement()
        .asString()
        .contains("a.exe", "left.sys")
        .doesNotContain("core.Dll");
  }

  @Test
  void aSeventeenthKeyIsRefused() throws IOException {
    StringBuilder rules = new StringBuilder();
    for (char key = 'a'; key <= 'q'; key++) {
      create("f" + key);
      rules.append("{ files = f%s, key = %s }\n".formatted(key, key));
    }
    assertThatThrownBy(() -> results("out", rules.toString()))
        .hasMessageContainingAll("line 19", "16 keys");
  }
}
