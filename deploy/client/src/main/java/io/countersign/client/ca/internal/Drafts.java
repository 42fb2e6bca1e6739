package io.countersign.client.ca.internal;

import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CertificateRequest;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.internal.Patience;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A CA's work up to the request, mostly for the console, where a person's card signs and submits
 * that.
 */
public interface Drafts {
  /** Set when the authority's class is initialized. */
  AtomicReference<Drafts> ACCESS = new AtomicReference<>();

  /** The coordinator's API. */
  @FunctionalInterface
  interface Reader {
    /**
     * @throws io.countersign.client.ClientException for an error answer, also 404
     */
    byte[] get(String path) throws InterruptedException;
  }

  static Drafts get() {
    try {
      MethodHandles.lookup().ensureInitialized(CertificateAuthority.class);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
    return Objects.requireNonNull(ACCESS.get());
  }

  /** Returns the usual lifetime of a CRL, or less if the key's limits demand it. */
  static Duration crlLifetime(AccessPolicy.Limits limits) {
    Duration usual = CrlOptions.DEFAULT.lifetime();
    return Bound.MAX_CRL_VALIDITY
        .in(limits)
        .map(Duration::ofSeconds)
        .filter(most -> most.compareTo(usual) < 0)
        .orElse(usual);
  }

  /** Returns an authority whose operations can be drafted, but not run. */
  CertificateAuthority authority(
      Ring ring, String key, Reader reader, ChainMemory memory, Clock clock);

  /** As {@link CertificateRequest#read}, for a file's bytes. */
  CertificateRequest request(byte[] file) throws IOException;

  /**
   * Prepares one request that makes a key a root and another its subordinate, unless they are CAs
   * already.
   */
  CaOperation<List<X509Certificate>> hierarchy(
      CertificateAuthority root, String subject, String otherKey, String otherSubject);

  /** Returns the certificate or CRL that a run would ask for; empty if the work is done already. */
  Optional<ToBeSigned> draft(CaOperation<?> operation, Consumer<String> notes)
      throws InterruptedException;

  /** Returns the result of a {@link #draft} that the ring has signed in some other request. */
  <T> T finish(CaOperation<T> operation, ToBeSigned draft, Octets signature, Consumer<String> notes)
      throws InterruptedException;

  /** As {@link CertificateAuthority#open}, for a command whose calls try until its wait ends. */
  CertificateAuthority open(Path clientConf, String key, Patience patience)
      throws IOException, InterruptedException;
}
