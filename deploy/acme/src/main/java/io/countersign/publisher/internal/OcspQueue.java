package io.countersign.publisher.internal;

import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.IssuedCertificate;
import io.countersign.client.ca.Revocation;
import io.countersign.client.internal.Deadline;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the certificates that need a new OCSP response, revoked ones first. Not thread-safe. */
final class OcspQueue {
  /** The most unrevoked certificates with responses. Each costs a signature at every half-life. */
  static final int MAX_GOOD = 1000;

  private static final int BATCH = 50;

  /** Reading the unexpired certificates may take this fraction of the time, as a divisor. */
  private static final int LISTING_SHARE = 20;

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

  private final CertificateAuthority ca;
  private final PreparedResponses responses;
  private final ServerMetrics metrics;
  private final InstantSource clock;
  private final List<IssuedCertificate> waiting = new ArrayList<>();

  /** Entries of the CRL that need no attention before the next listing. */
  private final Set<BigInteger> settled = new HashSet<>();

  private Deadline listing = Deadline.after(Duration.ZERO);

  OcspQueue(
      CertificateAuthority ca,
      PreparedResponses responses,
      ServerMetrics metrics,
      InstantSource clock) {
    this.ca = ca;
    this.responses = responses;
    this.metrics = metrics;
    this.clock = clock;
  }

  /** Returns the next batch; none if all responses are fresh. */
  List<X509Certificate> next(Collection<Revocation> revocations)
      throws IOException, InterruptedException {
    List<X509Certificate> urgent = new ArrayList<>();
    List<BigInteger> revoked =
        new ArrayList<>(revocations.stream().map(Revocation::serial).toList());
    settled.retainAll(new HashSet<>(revoked));
    revoked.removeAll(settled);
    Collections.reverse(revoked); // New entries come last.
    int lookups = 0;
    for (BigInteger serial : revoked) {
      if (responses.find(serial).filter(PreparedResponses.Response::revoked).isPresent()) {
        settled.add(serial);
      } else if (++lookups > BATCH) {
        break;
      } else {
        ca.certificate(serial)
            .filter(this::isCurrent)
            .ifPresentOrElse(urgent::add, () -> settled.add(serial));
      }
    }
    if (!urgent.isEmpty()) {
      return List.copyOf(urgent);
    }
    waiting.removeIf(issued -> !isCurrent(issued.certificate()));
    if (waiting.isEmpty() && listing.hasPassed()) {
      list();
    }
    return waiting.stream().limit(BATCH).map(IssuedCertificate::certificate).toList();
  }

  void signed(BigInteger serial) {
    waiting.removeIf(issued -> issued.certificate().getSerialNumber().equals(serial));
  }

  private void list() throws IOException, InterruptedException {
    long start = System.nanoTime();
    Survey survey = new Survey();
    ca.listUnexpired(survey);
    responses.deleteEnded(survey.answered);
    int room = Math.min(survey.newcomers.size(), Math.max(0, MAX_GOOD - survey.covered));
    waiting.addAll(survey.newcomers.subList(0, room));
    metrics.set("ocsp_uncovered", survey.uncovered - room);
    listing =
        Deadline.after(
            Collections.min(
                List.of(
                    LONGEST_PAUSE,
                    Duration.ofNanos(System.nanoTime() - start).multipliedBy(LISTING_SHARE))));
  }

  /** One pass over the unexpired certificates. */
  private final class Survey implements Consumer<IssuedCertificate> {
    private final List<IssuedCertificate> newcomers = new ArrayList<>();
    private final Set<BigInteger> answered = new HashSet<>();
    private int covered;
    private long uncovered;

    @Override
    public void accept(IssuedCertificate issued) {
      X509Certificate certificate = issued.certificate();
      BigInteger serial = certificate.getSerialNumber();
      if (!isCurrent(certificate)) {
        return;
      }
      if (issued.revocation().isPresent() || responses.find(serial).isPresent()) {
        answered.add(serial);
        covered += issued.revocation().isEmpty() ? 1 : 0;
        if (waiting.size() < MAX_GOOD && !isFresh(issued)) {
          waiting.add(issued);
        }
      } else if (++uncovered <= MAX_GOOD) {
        newcomers.add(issued);
      }
    }
  }

  private boolean isCurrent(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().isAfter(clock.instant())
        && !certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  private boolean isFresh(IssuedCertificate issued) {
    return responses
        .find(issued.certificate().getSerialNumber())
        .filter(one -> one.revoked() == issued.revocation().isPresent())
        .filter(one -> CaPublisher.isFresh(one.from(), one.until(), clock.instant()))
        .isPresent();
  }
}
