package io.countersign.admin.internal.sign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SigningListTest {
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
          { files = "../*", key = a }                      | leaves the directory
          { files = app.tar, key = b }                     | also the result of line 3
          { files = a.rpm, key = a, as = rpm }             | would replace
          """)
  void aMistakeNamesItsLine(String rule, String cause) {
    assertThatThrownBy(() -> results("dist", "{ files = app.tar, key = a }\n" + rule))
        .isInstanceOf(AdminException.class)
        .hasMessageContainingAll("signing.conf", "line 4", cause);
  }

  @Test
  void aSecondRunDoesNotMatchThePendingRequests() throws IOException {
    create("../signing.conf.pending/1.pending", "orders.pending");
    String list = text("out", "{ files = \"**/*.pending\", key = a }").replace("/dist\"", "\"");

    assertThat(results(list.getBytes(StandardCharsets.UTF_8)))
        .containsExactly("out/dist/orders.pending.sig");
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
