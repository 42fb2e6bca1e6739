package io.countersign.service.internal.logon;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A CA whose certificates all share one key. */
final class TestCa {
  static final Instant FOREVER = Instant.parse("2999-01-01T00:00:00Z");
  private static final X500Name NAME = new X500Name("CN=test CA");
  private static final Date START = Date.from(Instant.EPOCH);

  private final KeyPair own = generate();
  private final KeyPair subjects = generate();
  private long serial;

  TestCa() throws GeneralSecurityException {}

  String pem() throws Exception {
    return pem(
        sign(
            builder(NAME, own, FOREVER)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))));
  }

  X509Certificate issue(String subject, KeyPurposeId usage, Instant until) throws Exception {
    return sign(
        builder(new X500Name(subject), subjects, until)
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(usage)));
  }

  SSLContext server(String host) throws Exception {
    char[] password = {'x'};
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry(
        "tls",
        subjects.getPrivate(),
        password,
        new X509Certificate[] {issue("CN=" + host, KeyPurposeId.id_kp_serverAuth, FOREVER)});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  String crl(X509Certificate revoked) throws Exception {
    return pem(
        new X509v2CRLBuilder(NAME, START)
            .setNextUpdate(Date.from(FOREVER))
            .addCRLEntry(revoked.getSerialNumber(), START, CRLReason.keyCompromise)
            .build(signer()));
  }

  private X509v3CertificateBuilder builder(X500Name subject, KeyPair key, Instant until) {
    return new JcaX509v3CertificateBuilder(
        NAME, BigInteger.valueOf(++serial), START, Date.from(until), subject, key.getPublic());
  }

  private X509Certificate sign(X509v3CertificateBuilder builder) throws Exception {
    return new JcaX509CertificateConverter().getCertificate(builder.build(signer()));
  }

  private ContentSigner signer() throws Exception {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(own.getPrivate());
  }

  private static String pem(Object value) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      writer.writeObject(value);
    }
    return text.toString();
  }

  private static KeyPair generate() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return generator.generateKeyPair();
  }
}
