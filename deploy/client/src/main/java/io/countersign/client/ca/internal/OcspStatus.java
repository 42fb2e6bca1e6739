package io.countersign.client.ca.internal;

import org.bouncycastle.asn1.ocsp.BasicOCSPResponse;
import org.bouncycastle.asn1.ocsp.CertStatus;
import org.bouncycastle.asn1.ocsp.OCSPResponse;
import org.bouncycastle.asn1.ocsp.RevokedInfo;
import org.bouncycastle.asn1.ocsp.SingleResponse;
import org.bouncycastle.asn1.x509.CRLReason;

/** Reads the status in an OCSP response, without verifying it. */
public final class OcspStatus {
  private static final int REVOKED = 1;

  private OcspStatus() {}

  /** Returns true if its first answer is a revocation, and not a suspension. */
  public static boolean isRevokedForGood(byte[] response) {
    try {
      byte[] basic =
          OCSPResponse.getInstance(response).getResponseBytes().getResponse().getOctets();
      CertStatus status =
          SingleResponse.getInstance(
                  BasicOCSPResponse.getInstance(basic)
                      .getTbsResponseData()
                      .getResponses()
                      .getObjectAt(0))
              .getCertStatus();
      if (status.getTagNo() != REVOKED) {
        return false;
      }
      CRLReason reason = RevokedInfo.getInstance(status.getStatus()).getRevocationReason();
      return reason == null || reason.getValue().intValue() != CRLReason.certificateHold;
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return false;
    }
  }

  /** Returns true if the bytes have the outer structure of a response. */
  public static boolean isResponse(byte[] bytes) {
    try {
      return OCSPResponse.getInstance(bytes) != null;
    } catch (RuntimeException e) {
      // Bouncy Castle reports a wrong structure with many unchecked types.
      return false;
    }
  }
}
