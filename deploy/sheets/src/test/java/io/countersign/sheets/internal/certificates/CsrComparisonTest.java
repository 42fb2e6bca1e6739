package io.countersign.sheets.internal.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.ca.internal.PkiFile;
import io.countersign.protocol.testing.TestLimits;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.junit.jupiter.api.Test;

class CsrComparisonTest {
  private static final X500Name WWW = new X500Name("CN=www.example.com");

  @Test
  void acceptsOnlyACsrForTheKeyAndReportsOtherNames() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair key = generator.generateKeyPair();
    Octets certificate = certificate(key, "www.example.com");

    assertThat(CsrComparison.of(certificate, csr(key, WWW)).orElseThrow().differences()).isEmpty();
    assertThat(
            CsrComparison.of(certificate(key, "mail.example.com"), csr(key, WWW))
                .orElseThrow()
                .differences())
        .containsExactly("your CSR does not ask for \"DNS:mail.example.com\"");
    assertThat(
            CsrComparison.of(certificate, csr(key, new X500Name("CN=a")))
                .orElseThrow()
                .differences())
        .anyMatch(line -> line.contains("another subject"));
    assertThat(CsrComparison.of(certificate, csr(generator.generateKeyPair(), WWW))).isEmpty();
    assertThat(CsrComparison.of(certificate, Octets.EMPTY)).isEmpty();

    var tbs = new TestLimits.Tbs(Instant.EPOCH);
    tbs.key = SubjectPublicKeyInfo.getInstance(key.getPublic().getEncoded());
    assertThat(CsrComparison.of(Octets.of(tbs.encoded()), csr(key, WWW))).isPresent();
    byte[] openPgpTrailer = Octets.ofHex("04000108000004ff00000006").toByteArray();
    tbs.with(new ASN1ObjectIdentifier("2.999.1"), new DEROctetString(openPgpTrailer));
    assertThat(CsrComparison.of(Octets.of(tbs.encoded()), csr(key, WWW))).isEmpty();
  }

  private static Octets csr(KeyPair key, X500Name subject) throws Exception {
    return Octets.of(
        PkiFile.REQUEST.pem(
            new JcaPKCS10CertificationRequestBuilder(subject, key.getPublic())
                .build(signer(key))
                .getEncoded()));
  }

  private static Octets certificate(KeyPair key, String name) throws Exception {
    Date time = Date.from(Instant.EPOCH);
    return Octets.of(
        new JcaX509v3CertificateBuilder(WWW, BigInteger.ONE, time, time, WWW, key.getPublic())
            .addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.dNSName, name)))
            .build(signer(key))
            .toASN1Structure()
            .getTBSCertificate()
            .getEncoded());
  }

  private static ContentSigner signer(KeyPair key) throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate());
  }
}
