package io.countersign.deploy.cli.internal.sign;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.signing.PlainSignature;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.testing.SelfSignedRsa;
import io.countersign.protocol.thresholdrsa.InsecureExistingKeys;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code verify} on keys and signatures in the forms that other programs write. */
class VerifyFormsIT {
  private static final byte[] DOCUMENT = "release 1\n".getBytes(UTF_8);
  private static final byte[] CHANGED = "release 2\n".getBytes(UTF_8);

  private final PrivateKey key =
      KeyFactory.getInstance("RSA").generatePrivate(InsecureExistingKeys.blum());
  private final X509Certificate certificate = SelfSignedRsa.of(key);
  private final RSAPublicKey publicKey = (RSAPublicKey) certificate.getPublicKey();
  private final byte[] spki = publicKey.getEncoded();
  private final byte[] signature = signed(Signature.getInstance("SHA256withRSA"));

  @TempDir private Path folder;

  VerifyFormsIT() throws GeneralSecurityException {}

  @Test
  void everyFormOfTheKeyVerifies() throws IOException, GeneralSecurityException {
    byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(spki).getPublicKeyData().getOctets();
    byte[] ssh =
        OpenSSHPublicKeyUtil.encodePublicKey(
            new RSAKeyParameters(false, publicKey.getModulus(), publicKey.getPublicExponent()));
    String modulus = Base64.getUrlEncoder().encodeToString(publicKey.getModulus().toByteArray());
    String pem = PublicKeyFile.pem("PUBLIC KEY", spki);

    for (byte[] form :
        List.of(
            spki,
            bytes(pem),
            pkcs1,
            certificate.getEncoded(),
            Base64.getMimeEncoder().encode(spki),
            pem.replace("\n", "\r\n").getBytes(UTF_16),
            bytes("\ufeff0 is our key\n" + pem),
            bytes(PublicKeyFile.pem("RSA PUBLIC KEY", pkcs1)),
            bytes(PublicKeyFile.pem("CERTIFICATE", certificate.getEncoded())),
            bytes("ssh-rsa " + Base64.getEncoder().encodeToString(ssh) + " release\n"),
            bytes("{\"kty\":\"RSA\",\"e\":\"AQAB\",\"n\":\"" + modulus + "\"}"))) {
      assertThat(verify(DOCUMENT, signature, form)).isZero();
      assertThat(verify(CHANGED, signature, form)).isEqualTo(10);
    }
  }

  @Test
  void aFileThatIsNoPublicRsaKeyIsNamedForWhatItIs() throws GeneralSecurityException {
    byte[] ec = KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic().getEncoded();
    byte[] secret = bytes(PublicKeyFile.pem("PRIVATE KEY", key.getEncoded()));

    assertThatThrownBy(() -> PublicKeyFile.read(file("key", ec))).hasMessageContaining("not RSA");
    assertThatThrownBy(
            () -> PublicKeyFile.read(file("key", bytes(PublicKeyFile.pem("PUBLIC KEY", ec)))))
        .hasMessageContaining("not RSA");
    assertThatThrownBy(() -> PublicKeyFile.read(file("key", secret)))
        .hasMessageContaining("holds a private key");
    assertThatThrownBy(() -> PublicKeyFile.read(file("key", DOCUMENT)))
        .hasMessageContaining("holds no RSA or Ed25519 public key");
  }

  @Test
  void eachKeyOfAFileIsTried() throws IOException, GeneralSecurityException {
    PublicKey other =
        KeyFactory.getInstance("RSA")
            .generatePublic(
                new RSAPublicKeySpec(
                    publicKey.getModulus().add(BigInteger.TWO), publicKey.getPublicExponent()));
    for (Function<PublicKey, String> form :
        List.<Function<PublicKey, String>>of(
            one -> PublicKeyFile.pem("PUBLIC KEY", one.getEncoded()),
            one ->
                "ssh-rsa " + Base64.getEncoder().encodeToString(SshEncoding.key(one)) + " a\n")) {
      byte[] both = bytes(form.apply(other).replace('\n', '\r') + "\ufeff" + form.apply(publicKey));
      assertThat(verify(DOCUMENT, signature, both)).isZero();
      assertThat(verify(CHANGED, signature, both)).isEqualTo(10);
      assertThat(
              verify(DOCUMENT, signature, bytes(form.apply(other) + "# " + form.apply(publicKey))))
          .isEqualTo(10);
      assertThatThrownBy(() -> PublicKeyFile.readRecipient(file("key", both)))
          .hasMessageContaining("several keys");
    }
  }

