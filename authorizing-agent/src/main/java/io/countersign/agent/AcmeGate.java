package io.countersign.agent;

import io.countersign.agent.internal.Validator;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Enumerated;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.TBSCertList;
import org.bouncycastle.asn1.x509.Time;
import org.jspecify.annotations.Nullable;

/**
 * Narrows a machine's policy for ACME keys. Their requester is not trusted, and no person looks at
 * what they sign. A validator's machine approves no certificate of any other key.
 */
record AcmeGate(ApprovalPolicy inner, Validator validator) implements ApprovalPolicy {
  /**
   * Half of what can be signed, so that a flood of entries leaves administrators room to revoke.
   */
  private static final int MAX_CRL_BYTES = LargeContent.MAX_BYTES / 2;

  /** The names that {@code ca acme validator} gives to machines. */
  private static final Pattern VALIDATING = Pattern.compile(".+-acme-[0-9]+");

  /** The issuing key of {@code up --acme}. */
  private static final String TRIAL_KEY = "acme";

  @Override
  public ApprovalPolicy.Decision decide(VerifiedRequest request) {
    if (Bound.ACME.in(request.ring().policy().limits(request.signed().request().key())).isEmpty()) {
      return withoutLimit(request);
    }
    return objection(request)
        .<ApprovalPolicy.Decision>map(reason -> new Refuse(reason, /* permanent= */ true))
        .orElseGet(() -> inner.decide(request));
  }

  @Override
  public boolean decidesBatchesAndGrants() {
    return inner.decidesBatchesAndGrants();
  }

  /** The refusal is temporary, because the limit may be set again. */
  private ApprovalPolicy.Decision withoutLimit(VerifiedRequest request) {
    ApprovalPolicy.Decision decision = inner.decide(request);
    if (decision instanceof Approve && issues(request) && mustValidate(request)) {
      String key = request.signed().request().key();
      return new Refuse(
          "this machine counts as a validator, and the key lacks the limit acme: set it with 'countersign key limits %s --acme server', or %s"
              .formatted(
                  key,
                  request.ring().hadAcmeLimit(key)
                      ? "let people approve for this former ACME key"
                      : "use another machine, on a node that does not validate"),
          /* permanent= */ false);
    }
    return decision;
  }

  /** Returns true if the approval can yield a certificate or CRL. */
  private static boolean issues(VerifiedRequest verified) {
    SigningRequest request = verified.signed().request();
    if (verified
        .ring()
        .key(request.key())
        .filter(key -> key.record().purposes().contains("x509"))
        .isEmpty()) {
      return false;
    }
    List<SigningRequest> covered =
        RequestKind.of(request) == RequestKind.BATCH
            ? Mandate.of(verified.signed(), verified.content().orElse(Octets.EMPTY)).entries()
            : List.of(request);
    return covered.stream()
        .map(RequestKind::of)
        .anyMatch(Set.of(RequestKind.X509, RequestKind.CRL, RequestKind.GRANT)::contains);
  }

  /** Returns true if the machine counts as a validator of the request's key. */
  private boolean mustValidate(VerifiedRequest request) {
    Ring ring = request.ring();
    String key = request.signed().request().key();
    if (ring.hadAcmeLimit(key) || VALIDATING.matcher(request.agent().name()).matches()) {
      return true;
    }
    return validator.isSetUp()
        && (key.equals(TRIAL_KEY)
            || (Feature.DEDICATED_VALIDATORS.in(ring.formatVersion()) && !administers(request)));
  }

  /**
   * Returns true if the machine approves changes, as a trial ring's do, which serve all its CAs.
   */
  private static boolean administers(VerifiedRequest request) {
    Ring.Agent agent = request.agent();
    return request.ring().agentsOf(agent.device(), RingRecord.SWA).stream()
            .anyMatch(one -> one.name().equals(agent.name()))
        && request
            .ring()
            .policy()
            .machine(agent.name())
            .map(machine ->
                machine.rules().stream().anyMatch(rule -> rule.allowsKey(RingRecord.SWA)))
            .orElse(true);
  }

