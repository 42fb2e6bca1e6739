package io.countersign.deploy.local;

import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.x509.GeneralName;

/**
 * Generates a party's next TLS key, stored beside the current one under the same passphrase. The
 * party switches to it once a configuration record pins its certificate. The key is written
 * encrypted, with mode 0600.
 */
public final class RenewedTls {
  private static final Duration SKEW = Duration.ofSeconds(60);
  private static final int WORD = 16;
  private static final Set<Object> HOST_TYPES = Set.of(GeneralName.dNSName, GeneralName.iPAddress);

  private RenewedTls() {}

  /**
   * Generates a key and its certificate. The certificate proves, with the party's identity key,
   * that the party holds the new key.
   *
   * @throws io.countersign.deploy.tls.TlsException if the passphrase cannot be read
   * @throws IOException also if the caller is neither root nor the owner of the current key
   * @throws IllegalArgumentException if the validity is less than a second
   */
  public static X509Certificate make(NodeKeys.Sources party, Instant now, Duration validity)
      throws IOException {
    try (IdentitySigner identity = PartyKeys.readIdentity(party.identity())) {
      return make(party.tls(), party.party(), now, validity, identity);
    }
  }

  private static X509Certificate make(
      KeyFiles.Tls files, String name, Instant now, Duration validity, IdentitySigner identity)
      throws IOException {
    if (validity.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "a certificate must be valid for at least a second, got " + validity);
    }
    char[] passphrase = Secrets.chars(files.passphraseFile());
    try {
      SelfSigned made =
          SelfSigned.create(
              name,
              passphrase,
              now.minus(SKEW),
              validity.plus(SKEW),
              hosts(files),
              Optional.of(identity));
      String word = Octets.of(made.certificate().getEncoded()).sha256().hex().substring(0, WORD);
      Path keystore = TlsKeys.beside(files.keystore(), word);
      PrivateFiles.create(keystore, made.keystore().toByteArray());
      giveTo(Files.getOwner(files.keystore(), LinkOption.NOFOLLOW_LINKS), keystore);
      return made.certificate();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a fresh certificate has no encoding", e);
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }

  /** Returns the host names and IP addresses in the party's first certificate. */
  private static List<String> hosts(KeyFiles.Tls files) {
    X509Certificate first =
        TlsIdentity.read(files.keystore(), files.passphraseFile()).certificate();
    try {
      Collection<List<?>> names = first.getSubjectAlternativeNames();
      return names == null
          ? List.of()
          : names.stream()
              .filter(name -> HOST_TYPES.contains(name.get(0)))
              .map(name -> String.valueOf(name.get(1)))
              .toList();
    } catch (CertificateParsingException unreadable) {
      return List.of();
    }
  }

  /**
   * Changes the file's owner, since root may generate the key for a node that runs as another user.
   * Does not follow a link that this user might have put there meanwhile.
   */
  private static void giveTo(UserPrincipal owner, Path keystore) throws IOException {
    FileOwnerAttributeView file =
        Files.getFileAttributeView(
            keystore, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (!file.getOwner().equals(owner)) {
      boolean given = false;
      try {
        file.setOwner(owner);
        given = true;
      } finally {
        if (!given) {
          Files.delete(keystore);
        }
      }
    }
  }
}
