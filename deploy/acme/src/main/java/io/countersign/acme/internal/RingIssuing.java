package io.countersign.acme.internal;

import io.countersign.client.ClientException;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.CaResult;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.AcmeProfile;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * An ACME key of a ring, reached as a requester. A request that outlasts an attempt stays open, and
 * the next attempt waits for the same one. Thread-safe.
 */
final class RingIssuing implements Issuing {
  /** With the validators' time, it stays below the 30 seconds after which lego gives up. */
  private static final Duration WAIT = Duration.ofSeconds(15);

  /** Finding expired entries takes time, and they do no harm for this long. */
  private static final Duration PRUNING = Duration.ofHours(1);

  private static final SigningOptions OPTIONS =
      SigningOptions.DEFAULT.withValidity(Duration.ofMinutes(10));

  private static final int NOT_FOUND = 404;

  private record OpenCertificate(String request, Deadline kept) {}

  private record OpenCrl(String request, X509Certificate revoked) {}

  /** By the hash of the TBSCertificate. */
  private final Map<Octets, OpenCertificate> open = new ConcurrentHashMap<>();

  /** Guarded by {@link #revoking}. */
  private Optional<OpenCrl> openCrl = Optional.empty();

  private final RingAccess access;
  private final CertificateAuthority ca;
  private final String key;
  private final Optional<OtherIssuers> others;
  private final Duration patience;
  private final Semaphore revoking = new Semaphore(1, true);
  private volatile Deadline pruning = Deadline.after(Duration.ZERO);
  private volatile List<X509Certificate> chain = List.of();

  RingIssuing(RingAccess access, CertificateAuthority ca, String key) {
    this(access, ca, key, Optional.empty());
  }

  RingIssuing(
      RingAccess access, CertificateAuthority ca, String key, Optional<OtherIssuers> others) {
    this(access, ca, key, others, WAIT);
  }

  /**
   * @param patience how long one attempt waits for the ring
   */
  RingIssuing(
      RingAccess access,
      CertificateAuthority ca,
      String key,
      Optional<OtherIssuers> others,
      Duration patience) {
    this.patience = patience;
    this.others = others;
    this.access = access;
    this.ca = ca;
    this.key = key;
  }

  /** Takes newer records and the present chain. */
  void refresh() throws IOException, InterruptedException {
    access.refresh();
    chain = ca.chain();
  }

  @Override
  public AcmeTerms terms() {
    return AcmeTerms.of(access.ring(), key)
        .orElseThrow(() -> AcmeException.unavailable("key " + key + " is no ACME key any more"));
  }

  @Override
  public List<X509Certificate> chain() {
    return chain;
  }

  @Override
  public ValidatorReports ask(ValidatorQuestion question) throws InterruptedException {
    return ValidatorReports.ask(access.coordinators(), key, question);
  }

  @Override
  public Octets sign(AcmeOrder order, Octets toBeSigned) throws IOException, InterruptedException {
    Ring.KeySet set = terms().key();
    ToBeSigned item =
        ToBeSigned.of(
            "ACME certificate for " + order.names().get(0),
            "x509",
            terms().algorithm(),
            toBeSigned.toByteArray());
    Answer answer = attempt(toBeSigned.sha256(), item);
    if (!answer.isSigned() || !item.isSignedBy(set.verificationKey(), answer.signature())) {
      throw unsigned(answer.status());
    }
    return AcmeProfile.signed(toBeSigned, answer.signature());
  }

  private Answer attempt(Octets hash, ToBeSigned item) throws InterruptedException {
    Deadline end = Deadline.after(patience);
    open.values().removeIf(one -> one.kept().hasPassed());
    OpenCertificate earlier = open.get(hash);
    Optional<Answer> resumed = earlier == null ? Optional.empty() : resume(earlier.request(), end);
    Answer answer;
    if (resumed.isPresent()) {
      answer = resumed.get();
    } else {
      SignedRequest request = access.request(key, item, OPTIONS);
      open.put(hash, new OpenCertificate(request.id().hex(), Deadline.after(AcmeTerms.ORDER_LIFE)));
      answer = access.submitter().runUnwatched(request, item.content(), end.remaining());
    }
    if (answer.status().hasEnded()) {
      open.remove(hash);
    }
    return answer;
  }

