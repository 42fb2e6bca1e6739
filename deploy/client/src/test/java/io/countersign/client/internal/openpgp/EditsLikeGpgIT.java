package io.countersign.client.internal.openpgp;

import static io.countersign.client.internal.openpgp.SampleKey.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.countersign.client.internal.openpgp.CertificateEdits.Edit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.bcpg.PacketTags;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Makes each edit here and with the gpg on the path, and compares what gpg then lists for a user
 * who had the old key. Without gpg it is skipped, and the sample of gpg 2.5 needs that version.
 */
class EditsLikeGpgIT {
  private static final String DATE = "20700131T000000";

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void usersSeeWhatGpgsOwnEditWouldShowThem(SampleKey sample) throws Exception {
    assumeFalse(
        sample == SampleKey.GPG25
            && text(gpg(folder, new byte[0], "--version")).matches("(?s)[^\n]* 2\\.[0-4]\\..*"));
    OpenPgpCertificate key = sample.published();
    CertificateEdits edits = sample.edits(key);
    String primary = key.primary().fingerprint();
    Expiry date = new Expiry("2070-01-31");
    // gpg leaves a direct signature as it is, so it cannot change the expiry of sq's key.
    if (sample != SampleKey.SQ) {
      compare(sample, edits.expire(key.primary(), date), "--quick-set-expire", primary, DATE);
      compare(
          sample,
          edits.expire(key.primary(), new Expiry("never")),
          "--quick-set-expire",
          primary,
          "never");
    }
    OpenPgpCertificate.Key subkey = key.keys().get(1);
    compare(
        sample,
        edits.expire(subkey, date),
        "--quick-set-expire",
        primary,
        DATE,
        subkey.fingerprint());
    String name = key.userIds().get(1).text();
    compare(sample, edits.revokeUserId(name), "--quick-revoke-uid", primary, name);
    compare(sample, edits.addUserId("New"), "--quick-add-uid", primary, "New");
  }

  private void compare(SampleKey sample, List<Edit> edits, String... command) throws Exception {
    Path owner = Files.createTempDirectory(folder, "");
    byte[] theirs;
    try {
      gpg(owner, sample.file("pub"), "--import");
      gpg(owner, primarySecret(sample), "--import");
      gpg(owner, new byte[0], command);
      theirs = gpg(owner, new byte[0], "--export");
    } finally {
      new ProcessBuilder("gpgconf", "--homedir", owner.toString(), "--kill", "all")
          .start()
          .waitFor();
    }
    List<String> before = listing(sample, sample.file("pub"));
    List<String> ours = listing(sample, sample.apply(sample.published(), edits).encoded());

    assertThat(ours)
        .as(String.join(" ", command))
        .isNotEqualTo(before)
        .containsExactlyInAnyOrderElementsOf(listing(sample, theirs));
    // The primary user ID follows the key. gpg's own edit may change it, and warns of that.
    assertThat(ours.get(1)).isEqualTo(before.get(1));
  }

  /** Leaves out the subkeys, because gpg 2.5.18 cannot import all the secrets that it exports. */
  private static byte[] primarySecret(SampleKey sample) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    KeyPacket.split(sample.file("key")).stream()
        .takeWhile(packet -> packet.tag() != PacketTags.SECRET_SUBKEY)
        .forEachOrdered(packet -> out.writeBytes(packet.asRead()));
    return out.toByteArray();
  }

  /** Returns each part's type, validity, key ID, expiry, name and uses, after a refresh. */
  private List<String> listing(SampleKey sample, byte[] update) throws Exception {
    Path user = Files.createTempDirectory(folder, "");
    gpg(user, sample.file("pub"), "--no-autostart", "--import");
    gpg(user, update, "--no-autostart", "--import");
    return text(gpg(user, new byte[0], "--with-colons", "--list-keys"))
        .lines()
        .map(line -> line.split(":", -1))
        .filter(row -> List.of("pub", "uid", "uat", "sub").contains(row[0]))
        .map(row -> String.join(":", row[0], row[1], row[4], row[6], row[9], row[11]))
        .toList();
  }

  private static String text(byte[] output) {
    return new String(output, StandardCharsets.ISO_8859_1);
  }

  private static byte[] gpg(Path home, byte[] input, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "gpg",
                "--homedir",
                home.toString(),
                "--batch",
                "--faked-system-time",
                NOW.getEpochSecond() + "!"));
    command.addAll(List.of(arguments));
    Path errors = home.resolve("errors");
    Process process;
    try {
      process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    } catch (IOException missing) {
      return abort("gpg is not installed");
    }
    try (OutputStream in = process.getOutputStream()) {
      in.write(input);
    }
    byte[] output = process.getInputStream().readAllBytes();
    int exit = process.waitFor();
    assertThat(exit).as("%s: %s", command, text(Files.readAllBytes(errors))).isZero();
    return output;
  }
}
