package io.countersign.deploy.web.internal;

import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.tls.SelfSigned;
import io.countersign.deploy.tls.TlsException;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.io.KeyStores;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS certificate of a {@link WebServer}. Its files are read again from time to time, so a
 * renewal needs no restart, and a faulty one leaves the last good certificate in use. Thread-safe.
 */
public final class WebCertificate implements Supplier<SSLContext> {
  /** The file that holds a generated certificate, for clients to trust. */
  public static final String GENERATED = "tls.pem";

  /** The file that holds its key. */
  public static final String KEY_STORE = "tls.p12";

  static final Duration REREAD = Duration.ofSeconds(10);

  /** Some browsers refuse a longer validity. */
  private static final Duration VALIDITY = Duration.ofDays(397);

  private static final Duration RENEW_BEFORE = Duration.ofDays(7);
  private static final Logger LOG = LoggerFactory.getLogger(WebCertificate.class);

  /** Reads a key with its chain. */
  @FunctionalInterface
  private interface Source {
    KeyStore.PrivateKeyEntry read() throws IOException, GeneralSecurityException;
  }

  /** The same from files that a passphrase protects. */
  @FunctionalInterface
  private interface Protected {
    KeyStore.PrivateKeyEntry read(char[] passphrase) throws IOException, GeneralSecurityException;
  }

  private final Source source;
  private final Clock clock;
  private List<?> chain = List.of();
  private SSLContext context;
  private Instant checked;
  private String lastProblem = "";

  private WebCertificate(Source source, Clock clock) throws IOException {
    this.source = source;
    this.clock = clock;
    this.checked = clock.instant();
    this.context = changed().orElseThrow();
  }

  /**
   * Uses an operator's PEM files.
   *
   * @throws IOException naming the file and its fault
   */
  public static WebCertificate of(Path chain, Path key, Clock clock) throws IOException {
    return new WebCertificate(() -> PemIdentity.read(chain, key), clock);
  }

  /** Uses a self-signed certificate in a directory, which it creates and renews as needed. */
  public static WebCertificate generated(Path folder, String host, Path passphraseFile, Clock clock)
      throws IOException {
    return own(
        passphrase -> selfSigned(folder, host, passphrase, clock.instant()), passphraseFile, clock);
  }

  /**
   * The same for programs, which are given the certificate once: see {@link LastingCertificate}.
   */
  public static WebCertificate lasting(Path folder, String host, Path passphraseFile, Clock clock)
      throws IOException {
    return own(
        passphrase -> new LastingCertificate(folder, host, passphrase, clock.instant()).read(),
        passphraseFile,
        clock);
  }

  private static WebCertificate own(Protected files, Path passphraseFile, Clock clock)
      throws IOException {
    return new WebCertificate(
        () -> {
          char[] passphrase = Secrets.chars(passphraseFile);
          try {
            return files.read(passphrase);
          } finally {
            Arrays.fill(passphrase, '\0');
          }
        },
        clock);
  }

  /** Returns the end of the certificate in use. */
  public Instant end() {
    return leaf().getNotAfter().toInstant();
  }

  synchronized X509Certificate leaf() {
    var _ = get();
    return (X509Certificate) chain.get(0);
  }

  @Override
  public synchronized SSLContext get() {
    Instant now = clock.instant();
    if (Duration.between(checked, now).abs().compareTo(REREAD) >= 0) {
      checked = now;
      try {
        context = changed().orElse(context);
        lastProblem = "";
      } catch (IOException e) {
        if (!lastProblem.equals(e.getMessage())) {
          lastProblem = String.valueOf(e.getMessage());
          LOG.warn("the web server keeps its former certificate: {}", lastProblem);
        }
      }
    }
    return context;
  }

  /** Returns the earliest end in the chain that clients get now, apart from a root's. */
  public synchronized Instant notAfter() {
    var _ = get();
    List<X509Certificate> all = chain.stream().map(X509Certificate.class::cast).toList();
    return all.stream()
        .filter(one ->
            one.equals(all.get(0))
                || !one.getSubjectX500Principal().equals(one.getIssuerX500Principal()))
        .map(one -> one.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns a new context if the chain is not the one in use. */
  private Optional<SSLContext> changed() throws IOException {
    try {
      KeyStore.PrivateKeyEntry entry = source.read();
      List<?> read = List.of(entry.getCertificateChain());
      if (read.equals(chain)) {
        return Optional.empty();
      }
      Instant end = end(entry);
      if (end.isBefore(clock.instant())) {
        LOG.warn("the web server's certificate expired at {}: renew it", end);
      }
      char[] none = new char[0];
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry("tls", entry.getPrivateKey(), none, entry.getCertificateChain());
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(store, none);
      SSLContext made = SSLContext.getInstance("TLSv1.3");
      made.init(keys.getKeyManagers(), new TrustManager[] {UnjudgedTls.trust()}, null);
      chain = read;
      return Optional.of(made);
    } catch (GeneralSecurityException | TlsException e) {
      throw new IOException("the certificate cannot be used: " + Causes.of(e), e);
    }
  }

  static Instant end(KeyStore.PrivateKeyEntry entry) {
    return ((X509Certificate) entry.getCertificate()).getNotAfter().toInstant();
  }

  private static KeyStore.PrivateKeyEntry selfSigned(
      Path folder, String host, char[] passphrase, Instant now)
      throws IOException, GeneralSecurityException {
    Path keystore = folder.resolve(KEY_STORE);
    if (Files.exists(keystore) && Files.exists(folder.resolve(GENERATED))) {
      KeyStore.PrivateKeyEntry stored = entry(keystore, passphrase);
      String subject =
          ((X509Certificate) stored.getCertificate()).getSubjectX500Principal().getName();
      if (subject.equals("CN=" + host) && end(stored).isAfter(now.plus(RENEW_BEFORE))) {
        return stored;
      }
    }
    SelfSigned made =
        SelfSigned.create(
            host,
            passphrase,
            now.minus(Duration.ofHours(1)),
            VALIDITY,
            List.of(host),
            Optional.empty());
    // The certificate's file comes last, so that a crash leaves no pair that does not match.
    Files.deleteIfExists(folder.resolve(GENERATED));
    DurableFiles.replace(keystore, made.keystore().toByteArray());
    DurableFiles.replace(folder.resolve(GENERATED), pem(List.of(made.certificate())));
    return entry(keystore, passphrase);
  }

  static byte[] pem(List<? extends Certificate> certificates) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (Certificate certificate : certificates) {
        writer.writeObject(certificate);
      }
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  static KeyStore.PrivateKeyEntry entry(Path keystore, char[] passphrase)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(keystore)) {
      KeyStores.load(store, in, passphrase);
    } catch (IOException e) {
      throw new IOException(keystore + " cannot be opened: delete it, and a new one is made", e);
    }
    return (KeyStore.PrivateKeyEntry)
        store.getEntry(store.aliases().nextElement(), new KeyStore.PasswordProtection(passphrase));
  }
}
