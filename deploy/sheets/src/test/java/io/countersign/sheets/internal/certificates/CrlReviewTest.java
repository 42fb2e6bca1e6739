package io.countersign.sheets.internal.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.coordinator.internal.ca.CrlContext;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Review;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.CertificateList;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

class CrlReviewTest {
  private static final KeyPair KEY = key();

  @Test
  void showsWhatIsNew() throws Exception {
    Review review =
        review(
            crl(2, 1, 101, CRLReason.superseded),
            Optional.of(signed(crl(1, 1, 100, CRLReason.superseded))));
    assertThat(review.title()).endsWith("entries: 101 (new: 1, changed: 0, dropped: 0)");
    assertThat(review.body())
        .anyMatch(line -> line.startsWith("newly revoked: serial 0x65,"))
        .noneMatch(line -> line.contains("0x64"));
    assertThat(review.warnings()).isEmpty();
    assertThat(review.cut()).isTrue();
  }

  @Test
  void aCrlThatIsStoredAlreadyIsNoGap() throws Exception {
    CertificateList crl = crl(2, 1, 3, CRLReason.superseded);
    assertThat(review(crl, Optional.of(signed(crl))).warnings()).isEmpty();
  }

  @Test
  void warnsOfDroppedEntriesAndAGap() throws Exception {
    Review review =
        review(
            crl(5, 2, 3, CRLReason.keyCompromise),
            Optional.of(signed(crl(1, 1, 3, CRLReason.superseded))));
    assertThat(review.title()).endsWith("(new: 0, changed: 2, dropped: 1)");
    assertThat(review.body()).contains("no longer revoked: serial 0x1");
    assertThat(String.join("\n", review.warnings()))
        .contains("drops entries", "does not directly follow CRL 1");
  }

  @Test
  void showsTheLastEntriesIfThePreviousCrlIsForged() throws Exception {
    byte[] forged = crl(1, 1, 100, CRLReason.superseded).getEncoded();
    forged[forged.length - 1] ^= 1;
    Review review = review(crl(2, 1, 100, CRLReason.superseded), Optional.of(Octets.of(forged)));
    assertThat(review.warnings()).singleElement().asString().contains("not signed by this key");
    assertThat(review.body())
        .anyMatch(line -> line.startsWith("revoked: serial 0x64,"))
        .contains("revoked: ... and 80 more");
  }

  @Test
  void namesANewEntryOnlyByACertificateThatTheKeySigned() throws Exception {
    byte[] forged = certificate(3, "mail.example.com").getEncoded();
    forged[forged.length - 1] ^= 1;
    CrlContext context =
        new CrlContext(
            Optional.of(signed(crl(1, 1, 1, CRLReason.superseded))),
            List.of(Octets.of(certificate(2, "www.example.com").getEncoded()), Octets.of(forged)));
    Octets next = Octets.of(crl(2, 1, 3, CRLReason.superseded).getTBSCertList().getEncoded());

    Review review =
        CrlReview.of((RSAPublicKey) KEY.getPublic(), false, next, context, false).orElseThrow();

    assertThat(review.headline().map(Headline::text))
        .contains("Revocation list: revoke www.example.com and 1 more");
    assertThat(review.items().get(0).text()).startsWith("serial 0x3,");
    assertThat(review.items().get(1).text()).startsWith("www.example.com, serial 0x2,");
  }

  @Test
  void anSshSerialIsDecimalAsSshdLogsIt() throws Exception {
    Octets next = Octets.of(crl(1, 255, 255, CRLReason.superseded).getTBSCertList().getEncoded());

    Review review = CrlReview.of(KEY.getPublic(), true, next, CrlContext.NONE, false).orElseThrow();

    assertThat(review.headline().map(Headline::text))
        .contains("Revocation list: revoke SSH serial 255");
    assertThat(review.body()).anyMatch(line -> line.startsWith("revoked: serial 255 (0xff),"));
  }

  @Test
  void namesAnSshEntryOnlyByACertificateThatTheKeySigned() throws Exception {
    byte[] forged = sshCertificate(3, "bo").toByteArray();
    forged[forged.length - 1] ^= 1;
    CrlContext context =
        new CrlContext(
            Optional.empty(),
            List.of(sshCertificate(2, "ada"), Octets.of(forged), Octets.of(new byte[3])));
    Octets next = Octets.of(crl(1, 2, 3, CRLReason.superseded).getTBSCertList().getEncoded());

    Review review = CrlReview.of(KEY.getPublic(), true, next, context, false).orElseThrow();

    assertThat(review.headline().map(Headline::text))
        .contains("Revocation list: revoke user ada (key ID laptop), SSH serial 3");
    assertThat(review.items())
        .anyMatch(item -> item.text().startsWith("user ada (key ID laptop), serial 2 (0x2),"));
    assertThat(review.warnings()).singleElement().asString().contains("cannot be read");
  }

  private static Octets sshCertificate(int serial, String user) throws Exception {
    Octets key = Octets.of(SshEncoding.key(KEY.getPublic()));
    byte[] content =
        new SshCertificate(
                Octets.of(new byte[32]),
                key,
                serial,
                false,
                "laptop",
                List.of(user),
                1,
                2,
                Map.of(),
                Map.of(),
                key)
            .encode();
    Signature signer = Signature.getInstance("SHA512withRSA");
    signer.initSign(KEY.getPrivate());
    signer.update(content);
    byte[] signature =
        SshEncoding.strings(SshEncoding.strings(SshEncoding.ascii("rsa-sha2-512"), signer.sign()));
    return Octets.of(
        ByteBuffer.allocate(content.length + signature.length).put(content).put(signature).array());
  }

  private static X509CertificateHolder certificate(int serial, String name) throws Exception {
    Date time = Date.from(Instant.EPOCH);
    return new JcaX509v3CertificateBuilder(
            new X500Name("CN=Root"),
            BigInteger.valueOf(serial),
            time,
            time,
            new X500Name("CN=" + name),
            KEY.getPublic())
        .build(new JcaContentSignerBuilder("SHA256withRSA").build(KEY.getPrivate()));
  }

  private static Review review(CertificateList crl, Optional<Octets> previous) throws Exception {
    return CrlReview.of(
            (RSAPublicKey) KEY.getPublic(),
            false,
            Octets.of(crl.getTBSCertList().getEncoded()),
            new CrlContext(previous, List.of()),
            false)
        .orElseThrow();
  }

  private static Octets signed(CertificateList crl) throws Exception {
    return Octets.of(crl.getEncoded());
  }

  private static CertificateList crl(int number, int first, int last, int reason) throws Exception {
    Date time = Date.from(Instant.parse("2030-01-01T00:00:00Z"));
    X509v2CRLBuilder builder = new X509v2CRLBuilder(new X500Name("CN=Root"), time);
    IntStream.rangeClosed(first, last)
        .forEach(serial -> builder.addCRLEntry(BigInteger.valueOf(serial), time, reason));
    builder.addExtension(Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(number)));
    return builder
        .build(new JcaContentSignerBuilder("SHA256withRSA").build(KEY.getPrivate()))
        .toASN1Structure();
  }

  private static KeyPair key() {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(1);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2048, random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }
}
