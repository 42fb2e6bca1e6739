package io.countersign.acme.internal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.hosts.survey.AuthoritySurvey;
import io.countersign.assessment.internal.facts.AcmeServerReport;
import io.countersign.assessment.internal.findings.AuthorityFindings;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.publisher.internal.ServerMetrics;
import io.countersign.publisher.internal.ServerParts;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A running ACME server. It has one issuing key at a time. */
public final class AcmeServer implements AutoCloseable {
  private static final Duration UPKEEP = Duration.ofSeconds(10);

  /** Each attempt to renew makes an order, and asks the validators. */
  private static final Duration RENEWAL_RETRY = Duration.ofMinutes(2);

  /**
   * How it runs.
   *
   * @param url its address as clients write it
   * @param tls empty for a certificate that the server renews itself
   * @param ownChallenge where it proves its name to have that signed by its key; empty for a
   *     self-signed one
   * @param database empty for that of this machine's coordinator, or else embedded storage
   * @param open true if accounts need no binding
   * @param ordersPerHour of an account that has no rate of its own
   * @param accountsPerHour without a binding, from one address
   */
  public record Settings(
      String key,
      InetSocketAddress listen,
      String url,
      Optional<NodeConfig.PemFiles> tls,
      Optional<InetSocketAddress> ownChallenge,
      Optional<NodeConfig.DatabasePart> database,
      boolean open,
      int ordersPerHour,
      int accountsPerHour) {
    public Settings {
      if (Math.min(ordersPerHour, accountsPerHour) < 1
          || Math.max(ordersPerHour, accountsPerHour) > Allowance.MAX_RATE) {
        throw new IllegalArgumentException(
            "a rate must be from 1 to " + Allowance.MAX_RATE + " in an hour");
      }
      if (tls.isPresent() && ownChallenge.isPresent()) {
        throw new IllegalArgumentException("give --tls-certificate or --tls-challenge, not both");
      }
    }
  }

  private final ServerParts parts = new ServerParts();
  private final String base;
  private final ServerFolder folder;

