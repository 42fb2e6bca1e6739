package io.countersign.admin.internal.minutes;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Finds the key that an auditor names, by its name in the ring or by a fingerprint. */
final class KeyChoice {
  /** Supplies a key's OpenPGP certificate, unchecked. */
  @FunctionalInterface
  interface Certificates {
    Optional<Octets> of(Ring.KeySet key) throws IOException, InterruptedException;
  }

  private KeyChoice() {}

  /** Returns the names of all keys that sign or once signed. */
  static List<String> signingKeys(Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.record().unwraps())
        .map(Ring.KeySet::name)
        .sorted()
        .toList();
  }

  /**
   * Returns a key's name.
   *
   * @param typed a name, an OpenPGP or SSH fingerprint, or the SHA-256 of the public key in DER
   */
  static String find(Ring ring, String typed, Certificates certificates)
      throws IOException, InterruptedException {
    List<String> names = signingKeys(ring);
    if (names.contains(typed)) {
      return typed;
    }
    String digits = typed.replaceAll("^0[xX]|[\\h:]", "").toUpperCase(Locale.ROOT);
    for (String name : names) {
      Ring.KeySet key = ring.key(name).orElseThrow();
      if (typed.equals(SshEncoding.fingerprint(Octets.of(SshEncoding.key(key.verificationKey()))))
          || digits.equalsIgnoreCase(Octets.of(key.verificationKey().getEncoded()).sha256().hex())
          || (digits.matches("\\p{XDigit}{40}")
              && openPgpFingerprints(ring, key, certificates).contains(digits))) {
        return name;
      }
    }
    throw new AdminException(
        Reason.LOCAL,
        "no signing key of ring %s has the name or fingerprint '%s': name one of %s"
            .formatted(ring.name(), Name.printable(typed), String.join(", ", names)));
  }

  /**
   * Returns the OpenPGP fingerprints that a key may have. An imported key's is read from its
   * certificate, because a fingerprint covers the creation time, which the ring's records lack.
   */
  private static List<String> openPgpFingerprints(
      Ring ring, Ring.KeySet key, Certificates certificates)
      throws IOException, InterruptedException {
    List<String> all =
        new ArrayList<>(List.of(OpenPgpKey.of(SigningKey.of(ring, key)).fingerprint()));
    Optional<Octets> stored = key.record().imported() ? certificates.of(key) : Optional.empty();
    try {
      stored.stream()
          .flatMap(file -> OpenPgpCertificate.readAll(file.toByteArray()).stream())
          .flatMap(certificate -> certificate.find(key.verificationKey()).stream())
          .forEach(found -> all.add(found.fingerprint()));
    } catch (FormatException damaged) {
      return all; // The key can still be chosen by its name.
    }
    return all;
  }
}
