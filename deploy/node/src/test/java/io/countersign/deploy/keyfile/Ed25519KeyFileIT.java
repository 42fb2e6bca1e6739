package io.countersign.deploy.keyfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The samples were made with minisign 0.11, and protect nothing. Other tools make their keys here.
 */
class Ed25519KeyFileIT {
  private static final String COMMENT = "untrusted comment: minisign encrypted secret key\n";
  private static final String PLAIN =
      "RWQAAEIyAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAF3TFpRJvGcdUJFyjEXRQehIVajW3c86v2FcuI4pnGua6WOCKPxcQkSRGzD7Wj4apvIH5pZTk2AeB4UXPcMckd8Nd+3yHJJUCAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
  private static final String PLAIN_PUBLIC =
      "RWQXdMWlEm8ZxyRGzD7Wj4apvIH5pZTk2AeB4UXPcMckd8Nd+3yHJJUC";
  private static final String LOCKED =
      "RWRTY0Iy4YUxFwcI2X2svR0SFX1BVALhbIloh8tV9DNQfWkmJ4YAAAACAAAAAAAAAEAAAAAAQKNVahCBTKWmfNRM8Umja6+tbKIsOblXXTHKw4O1JL/IKNno936uRlHLjqiFlFhNwZ8mctqrKKrK0ecFgZOGUb3/T6MNla1QdryPGmHidWIT4BBB04tpRiUo21agQcQTOoJuroiDzaw=";
  private static final String LOCKED_PUBLIC =
      "RWQ0DPZ7dhU77Y5X6QjtAbJeQepvYP0QvD0c19nGKknz/6unUMI3Q15W";

  @TempDir private Path folder;

  @BeforeAll
  static void needsSodium() {
    Ci.require(Sodium.isUsable(), "libsodium");
  }

  private ImportedKey read(String passphrase) throws IOException {
    return RsaKeyFile.read(
        folder.resolve("key"),
        Optional.of(Files.writeString(folder.resolve("passphrase"), passphrase)));
  }

  private void refused(String passphrase, String check) {
    assertThatThrownBy(() -> read(passphrase))
        .isInstanceOf(CheckFailed.class)
        .hasMessageStartingWith(check)
        .hasNoCause();
  }

  private void write(String text) throws IOException {
    Files.writeString(folder.resolve("key"), text);
  }

  private String run(String script) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("sh", "-ec", script).directory(folder.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Ci.require(process.waitFor() != 127, script);
    assertThat(process.exitValue()).as(script).isZero();
    return output;
  }

  private static void assertDealsAs(ImportedKey key, String publicBase64) {
    try (Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(key, new Threshold(2, 3), Set.of(Family.FROST))) {
      assertThat(Base64.getMimeDecoder().decode(publicBase64))
          .endsWith(Ed25519Keys.raw(KeyType.publicKey(dealing.record(Family.FROST))));
    }
  }

  private static String changed(String base64, int offset) {
    byte[] bytes = Base64.getMimeDecoder().decode(base64);
    bytes[offset] ^= 1;
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void readsAMinisignKeyAsPeopleSaveIt() throws IOException {
    for (String text :
        List.of(
            COMMENT + PLAIN,
            PLAIN,
            "\ufeff\n" + (COMMENT + PLAIN).indent(2).replace("\n", " \r\n"),
            COMMENT + PLAIN.replaceAll(".{64}", "$0\n"))) {
      write(text);
      assertThat(read("").minisignId()).contains("C7196F12A5C57417");
      assertDealsAs(read(""), PLAIN_PUBLIC);
    }
  }

  @Test
  void refusesAnythingButOneWholeMinisignKey() throws IOException {
    write(COMMENT + PLAIN_PUBLIC);
    refused("", "import:type");
    for (String line :
        List.of(
            "",
            PLAIN.substring(0, 200),
            PLAIN + "\n" + COMMENT + PLAIN,
            changed(PLAIN, 2),
            changed(PLAIN, 70),
            changed(PLAIN, 100),
            changed(PLAIN, 140),
            changed(LOCKED, 44),
            changed(LOCKED, 52))) {
      write(COMMENT + line);
      refused("", "import:form");
    }
  }

  @Test
  @Tag("slow")
  void opensAMinisignKeyOnlyWithItsPassphrase() throws IOException {
    write(COMMENT + LOCKED);
    refused("another", "import:passphrase");
    ImportedKey key = read("geheim ä\r\n");
    assertThat(key.minisignId()).contains("ED3B15767BF60C34");
    assertDealsAs(key, LOCKED_PUBLIC);
  }

  @Test
  void readsOpenSsh() throws Exception {
    String published = run("ssh-keygen -q -t ed25519 -a 1 -N secret -f key; cut -d' ' -f2 key.pub");
    assertDealsAs(read("secret"), published);
    refused("another", "import:passphrase");

    String body = run("ssh-keygen -p -P secret -N '' -f key >&2; grep -v ^- key");
    assertDealsAs(read(""), published);
    int inSeed = 170;
    write(Files.readString(folder.resolve("key")).replace(body, changed(body, inSeed) + "\n"));
    refused("", "import:form");
  }

  @Test
  void readsPkcs8() throws Exception {
    String published =
        run(
            "openssl genpkey -algorithm ed25519 -out plain; openssl pkey -in plain -pubout | grep -v ^-");
    for (String form : List.of("", "-outform DER", "-aes256 -passout pass:secret")) {
      assertThat(run("openssl pkey -in plain -out key " + form)).isEmpty();
      assertDealsAs(read("secret"), published);
    }
    refused("another", "import:passphrase");
    assertThat(run("openssl genpkey -algorithm x25519 -out key")).isEmpty();
    refused("", "import:type");
  }

  @Test
  void readsAKeyInOneMoreLayerOfBase64() throws Exception {
    byte[] pkcs8 = HexFormat.of().parseHex("302e020100300506032b657004220420" + "17".repeat(32));
    String pem =
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getEncoder().encodeToString(pkcs8));
    for (byte[] key :
        List.of(
            (COMMENT + PLAIN + "\n").getBytes(StandardCharsets.UTF_8),
            pkcs8,
            pem.getBytes(StandardCharsets.UTF_8))) {
      Path plain = Files.write(folder.resolve("plain"), key);
      Path wrapped = Files.write(folder.resolve("wrapped"), Base64.getMimeEncoder().encode(key));
      assertThat(RsaKeyFile.read(wrapped, Optional.empty()))
          .usingRecursiveComparison()
          .isEqualTo(RsaKeyFile.read(plain, Optional.empty()));
    }
  }

  @Test
  void namesTheFormsOfOtherTools() throws Exception {
    Map<String, String> forms =
        Map.of(
            "Java keystore",
            "\376\355\376\355\0\0\0\2",
            "PVK",
            "\036\361\265\260\0\0\0\0",
            "key blob",
            "\7\2\0\0\0$\0\0RSA2",
            "signify",
            COMMENT + "RWRCS" + "A".repeat(134) + "=\n",
            "signature of minisign",
            COMMENT + "RUQ=\ntrusted comment: a\n",
            "gpg-agent",
            "Key: (protected-private-key (rsa",
            "JSON Web Key",
            "{\"kty\": \"OKP\"}",
            "bare key",
            "ab".repeat(32) + "\n");
    for (var form : forms.entrySet()) {
      Path file =
          Files.writeString(folder.resolve("other"), form.getValue(), StandardCharsets.ISO_8859_1);
      assertThatThrownBy(() -> RsaKeyFile.read(file, Optional.empty()))
          .hasMessageContaining(form.getKey());
    }
  }
}
