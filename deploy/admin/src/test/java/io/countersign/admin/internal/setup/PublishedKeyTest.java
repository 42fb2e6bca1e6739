package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedKeyTest {
  private static final Path OPENPGP = Path.of("../node/src/test/resources/insecure-openpgp");

  @TempDir private Path folder;

  private PublishedKey read(String text) throws IOException {
    return PublishedKey.read(Files.writeString(folder.resolve("published"), text));
  }

  private static String certificate() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    var pair = generator.generateKeyPair();
    X500Name name = new X500Name("CN=Example");
    Date time = Date.from(Instant.EPOCH);
    return PublicKeyFile.pem(
        "CERTIFICATE",
        new JcaX509v3CertificateBuilder(name, BigInteger.ONE, time, time, name, pair.getPublic())
            .build(new JcaContentSignerBuilder("SHA256withRSA").build(pair.getPrivate()))
            .getEncoded());
  }

  @Test
  void anOpenPgpKeyGivesItsSize() throws Exception {
    PublishedKey key = PublishedKey.read(OPENPGP.resolve("locked-public.asc"));
    assertThat(key.bits("/old.key", FormatGroup.OPENPGP)).isEqualTo(2048);
    assertThat(key.bits("/old.key#35974737c02919392d572286c18a596f3d9f7a08", FormatGroup.OPENPGP))
        .isEqualTo(2048);
    assertThatThrownBy(() -> key.bits("/old.key#" + "0".repeat(40), FormatGroup.OPENPGP))
        .hasMessageContaining("has no RSA or Ed25519 keys");
    assertThat(key.chain()).isEmpty();
  }

  @Test
  void aBareKeyGivesItsTypeButNoOpenPgpIdentity() throws Exception {
    PublishedKey key =
        read(
            PublicKeyFile.pem(
                "PUBLIC KEY",
                KeyPairGenerator.getInstance("Ed25519")
                    .generateKeyPair()
                    .getPublic()
                    .getEncoded()));
    assertThat(key.bits("/old.key", FormatGroup.SSHSIG)).isEqualTo(KeyType.ED25519_BITS);
    assertThat(key.chain()).isEmpty();
    assertThatThrownBy(() -> key.bits("/old.key", FormatGroup.OPENPGP))
        .hasMessageContaining("the fingerprint would change");
  }

  @Test
  void onlyCertificatesReachTheFilesToCommit() throws Exception {
    String certificate = certificate();
    PublishedKey key = read("Bag Attributes\n" + certificate);
    assertThat(key.bits("/old.key", FormatGroup.CMS)).isEqualTo(2048);
    assertThat(key.chain()).contains(certificate);
    assertThatThrownBy(() -> read(certificate + PublicKeyFile.pem("PRIVATE KEY", new byte[32])))
        .hasMessageContaining("holds a private key");
  }

  @Test
  void aBinarySecretKeyIsNoPublishedKey() {
    assertThatThrownBy(() ->
            PublishedKey.read(OPENPGP.resolve("plain.gpg")).bits("/old.key", FormatGroup.OPENPGP))
        .hasMessageMatching("(?s).*(private|secret|no OpenPGP) key.*");
  }
}