  /** Waits for an earlier request. Returns empty if it has ended unsigned, or never arrived. */
  private Optional<Answer> resume(String request, Deadline end) throws InterruptedException {
    try {
      return Optional.of(access.submitter().await(request, end.remaining()))
          .filter(answer -> answer.isSigned() || !answer.status().hasEnded());
    } catch (ClientException e) {
      if (e.status() != NOT_FOUND) {
        throw e;
      }
      return Optional.empty();
    }
  }

  @Override
  public void awaitResponse(AcmeOrder order) throws IOException {
    OcspQuery.require(terms().urls().ocsp(), chain.get(0), order.serial());
  }

  @Override
  public List<BigInteger> compromised() throws IOException, InterruptedException {
    List<RevocationList> lists = new ArrayList<>();
    for (CertificateAuthority issuer : issuers()) {
      issuer.newestCrl().ifPresent(lists::add);
    }
    return lists.stream()
        .flatMap(crl -> crl.entries().stream())
        .filter(entry -> entry.reason() == RevocationReason.KEY_COMPROMISE)
        .map(Revocation::serial)
        .toList();
  }

  @Override
  public Optional<X509Certificate> certificate(BigInteger serial)
      throws IOException, InterruptedException {
    for (CertificateAuthority issuer : issuers()) {
      Optional<X509Certificate> found = issuer.certificate(serial);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  private List<CertificateAuthority> issuers() throws IOException, InterruptedException {
    List<CertificateAuthority> all = new ArrayList<>(List.of(ca));
    if (others.isPresent()) {
      all.addAll(others.get().present());
    }
    return all;
  }

  @Override
  public boolean revoke(X509Certificate certificate, RevocationReason reason)
      throws IOException, InterruptedException {
    if (!revoking.tryAcquire(patience.toSeconds(), TimeUnit.SECONDS)) {
      throw AcmeException.unavailable("other revocations are being signed: try again");
    }
    try {
      Deadline end = Deadline.after(patience);
      boolean collected = awaitOpenCrl(end).filter(certificate::equals).isPresent();
      CaResult<RevocationList> result =
          signCrl(List.of(certificate), List.of(), reason, end.remaining());
      if (result.value().isEmpty()) {
        RequestStatus status = result.status().orElseThrow();
        openCrl = Optional.of(new OpenCrl(status.id(), certificate));
        throw unsigned(status);
      }
      return collected || result.status().isPresent();
    } finally {
      revoking.release();
    }
  }

  /** Returns what an earlier attempt's CRL has revoked, and throws while that CRL still waits. */
  private Optional<X509Certificate> awaitOpenCrl(Deadline end) throws InterruptedException {
    if (openCrl.isEmpty()) {
      return Optional.empty();
    }
    OpenCrl earlier = openCrl.get();
    Optional<Answer> answer = resume(earlier.request(), end);
    if (answer.isPresent() && !answer.get().isSigned()) {
      throw unsigned(answer.get().status());
    }
    openCrl = Optional.empty();
    return answer.map(signed -> earlier.revoked());
  }

  /**
   * Signs one CRL with all the serial numbers, issued or not, for a command. It leaves no request
   * open.
   */
  void revokeAll(List<BigInteger> serials, RevocationReason reason, Duration wait)
      throws IOException, InterruptedException {
    CaResult<RevocationList> result = signCrl(List.of(), serials, reason, wait);
    if (result.value().isEmpty()) {
      RequestStatus status = result.status().orElseThrow();
      if (!status.hasEnded()) {
        var _ = access.submitter().cancel(status.id());
      }
      throw unsigned(status);
    }
  }

  private CaResult<RevocationList> signCrl(
      List<X509Certificate> certificates,
      List<BigInteger> serials,
      RevocationReason reason,
      Duration wait)
      throws IOException, InterruptedException {
    // The publisher drops expired entries only from a CRL at half of its life, which a steady
    // flow of revocations never lets one reach.
    boolean prune = pruning.hasPassed();
    if (prune) {
      pruning = Deadline.after(PRUNING);
    }
    return ca.revoke(
            certificates,
            serials,
            reason,
            CrlOptions.DEFAULT
                .withLifetime(terms().crlLifetime())
                .withDropExpired(prune)
                .withAllowUnknown(true))
        .options(OPTIONS)
        .run(wait);
  }

  private static AcmeException unsigned(RequestStatus status) {
    return AcmeException.unavailable(
        "the ring has not signed: " + (status.hasEnded() ? status.reason() : status.missing()));
  }
}
