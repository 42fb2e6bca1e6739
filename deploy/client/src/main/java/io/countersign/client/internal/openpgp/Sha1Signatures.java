package io.countersign.client.internal.openpgp;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds SHA-1 in the self-signatures on which a key's signatures depend. gpg accepts it there. */
public record Sha1Signatures(OpenPgpCertificate certificate) {
  private static final String WARNING =
      "warning: %s %s uses SHA-1, which sq and newer releases of apt and rpm reject. %s";

  /** Returns true if the key is a subkey whose back-signature needs replacing. */
  public boolean inBackSignature(OpenPgpCertificate.Key key) {
    return !key.isPrimary()
        && SelfSignatures.hasSha1BackSignature(
            key.binding().orElseThrow(), certificate.primary().packet(), key.packet());
  }

  /** Returns a warning, with its cure, for each use of SHA-1 in the certificate's signing keys. */
  public List<String> warnings() {
    return certificate.keys().stream()
        .filter(key -> key.revocation().isEmpty() && (key.isPrimary() || key.signs()))
        .flatMap(key -> warnings(key).stream())
        .distinct()
        .toList();
  }

  /** Returns the warnings that concern one key's signatures. */
  public List<String> warnings(OpenPgpCertificate.Key key) {
    List<String> all = new ArrayList<>();
    if (Stream.concat(
            certificate.primary().binding().stream(),
            certificate.userIds(Instant.now()).stream()
                .map(OpenPgpCertificate.UserId::certification))
        .anyMatch(SelfSignatures::usesSha1)) {
      all.add(
          WARNING.formatted(
              "a self-signature of key",
              certificate.primary().fingerprint(),
              "Set its expiry again, with 'countersign key openpgp expire' or where its secret is"));
    }
    if (!key.isPrimary() && SelfSignatures.usesSha1(key.binding().orElseThrow())) {
      all.add(
          WARNING.formatted(
              "the binding of subkey",
              key.fingerprint(),
              "Set its expiry again, with 'countersign key openpgp expire --subkey' or where the primary key is"));
    }
    if (inBackSignature(key)) {
      all.add(
          WARNING.formatted(
              "the back-signature of subkey",
              key.fingerprint(),
              "With the subkey in the ring, 'countersign key openpgp expire --subkey' makes a new one, as does 'adopt' for an offline primary key"));
    }
    return all;
  }
}