  @Test
  void theIssuerInAChainIsNoSigner() throws Exception {
    X500Name name = new X500Name("CN=Second");
    String first =
        PublicKeyFile.pem(
            "PUBLIC KEY",
            KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic().getEncoded());
    for (boolean ca : List.of(true, false)) {
      byte[] second =
          new JcaX509v3CertificateBuilder(
                  name,
                  BigInteger.ONE,
                  certificate.getNotBefore(),
                  certificate.getNotAfter(),
                  name,
                  publicKey)
              .addExtension(Extension.basicConstraints, true, new BasicConstraints(ca))
              .build(new JcaContentSignerBuilder("SHA256withRSA").build(key))
              .getEncoded();
      assertThat(
              verify(DOCUMENT, signature, bytes(first + PublicKeyFile.pem("CERTIFICATE", second))))
          .isEqualTo(ca ? 11 : 0);
    }
  }

  @Test
  void aKeyFileOfAnotherFormIsNotCalledDamaged() {
    Map.of(
            "SQLite format 3\0",
            "gpg --export",
            "{\"keys\":[]}",
            "JWK Set",
            "ecdsa-sha2-nistp256 AAAA",
            "not RSA",
            "a@example.org ssh-ed25519 AAAA",
            "allowed_signers",
            "---- BEGIN SSH2 PUBLIC KEY ----",
            "ssh-keygen -i",
            "-----BEGIN PKCS7-----",
            "PKCS#7")
        .forEach((content, form) ->
            assertThatThrownBy(() -> PublicKeyFile.read(file("key", bytes(content))))
                .hasMessageContaining(form)
                .hasMessageNotContaining("damaged"));
  }

  @Test
  void textBehindACertificateIsNeverTakenForItsKey() throws GeneralSecurityException {
    String pem = PublicKeyFile.pem("PUBLIC KEY", spki);
    byte[] both =
        org.bouncycastle.util.Arrays.concatenate(certificate.getEncoded(), bytes("\n" + pem));

    assertThatThrownBy(() -> PublicKeyFile.read(file("key", both)))
        .hasMessageContaining("holds no RSA or Ed25519 public key");
  }

  @Test
  void aKeyringIsJudgedByTheIssuerAndItsValidity() throws IOException {
    Path samples =
        Path.of("../client/src/test/resources/io/countersign/client/internal/openpgp/keyring");
    byte[] text = bytes("Version: 2\n");
    byte[] signed = Files.readAllBytes(samples.resolve("subkey.sig.asc"));
    for (var exit : Map.of("extended", 0, "moved", 11, "first", 13, "revoked", 13).entrySet()) {
      String keys = "Our keys\n" + Files.readString(samples.resolve(exit.getKey() + ".asc"));

      assertThat(verify(text, signed, bytes(keys))).as(exit.getKey()).isEqualTo(exit.getValue());
      assertThat(verify(text, signed, bytes(keys + PublicKeyFile.pem("PUBLIC KEY", spki))))
          .isEqualTo(11);
    }
  }

  @Test
  void everyEncodingOfTheSignatureVerifies() throws IOException {
    String base64 = Base64.getMimeEncoder().encodeToString(signature);
    byte[] ended = Arrays.copyOf(signature, signature.length + 2);
    ended[signature.length] = '\r';
    ended[signature.length + 1] = '\n';

    for (byte[] form :
        List.of(
            ended,
            bytes(base64),
            base64.getBytes(UTF_16),
            Base64.getUrlEncoder().withoutPadding().encode(signature),
            bytes(HexFormat.ofDelimiter(":").withUpperCase().formatHex(signature)),
            bytes("RSA-SHA2-256(a file)= " + HexFormat.of().formatHex(signature) + "\n"))) {
      assertThat(verify(DOCUMENT, form, spki)).isZero();
      assertThat(verify(CHANGED, form, spki)).isEqualTo(10);
    }
  }

