package io.countersign.client.ca.internal;

import io.countersign.client.ca.CaOperation;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.RevocationReason;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** The searches of a {@link CertificateAuthority} that are for Countersign's own commands. */
public interface Searches {
  /** Set when the authority's class is initialized, and so before there is an authority. */
  AtomicReference<Function<CertificateAuthority, Searches>> ACCESS = new AtomicReference<>();

  static Searches of(CertificateAuthority ca) {
    return Objects.requireNonNull(ACCESS.get()).apply(ca);
  }

  Inventory inventory();

  /** Returns a warning if nobody has approved these certificates, which end with the CA's chain. */
  List<String> chainWarnings(List<X509Certificate> chain);

  /** Has the database compared with the devices; empty if the coordinator cannot do that. */
  Optional<DeviceCrls> compared() throws InterruptedException;

  /**
   * Revokes the certificates that a search has found, without looking them up again. A pending
   * request of the same search is resumed if it has them all, and is otherwise replaced.
   *
   * @param search any text that identifies the search
   */
  CaOperation<RevocationList> revokeFound(
      String search, Collection<BigInteger> serials, RevocationReason reason, CrlOptions options);
}
