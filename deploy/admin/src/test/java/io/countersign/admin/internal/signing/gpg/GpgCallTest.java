package io.countersign.admin.internal.signing.gpg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GpgCallTest {
  private static final String A = "A".repeat(40);
  private static final String B = "B".repeat(40);

  private static GpgCall call(String line) throws IOException {
    return GpgCall.of(List.of(line.split(" ", -1)));
  }

  @Test
  void readsOptionsAsGpgDoes() throws IOException {
    GpgCall git = call("--status-fd=2 -bsau release");
    assertThat(git.signer()).contains("release");
    assertThat(git.keyName()).contains("release");
    assertThat(call("-bu 0xabcd1234").keyName()).isEmpty();
    assertThat(git.status()).contains(2);
    assertThat(git.output()).isEqualTo("-");
    assertThat(git.format().options()).isEmpty();
    assertThat(call("-ab --no-armor -- -file").output()).isEqualTo("-file.sig");
    assertThat(call("--clear-sign -t --passphrase-fd 0 file").output()).isEqualTo("file.asc");
    assertThat(call("-buone --default-key two").signer()).contains("one");
    assertThat(call("-b --digest-algo sha384").format().algorithm().digestLength()).isEqualTo(48);
  }

  @Test
  void refusesWhatItCannotHonour() {
    Map.of(
            "-s file", "--detach-sign",
            "-bse file", "option -e",
            "-bt file", "--textmode",
            "-b --sig-notation=a@b=c", "option --sig-notation:",
            "-b --digest-algo SHA1", "SHA256",
            "-b -u one -u two", "one key",
            "-b file --armor", "one file",
            "-b --passphrase-fd 0", "passphrase",
            "-b --status-fd x", "--status-fd",
            "-bu", "needs a value")
        .forEach((line, why) ->
            assertThatThrownBy(() -> call(line))
                .as(line)
                .isInstanceOf(AdminException.class)
                .hasMessageContaining(why));
  }

  private static GpgKey key(
      String digit, String primary, int created, String user, Optional<String> unusable) {
    return new GpgKey(
        digit, digit.repeat(40), primary, Instant.ofEpochSecond(created), List.of(user), unusable);
  }

  @Test
  void choosesTheNewestUsableSubkeyAndNeverGuessesBetweenCertificates() {
    String user = "Releases <release@example.org>";
    List<GpgKey> keys =
        List.of(
            key("A", A, 9, user, Optional.empty()),
            key("1", A, 1, user, Optional.empty()),
            key("2", A, 2, user, Optional.empty()),
            key("3", A, 3, user, Optional.of("expired")),
            key("B", B, 4, "Nightly <nightly@example.org>", Optional.empty()));
    Map.of(
            A,
            "2",
            A + "!",
            "A",
            "0xbbbbbbbb",
            "B",
            "1".repeat(16),
            "1",
            "<RELEASE@example.org>",
            "2",
            "=" + user,
            "2")
        .forEach((wanted, name) -> assertThat(GpgKey.choose(keys, wanted).name()).isEqualTo(name));
    assertThat(GpgKey.choose(keys, "33333333").unusable()).isPresent();
    assertThatThrownBy(() -> GpgKey.choose(keys, "example.org")).hasMessageContaining("several");
    for (String other : List.of("", "=Releases", "C".repeat(40))) {
      assertThatThrownBy(() -> GpgKey.choose(keys, other)).hasMessageContainingAll("no key", B);
    }
  }

  @Test
  void namesGitObjects(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("data");
    assertThat(name(Files.writeString(file, "object " + A + "\ntype commit\ntag app/v1\n")))
        .contains("git tag app_v1 of " + A);
    assertThat(name(Files.writeString(file, "tree " + A + "\nauthor a\n\nFix it\n\nWhy\n")))
        .contains("git commit Fix it");
    assertThat(name(Files.writeString(file, "tree " + A + "\nauthor a\n\n" + B.repeat(3))))
        .contains("git commit " + B + B + "...");
    assertThat(name(Files.writeString(file, "tree of life\n"))).isEmpty();
  }

  private static Optional<String> name(Path data) throws IOException {
    return PipedNames.of(data, Optional.empty(), data.resolveSibling(""));
  }

  @Test
  void namesWhatOtherToolsPipe(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("data");
    assertThat(name(Files.writeString(file, "Codename: stable\nArchitectures: all\n")))
        .contains("Release of stable");
    assertThat(PipedNames.of(file, Optional.of("../a"), folder)).contains(".._a");
    assertThat(PipedNames.of(file, Optional.of(".."), folder)).contains("Release of stable");

    Path libs = Files.createDirectories(folder.resolve("build/libs"));
    Files.writeString(libs.resolve("a.jar"), "one");
    Files.writeString(libs.resolve("b.jar"), "two");
    Files.writeString(libs.resolve("c.jar"), "two");
    assertThat(name(Files.writeString(file, "one"))).contains("a.jar");
    assertThat(name(Files.writeString(file, "two"))).contains("b.jar or c.jar");
    assertThat(name(Files.writeString(file, "six"))).isEmpty();
    Path publication = Files.createDirectories(folder.resolve("build/publications/lib"));
    Files.writeString(file, "<artifactId>lib</artifactId>\n  <version>1.0</version>");
    Files.copy(file, publication.resolve("pom-default.xml"));
    assertThat(name(file)).contains("lib-1.0.pom");
  }

  @Test
  void takesWhatToolsAddByThemselves() throws IOException {
    String dpkg =
        "--weak-digest SHA1 --utf8-strings --textmode --openpgp --clearsign --personal-digest-preferences ";
    assertThat(call(dpkg + "SHA512,SHA256").format().algorithm().digestLength()).isEqualTo(32);
    assertThat(call(dpkg + "SHA1,SHA512").format().algorithm().digestLength()).isEqualTo(64);
    GpgCall gpgme =
        call(
            "--enable-special-filenames --no-sk-comments --lc-ctype C --charset utf8 --enable-progress-filter --exit-on-status-write-error --logger-fd 11 --sign --detach -- -&12");
    assertThat(gpgme.input().argument()).isEqualTo("/dev/fd/12");
    assertThat(gpgme.output()).isEqualTo("-");
    assertThat(call("-bz0 --options /dev/null -- -&12").output()).isEqualTo("-&12.sig");
    assertThatThrownBy(() -> call("-b --options gpg.conf")).hasMessageContaining("--options");
  }

  @Test
  void listsAKeyInTheFieldsOfGpg() throws IOException {
    assertThat(GpgListing.of(List.of("-b"))).isEmpty();
    GpgListing listing = GpgListing.of(List.of("--with-colons", "-K", "--", "main")).orElseThrow();
    OpenPgpKey bare = OpenPgpKey.of(LocalSigner.MAIN.key());
    String own = bare.fingerprint();
    GpgKey held =
        new GpgKey("main", own, own, bare.created(), List.of("a:b\nsec"), Optional.empty());
    assertThat(
            listing.lines(
                OpenPgpCertificate.readAll(bare.packet().getEncoded()).get(0),
                List.of(held),
                bare.created()))
        .containsExactly(
            "sec:u:2048:1:" + own.substring(24) + ":1704067200::::::sS:::+:",
            "fpr:::::::::" + own + ":",
            "uid:u::::::::a\\x3ab\\x0asec:");
  }
}
