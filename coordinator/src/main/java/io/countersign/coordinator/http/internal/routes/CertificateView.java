package io.countersign.coordinator.http.internal.routes;

import io.countersign.protocol.evidence.Ring;
import java.security.cert.CertificateEncodingException;
import java.util.List;

/**
 * A party's TLS certificate, as pinned in the current configuration record.
 *
 * @param serial the serial of the party's identity key
 * @param revoked true if the party is revoked
 * @param notAfter seconds since 1970
 */
record CertificateView(
    String party, String role, String serial, boolean revoked, long notAfter, String pem) {

  /** The answer of {@code GET /v1/certificates}. */
  record All(List<CertificateView> certificates) {}

  static All of(Ring ring) {
    return new All(ring.parties().stream().map(CertificateView::of).toList());
  }

  private static CertificateView of(Ring.Party party) {
    try {
      return new CertificateView(
          party.name(),
          party.role().label(),
          party.serial(),
          party.revoked(),
          party.tls().getNotAfter().toInstant().getEpochSecond(),
          KeyView.pem("CERTIFICATE", party.tls().getEncoded()));
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a pinned certificate has no encoding", e);
    }
  }
}
