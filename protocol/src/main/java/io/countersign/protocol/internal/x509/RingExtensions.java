package io.countersign.protocol.internal.x509;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.Extension;

/** The private, non-critical extensions of a ring's certificates. See docs/reference/formats.md. */
public enum RingExtensions {
  /** The manufacturer, model, serial number and key of a card or device. */
  HARDWARE("1"),
  /** The verification keys of a device's shares of one key. */
  SHARES("2");

  /** An arc made of a UUID (ITU-T X.667), which needs no registration. */
  private static final String ARC = "2.25.172622017479306597623638596053018897568.";

  private final String oid;

  RingExtensions(String number) {
    this.oid = ARC + number;
  }

  /** Returns the extension whose value is the sequence of these fields. */
  public Extension of(ASN1Encodable... fields) {
    try {
      return Extension.create(new ASN1ObjectIdentifier(oid), false, new DERSequence(fields));
    } catch (IOException e) {
      throw new UncheckedIOException("an extension has no encoding", e);
    }
  }
}
