package io.countersign.deploy.keyfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.protocol.testing.SelfSignedRsa;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.ImportedKey;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfoBuilder;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEOutputEncryptorBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks every supported key format, and the errors for other files. */
class RsaKeyFileIT {
  private static final String SECRET = "a secret";

  @TempDir private Path folder = Path.of("");
  private final byte[] pkcs8 = pkcs8();

  @Test
  void readsPkcs8AndPkcs1AsPemAndDer() throws IOException {
    byte[] pkcs1 = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();

    for (byte[] file :
        new byte[][] {
          pkcs8, pkcs1, pem("PRIVATE KEY", pkcs8), pem("RSA PRIVATE KEY", pkcs1), behindText()
        }) {
      assertThat(read(file).modulusBits()).isEqualTo(2048);
    }
  }

  @Test
  void readsAnEncryptedKeyWithItsPassphraseAndNoOther()
      throws IOException, OperatorCreationException {
    byte[] encrypted = pem("ENCRYPTED PRIVATE KEY", encrypted(SECRET));
    Path right = Files.writeString(folder.resolve("right"), SECRET + "\n");
    Path wrong = Files.writeString(folder.resolve("wrong"), "another\n");

    assertThat(read(encrypted, Optional.of(right)).modulusBits()).isEqualTo(2048);
    assertRefused("import:passphrase", () -> read(encrypted, Optional.of(wrong)));
    assertRefused("import:passphrase-missing", () -> read(encrypted));
  }

  @Test
  void readsAKeyAsSshKeygenWritesIt() throws Exception {
    Path file = Files.write(folder.resolve("ca"), pem("PRIVATE KEY", pkcs8));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Optional<Path> right = Optional.of(Files.writeString(folder.resolve("right"), SECRET + "\n"));
    Optional<Path> wrong = Optional.of(Files.writeString(folder.resolve("wrong"), "another\n"));

    sshKeygen("-p -N '' -f ca");
    assertThat(file).content().contains("OPENSSH PRIVATE KEY");
    assertThat(RsaKeyFile.read(file, Optional.empty()).modulusBits()).isEqualTo(2048);
    byte[] cut = ascii(Files.readString(file).replaceFirst("\n.*\n-----END", "\n-----END"));
    assertRefused("import:form", () -> read(cut));

    sshKeygen("-p -a 1 -N '" + SECRET + "' -f ca");
    assertThat(RsaKeyFile.read(file, right).modulusBits()).isEqualTo(2048);
    assertRefused("import:passphrase", () -> RsaKeyFile.read(file, wrong));
    assertRefused("import:passphrase-missing", () -> RsaKeyFile.read(file, Optional.empty()));

    sshKeygen("-t ecdsa -a 1 -N other -f ec");
    sshKeygen("-t ed25519 -a 1 -N other -f ed");
    for (String name : new String[] {"ec", "ed.pub"}) {
      assertRefused("import:type", () -> RsaKeyFile.read(folder.resolve(name), Optional.empty()));
    }
  }

  private void sshKeygen(String arguments) throws IOException, InterruptedException {
    int exit =
        new ProcessBuilder("sh", "-c", "ssh-keygen " + arguments + " </dev/null >/dev/null")
            .directory(folder.toFile())
            .start()
            .waitFor();
    assumeTrue(exit != 127, "this system has no ssh-keygen");
    assertThat(exit).as(arguments).isZero();
  }

  @Test
  void refusesASecondPrivateKeyButNoCertificate() throws IOException {
    String key = block("PRIVATE KEY");
    String certificate = block("CERTIFICATE");
    assertThat(read(ascii(certificate + key + certificate)).modulusBits()).isEqualTo(2048);
    assertRefused(
        "import:form",
        () -> read(ByteBuffer.allocate(2 * pkcs8.length).put(pkcs8).put(pkcs8).array()));

    for (String other :
        List.of(
            key,
            key.substring(0, 100) + "\n",
            block("OPENSSH PRIVATE KEY"),
            block("EC PRIVATE KEY"),
            block("PGP PRIVATE KEY BLOCK"),
            "untrusted comment: minisign\nRWRTY0Iy" + "A".repeat(203) + "=\n")) {
      for (String file : List.of(key + certificate + other, other + key)) {
        assertThatThrownBy(() -> read(ascii(file))).hasMessageContaining("several private keys");
      }
    }
  }

  private String block(String label) {
    return new String(pem(label, pkcs8), StandardCharsets.US_ASCII);
  }

  @Test
  void readsPemThatAnEditorSaved() throws IOException {
    String text = new String(pem("PRIVATE KEY", pkcs8), StandardCharsets.US_ASCII);

    assertThat(read(ascii("0: our release key\n" + text)).modulusBits()).isEqualTo(2048);
    assertThat(read(text.getBytes(StandardCharsets.UTF_16)).modulusBits()).isEqualTo(2048);
  }

  @Test
  void aPassphraseFileMeansTheLineOrWhatOpensslReads()
      throws IOException, OperatorCreationException {
    Path file = Files.writeString(folder.resolve("windows"), "\ufeff" + SECRET + "\r\n");

    for (String used : new String[] {SECRET, "\ufeff" + SECRET + "\r"}) {
      assertThat(read(encrypted(used), Optional.of(file)).modulusBits()).isEqualTo(2048);
    }
  }

