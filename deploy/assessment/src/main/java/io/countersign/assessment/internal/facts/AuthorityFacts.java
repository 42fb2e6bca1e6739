package io.countersign.assessment.internal.facts;

import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.chain.ChainTrust;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.inventory.CopyStanding;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.TBSCertList;

/**
 * The known state of a ring's X.509 and OpenSSH authorities, and of its OpenPGP keys.
 *
 * @param databaseFails true if the coordinator knows that it cannot read the CA database
 * @param servers those of PostgreSQL, if that holds the CA database and the journal
 */
public record AuthorityFacts(
    List<Authority> authorities,
    boolean databaseFails,
    Observed<DatabaseView> servers,
    Observed<OpenPgpKeys> openPgp) {
  public static final AuthorityFacts NONE = new AuthorityFacts(List.of(), false);

  public AuthorityFacts(List<Authority> authorities, boolean databaseFails) {
    this(authorities, databaseFails, Observed.of(DatabaseView.NONE), Observed.of(OpenPgpKeys.NONE));
  }

  public AuthorityFacts with(Observed<DatabaseView> found) {
    return new AuthorityFacts(authorities, databaseFails, found, openPgp);
  }

  public AuthorityFacts withOpenPgp(Observed<OpenPgpKeys> found) {
    return new AuthorityFacts(authorities, databaseFails, servers, found);
  }

  /** Returns these facts, with the last known values of those that are unknown now. */
  public AuthorityFacts or(AuthorityFacts earlier) {
    return new AuthorityFacts(
        authorities.stream()
            .map(one ->
                earlier.authorities.stream()
                    .filter(was -> was.key().equals(one.key()))
                    .findFirst()
                    .map(one::or)
                    .orElse(one))
            .toList(),
        databaseFails,
        servers,
        openPgp);
  }

  /** Returns the keys that sign certificates or CRLs. */
  public static List<Ring.KeySet> keys(Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted())
        .filter(key -> Stream.of("x509", "crl").anyMatch(key.record().purposes()::contains))
        .toList();
  }

  /**
   * One key. An empty fact is one that does not apply to it, or that this process does not judge.
   *
   * @param served the CRL at the key's URL
   */
  public record Authority(
      Terms terms,
      Observed<Stored> stored,
      Optional<Observed<Compared>> compared,
      Optional<Observed<Served>> served,
      Optional<Observed<Acme>> acme) {
    private Authority or(Authority was) {
      return new Authority(
          terms,
          stored.or(was.stored),
          compared.map(now -> now.or(was.compared.orElse(now))),
          served,
          acme.map(now -> now.or(was.acme.orElse(now))));
    }

    public String key() {
      return terms.key();
    }

    public Optional<Chain> chain() {
      return stored.value().flatMap(Stored::chain);
    }
  }

  /**
   * A key's entries as compared with the devices.
   *
   * @param ahead the devices that know a CRL or revocation that the database lacks
   */
  public record Compared(List<String> ahead, CopyStanding copies) {}

  /** A key's settings in the record. */
  public record Terms(
      String key,
      List<String> purposes,
      Optional<Duration> maxLifetime,
      Optional<CaUrls> urls,
      boolean acme) {
    public static Terms of(Ring ring, Ring.KeySet key) {
      AccessPolicy.Limits limits = ring.policy().limits(key.name());
      List<String> purposes = key.record().purposes().names();
      return new Terms(
          key.name(),
          purposes,
          Bound.MAX_LIFETIME.in(limits).map(Duration::ofSeconds),
          CaUrls.of(limits).filter(urls -> purposes.containsAll(List.of("x509", "crl"))),
          Bound.ACME.in(limits).isPresent());
    }

    public boolean signsCrls() {
      return purposes.contains("crl");
    }

    /** Returns true if its CRLs are only the source of KRLs, which do not expire. */
    public boolean isSshOnly() {
      return purposes.contains("ssh") && !purposes.contains("x509");
    }
  }

  /** A key's entries in the CA database. */
  public record Stored(Optional<Chain> chain, Optional<Crl> crl) {}

  /**
   * A key's certificate with those of its issuers.
   *
   * @param end the earliest of them all
   * @param ownEnd that of the key's own
   * @param signer the key of this ring that signed it, which is the same for a root; or empty
   * @param unapproved the SHA-256 of the topmost certificate that nobody has approved
   */
  public record Chain(
      String subject, Instant end, Instant ownEnd, String signer, Optional<Octets> unapproved) {
    /**
     * @throws IllegalArgumentException if it is malformed
     */
    public static Chain of(KeyChain chain, Ring ring) {
      List<X509Certificate> all = chain.certificates().stream().map(Chain::read).toList();
      if (all.isEmpty()) {
        throw new IllegalArgumentException("the chain is empty");
      }
      X509Certificate own = all.get(0);
      return new Chain(
          own.getSubjectX500Principal().getName(),
          Collections.min(all.stream().map(one -> one.getNotAfter().toInstant()).toList()),
          own.getNotAfter().toInstant(),
          keys(ring).stream()
              .filter(key -> key.record().purposes().contains("x509") && signed(key, own))
              .map(Ring.KeySet::name)
              .findFirst()
              .orElse(""),
          ChainTrust.of(ring).unapproved(chain).map(Octets::sha256));
    }

    private static X509Certificate read(Octets der) {
      try {
        return ChainCertificates.read(der);
      } catch (CertificateException e) {
        throw new IllegalArgumentException("the chain holds something that is no certificate", e);
      }
    }

    private static boolean signed(Ring.KeySet key, X509Certificate certificate) {
      try {
        certificate.verify(key.verificationKey());
        return true;
      } catch (GeneralSecurityException anotherKey) {
        return false;
      }
    }
  }

  /**
   * @param until empty if it names no next update
   */
  public record Crl(Octets digest, Instant from, Optional<Instant> until) {
    /**
     * @throws IllegalArgumentException if it is no signed CRL in DER
     */
    public static Crl of(Octets der) {
      TBSCertList fields = TbsCrl.ofSigned(der).fields();
      return new Crl(
          der.sha256(),
          fields.getThisUpdate().getDate().toInstant(),
          Optional.ofNullable(fields.getNextUpdate()).map(time -> time.getDate().toInstant()));
    }
  }

  /**
   * @param problem why verifiers get no CRL, if they get none
   */
  public record Served(Optional<Crl> crl, String problem) {
    public static Served of(Octets der) {
      try {
        return new Served(Optional.of(Crl.of(der)), "");
      } catch (IllegalArgumentException e) {
        return none("is no CRL in DER");
      }
    }

    public static Served none(String problem) {
      return new Served(Optional.empty(), problem);
    }
  }

  /**
   * The validators and the server of an ACME key.
   *
   * @param ready how many devices have a quorum of ready validators
   * @param possible how many would, if all validators were ready
   * @param refusing why a validator says that it is not ready, by node
   * @param silent the validators that did not answer
   * @param server empty if none has reported lately
   */
  public record Acme(
      int ready,
      int possible,
      int needed,
      Map<String, String> refusing,
      List<String> silent,
      Optional<AcmeServerReport> server) {
    /** Returns a validator's answer as {@link #of} takes it. */
    public static String answer(String error, String detail) {
      return error.isEmpty() || detail.isEmpty() ? error : detail;
    }

    /**
     * @param answers by node: empty from a validator that is ready, and otherwise its reason
     */
    public static Acme of(
        AcmeTerms terms, Map<String, String> answers, Optional<AcmeServerReport> server) {
      Map<String, String> refusing = new TreeMap<>(answers);
      refusing.values().removeIf(String::isEmpty);
      List<String> ready =
          answers.keySet().stream().filter(node -> !refusing.containsKey(node)).toList();
      return new Acme(
          terms.devicesServedBy(ready).size(),
          terms.devicesServedBy(terms.validators()).size(),
          terms.key().record().threshold(),
          refusing,
          terms.validators().stream().filter(node -> !answers.containsKey(node)).toList(),
          server);
    }
  }
}
