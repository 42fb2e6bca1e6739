package io.countersign.admin.internal.acme;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.publish.ServerMetrics;
import io.countersign.admin.internal.publish.ServerParts;
import io.countersign.admin.internal.survey.AuthoritySurvey;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.internal.RingAccess;
import io.countersign.coordinator.internal.assessment.AcmeServerReport;
import io.countersign.coordinator.internal.assessment.AuthorityFindings;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.tls.Secrets;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.AcmeTerms;
import io.countersign.protocol.evidence.internal.RequesterRights;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import io.countersign.service.internal.storage.StoreMove;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A running ACME server for one key. */
public final class AcmeServer implements AutoCloseable {
  private static final Duration UPKEEP = Duration.ofSeconds(10);

  /**
   * How it runs.
   *
   * @param url its address as clients write it
   * @param tls empty for a self-signed certificate
   * @param database empty for that of this machine's coordinator, or else embedded storage
   * @param open true if accounts need no binding
   */
  public record Settings(
      String key,
      InetSocketAddress listen,
      String url,
      Optional<NodeConfig.PemFiles> tls,
      Optional<NodeConfig.DatabasePart> database,
      boolean open) {}

  private final ServerParts parts = new ServerParts();
  private final String base;

  /** Starts to serve. The ring must answer, and the key must have its certificate. */
  public AcmeServer(RingFolder ring, Settings settings, Listener listener)
      throws IOException, InterruptedException {
    this.base =
        settings.url().strip().toLowerCase(Locale.ROOT).replaceFirst("(:443)?(/|/directory)?$", "");
    if (!base.matches("https://[a-z0-9.-]+(:[0-9]{1,5})?") || URI.create(base).getHost() == null) {
      throw new AdminException(Reason.LOCAL, "the URL must be https://HOST or https://HOST:PORT");
    }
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

  /** Returns the directory of a server's secret, certificate and embedded storage. */
  public static Path folder(RingFolder ring, String key) {
    return ring.client().resolve("acme").resolve(Name.require("key", key));
  }

  /** Returns what lets one client create an account. The server need not run. */
  public static Bindings.Binding newBinding(RingFolder ring, String key)
      throws IOException, InterruptedException {
    try (RingAccess access = RingAccess.open(ring.clientConfig())) {
      AcmeTerms unused = terms(access, key);
    }
    return Bindings.in(folder(ring, key)).issue(Clock.systemUTC().instant());
  }

  private static AcmeTerms terms(RingAccess access, String key)
      throws IOException, InterruptedException {
    access.refresh();
    return AcmeTerms.of(access.ring(), key)
        .orElseThrow(
            () ->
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
            access, parts.add(CertificateAuthority.open(ring.clientConfig(), key)), key);
    issuing.refresh();
    Path folder = PrivateFiles.folder(folder(ring, key));
    Storage storage =
        storage(folder, settings.database().or(() -> coordinatorsDatabase(ring)), terms, listener);
    ServerMetrics metrics =
        new ServerMetrics(
            "acme",
            key,
            List.of(
                "ordered",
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
            settings.open() ? Optional.empty() : Optional.of(Bindings.in(folder)),
            issuing,
            metrics,
            clock);
    WebCertificate tls =
        settings.tls().isPresent()
            ? WebCertificate.of(
                settings.tls().get().certificate(), settings.tls().get().key(), clock)
            : WebCertificate.lasting(
                folder,
                URI.create(base).getHost(),
                Bindings.secretFile(folder, "tls.passphrase"),
                clock);
    parts.add(
        WebServer.protocol(
            settings.listen(), Optional.of(tls), routes.all(), routes::refused, clock));
    parts.repeat(
        "deleting old orders",
        UPKEEP,
        metrics,
        () -> routes.orders().sweep(clock.millis() / UPKEEP.toMillis()));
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
          AcmeTerms unused = issuing.terms();
        });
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

  private static Optional<NodeConfig.DatabasePart> coordinatorsDatabase(RingFolder ring) {
    return ring.coordinators().stream()
        .filter(node -> Files.exists(node.config()))
        .flatMap(
            node ->
                NodeConfigReader.read(node.config()).part()
                        instanceof NodeConfig.CoordinatorPart part
                    ? part.database().stream()
                    : Stream.empty())
        .findFirst();
  }

  private Storage storage(
      Path folder, Optional<NodeConfig.DatabasePart> database, AcmeTerms terms, Listener listener)
      throws IOException {
    Path files = folder.resolve("store");
    Path mark = folder.resolve("uses-database");
    if (database.isEmpty()) {
      if (Files.exists(mark)) {
        throw new AdminException(
            Reason.LOCAL,
            "the accounts are in PostgreSQL: give --database, or delete "
                + mark
                + " to begin without them");
      }
      return parts.add(Storage.manyFiles(files));
    }
    NodeConfig.DatabasePart part = database.get();
    Storage rows =
        parts.add(
            Storage.postgres(
                part.url(),
                part.user(),
                new String(Secrets.chars(part.passwordFile())),
                "acme:" + terms.key().serial()));
    Optional<Storage.Row> unused = rows.get("connection");
    PrivateFiles.replace(mark, "");
    StoreMove.run(files, Storage::manyFiles, rows, entry -> {});
    listener.progress("accounts and orders are in PostgreSQL");
    return rows;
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
