package io.countersign.deploy.web.internal;

import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.util.IPAddress;

/**
 * A self-signed certificate that is never replaced while it is valid for its host. Its successor
 * joins it in the file for clients long before its end, and takes over then, or when its key is
 * deleted.
 */
final class LastingCertificate {
  private static final Duration VALIDITY = Duration.ofDays(20 * 365);

  /** Longer than the whole life of a certificate that an earlier release made. */
  private static final Duration ANNOUNCED = Duration.ofDays(2 * 365);

  private static final String SUCCESSOR = "tls-next.p12";

  private final Path folder;
  private final String host;
  private final char[] passphrase;
  private final Instant now;

  LastingCertificate(Path folder, String host, char[] passphrase, Instant now) {
    this.folder = folder;
    this.host = host;
    this.passphrase = passphrase;
    this.now = now;
  }

  KeyStore.PrivateKeyEntry read() throws IOException, GeneralSecurityException {
    Path current = folder.resolve(WebCertificate.KEY_STORE);
    Path next = folder.resolve(SUCCESSOR);
    Optional<KeyStore.PrivateKeyEntry> stored = usable(current);
    if (stored.isEmpty()) {
      stored = usable(next);
      if (stored.isPresent()) {
        DurableFiles.move(next, current);
      }
    }
    KeyStore.PrivateKeyEntry inUse = stored.isPresent() ? stored.get() : create(current, host);
    List<Certificate> trusted = new ArrayList<>(List.of(inUse.getCertificate()));
    if (WebCertificate.end(inUse).isBefore(now.plus(ANNOUNCED))) {
      Optional<KeyStore.PrivateKeyEntry> successor = usable(next);
      // OpenSSL tries only one of the trusted certificates that have the same subject.
      String name = "countersign-" + now.getEpochSecond() + ".invalid";
      trusted.add((successor.isPresent() ? successor.get() : create(next, name)).getCertificate());
    }
    Path file = folder.resolve(WebCertificate.GENERATED);
    byte[] pem = WebCertificate.pem(trusted);
    if (Files.notExists(file) || !Arrays.equals(Files.readAllBytes(file), pem)) {
      DurableFiles.replace(file, pem);
    }
    return inUse;
  }

  private Optional<KeyStore.PrivateKeyEntry> usable(Path file)
      throws IOException, GeneralSecurityException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    KeyStore.PrivateKeyEntry entry = WebCertificate.entry(file, passphrase);
    return WebCertificate.end(entry).isAfter(now) && isForHost(entry.getCertificate())
        ? Optional.of(entry)
        : Optional.empty();
  }

  private boolean isForHost(Certificate certificate) throws IOException, GeneralSecurityException {
    String bare = host.replaceAll("^\\[|\\]$", "");
    String wanted = IPAddress.isValid(bare) ? InetAddress.getByName(bare).getHostAddress() : bare;
    return ((X509Certificate) certificate)
        .getSubjectAlternativeNames().stream().anyMatch(name -> wanted.equals(name.get(1)));
  }

  private KeyStore.PrivateKeyEntry create(Path file, String name)
      throws IOException, GeneralSecurityException {
    SelfSigned made =
        SelfSigned.create(
            name,
            passphrase,
            now.minus(Duration.ofHours(1)),
            VALIDITY,
            List.of(host),
            Optional.empty());
    DurableFiles.replace(file, made.keystore().toByteArray());
    return WebCertificate.entry(file, passphrase);
  }
}