  private Optional<String> objection(VerifiedRequest verified) {
    SigningRequest request = verified.signed().request();
    Octets content = verified.content().orElse(Octets.EMPTY);
    boolean administrator =
        RequesterRights.hasKey(verified.ring().policy(), request.requester(), RingRecord.SWA);
    AcmeTerms terms = AcmeTerms.of(verified.ring(), request.key()).orElseThrow();
    Optional<String> otherAlgorithm =
        unless(
            request.alg().equals(terms.algorithm().label()),
            "an ACME key signs with " + terms.algorithm().label());
    return switch (RequestKind.of(request)) {
      case X509 ->
          unless(
                  validator.hasCleared(verified.ring().policy().limits(request.key()), content),
                  "this site has not validated the certificate: order it from 'countersign serve acme'")
              .or(() -> otherAlgorithm);
      case CRL ->
          unless(
                  isPlain(TbsCrl.of(content), terms.algorithmId(), verified.now()),
                  "the CRL of an ACME key must be current and complete, with no extensions but number, key identifier and reasons")
              .or(() -> otherAlgorithm)
              .or(() ->
                  unless(
                      administrator || content.length() <= MAX_CRL_BYTES,
                      "a CRL above 4 MiB needs a requester of the admin key"));
      case BATCH ->
          unless(
              Mandate.of(verified.signed(), content).entries().stream()
                  .allMatch(entry -> RequestKind.of(entry) == RequestKind.OCSP),
              "a batch of an ACME key may hold only OCSP responses");
      case CSR, ADMIN ->
          unless(administrator, "only a requester of the admin key may ask an ACME key for this");
      case OCSP, UNLOCK -> Optional.empty();
      case GRANT, DOCUMENT, SSH, TIMESTAMP, CMS, JWS, LICENCE, SLICE, UNWRAP, UNKNOWN ->
          Optional.of("an ACME key signs nothing of purpose " + request.purpose());
    };
  }

  private static Optional<String> unless(boolean holds, String reason) {
    return holds ? Optional.empty() : Optional.of(reason);
  }

  /**
   * Devices keep every entry in later CRLs. This refuses what would make verifiers ignore an entry,
   * and a number so high that no CRL could follow.
   */
  private static boolean isPlain(TbsCrl crl, AlgorithmIdentifier algorithm, Instant now) {
    Instant latest = now.plusSeconds(SignedRequest.CLOCK_SKEW_SECONDS);
    Extensions extensions = crl.fields().getExtensions();
    AtomicBoolean plain =
        new AtomicBoolean(
            crl.fields().getVersionNumber() == 2
                && crl.fields().getSignature().equals(algorithm)
                && crl.fields().getNextUpdate().getDate().toInstant().isAfter(now)
                && hasOnly(
                    extensions, Set.of(Extension.authorityKeyIdentifier, Extension.cRLNumber))
                && Extensions.getExtensionParsedValue(extensions, Extension.cRLNumber)
                    instanceof ASN1Integer number
                && number.getValue().signum() >= 0
                && number.getValue().compareTo(BigInteger.valueOf(now.toEpochMilli())) <= 0
                && !crl.fields().getThisUpdate().getDate().toInstant().isAfter(latest));
    Set<BigInteger> serials = new HashSet<>();
    crl.forEachEntry(entry ->
        plain.compareAndSet(
            true, serials.add(entry.getUserCertificate().getValue()) && isPlain(entry, latest)));
    return plain.get();
  }

  private static boolean isPlain(TBSCertList.CRLEntry entry, Instant latest) {
    ASN1Encodable reason =
        Extensions.getExtensionParsedValue(entry.getExtensions(), Extension.reasonCode);
    BigInteger serial = entry.getUserCertificate().getValue();
    return serial.signum() > 0
        && serial.bitLength() < 160
        && entry.getRevocationDate().equals(new Time(entry.getRevocationDate().getDate()))
        && hasOnly(entry.getExtensions(), Set.of(Extension.reasonCode))
        && (reason == null
            || (reason instanceof ASN1Enumerated code
                && IntStream.of(0, 1, 2, 3, 4, 5, 6, 9).anyMatch(code::hasValue)))
        && !entry.getRevocationDate().getDate().toInstant().isAfter(latest);
  }

  private static boolean hasOnly(
      @Nullable Extensions extensions, Set<ASN1ObjectIdentifier> allowed) {
    return extensions == null
        || (extensions.getExtensionOIDs().length > 0
            && extensions.getCriticalExtensionOIDs().length == 0
            && allowed.containsAll(List.of(extensions.getExtensionOIDs())));
  }
}
