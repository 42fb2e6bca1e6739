package io.countersign.deploy.fuzz;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.BigIntegers;

/** An RSA key that makes the signed samples. */
public final class SampleKey {
  public static final KeyPair PAIR = Scene.MEMORY.card("agent-1-1");
  public static final RSAPublicKey PUBLIC = (RSAPublicKey) PAIR.getPublic();
  public static final X500Name NAME = new X500Name("CN=Signer,O=Example");
  static final SigningKey KEY =
      new SigningKey(
          "main",
          PUBLIC,
          List.of("document", "cms", "jws", "timestamp"),
          Instant.parse("2024-01-01T00:00:00Z"));

  private SampleKey() {}

  public static ContentSigner content() throws OperatorCreationException {
    return new JcaContentSignerBuilder("SHA256withRSA").build(PAIR.getPrivate());
  }

  public static X509Certificate certificate(KeyPurposeId usage)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    Duration year = Duration.ofDays(365);
    return new JcaX509CertificateConverter()
        .getCertificate(
            new JcaX509v3CertificateBuilder(
                    NAME,
                    BigInteger.ONE,
                    Date.from(Scene.NOW.minus(year)),
                    Date.from(Scene.NOW.plus(year)),
                    NAME,
                    PUBLIC)
                .addExtension(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(usage))
                .build(content()));
  }

  static Octets sign(ToBeSigned input) {
    RSAPrivateKey key = (RSAPrivateKey) PAIR.getPrivate();
    Octets salt = Octets.of(new byte[input.algorithm().saltLength()]);
    BigInteger message =
        new BigInteger(
            1,
            input
                .algorithm()
                .encode(input.digest(), salt, key.getModulus())
                .octets()
                .toByteArray());
    return Octets.of(
        BigIntegers.asUnsignedByteArray(
            (key.getModulus().bitLength() + 7) / 8,
            message.modPow(key.getPrivateExponent(), key.getModulus())));
  }
}