  @Test
  void readsTheOneKeyOfAPkcs12File() throws IOException, GeneralSecurityException {
    Optional<Path> right = Optional.of(Files.writeString(folder.resolve("right"), SECRET));
    Optional<Path> wrong = Optional.of(Files.writeString(folder.resolve("wrong"), "another"));
    byte[] one = pkcs12("release");
    byte[] two = pkcs12("release", "other");

    assertThat(read(one, right).modulusBits()).isEqualTo(2048);
    assertRefused("import:passphrase", () -> read(one, wrong));
    assertRefused("import:passphrase-missing", () -> read(one));
    assertRefused("import:type", () -> read(two, right));
  }

  private static byte[] pkcs12(String... aliases) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    PrivateKey key = KeyFactory.getInstance("RSA").generatePrivate(InsecureExistingKeys.blum());
    for (String alias : aliases) {
      store.setEntry(
          alias,
          new KeyStore.PrivateKeyEntry(key, new Certificate[] {SelfSignedRsa.of(key)}),
          new KeyStore.PasswordProtection(SECRET.toCharArray()));
    }
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    store.store(file, SECRET.toCharArray());
    return file.toByteArray();
  }

  @Test
  void saysWhatAFileIsThatHoldsNoRsaKey() throws GeneralSecurityException {
    byte[] ec = KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate().getEncoded();
    byte[] open =
        KeyFactory.getInstance("RSA")
            .generatePublic(
                new RSAPublicKeySpec(
                    InsecureExistingKeys.blum().getModulus(),
                    InsecureExistingKeys.blum().getPublicExponent()))
            .getEncoded();
    assertRefused("import:type", () -> read(ec));
    assertRefused("import:type", () -> read(pem("PRIVATE KEY", ec)));
    assertRefused("import:type", () -> read(pem("EC PRIVATE KEY", ec)));
    assertRefused("import:type", () -> read(open));
    assertRefused("import:type", () -> read(pem("PUBLIC KEY", open)));
  }

  @Test
  void refusesWhatIsDamagedWithoutQuotingIt() {
    assertRefused("import:form", () -> read(new byte[0]));
    assertRefused("import:form", () -> read(ascii("good morning")));
    assertRefused("import:form", () -> read(ascii("-----BEGIN PRIVATE KEY-----\nMII")));
    assertRefused("import:form", () -> read(Arrays.copyOf(pkcs8, pkcs8.length - 1)));
    assertRefused("import:form", () -> read(Arrays.copyOf(pkcs8, pkcs8.length + 1)));
    assertRefused("import:form", () -> read(pem("PRIVATE KEY", new byte[] {0x30, 0x03, 2, 1})));
    assertRefused(
        "import:encryption",
        () ->
            read(
                ascii(
"""
-----BEGIN RSA PRIVATE KEY-----
Proc-Type: 4,ENCRYPTED

AAAA
-----END RSA PRIVATE KEY-----
""")));
  }

  /** A file is scanned once, however many BEGIN lines it holds; rescanning could take seconds. */
  @Test
  void looksForNoKeyBehindABlockWithoutEnd() {
    byte[] key = pem("PRIVATE KEY", pkcs8);
    byte[] open = ascii("-----BEGIN CERTIFICATE-----\nMII\n");
    byte[] both = Arrays.copyOf(open, open.length + key.length);
    System.arraycopy(key, 0, both, open.length, key.length);

    assertRefused("import:form", () -> read(both));
  }

  @Test
  void refusesWhatFollowsAKeyAndIsNoAttribute() throws IOException {
    ASN1Sequence key = ASN1Sequence.getInstance(pkcs8);
    ASN1Encodable[] more = Arrays.copyOf(key.toArray(), 4);
    more[3] = new DERSequence();

    assertRefused("import:form", () -> read(new DERSequence(more).getEncoded()));
  }

  @Test
  void refusesANumberThatIsOfAnotherType() {
    byte[] pkcs1 = PrivateKeyInfo.getInstance(pkcs8).getPrivateKey().getOctets();
    int exponent = 4 + 3 + 4 + 257;
    assertThat(pkcs1[exponent]).isEqualTo((byte) BERTags.INTEGER);
    pkcs1[exponent] = BERTags.ENUMERATED;

    assertRefused("import:form", () -> read(pkcs1));
  }

  private byte[] behindText() {
    return ascii(
        "Bag Attributes\n" + new String(pem("PRIVATE KEY", pkcs8), StandardCharsets.US_ASCII));
  }

  private byte[] encrypted(String passphrase) throws OperatorCreationException, IOException {
    return new PKCS8EncryptedPrivateKeyInfoBuilder(pkcs8)
        .build(
            new JcePKCSPBEOutputEncryptorBuilder(NISTObjectIdentifiers.id_aes256_CBC)
                .setProvider(new BouncyCastleProvider())
                .build(passphrase.toCharArray()))
        .getEncoded();
  }

  private ImportedKey read(byte[] file) throws IOException {
    return read(file, Optional.empty());
  }

  private ImportedKey read(byte[] file, Optional<Path> passphrase) throws IOException {
    return RsaKeyFile.read(Files.write(folder.resolve("key"), file), passphrase);
  }

  private static void assertRefused(String check, ThrowingCallable reading) {
    assertThatThrownBy(reading)
        .isInstanceOfSatisfying(
            CheckFailed.class, refused -> assertThat(refused.check()).isEqualTo(check))
        .hasNoCause();
  }

  private static byte[] pkcs8() {
    try {
      return KeyFactory.getInstance("RSA")
          .generatePrivate(InsecureExistingKeys.blum())
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }

  private static byte[] pem(String label, byte[] der) {
    return ascii(
        "-----BEGIN %s-----\n%s\n-----END %s-----\n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(der), label));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