  /** Starts to serve. The ring must answer, and the key must have its certificate. */
  public AcmeServer(RingFolder ring, Settings settings, Listener listener)
      throws IOException, InterruptedException {
    this.base =
        settings.url().strip().toLowerCase(Locale.ROOT).replaceFirst("(:443)?(/|/directory)?$", "");
    if (!base.matches("https://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?")
        || URI.create(base).getHost() == null) {
      throw new AdminException(Reason.LOCAL, "the URL must be https://HOST or https://HOST:PORT");
    }
    this.folder = ServerFolder.toServe(ServerFolder.root(ring), settings.key(), base);
    try {
      start(ring, settings, listener);
    } catch (StorageException e) {
      close();
      throw new AdminException(Reason.LOCAL, Causes.of(e));
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  static AcmeTerms terms(RingAccess access, String key) throws IOException, InterruptedException {
    access.refresh();
    return AcmeTerms.of(access.ring(), key)
        .orElseThrow(() ->
            new AdminException(
                Reason.LOCAL,
                "the ring has no ACME key '%s': see docs/sign/acme.md, or try 'countersign up --acme'"
                    .formatted(Name.printable(key))));
  }

  private void start(RingFolder ring, Settings settings, Listener listener)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    String key = settings.key();
    RingAccess access = parts.add(RingAccess.open(ring.clientConfig()));
    AcmeTerms terms = terms(access, key);
    checkRights(terms, access.requester(), listener);
    RingIssuing issuing =
        new RingIssuing(
            access,
            parts.add(CertificateAuthority.open(ring.clientConfig(), key)),
            key,
            Optional.of(parts.add(new OtherIssuers(access, ring.clientConfig(), key))));
    issuing.refresh();
    String domain = folder.domain(access.ring());
    Optional<NodeConfig.DatabasePart> database =
        settings.database().or(() -> ServerFolder.coordinatorsDatabase(ring));
    Storage storage = parts.add(folder.open(database, domain));
    if (database.isPresent()) {
      listener.progress("accounts and orders are in PostgreSQL");
    }
    ServerMetrics metrics =
        new ServerMetrics(
            "acme",
            key,
            List.of(
                "registered",
                "ordered",
                "shortened",
                "ocsp-omitted",
                "challenge-valid",
                "challenge-invalid",
                "issued",
                "revoked",
                "refused",
                "unavailable"),
            listener);
    AcmeRoutes routes =
        new AcmeRoutes(
            base,
            storage,
            new Accounts(
                storage,
                settings.open() ? Optional.empty() : Optional.of(Bindings.in(folder.path())),
                new Accounts.Rates(settings.ordersPerHour(), settings.accountsPerHour()),
                clock),
            issuing,
            metrics,
            clock);
    Optional<OwnCertificate> certificate =
        settings
            .ownChallenge()
            .map(address ->
                new OwnCertificate(
                    folder.path().resolve("own-tls.pem"),
                    URI.create(base).getHost(),
                    OwnCertificate.at(address, clock),
                    routes.orders(),
                    issuing,
                    clock));
    WebCertificate tls = tls(settings, certificate, clock, listener);
    parts.add(
        WebServer.protocol(
            settings.listen(), Optional.of(tls), routes.all(), routes::refused, clock));
    folder.started(base, key, domain, settings.database());
    if (!folder.key().equals(key)) {
      listener.progress(
          "key %s replaces key %s. The accounts and bindings of %s stay"
              .formatted(key, folder.key(), folder.path()));
    }
    certificate.ifPresent(one ->
        parts.repeat(
            "renewing its own certificate", UPKEEP, RENEWAL_RETRY, metrics, one::renewIfDue));
    parts.repeat("reading compromised keys", UPKEEP, metrics, routes.compromised()::catchUp);
    Retention retention = new Retention(storage, folder.archive());
    parts.repeat(
        "archiving old orders",
        UPKEEP,
        metrics,
        () -> retention.run(clock.instant(), Deadline.after(UPKEEP)));
    parts.repeat(
        "the check of the ring",
        UPKEEP,
        metrics,
        () -> {
          AcmeServerReport own =
              new AcmeServerReport(
                  access.requester(), tls.notAfter().getEpochSecond(), settings.tls().isEmpty());
          metrics.found(
              AuthorityFindings.of(
                  new AuthoritySurvey(access.coordinators(), access.ring(), UPKEEP)
                      .ofAcmeServer(key, own),
                  clock.instant()));
          issuing.refresh();
          var _ = issuing.terms();
        });
  }

  private WebCertificate tls(
      Settings settings, Optional<OwnCertificate> own, Clock clock, Listener listener)
      throws IOException, InterruptedException {
    if (settings.tls().isPresent()) {
      return WebCertificate.of(
          settings.tls().get().certificate(), settings.tls().get().key(), clock);
    }
    if (own.isPresent()) {
      if (!own.get().isUsable()) {
        own.get().obtain(Deadline.after(RENEWAL_RETRY), listener);
      }
      return WebCertificate.of(own.get().file(), own.get().file(), clock);
    }
    WebCertificate selfSigned =
        WebCertificate.lasting(
            folder.path(),
            URI.create(base).getHost(),
            Bindings.secretFile(folder.path(), "tls.passphrase"),
            clock);
    listener.progress("clients must trust " + folder.path().resolve(WebCertificate.GENERATED));
    return selfSigned;
  }

  private static void checkRights(AcmeTerms terms, String requester, Listener listener) {
    Ring ring = terms.ring();
    String key = terms.key().name();
    List<String> usable =
        ring.keys().stream()
            .filter(one -> !one.deleted())
            .map(Ring.KeySet::name)
            .filter(name -> RequesterRights.hasKey(ring.policy(), requester, name))
            .toList();
    if (!usable.contains(key)) {
      throw new AdminException(
          Reason.LOCAL,
          "the requester %s may not use key %s: see 'countersign member rights'"
              .formatted(requester, key));
    }
    if (usable.size() > 1) {
      listener.progress(
          "warning: whoever takes this server can ask for the keys %s. Outside a trial, give it a requester for key %s alone"
              .formatted(String.join(", ", usable), key));
    }
  }

  /** Returns the URL that clients are given. */
  public String directory() {
    return base + "/directory";
  }

  @Override
  public void close() {
    parts.close();
  }
}
