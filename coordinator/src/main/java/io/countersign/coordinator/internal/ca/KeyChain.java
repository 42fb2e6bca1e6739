package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;

/**
 * A key's own certificate, followed by those of its issuers.
 *
 * @param certificates in DER
 */
public record KeyChain(List<Octets> certificates) {
  private static final String CHECK = "ca:chain";
  private static final int LENGTH_MAX = 10;
  private static final int CERTIFICATE_BYTES_MAX = 64 * 1024;

  public KeyChain {
    certificates = List.copyOf(certificates);
  }

  /**
   * Requires that the first certificate is for the key, and that each is signed by the next.
   * Relying parties decide whether they trust the last one.
   *
   * @throws EvidenceException {@code ca:chain}
   */
  void requireOf(Ring.KeySet key) {
    if (certificates.isEmpty() || certificates.size() > LENGTH_MAX) {
      throw new EvidenceException(
          CHECK,
          "a chain has 1 to %d certificates, got %d".formatted(LENGTH_MAX, certificates.size()));
    }
    if (!isFor(read(0), key)) {
      throw new EvidenceException(
          CHECK,
          "the first certificate is not for key %s: put the key's own certificate first"
              .formatted(key.name()));
    }
    for (int i = 1; i < certificates.size(); i++) {
      if (!ChainCertificates.isIssuedBy(read(i - 1), read(i))) {
        throw new EvidenceException(
            CHECK,
            "certificate %d is not issued by certificate %d: each must be followed by its issuer's"
                .formatted(i, i + 1));
      }
    }
  }

  /** Returns true if this is just a self-signed CA certificate of the key. */
  boolean isRootOf(Ring.KeySet key) {
    try {
      X509Certificate own = read(0);
      return certificates.size() == 1
          && own.getBasicConstraints() >= 0
          && isFor(own, key)
          && ChainCertificates.isIssuedBy(own, own);
    } catch (EvidenceException unreadable) {
      return false;
    }
  }

  private X509Certificate read(int index) {
    Octets der = certificates.get(index);
    try {
      if (der.length() > CERTIFICATE_BYTES_MAX) {
        throw new CertificateException("it is over 64 KiB");
      }
      return ChainCertificates.read(der);
    } catch (CertificateException e) {
      throw new EvidenceException(
          CHECK,
          "certificate %d is not an X.509 certificate in DER: %s"
              .formatted(index + 1, Printable.cause(e)));
    }
  }

  /** Returns the earliest end of its certificates, in seconds since 1970. */
  public long notAfter() {
    long end = Long.MAX_VALUE;
    for (Octets der : certificates) {
      try {
        end = Math.min(end, ChainCertificates.read(der).getNotAfter().toInstant().getEpochSecond());
      } catch (CertificateException e) {
        throw new IllegalStateException("a stored chain holds no certificate", e);
      }
    }
    return end;
  }

  private static boolean isFor(X509Certificate certificate, Ring.KeySet key) {
    return MessageVerifier.certifies(certificate, key.verificationKey());
  }

  /** Returns the stored form: a SEQUENCE with each certificate in an OCTET STRING. */
  Octets encode() throws IOException {
    ASN1EncodableVector all = new ASN1EncodableVector();
    certificates.forEach(der -> all.add(new DEROctetString(der.toByteArray())));
    return Octets.of(new DERSequence(all).getEncoded());
  }

  static KeyChain decode(Octets stored) {
    List<Octets> certificates = new ArrayList<>();
    // Level by level, because a device's copy may be nested to any depth.
    ByteBuffer all = contents(stored.asBuffer());
    while (all.hasRemaining()) {
      ByteBuffer one = contents(all);
      byte[] der = new byte[one.remaining()];
      one.get(der);
      certificates.add(Octets.of(der));
    }
    return new KeyChain(certificates);
  }

  private static ByteBuffer contents(ByteBuffer in) {
    int length = in.getShort() & 0xff;
    if (length > 0x7f) {
      byte[] digits = new byte[length & 0x7f];
      in.get(digits);
      length = new BigInteger(1, digits).intValueExact();
    }
    ByteBuffer contents = in.slice(in.position(), length);
    in.position(in.position() + length);
    return contents;
  }
}
