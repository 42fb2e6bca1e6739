package io.countersign.admin.internal.gpg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.AdminException;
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
        .forEach(
            (line, why) ->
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
    assertThat(
            GitObjects.name(Files.writeString(file, "object " + A + "\ntype commit\ntag app/v1\n")))
        .contains("git tag app_v1 of " + A);
    assertThat(
            GitObjects.name(Files.writeString(file, "tree " + A + "\nauthor a\n\nFix it\n\nWhy\n")))
        .contains("git commit Fix it");
    assertThat(
            GitObjects.name(Files.writeString(file, "tree " + A + "\nauthor a\n\n" + B.repeat(3))))
        .contains("git commit " + B + B + "...");
    assertThat(GitObjects.name(Files.writeString(file, "tree of life\n"))).isEmpty();
  }
}
