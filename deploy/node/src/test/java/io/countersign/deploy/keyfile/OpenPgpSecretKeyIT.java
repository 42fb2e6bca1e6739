package io.countersign.deploy.keyfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.bcpg.ArmoredOutputStream;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The samples are exports of gpg 2.2 and sq 0.27. Their keys protect nothing. */
class OpenPgpSecretKeyIT {
  private static final String PASSPHRASE = "geheim ä";
  private static final String PLAIN = "045A751E41CFDCC20408F4941408F49A2ADCD087";
  private static final String PRIMARY = "80088E664AF3AC85AE3E5FDB234833CBC8D19B26";
  private static final String SUBKEY = "35974737C02919392D572286C18A596F3D9F7A08";

  @TempDir private Path folder;

  private static byte[] sample(String name) throws IOException {
    try (InputStream in =
        OpenPgpSecretKeyIT.class.getResourceAsStream("/insecure-openpgp/" + name)) {
      return in.readAllBytes();
    }
  }

  private static String armored(String name) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (ArmoredOutputStream out = new ArmoredOutputStream(text)) {
      out.write(sample(name));
    }
    return text.toString(StandardCharsets.US_ASCII);
  }

  private OpenPgpIdentity imported(byte[] content, String suffix, String passphrase)
      throws IOException {
    Path file = Path.of(Files.write(folder.resolve("key"), content) + suffix);
    Optional<Path> secret =
        passphrase.isEmpty()
            ? Optional.empty()
            : Optional.of(Files.writeString(folder.resolve("passphrase"), passphrase + "\r\n"));
    assertThat(RsaKeyFile.read(file, secret).modulusBits()).isIn(256, 2048, 3072);
    return RsaKeyFile.identity(file).orElseThrow();
  }

  private void refused(byte[] content, String suffix, String passphrase, String... words) {
    assertThatThrownBy(() -> imported(content, suffix, passphrase))
        .isInstanceOf(CheckFailed.class)
        .hasMessageContainingAll(words)
        .hasNoCause();
  }

  @Test
  void readsAKeyAsPeopleSaveIt() throws IOException {
    String text = armored("plain.gpg");
    for (byte[] file :
        List.of(
            sample("plain.gpg"),
            text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_16),
            ("key: |\n" + text.indent(2) + text).getBytes(StandardCharsets.UTF_8))) {
      assertThat(imported(file, "", "").fingerprint()).isEqualTo(PLAIN);
    }
  }

  @Test
  void takesTheSigningSubkeyUnderAStub() throws IOException {
    byte[] file = sample("subkeys.gpg");
    assertThat(imported(file, "", PASSPHRASE).fingerprint()).isEqualTo(SUBKEY);
    refused(file, "", "", "import:passphrase-missing");
    refused(file, "", "another", "import:passphrase:");
    refused(file, "#" + PRIMARY, PASSPHRASE, "has its secret elsewhere");
  }

  @Test
  void takesTheSigningSubkeyOfSqAndWarnsThatItHasExpired() throws IOException {
    List<String> remarks =
        imported(sample("sq.pgp"), "", PASSPHRASE).remarks(Instant.parse("2026-01-01T00:00:00Z"));
    assertThat(remarks).hasSize(3);
    assertThat(remarks.get(0)).contains("subkey 0533B74DC36A7B1E00C137D5DB6FA199D593C31A");
    assertThat(remarks.get(1)).contains("keep the secrets");
    assertThat(remarks.get(2)).contains("expired");
  }

  @Test
  void listsTheKeysOfAnAmbiguousFile() throws IOException {
    byte[] file = Arrays.concatenate(sample("locked.gpg"), sample("plain.gpg"));
    refused(
        file,
        "",
        PASSPHRASE,
        "#FINGERPRINT",
        PLAIN,
        PRIMARY,
        SUBKEY,
        "Locked",
        "2021-03-04",
        "is not for signing");
    assertThat(imported(file, "#" + PRIMARY, PASSPHRASE).fingerprint()).isEqualTo(PRIMARY);
    assertThat(imported(file, "#0xc18a596f3d9f7a08!", PASSPHRASE).fingerprint()).isEqualTo(SUBKEY);
  }

  @Test
  void takesAnEd25519KeyUnlessTheFileHasOneRsaKeyToo() throws IOException {
    for (String name : List.of("ed25519.gpg", "sq-ed25519.pgp")) {
      OpenPgpIdentity alone = imported(sample(name), "", "");
      assertThat(KeyType.of(alone.key())).isEqualTo(KeyType.ED25519);
      byte[] both = Arrays.concatenate(sample(name), sample("plain.gpg"));
      assertThat(imported(both, "", "").fingerprint()).isEqualTo(PLAIN);
      assertThat(imported(both, "#" + alone.fingerprint(), "")).isEqualTo(alone);
    }
  }

  @Test
  void saysHowToShortenALongExport() {
    assertThatThrownBy(() -> imported(Arrays.copyOf(sample("plain.gpg"), 65537), "", ""))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("is too long", "export-minimal");
  }

  @Test
  void saysWhyAFileCannotBeImported() throws IOException {
    refused(sample("p256.gpg"), "", "", "is not RSA");
    refused(sample("locked-public.asc"), "", "", "--export-secret-keys");
    refused(Arrays.copyOf(sample("plain.gpg"), 500), "", "", "damaged or cut");
    byte[] changed = sample("plain.gpg");
    changed[500] ^= 1;
    refused(changed, "", "", "damaged");
  }
}
