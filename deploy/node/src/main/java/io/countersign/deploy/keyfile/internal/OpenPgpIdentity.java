package io.countersign.deploy.keyfile.internal;

import io.countersign.client.internal.openpgp.CertificateEdits;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.Sha1Signatures;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The certificate and fingerprint of an OpenPGP key that is being imported into the ring.
 *
 * @param fingerprint of the primary key or a subkey of the certificate
 */
public record OpenPgpIdentity(Octets certificate, String fingerprint) {
  private OpenPgpCertificate parsed() {
    return OpenPgpCertificate.readAll(certificate.toByteArray()).get(0);
  }

  public PublicKey key() {
    return parsed().find(fingerprint).orElseThrow().material().orElseThrow();
  }

  /** Says which key this is, and why verifiers may reject it. */
  public List<String> remarks(Instant now) {
    OpenPgpCertificate whole = parsed();
    OpenPgpCertificate.Key key = whole.find(fingerprint).orElseThrow();
    List<String> remarks = new ArrayList<>();
    remarks.add(
        "importing the OpenPGP "
            + (key.isPrimary() ? "" : "subkey " + fingerprint + " of the ")
            + "key "
            + whole.primary().fingerprint());
    if (whole.keys().size() > 1) {
      remarks.add("the ring takes only that one: keep the secrets of the certificate's other keys");
    }
    key.lapse(now)
        .ifPresent(lapse -> remarks.add("warning: it " + lapse + ". Extend it before it signs"));
    remarks.addAll(new Sha1Signatures(whole).warnings());
    if (key.isPrimary() && KeyType.of(key()) == KeyType.ED25519) {
      for (var subkey :
          new CertificateEdits(whole, SignatureAlgorithm.ED25519, now).unmanageableSubkeys()) {
        remarks.add(
            "warning: the ring cannot extend or revoke subkey %s (%s), which is too large to show to an Ed25519 key's approvers: keep the old secret key offline for that"
                .formatted(subkey.fingerprint(), subkey.algorithm()));
      }
    }
    return remarks;
  }
}