  @Test
  void anotherFormatIsNotBlamedOnTheKey() throws IOException {
    assertThat(verify(DOCUMENT, bytes("-----BEGIN PGP SIGNATURE-----\n"), spki)).isEqualTo(10);
    assertThat(verify(DOCUMENT, bytes("<html>404</html>"), spki)).isEqualTo(10);
    for (String form :
        List.of("-----BEGIN PGP MESSAGE-----\n", "{\"protected\":\"e30\",\"signature\":\"AA\"}")) {
      assertThat(verify(DOCUMENT, bytes(form), spki)).isEqualTo(1);
    }
    assertThat(verify(DOCUMENT, new byte[384], spki)).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"SHA224", "SHA384", "SHA512", "SHA512/256", "SHA3-256", "SHA3-384", "SHA3-512"})
  void otherHashesVerify(String hash) throws IOException, GeneralSecurityException {
    byte[] made = signed(Signature.getInstance(hash + "withRSA"));

    assertThat(verify(DOCUMENT, made, spki)).isZero();
    assertThat(verify(CHANGED, made, spki)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({
    "SHA-256,SHA-256,32",
    "SHA-256,SHA-256,222",
    "SHA-256,SHA-256,0",
    "SHA-256,SHA-1,20",
    "SHA-512,SHA-512,64",
    "SHA-384,SHA-256,48"
  })
  void pssVerifiesWithAnySaltLength(String hash, String mask, int salt)
      throws IOException, GeneralSecurityException {
    Signature signer = Signature.getInstance("RSASSA-PSS");
    signer.setParameter(new PSSParameterSpec(hash, "MGF1", new MGF1ParameterSpec(mask), salt, 1));
    byte[] made = signed(signer);

    assertThat(verify(DOCUMENT, made, spki)).isZero();
    assertThat(verify(CHANGED, made, spki)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"SHA1withRSA,SHA-1", "MD5withRSA,MD5"})
  void aBrokenHashIsRefusedByName(String algorithm, String hash)
      throws IOException, GeneralSecurityException {
    byte[] made = signed(Signature.getInstance(algorithm));

    assertThat(verify(DOCUMENT, made, spki)).isEqualTo(1);
    assertThat(new PlainSignature(publicKey, made).brokenHash()).contains(hash);
  }

  @Test
  void theFastPathGivesTheSameVerdicts() throws IOException {
    String pem = file("key", spki).toString();
    String made = file("signature", signature).toString();
    Map<Path, Integer> exits =
        Map.of(file("good", DOCUMENT), 0, file("bad", CHANGED), 10, folder.resolve("missing"), 1);

    exits.forEach((document, exit) -> {
      String[] words = {"verify", document.toString(), made, "--public-key", pem};
      assertThat(VerifyLine.is(words)).isTrue();
      assertThat(VerifyLine.run(words)).isEqualTo(exit).isEqualTo(CountersignCommand.run(words));
    });
    assertThat(VerifyLine.is("verify", "--help", made, "--public-key", pem)).isFalse();
    assertThat(VerifyLine.is("verify", "file", "--format=json", "--public-key", pem)).isFalse();
    assertThat(VerifyLine.is("verify", "file", made, "--evidence", pem)).isFalse();
  }

  @Test
  void aFormattedSignatureAsLongAsTheModulusIsNotTakenForABareOne() throws IOException {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String jws =
        base64.encodeToString(bytes("{\"alg\":\"RS256\",\"kid\":\"" + "A".repeat(43) + "\"}"))
            + ".."
            + base64.encodeToString(new byte[64]);
    int usual = verify(DOCUMENT, bytes(jws), spki);

    assertThat(usual).isEqualTo(11);
    assertThat(verify(DOCUMENT, bytes(jws + "\n".repeat(signature.length - jws.length())), spki))
        .isEqualTo(usual);
  }

  private byte[] signed(Signature signer) throws GeneralSecurityException {
    signer.initSign(key);
    signer.update(DOCUMENT);
    return signer.sign();
  }

  private int verify(byte[] document, byte[] signatureFile, byte[] keyFile) throws IOException {
    String[] words = {
      "verify",
      file("document", document).toString(),
      file("signature", signatureFile).toString(),
      "--public-key",
      file("key", keyFile).toString()
    };
    return CountersignCommand.commandLine(words).execute(words);
  }

  private Path file(String name, byte[] content) throws IOException {
    return Files.write(folder.resolve(name), content);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
