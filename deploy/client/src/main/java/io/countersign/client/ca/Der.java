package io.countersign.client.ca;

import io.countersign.client.ca.internal.DerFiles;
import io.countersign.client.ca.internal.NameText;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERSequenceGenerator;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Time;

/** Conversions between DER, Bouncy Castle's types and the JDK's. */
@SuppressWarnings("JavaUtilDate") // Both libraries take and return Date.
final class Der {
  static final AlgorithmIdentifier SHA256_WITH_RSA =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption, DERNull.INSTANCE);

  static final AlgorithmIdentifier ED25519 =
      new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519);

  private Der() {}

  /** Returns the algorithm of a CA's signature. None of RSA is as short as one of Ed25519. */
  static AlgorithmIdentifier algorithmOf(byte[] signature) {
    return signature.length == Ed25519Keys.SIGNATURE_BYTES ? ED25519 : SHA256_WITH_RSA;
  }

  static byte[] of(ASN1Encodable value) {
    try {
      return value.toASN1Primitive().getEncoded(ASN1Encoding.DER);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] of(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateException e) {
      throw new IllegalArgumentException("the certificate cannot be encoded", e);
    }
  }

  static Certificate structure(X509Certificate certificate) {
    return Certificate.getInstance(of(certificate));
  }

  /** Parses a certificate that this CA signed, which the JDK must be able to read. */
  static X509Certificate certificate(byte[] der) {
    try {
      return CertificateParser.parse(der);
    } catch (CertificateException e) {
      throw unreadable(der, e);
    }
  }

  /** Parses a certificate that any CA may have signed. */
  static X509Certificate foreignCertificate(byte[] der) {
    try {
      return ChainCertificates.read(Octets.of(der));
    } catch (CertificateException e) {
      throw unreadable(der, e);
    }
  }

  private static IllegalArgumentException unreadable(byte[] der, CertificateException e) {
    return new IllegalArgumentException(
        DerFiles.kind(der)
            .filter(kind -> kind != DerFiles.Kind.CERTIFICATE && kind != DerFiles.Kind.PKCS7)
            .map(kind ->
                "it is %s, not an X.509 certificate: give certificates in PEM, DER or PKCS#7"
                    .formatted(kind.noun()))
            .orElse(
                "it is not an X.509 certificate, or is damaged (%s): get the file again"
                    .formatted(NameText.cause(e))),
        e);
  }

  /** Returns a finished certificate, CRL or certificate request. */
  static byte[] signed(byte[] toBeSigned, byte[] signature) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      DERSequenceGenerator sequence = new DERSequenceGenerator(out);
      sequence.getRawOutputStream().write(toBeSigned);
      sequence.addObject(algorithmOf(signature));
      sequence.addObject(new DERBitString(signature));
      sequence.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  static Extension extension(ASN1ObjectIdentifier type, boolean critical, ASN1Encodable value) {
    return new Extension(type, critical, of(value));
  }

  static Time time(Instant instant) {
    return new Time(Date.from(instant));
  }

  static Instant instant(Time time) {
    return time.getDate().toInstant();
  }
}
