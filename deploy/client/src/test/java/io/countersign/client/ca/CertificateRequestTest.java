package io.countersign.client.ca;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ca.internal.Drafts;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Serials;
import io.countersign.client.internal.LocalSigner;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateRequestTest {
  private static final KeyPair RSA =
      new KeyPair(LocalSigner.MAIN.key().publicKey(), LocalSigner.MAIN.privateKey());

  @TempDir Path directory;

  @Test
  void theSignatureOfEachTypeOfKeyIsVerified() throws Exception {
    for (byte[] der :
        List.of(
            csr(RSA, "SHA256withRSA"),
            csr(RSA, "SHA256withRSAandMGF1"),
            csr(pair("EC", 256), "SHA256withECDSA"),
            csr(pair("Ed25519", 255), "Ed25519"))) {
      assertThat(CertificateRequest.parse(der).subject()).isEqualTo("CN=www");
      der[new String(der, US_ASCII).indexOf("www")] = 'x';
      refused("signature does not verify", () -> CertificateRequest.parse(der));
    }
  }

  @Test
  void anUploadIsReadLikeAFile() throws Exception {
    byte[] der = csr(RSA, "SHA256withRSA");
    String pem = new String(PkiFile.REQUEST.pem(der), US_ASCII);
    String mail = ("\ufeffHere it is:\n" + pem + "Thanks\n").replace("\n", "\r\n");
    for (byte[] file :
        List.of(
            der, mail.getBytes(StandardCharsets.UTF_8), mail.getBytes(StandardCharsets.UTF_16LE))) {
      assertThat(Drafts.get().request(file).subject()).isEqualTo("CN=www");
    }
    refused("holds 2 requests", () -> Drafts.get().request((pem + pem).getBytes(US_ASCII)));
    refused("holds no certificate request", () -> Drafts.get().request(new byte[0]));
  }

  @Test
  void weakKeysAreRefused() throws Exception {
    BigInteger modulus = LocalSigner.MAIN.privateKey().getModulus();
    refused(
        "RSA with 512 bits",
        () -> CertificateRequest.parse(csr(pair("RSA", 512), "SHA256withRSA")));
    refused("exponent", () -> rsa(modulus, 3));
    refused("small factor", () -> rsa(modulus.multiply(BigInteger.valueOf(7)), 65537));
    byte[] point = new byte[65];
    point[0] = 4;
    refused(
        "curve",
        () ->
            SubjectKeys.checked(
                new SubjectPublicKeyInfo(
                    new AlgorithmIdentifier(
                        X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp192r1),
                    point)));
    refused(
        "not a point",
        () ->
            SubjectKeys.checked(
                new SubjectPublicKeyInfo(
                    new AlgorithmIdentifier(
                        X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256r1),
                    point)));
    refused(
        "Ed25519 point",
        () ->
            SubjectKeys.checked(
                new SubjectPublicKeyInfo(
                    new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519), new byte[32])));
    refused("unsupported type", () -> CertificateRequest.of(pair("X25519", 255).getPublic()));
  }

  @Test
  void malformedNamesAreRefused() {
    CertificateRequest request = CertificateRequest.of(RSA.getPublic());
    List<String> good =
        List.of(
            "DNS:*.example.com",
            "dns:xn--bcher-kva.example",
            "IP:2001:db8::1",
            "email:a@example.com",
            "URI:spiffe://example/a");
    assertThat(request.withNames(good).names()).isEqualTo(good);
    for (String bad :
        List.of(
            "DNS:*.com",
            "DNS:a.*.com",
            "DNS:a..com",
            "DNS:a.com\0.b.com",
            "DNS:-a.com",
            "DNS:10.0.0.1",
            "DNS:b\u00fccher.example",
            "DNS:",
            "IP:1.2.3",
            "IP:10.0.0.0/8",
            "email:a",
            "URI:/path")) {
      refused("is not", () -> request.withNames(List.of(bad)));
    }
    assertThat(request.withSubject("emailAddress=a@example.com, CN=A").subject())
        .isEqualTo("EMAILADDRESS=a@example.com,CN=A");
    refused("must begin with DNS:", () -> request.withNames(List.of("example.com")));
    refused("not a distinguished name", () -> request.withSubject("www"));
    refused("control character", () -> request.withSubject("CN=a\\1b[2J"));
    refused("two capital letters", () -> request.withSubject("C=Germany"));
    refused("at most 64", () -> request.withSubject("CN=" + "a".repeat(65)));
    refused("no text", () -> request.withSubject("CN="));
  }

  @Test
  void filesAreReadAsPeopleSaveThem() throws Exception {
    byte[] der = csr(RSA, "SHA256withRSA");
    String pem = new String(PkiFile.REQUEST.pem(der), US_ASCII);
    for (byte[] saved :
        List.of(
            der,
            ("\ufeff" + pem.replace("\n", "\r\n")).getBytes(UTF_8),
            pem.getBytes(UTF_16),
            ("0 problems:\n" + pem.replace("\n", " \n> ")).getBytes(UTF_8),
            pem.replace("\n", " ")
                .replace("CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST")
                .getBytes(UTF_8))) {
      assertThat(read(saved).subject()).isEqualTo("CN=www");
    }
    refused("holds no certificate request", () -> read(new byte[0]));
    refused("type CERTIFICATE, but no", () -> read(PkiFile.CERTIFICATE.pem(der)));
    refused("incomplete", () -> read(pem.substring(0, 200).getBytes(UTF_8)));
    refused("not Base64", () -> read(pem.replaceFirst("\nM", "\n?").getBytes(UTF_8)));
    refused("2 requests", () -> read((pem + pem).getBytes(UTF_8)));
    refused("damaged", () -> read(Arrays.copyOf(der, 200)));
    refused("too large", () -> read(new byte[200_000]));
  }

  @Test
  void serialNumbersAreReadAsToolsPrintThem() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("serials"),
            "\ufeff# lost\r\nserial=1A2B\r\n\r\n 0x1a2b # again\r\n1A:2B\r\n");
    assertThat(Serials.read(file))
        .extracting(Serials.Typed::value)
        .hasSize(3)
        .containsOnly(BigInteger.valueOf(0x1a2b));
    refused("line 2: '-1' is not a serial", () -> Serials.read(Files.writeString(file, "1\n-1\n")));
    refused("has no serial", () -> Serials.read(Files.writeString(file, "\n")));
  }

  private CertificateRequest read(byte[] content) throws Exception {
    return CertificateRequest.read(Files.write(directory.resolve("www.csr"), content));
  }

  private static void rsa(BigInteger modulus, int exponent) throws Exception {
    CertificateRequest.of(
        KeyFactory.getInstance("RSA")
            .generatePublic(new RSAPublicKeySpec(modulus, BigInteger.valueOf(exponent))));
  }

  private static KeyPair pair(String algorithm, int bits) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits, seeded());
    return generator.generateKeyPair();
  }

  private static SecureRandom seeded() throws Exception {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(1);
    return random;
  }

  private static byte[] csr(KeyPair pair, String algorithm) throws Exception {
    JcaContentSignerBuilder signer =
        new JcaContentSignerBuilder(algorithm).setSecureRandom(seeded());
    if (algorithm.endsWith("MGF1")) {
      signer.setProvider(new BouncyCastleProvider());
    }
    return new JcaPKCS10CertificationRequestBuilder(new X500Name("CN=www"), pair.getPublic())
        .build(signer.build(pair.getPrivate()))
        .getEncoded();
  }

  private static void refused(String reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(reason);
  }
}
