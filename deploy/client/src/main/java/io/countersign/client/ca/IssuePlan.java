package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.policy.NameLimits;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.NameConstraints;

/** Issues a certificate. The result is that certificate, followed by the issuer's chain. */
record IssuePlan(
    CaRing ring,
    CaDatabase database,
    CertificateRequest request,
    CertificateProfile profile,
    BigInteger serial,
    Clock clock)
    implements Plan<List<X509Certificate>> {
  private static final int FORBIDDEN = 403;

  @Override
  public Map<String, String> subject() {
    CertificateOptions options = profile.options();
    Map<String, String> subject = new HashMap<>(profile.definition());
    subject.putAll(
        Map.of(
            "the command", "ca issue",
            "the subject's key", Plan.digest(Der.of(request.key())),
            "the subject", request.subject(),
            "the list of names", String.join(" ", request.names()),
            "the profile", profile.name(),
            "the lifetime", options.lifetime().map(Object::toString).orElse(""),
            "the path length", "" + options.pathLength().orElse(0),
            "the list of permitted domains", String.join(" ", options.permittedDomains()),
            "a URL", "" + options.crlUrls() + options.ocspUrls() + options.issuerUrls()));
    return subject;
  }

  @Override
  public List<Prepared> prepare(Consumer<String> notes) throws InterruptedException {
    return List.of(under(database.issuer(), notes));
  }

  /** Returns what to sign, for an issuer whose own certificate need not be signed yet. */
  Prepared under(Issuer issuer, Consumer<String> notes) {
    issuer.remarksOn(request).forEach(notes);
    Optional<NameConstraints> inherited =
        NameLimits.of(ring.limits(database.key().name())).constraints();
    Duration early = Certificates.early(ring.limits(database.key().name()));
    CertificateProfile whole = closingAddresses(withUrls(), notes);
    byte[] content =
        Certificates.issued(issuer, inherited, request, whole, serial, early, clock.instant());
    profile.policies().check(issuer, notes);
    describe(issuer, Certificates.preview(content), notes);
    String subject = request.subject().isEmpty() ? request.names().get(0) : request.subject();
    return Plan.item(
        database.key(), profile.name() + " certificate for " + subject, "x509", content, Map.of());
  }

  /** Constraints on DNS names alone would let an intermediate certify any IP address. */
  private CertificateProfile closingAddresses(CertificateProfile given, Consumer<String> notes) {
    if (!PermittedNames.of(given.options().permittedDomains()).leavesAddressesOpen()) {
      return given;
    }
    notes.accept("the intermediate can certify no IP address; --permit-ip allows a range");
    return given.with(
        CertificateOptions.of(given.kind()).withPermittedDomains(List.of(PermittedNames.NONE)));
  }

  /** Returns the profile, with the key's own URLs where it has none. */
  private CertificateProfile withUrls() {
    String key = database.key().name();
    List<String> purposes =
        ring.keys().stream()
            .filter(one -> one.name().equals(key))
            .flatMap(one -> one.purposes().stream())
            .toList();
    return CaUrls.of(ring.limits(key))
        .map(urls ->
            CertificateOptions.of(profile.kind())
                .withUrls(
                    purposes.contains("crl") ? List.of(urls.crl()) : List.of(),
                    purposes.contains("ocsp") ? List.of(urls.ocsp()) : List.of(),
                    List.of(urls.issuer())))
        .map(stored -> profile.with(stored).with(profile.options()))
        .orElse(profile);
  }

  /** Says what the requester may not expect, while there is time to cancel. */
  private void describe(Issuer issuer, X509Certificate certificate, Consumer<String> notes) {
    if (certificate.getNotAfter().toInstant().equals(issuer.notAfter())) {
      notes.accept("the certificate ends with the CA's chain, at " + issuer.notAfter());
    }
    deadline(certificate)
        .ifPresent(
            time -> notes.accept("the key's max-backdating allows it to be signed until " + time));
    for (GeneralName domain : PermittedNames.of(profile.options().permittedDomains()).domains()) {
      try {
        issuer.requirePermitted(domain, "some or all names in " + domain.getName());
      } catch (IllegalArgumentException e) {
        // A domain may be wider than the chain's, and then works for the part that they share.
        notes.accept("warning: " + e.getMessage());
      }
    }
  }

  @Override
  public Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    if (signed) {
      return Optional.empty();
    }
    X509Certificate certificate = Certificates.preview(items.get(0).content());
    Instant now = clock.instant();
    if (certificate.getNotAfter().toInstant().isBefore(now)) {
      return Optional.of("its certificate has expired");
    }
    if (deadline(certificate).filter(now::isAfter).isPresent()) {
      return Optional.of("it was not signed within the key's max-backdating");
    }
    return Der.structure(certificate).getIssuer().equals(database.issuer().name())
        ? Optional.empty()
        : Optional.of("the CA has another name now");
  }

  private Optional<Instant> deadline(X509Certificate certificate) {
    return maxBackdating().map(certificate.getNotBefore().toInstant()::plus);
  }

  private Optional<Duration> maxBackdating() {
    return Bound.MAX_BACKDATING.in(ring.limits(database.key().name())).map(Duration::ofSeconds);
  }

  @Override
  public List<X509Certificate> finish(
      List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException {
    List<X509Certificate> chain = new ArrayList<>(database.issuer().chain());
    chain.add(0, Der.certificate(Der.signed(items.get(0).content(), signatures.get(0))));
    if (profile.kind() == Profile.INTERMEDIATE) {
      for (SigningKey other : ring.keys()) {
        CaKey subordinate = new CaKey(other.name(), other.publicKey());
        if (other.purposes().contains("x509") && subordinate.isSubjectOf(chain.get(0))) {
          notes.accept(install(Issuer.of(subordinate, chain)));
        }
      }
    }
    return List.copyOf(chain);
  }

  /** Gives a subordinate in the same ring its first chain, and returns what happened. */
  private String install(Issuer subordinate) throws InterruptedException {
    String name = subordinate.key().name();
    CaDatabase theirs = new CaDatabase(ring, subordinate.key());
    try {
      if (theirs.findIssuer().filter(present -> !present.equals(subordinate)).isPresent()) {
        return "key " + name + " keeps its present certificate until you run 'ca import'";
      }
      theirs.chain().store(database.chain().withApproval(subordinate.chain()));
      return "key " + name + " is now a subordinate CA";
    } catch (ClientException e) {
      if (e.status() != FORBIDDEN && !StoredChain.needsApproval(e)) {
        throw e;
      }
      return "a requester of key " + name + " must now run 'ca import'";
    }
  }
}
