package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.certificate;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rejects;

import io.countersign.client.FileFormat;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignerChainTest {
  @TempDir private Path folder;

  private void sign(String format, X509Certificate... chain) throws Exception {
    prepare(
        new FileFormat(
            format, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, List.of(chain), Map.of()),
        Files.writeString(folder.resolve("input"), "text"));
  }

  private static X509Certificate issued(String subject, String issuer, int daysLeft)
      throws Exception {
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    new X500Name("CN=" + issuer),
                    BigInteger.ONE,
                    Date.from(NOW.minus(Duration.ofDays(9))),
                    Date.from(NOW.plus(Duration.ofDays(daysLeft))),
                    new X500Name("CN=" + subject),
                    KEY.key().publicKey())
                .build(new JcaContentSignerBuilder("SHA256withRSA").build(KEY.privateKey())));
  }

  @Test
  void anExpiredIssuerIsRefusedUnlessItsRenewalIsThere() throws Exception {
    X509Certificate own = issued("Signer", "CA", 1);
    X509Certificate expired = issued("CA", "Root", -1);
    for (String format : List.of("cms", "jar", "authenticode")) {
      rejects(INPUT, "'CN=CA' is valid from", () -> sign(format, own, expired));
    }
    sign("cms", own, expired, issued("CA", "Root", 1), issued("Other", "Root", -1));
  }

  @Test
  void aCertificateForAnotherUseIsRefused() {
    X509Certificate ca = certificate(KEY, Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign));
    for (String format : List.of("cms", "jar", "authenticode")) {
      rejects(INPUT, "lacks digitalSignature", () -> sign(format, ca));
    }
    X509Certificate server = certificate(KEY, KeyPurposeId.id_kp_serverAuth);
    rejects(INPUT, "lacks codeSigning", () -> sign("jar", server));
  }
}
