package io.countersign.client.service;

import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.internal.io.KeyStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Reads the files of a client's TLS settings. */
final class ServiceTls {
  private static final int MAX_BYTES = 1024 * 1024;

  private ServiceTls() {}

  static TrustManager[] trusting(Path file) throws IOException {
    byte[] content = TextFile.bytes(file, MAX_BYTES);
    try {
      KeyStore anchors = KeyStore.getInstance("PKCS12");
      anchors.load(null, null);
      for (Certificate certificate : CertificateReader.parse(content)) {
        anchors.setCertificateEntry("ca-" + anchors.size(), certificate);
      }
      if (anchors.size() == 0 || content.length > MAX_BYTES) {
        throw new GeneralSecurityException("no certificate, or over 1 MiB");
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(anchors);
      return factory.getTrustManagers();
    } catch (GeneralSecurityException | StackOverflowError e) {
      throw new IOException(
          file + " is not a certificate file of up to 1 MiB: name the service's or its CA's", e);
    }
  }

  static KeyManager[] presenting(Path file, char[] passphrase) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      try {
        KeyStore store = KeyStore.getInstance("PKCS12");
        KeyStores.load(store, new ByteArrayInputStream(in.readNBytes(MAX_BYTES)), passphrase);
        KeyManagerFactory factory =
            KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, passphrase);
        return factory.getKeyManagers();
      } catch (IOException | GeneralSecurityException e) {
        throw new IOException(
            file + " cannot be opened: check that it is a PKCS#12 file, and its passphrase", e);
      }
    }
  }
}
