package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.x509.TbsCrl;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Enumerated;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.TBSCertList;

/** The rule for when one CRL may follow another: it has a higher number and loses no revocation. */
final class CrlSuccession {
  static final String CHECK = "ca:crl-order";

  private static final String NEXT_STEP = ": fetch the newest CRL and build on it";

  private CrlSuccession() {}

  /** Tells whether the certificate with a serial number is known to have expired. */
  interface Expiry {
    boolean hasExpired(BigInteger serial) throws IOException;
  }

  /**
   * Requires that a CRL with a number follows the newest one.
   *
   * @throws EvidenceException {@code ca:crl-order}
   */
  static void require(TbsCrl newest, TbsCrl next, Expiry expiry) throws IOException {
    if (isBehind(newest, next)) {
      throw new EvidenceException(
          CHECK,
          "this CRL has number %s, and the key has already signed number %s%s"
              .formatted(number(next).orElseThrow(), number(newest).orElseThrow(), NEXT_STEP));
    }
    List<BigInteger> kept = revoked(next);
    Collections.sort(kept);
    for (BigInteger serial : revoked(newest)) {
      if (Collections.binarySearch(kept, serial) < 0 && !expiry.hasExpired(serial)) {
        throw new EvidenceException(
            CHECK,
            "this CRL drops the revocation of serial %s, which is not known to have expired%s"
                .formatted(Name.printable(serial.toString(16)), NEXT_STEP));
      }
    }
  }

  /** Returns true if the newest CRL has a number, and the next one has no higher number. */
  static boolean isBehind(TbsCrl newest, TbsCrl next) {
    return number(newest)
        .filter(last -> number(next).filter(n -> n.compareTo(last) > 0).isEmpty())
        .isPresent();
  }

  /** Returns the CRL number; empty if there is none or it is malformed. */
  static Optional<BigInteger> number(TbsCrl crl) {
    return extension(crl, Extension.cRLNumber)
        .flatMap(CrlSuccession::value)
        .filter(ASN1Integer.class::isInstance)
        .map(value -> ((ASN1Integer) value).getValue());
  }

  static Optional<Extension> extension(TbsCrl crl, ASN1ObjectIdentifier type) {
    return Optional.ofNullable(Extensions.getExtension(crl.fields().getExtensions(), type));
  }

  /** Returns the serial numbers that are revoked for good. */
  private static List<BigInteger> revoked(TbsCrl crl) {
    List<BigInteger> serials = new ArrayList<>();
    crl.forEachEntry(entry -> {
      if (!isProvisional(entry)) {
        serials.add(entry.getUserCertificate().getValue());
      }
    });
    return serials;
  }

  private static boolean isProvisional(TBSCertList.CRLEntry entry) {
    return reason(entry)
        .filter(code ->
            code.hasValue(CRLReason.certificateHold) || code.hasValue(CRLReason.removeFromCRL))
        .isPresent();
  }

  /** Returns an entry's reason code; empty if there is none or it is malformed. */
  static Optional<ASN1Enumerated> reason(TBSCertList.CRLEntry entry) {
    return Optional.ofNullable(Extensions.getExtension(entry.getExtensions(), Extension.reasonCode))
        .flatMap(CrlSuccession::value)
        .filter(ASN1Enumerated.class::isInstance)
        .map(ASN1Enumerated.class::cast);
  }

  private static Optional<ASN1Encodable> value(Extension extension) {
    try {
      return Optional.ofNullable(extension.getParsedValue());
    } catch (IllegalArgumentException | IllegalStateException malformed) {
      return Optional.empty();
    }
  }
}
