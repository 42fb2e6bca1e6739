package io.countersign.deploy.tls;

import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.TokenException;
import io.countersign.protocol.internal.io.KeyStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * A party's own TLS key and certificate, from a PKCS#12 file with one entry. Secrets: the private
 * key.
 */
public final class TlsIdentity {
  private final X509Certificate certificate;
  private final PrivateKey key;
  private final KeyManager[] managers;

  private TlsIdentity(X509Certificate certificate, PrivateKey key, KeyManager[] managers) {
    this.key = key;
    this.certificate = certificate;
    this.managers = managers;
  }

  /**
   * Reads a PKCS#12 file.
   *
   * @throws TlsException if it cannot be read, the passphrase is wrong, or it does not hold exactly
   *     one key
   */
  public static TlsIdentity read(Path keystore, Path passphraseFile) {
    char[] passphrase = Secrets.chars(passphraseFile);
    try (InputStream in =
        ProtectedFiles.isEncrypted(keystore)
            ? new ByteArrayInputStream(SecretFile.read(keystore))
            : Files.newInputStream(keystore)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      KeyStores.load(store, in, passphrase);
      return of(store, passphrase, keystore.toString());
    } catch (FileSystemException | TokenException | GeneralSecurityException e) {
      throw new TlsException(keystore + " cannot be read: " + e.getMessage());
    } catch (IOException e) {
      throw new TlsException(
          e.getCause() instanceof UnrecoverableKeyException
              ? "the passphrase in " + passphraseFile + " does not open " + keystore
              : "%s cannot be read: it is cut short or is not a PKCS#12 file%s; copy or restore it"
                  .formatted(keystore, e.getMessage() == null ? "" : " (" + e.getMessage() + ")"));
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }

  static TlsIdentity of(KeyStore store, char[] passphrase, String what)
      throws GeneralSecurityException, IOException {
    if (store.size() != 1) {
      throw new TlsException(
          what + " has " + store.size() + " entries, expected one key with its certificate");
    }
    String alias = store.aliases().nextElement();
    if (!(store.getCertificate(alias) instanceof X509Certificate)
        || !(store.getKey(alias, passphrase) instanceof PrivateKey key)) {
      throw new TlsException(what + " has no key with its certificate");
    }
    return of(key, store.getCertificateChain(alias));
  }

  private static TlsIdentity of(PrivateKey key, Certificate... chain)
      throws GeneralSecurityException, IOException {
    // In memory only. JKS, because PKCS#12 would spend a key derivation on each use.
    char[] passphrase = "memory".toCharArray();
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("tls", key, passphrase, chain);
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, passphrase);
    return new TlsIdentity((X509Certificate) chain[0], key, factory.getKeyManagers());
  }

  public X509Certificate certificate() {
    return certificate;
  }

  /**
   * Returns a copy of a certificate with a later expiry, signed with this identity's key. The ring
   * trusts the pin and never the signature, so the certificate may be another party's.
   */
  public X509Certificate reissue(X509Certificate original, Instant until) {
    return ReissuedCertificate.of(original, until, key);
  }

  /** Returns the same key under another certificate for it. */
  TlsIdentity showing(X509Certificate reissued) {
    if (reissued.equals(certificate)) {
      return this;
    }
    try {
      return of(key, reissued);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("a key store in memory cannot be made", e);
    }
  }

  KeyManager[] managers() {
    return managers.clone();
  }

  @Override
  public String toString() {
    return "TlsIdentity[" + certificate.getSubjectX500Principal() + ", redacted]";
  }
}
