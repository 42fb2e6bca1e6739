package io.countersign.publisher.internal;

import io.countersign.admin.internal.hosts.survey.AuthoritySurvey;
import io.countersign.admin.internal.signing.ca.OcspFolder;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.findings.AuthorityFindings;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.CrlOptions;
import io.countersign.client.ca.OcspResponse;
import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.RevocationList;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.acme.IssuerName;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What is published for one CA key. It keeps copies, so that it serves while the ring is away, and
 * never goes back to an earlier CRL. Each of the two updates has a thread of its own, so that OCSP
 * cannot delay a CRL. A revocation reaches the published CRL before its OCSP response.
 */
public final class CaPublisher {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration OCSP_LIFETIME = Duration.ofDays(7);

  private final RingAccess access;
  private final CertificateAuthority ca;
  private final String key;
  private final Path folder;
  private final ServerMetrics metrics;
  private final InstantSource clock;
  private final PreparedResponses responses;
  private final OcspQueue queue;
  private final FirstResponses first;
  private final StandingRequest crlRequest;
  private final StandingRequest ocspRequest;

  /** The ring's newest CRL, which need not be fit to publish. */
  private volatile Optional<RevocationList> seen = Optional.empty();

  private volatile Optional<Octets> certificate = Optional.empty();
  private volatile Optional<RevocationList> crl = Optional.empty();
  private volatile Optional<Cacheable> servedCrl = Optional.empty();

  CaPublisher(
      RingAccess access,
      CertificateAuthority ca,
      String key,
      Path folder,
      ServerMetrics metrics,
      InstantSource clock)
      throws IOException {
    this.access = access;
    this.ca = ca;
    this.key = key;
    this.folder = folder;
    this.metrics = metrics;
    this.clock = clock;
    this.responses = new PreparedResponses(folder.resolve("ocsp"), clock);
    this.crlRequest = new StandingRequest(file(PendingFile.SUFFIX));
    this.ocspRequest = new StandingRequest(folder.resolve("ocsp.batch" + PendingFile.SUFFIX));
    this.queue = new OcspQueue(ca, responses, metrics, clock);
    this.first = new FirstResponses(new OnDemand(), responses, metrics);
    if (Files.exists(file(".cer"))) {
      certificate = Optional.of(Octets.of(Files.readAllBytes(file(".cer"))));
    }
    if (Files.exists(file(".crl"))) {
      ca.readCrl(file(".crl")).ifPresent(this::show);
    }
  }

