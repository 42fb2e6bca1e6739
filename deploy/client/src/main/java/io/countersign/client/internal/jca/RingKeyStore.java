package io.countersign.client.internal.jca;

import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.KeyStoreSpi;
import java.security.NoSuchAlgorithmException;
import java.security.UnrecoverableEntryException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A read-only key store whose aliases are a ring's key names. It ignores passwords and streams. */
final class RingKeyStore extends KeyStoreSpi {
  private static final String READ_ONLY =
      "a COUNTERSIGN key store is read-only: change keys with 'countersign key', and certificates"
          + " in the files of the setting 'certificates'";

  /** Connects to the ring. */
  interface Source {
    ToolSigner open() throws IOException;
  }

  private record Entry(RingPrivateKey key, List<X509Certificate> chain) {}

  private final Source source;
  private volatile Map<String, Entry> entries = Map.of();

  RingKeyStore(Source source) {
    this.source = source;
  }

  @Override
  public void engineLoad(@Nullable InputStream stream, char @Nullable [] password)
      throws IOException {
    ToolSigner signer = source.open();
    Map<String, Entry> loaded = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (ToolKey key : signer.keys()) {
      loaded.put(key.name(), new Entry(RingPrivateKey.of(signer, key), key.chain()));
    }
    entries = loaded;
  }

  @Override
  public @Nullable Key engineGetKey(String alias, char @Nullable [] password) {
    Entry entry = entries.get(alias);
    return entry == null ? null : entry.key();
  }

  @Override
  public KeyStore.@Nullable Entry engineGetEntry(
      String alias, KeyStore.@Nullable ProtectionParameter protection)
      throws KeyStoreException, NoSuchAlgorithmException, UnrecoverableEntryException {
    if (engineContainsAlias(alias) && chain(alias).isEmpty()) {
      throw new UnrecoverableEntryException(
          "key " + alias + " has no certificate: name one with the setting 'certificates'");
    }
    // The inherited method insists on a password.
    return super.engineGetEntry(alias, new KeyStore.PasswordProtection(null));
  }

  private List<X509Certificate> chain(String alias) {
    Entry entry = entries.get(alias);
    return entry == null ? List.of() : entry.chain();
  }

  @Override
  public Certificate @Nullable [] engineGetCertificateChain(String alias) {
    List<X509Certificate> chain = chain(alias);
    return chain.isEmpty() ? null : chain.toArray(X509Certificate[]::new);
  }

  @Override
  public @Nullable Certificate engineGetCertificate(String alias) {
    return chain(alias).stream().findFirst().orElse(null);
  }

  @Override
  public @Nullable String engineGetCertificateAlias(Certificate certificate) {
    return entries.keySet().stream()
        .filter(alias -> certificate.equals(engineGetCertificate(alias)))
        .findFirst()
        .orElse(null);
  }

  /** Returns the start of the certificate's validity, or 1970 for a key without one. */
  @Override
  public @Nullable Date engineGetCreationDate(String alias) {
    if (!engineContainsAlias(alias)) {
      return null;
    }
    return chain(alias).stream()
        .findFirst()
        .map(X509Certificate::getNotBefore)
        .orElse(Date.from(Instant.EPOCH));
  }

  @Override
  public Enumeration<String> engineAliases() {
    return Collections.enumeration(entries.keySet());
  }

  @Override
  public boolean engineContainsAlias(String alias) {
    return entries.containsKey(alias);
  }

  @Override
  public int engineSize() {
    return entries.size();
  }

  @Override
  public boolean engineIsKeyEntry(String alias) {
    return engineContainsAlias(alias);
  }

  @Override
  public boolean engineIsCertificateEntry(String alias) {
    return false;
  }

  @Override
  public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain)
      throws KeyStoreException {
    throw new KeyStoreException(READ_ONLY);
  }

  @Override
  public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain)
      throws KeyStoreException {
    throw new KeyStoreException(READ_ONLY);
  }

  @Override
  public void engineSetCertificateEntry(String alias, Certificate certificate)
      throws KeyStoreException {
    throw new KeyStoreException(READ_ONLY);
  }

  @Override
  public void engineDeleteEntry(String alias) throws KeyStoreException {
    throw new KeyStoreException(READ_ONLY);
  }

  @Override
  public void engineStore(@Nullable OutputStream stream, char @Nullable [] password)
      throws IOException {
    throw new IOException(READ_ONLY);
  }
}
