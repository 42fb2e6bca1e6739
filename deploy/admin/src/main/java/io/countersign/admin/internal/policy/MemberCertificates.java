package io.countersign.admin.internal.policy;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.deploy.client.Requests;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.MemberCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The X.509 certificates that the admin key issues to members. */
public final class MemberCertificates {
  private MemberCertificates() {}

  /**
   * Requests certificates together, and returns them in PEM by member. The caller stores them, and
   * then has the updater forget the requests.
   */
  public static Map<String, Octets> obtain(RingUpdater updater, List<MemberCertificate> wanted)
      throws IOException, InterruptedException {
    List<Requests.Wish> requests = new ArrayList<>();
    for (MemberCertificate certificate : wanted) {
      requests.add(
          updater
              .signatures()
              .ofAdminKey(
                  certificate.requestName(),
                  certificate.toBeSigned().toByteArray(),
                  MemberCertificate.PURPOSE,
                  updater.validity()));
    }
    List<Octets> signatures = updater.signatures().obtain(requests);
    Map<String, Octets> byMember = new LinkedHashMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      String pem =
          PublicKeyFile.pem("CERTIFICATE", wanted.get(i).signed(signatures.get(i)).toByteArray());
      byMember.put(wanted.get(i).member(), Octets.of(pem.getBytes(StandardCharsets.US_ASCII)));
    }
    return byMember;
  }

  public static MemberCertificate derive(Ring ring, String member) {
    try {
      return MemberCertificate.of(ring, member);
    } catch (EvidenceException e) {
      throw Names.refused(String.valueOf(e.getMessage()));
    }
  }

  public static boolean isSigned(Octets pem, MemberCertificate wanted, Ring ring) {
    try {
      X509Certificate found =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(pem.toByteArray()));
      found.verify(ring.swa().publicKey());
      return Octets.of(found.getTBSCertificate()).equals(wanted.toBeSigned());
    } catch (GeneralSecurityException other) {
      return false;
    }
  }
}