  public static Octets der(X509Certificate certificate) {
    try {
      return Octets.of(certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalArgumentException("the certificate has no encoding", e);
    }
  }

  /** Returns true in the first half of a period. */
  static boolean isFresh(Instant from, Instant until, Instant now) {
    return now.isBefore(from.plus(Duration.between(from, until).dividedBy(2)));
  }

  /** Judges what is served, by the rules that {@code status} applies. */
  void assess() throws InterruptedException {
    AuthorityFacts.Served served =
        servedCrl
            .map(Cacheable::content)
            .map(AuthorityFacts.Served::of)
            .orElseGet(() -> AuthorityFacts.Served.none("has no CRL yet"));
    metrics.found(
        AuthorityFindings.of(
            new AuthoritySurvey(access.coordinators(), access.ring(), TIMEOUT)
                .ofPublisher(key, served),
            clock.instant()));
  }

  List<WebRoute> routes() {
    CaUrls paths = new CaUrls("", key);
    WebRoute.Handler list = call -> stored(servedCrl).reply(call, clock.instant());
    return List.of(
        WebRoute.get(paths.crl(), list),
        new WebRoute("HEAD", paths.crl(), 0, list),
        WebRoute.get(
            paths.issuer(), call -> new Reply(200, "application/pkix-cert", stored(certificate))),
        WebRoute.post(
            paths.ocsp(), PreparedResponses.MAX_REQUEST, call -> status(call, call.body().read())),
        WebRoute.get(paths.ocsp() + "/", call -> status(call, decoded(call.rest()))));
  }

  private static <T> T stored(Optional<T> content) {
    return content.orElseThrow(() ->
        new Refusal(503, "busy", "the ring has not signed this yet: see the server's output"));
  }

  private static byte[] decoded(String path) {
    try {
      return Base64.getDecoder()
          .decode(URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.US_ASCII));
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }

  private Reply status(WebRoute.Call call, byte[] request)
      throws IOException, InterruptedException {
    metrics.count("ocsp-query");
    return responses.answer(
        call,
        request,
        serial ->
            Stream.of(crl, seen)
                .flatMap(Optional::stream)
                .anyMatch(list -> list.find(serial).isPresent()),
        serial -> signsOcsp() && first.request(serial));
  }

  private boolean signsOcsp() {
    return access.key(key).purposes().contains("ocsp");
  }

  private final class OnDemand implements FirstResponses.Authority {
    @Override
    public Optional<X509Certificate> certificate(BigInteger serial) throws InterruptedException {
      return ca.certificate(serial);
    }

    @Override
    public boolean signsAtOnce() {
      return AcmeTerms.of(access.ring(), key).isPresent();
    }

    @Override
    public void sign(List<X509Certificate> certificates) throws IOException, InterruptedException {
      signResponses(certificates, serial -> {});
    }
  }

  /** Returns the CA's certificate. Under another name, nothing would cover what it has issued. */
  private Octets issuer() throws IOException, InterruptedException {
    Octets issuer = der(ca.chain().get(0));
    if (certificate
        .filter(known -> !IssuerName.of(known).isSpelledAs(IssuerName.of(issuer)))
        .isPresent()) {
      throw new IOException(
          "the CA has another name or key identifier now: import the former chain, or delete %s and restart"
              .formatted(folder));
    }
    return issuer;
  }

  /** Publishes the ring's newest CRL if it is fit, and returns the CA's certificate. */
  private synchronized Octets takeNewestCrl() throws IOException, InterruptedException {
    Optional<RevocationList> newest = ca.newestCrl();
    seen = newest;
    Octets issuer = issuer();
    if (!certificate.equals(Optional.of(issuer))) {
      DurableFiles.replace(file(".cer"), issuer.toByteArray());
      certificate = Optional.of(issuer);
    }
    if (newest.isPresent()) {
      publishIfFit(newest.get(), issuer);
    }
    return issuer;
  }

  /** Takes the ring's newest CRL, and has the next one signed when it is due. */
  void updateCrl() throws IOException, InterruptedException {
    access.refresh();
    Octets issuer = takeNewestCrl();
    boolean agreed =
        seen.map(list -> Octets.of(list.encoded())).equals(servedCrl.map(Cacheable::content));
    if (agreed
        && crl.filter(list ->
                isFresh(
                    list.thisUpdate(),
                    list.nextUpdate().orElse(list.thisUpdate()),
                    clock.instant()))
            .isPresent()) {
      return;
    }
    CrlOptions options =
        new CrlOptions(
            lifetime(Bound.MAX_CRL_VALIDITY, CrlOptions.DEFAULT.lifetime()),
            /* allowUnknown= */ false,
            /* dropExpired= */ true,
            crl);
    crlRequest.run(ca.crl(options), signed -> publishIfFit(signed, issuer));
    metrics.count("crl-signed");
  }

  /** Returns true for a later CRL that loses no revocation, as one of a restored ring could. */
  private boolean follows(RevocationList next) throws InterruptedException {
    if (crl.filter(shown -> shown.number().compareTo(next.number()) >= 0).isPresent()) {
      return false;
    }
    for (Revocation entry : revocations()) {
      if (next.find(entry.serial()).isEmpty()
          && entry.reason() != RevocationReason.CERTIFICATE_HOLD
          && ca.certificate(entry.serial())
              .filter(one -> one.getNotAfter().toInstant().isBefore(clock.instant()))
              .isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private Collection<Revocation> revocations() {
    return crl.map(RevocationList::entries).orElse(List.of());
  }

  private synchronized void publishIfFit(RevocationList next, Octets issuer)
      throws IOException, InterruptedException {
    if (follows(next)
        && IssuerName.of(issuer).isOn(Octets.of(next.encoded()))
        && next.nextUpdate().filter(clock.instant()::isBefore).isPresent()) {
      DurableFiles.replace(file(".crl"), next.encoded());
      show(next);
    }
  }

  private void show(RevocationList next) {
    crl = Optional.of(next);
    servedCrl =
        Optional.of(
            new Cacheable(
                "application/pkix-crl",
                Octets.of(next.encoded()),
                next.thisUpdate(),
                next.nextUpdate().orElse(next.thisUpdate())));
    metrics.set("crl_this_update_seconds", next.thisUpdate().getEpochSecond());
    next.nextUpdate()
        .ifPresent(end -> metrics.set("crl_next_update_seconds", end.getEpochSecond()));
  }

  /** Has one batch of the responses that are due signed. */
  void updateOcsp() throws IOException, InterruptedException {
    if (!signsOcsp()) {
      return;
    }
    List<X509Certificate> due = queue.next(seen.map(RevocationList::entries).orElse(List.of()));
    if (due.isEmpty()) {
      // Anybody can add to these, so they must not hold up revocations and renewals.
      first.signWanted();
    } else {
      signResponses(due, queue::signed);
    }
  }

  private void signResponses(List<X509Certificate> due, Consumer<BigInteger> stored)
      throws IOException, InterruptedException {
    var _ = issuer();
    synchronized (ocspRequest) {
      OcspFolder.Result result =
          new OcspFolder(ca, key, responses.folder(), List.of())
              .renew(
                  due,
                  lifetime(Bound.MAX_OCSP_VALIDITY, OCSP_LIFETIME),
                  (batch, pending, sink) ->
                      ocspRequest.run(
                          batch,
                          signed -> {
                            publishCrlFor(signed);
                            sink.accept(signed);
                          }));
      for (OcspFolder.Written one : result.written()) {
        stored.accept(one.serial());
        metrics.count("ocsp-signed");
      }
    }
  }

  /** The ring may have revoked a certificate since the last update of the CRL. */
  private void publishCrlFor(List<OcspResponse> signed) throws IOException, InterruptedException {
    if (signed.stream()
        .anyMatch(one -> one.revoked() && crl.flatMap(list -> list.find(one.serial())).isEmpty())) {
      var _ = takeNewestCrl();
    }
  }

  private Duration lifetime(Bound bound, Duration otherwise) {
    return bound.in(access.ring().policy().limits(key)).map(Duration::ofSeconds).orElse(otherwise);
  }

  private Path file(String suffix) {
    return folder.resolve(key + suffix);
  }
}
