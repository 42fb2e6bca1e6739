package io.countersign.admin.internal.changes.key;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.client.ClientException;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.IssuedCertificate;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Keeps a CA's key from being deleted while it may have to revoke a certificate. */
final class ValidCertificates {
  private ValidCertificates() {}

  /** Refuses a key that has signed valid certificates, or whose certificates cannot be read. */
  static void requireNone(RingFolder folder, Ring.KeySet key)
      throws IOException, InterruptedException {
    if (key.deleted() || !key.record().purposes().contains("x509")) {
      return;
    }
    if (!folder.hasRequester()) {
      throw refusal(key, "a card alone cannot read them", "Run this as a requester of the key");
    }
    List<IssuedCertificate> unexpired = new ArrayList<>();
    try (CertificateAuthority ca = CertificateAuthority.open(folder.clientConfig(), key.name())) {
      ca.listUnexpired(unexpired::add);
    } catch (ClientException e) {
      throw refusal(
          key, "they cannot be read: " + e.getMessage(), "Run this as a requester of the key");
    }
    requireNone(key, unexpired);
  }

  /** The CA's own root certificate does not count, because no CRL can withdraw it. */
  private static void requireNone(Ring.KeySet key, List<IssuedCertificate> unexpired) {
    byte[] own = key.verificationKey().getEncoded();
    long valid =
        unexpired.stream()
            .filter(one -> one.revocation().isEmpty())
            .filter(one -> !Arrays.equals(one.certificate().getPublicKey().getEncoded(), own))
            .count();
    if (valid > 0) {
      throw refusal(
          key,
          "%d of them %s valid".formatted(valid, valid == 1 ? "is" : "are"),
          "Revoke them with 'countersign ca revoke', or wait until they expire");
    }
  }

  private static AdminException refusal(Ring.KeySet key, String state, String step) {
    return Names.refused(
        "nothing was changed: once deleted, key %1$s can never revoke its certificates, and %2$s. %3$s. To delete it anyway, add --lose-key %1$s"
            .formatted(key.name(), state, step));
  }
}
