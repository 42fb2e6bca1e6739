package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The public file that a team has already given its users for a key that it imports into a new
 * ring: an OpenPGP certificate, X.509 certificates or a bare public key. The set-up reads the key's
 * size from it, and checks that the imported private key is the published one.
 */
public record PublishedKey(Path file, Octets content) {
  private static final int MAX_BYTES = 1 << 20;

  public static PublishedKey read(Path file) throws IOException {
    byte[] content = TextFile.bytes(file, MAX_BYTES);
    if (content.length > MAX_BYTES) {
      throw new AdminException(Reason.LOCAL, file + " is larger than 1 MiB: export only this key");
    }
    if (new String(content, StandardCharsets.ISO_8859_1).contains("PRIVATE KEY")) {
      throw new AdminException(
          Reason.LOCAL,
          file + " holds a private key: give a file with only the public key or the certificates");
    }
    return new PublishedKey(file, Octets.of(content));
  }

  boolean isOpenPgp() {
    return PublicKeyFile.isOpenPgp(content.toByteArray());
  }

  /** Returns the file's certificates as PEM, without anything else that it holds. */
  Optional<String> chain() {
    try {
      StringBuilder text = new StringBuilder();
      for (X509Certificate certificate : CertificateAuthority.readCertificates(file)) {
        text.append(PublicKeyFile.pem("CERTIFICATE", certificate.getEncoded()));
      }
      return Optional.of(text.toString()).filter(pem -> !pem.isEmpty());
    } catch (IOException | IllegalArgumentException | CertificateEncodingException bareKey) {
      return Optional.empty();
    }
  }

  /** Returns true if the file has this key. In an OpenPGP certificate, a subkey counts too. */
  boolean holds(PublicKey key) {
    return isOpenPgp()
        ? OpenPgpCertificate.readAll(content.toByteArray()).stream()
            .anyMatch(certificate -> !certificate.find(key).isEmpty())
        : keys().stream()
            .anyMatch(published -> Arrays.equals(published.getEncoded(), key.getEncoded()));
  }

  /**
   * Checks that a private key on this machine opens with its passphrase, and that an OpenPGP key is
   * the published one.
   */
  public void requireSecret(PlanKey.Existing secret) throws IOException, InterruptedException {
    var _ =
        ExistingKey.main(
            secret,
            found -> {
              if (!holds(found.key())) {
                throw new AdminException(
                    Reason.LOCAL,
                    "%s has the secret of key %s, which is not in %s: give the files of one key"
                        .formatted(secret.file(), found.fingerprint(), file));
              }
            });
  }

  /** Returns the keys in the file that sign. */
  List<PublicKey> keys() {
    return keys("");
  }

  private List<PublicKey> keys(String fingerprint) {
    if (!isOpenPgp()) {
      return List.of(PublicKeyFile.read(file, content.toByteArray()));
    }
    return OpenPgpCertificate.readAll(content.toByteArray()).stream()
        .flatMap(certificate -> certificate.keys().stream())
        .filter(key -> fingerprint.isEmpty() ? key.signs() : key.fingerprint().equals(fingerprint))
        .flatMap(key -> key.material().stream())
        .toList();
  }

  /**
   * Appends {@code #FINGERPRINT} of the primary key to the private key file's path, unless the path
   * selects a key already. Without that, the importing device would take a signing subkey.
   */
  public String primaryIn(String secret) {
    if (!isOpenPgp() || secret.contains("#")) {
      return secret;
    }
    List<OpenPgpCertificate> all = OpenPgpCertificate.readAll(content.toByteArray());
    if (all.size() != 1 || all.get(0).primary().material().isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          file + " must hold one key, whose primary key is RSA or Ed25519: export only that");
    }
    return secret + "#" + all.get(0).primary().fingerprint();
  }

  /**
   * Returns the size of the key that the importing device will take from the private key file. Like
   * that device, it prefers RSA.
   *
   * @param secret that file's path, which may end in {@code #FINGERPRINT}
   */
  public int bits(String secret, FormatGroup group) {
    if (group == FormatGroup.OPENPGP && !isOpenPgp()) {
      throw new AdminException(
          Reason.LOCAL,
          file
              + " is no OpenPGP key, so the fingerprint would change: give what 'gpg --export' writes");
    }
    String chosen = secret.contains("#") ? secret.substring(secret.lastIndexOf('#') + 1) : "";
    List<Integer> sizes =
        keys(chosen.replace(" ", "").toUpperCase(Locale.ROOT)).stream()
            .map(key -> key instanceof RSAPublicKey rsa ? rsa.getModulus().bitLength() : 0)
            .distinct()
            .toList();
    List<Integer> rsa = sizes.stream().filter(size -> size > 0).toList();
    if (sizes.isEmpty() || rsa.size() > 1) {
      throw new AdminException(
          Reason.LOCAL,
          "%s has %s RSA or Ed25519 keys that fit: write --import-key FILE#FINGERPRINT to choose one"
              .formatted(file, sizes.isEmpty() ? "no" : "several"));
    }
    return rsa.isEmpty() ? KeyType.ED25519_BITS : rsa.get(0);
  }
}
