package io.countersign.deploy.doctor.internal;

import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.client.ApiClient;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.AcmeTerms;
import io.countersign.protocol.evidence.internal.CaUrls;
import io.countersign.protocol.internal.policy.LargeContent;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.TbsCrl;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.asn1.x509.TBSCertList;

/** The state of the CAs that have a URL, for {@code status} and {@code doctor}. */
public final class Publication {
  private static final int NOT_FOUND = 404;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Longer than the publisher takes to notice a new CRL. */
  private static final Duration SETTLING = Duration.ofSeconds(15);

  /** One finding. */
  public record Finding(String subject, boolean works, String text) {}

  private Publication() {}

  public static List<CaUrls> urls(Ring ring) {
    return ring.keys().stream()
        .filter(key -> !key.deleted() && key.record().purposes().contains("crl"))
        .flatMap(key -> CaUrls.of(ring.policy().limits(key.name())).stream())
        .toList();
  }

  /**
   * @param fetch true to compare each CRL with the one at its URL
   */
  public static List<Finding> of(ApiClient api, Ring ring, boolean fetch, Instant now)
      throws InterruptedException {
    List<Finding> findings = new ArrayList<>();
    for (CaUrls urls : urls(ring)) {
      String key = urls.key();
      String subject = "published CRL of key " + key;
      try {
        Optional<AcmeTerms> terms = AcmeTerms.of(ring, key);
        if (terms.isPresent()) {
          ValidatorReports reports = api.validators(key);
          findings.add(
              new Finding(
                  "ACME key " + key,
                  reports.problem(terms.get()).isEmpty(),
                  reports.summary(terms.get())));
        }
        Finding dates = dates(subject, api.crl(key), urls, now);
        Optional<String> problem =
            fetch && dates.works() ? difference(api, urls) : Optional.empty();
        findings.add(
            problem
                .map(
                    text ->
                        new Finding(
                            subject,
                            false,
                            urls.crl() + " " + text + ": check 'countersign serve ca'"))
                .orElse(dates));
      } catch (ApiException e) {
        findings.add(
            new Finding(
                subject,
                false,
                e.status() == NOT_FOUND
                    ? "there is none: run 'countersign serve ca'"
                    : Causes.of(e)));
      }
    }
    return findings;
  }

  /** A CRL is replaced at half of its life, so one in its last third is overdue. */
  private static Finding dates(String subject, Octets crl, CaUrls urls, Instant now) {
    TBSCertList fields = TbsCrl.ofSigned(crl).fields();
    Instant from = fields.getThisUpdate().getDate().toInstant();
    Instant until =
        Objects.requireNonNullElse(fields.getNextUpdate(), fields.getThisUpdate())
            .getDate()
            .toInstant();
    boolean fresh = now.isBefore(until.minus(Duration.between(from, until).dividedBy(3)));
    return new Finding(
        subject,
        fresh,
        "valid until "
            + until
            + (fresh
                ? ", for " + urls.crl()
                : ", and its successor is overdue: check 'countersign serve ca'"));
  }

  private static Optional<String> difference(ApiClient api, CaUrls urls)
      throws InterruptedException {
    try {
      return Deadline.after(SETTLING)
              .await(Duration.ofSeconds(1), () -> download(urls.crl()).equals(api.crl(urls.key())))
          ? Optional.empty()
          : Optional.of("is not the ring's newest CRL");
    } catch (IOException | IllegalArgumentException e) {
      return Optional.of("cannot be fetched (" + Printable.cause(e) + ")");
    }
  }

  private static Octets download(String url) throws IOException {
    URLConnection connection = URI.create(url).toURL().openConnection();
    connection.setConnectTimeout((int) TIMEOUT.toMillis());
    connection.setReadTimeout((int) TIMEOUT.toMillis());
    try (InputStream in = connection.getInputStream()) {
      return Octets.of(in.readNBytes(2 * LargeContent.MAX_BYTES));
    }
  }
}
