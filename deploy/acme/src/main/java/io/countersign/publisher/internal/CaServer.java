package io.countersign.publisher.internal;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.internal.limits.CaUrls;
import io.countersign.protocol.evidence.internal.request.RequesterRights;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A running server of CA certificates, CRLs and OCSP responses. */
public final class CaServer implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final ServerParts parts = new ServerParts();
  private final List<CaUrls> urls = new ArrayList<>();

  /**
   * Starts to serve, also while the ring does not answer.
   *
   * @param keys none for all of the requester's keys that have a url: rule
   */
  public CaServer(RingFolder ring, List<String> keys, InetSocketAddress listen, Listener listener)
      throws IOException, InterruptedException {
    try {
      start(ring, keys, listen, listener);
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void start(
      RingFolder ring, List<String> wanted, InetSocketAddress listen, Listener listener)
      throws IOException, InterruptedException {
    Clock clock = Clock.systemUTC();
    RingAccess access = parts.add(RingAccess.open(ring.clientConfig()));
    access.refresh();
    List<String> keys = chosen(access, wanted);
    Map<ServerMetrics, CaPublisher> publishers = new LinkedHashMap<>();
    for (String key : keys) {
      ServerMetrics metrics =
          new ServerMetrics(
              "publisher", key, List.of("crl-signed", "ocsp-signed", "ocsp-query"), listener);
      publishers.put(
          metrics,
          new CaPublisher(
              access,
              parts.add(CertificateAuthority.open(ring.clientConfig(), key)),
              key,
              PrivateFiles.folder(ring.client().resolve("published").resolve(key)),
              metrics,
              clock));
    }
    List<ServerMetrics> all = List.copyOf(publishers.keySet());
    List<WebRoute> routes =
        new ArrayList<>(List.of(ServerMetrics.route(all), ServerMetrics.healthRoute(all)));
    publishers.values().forEach(one -> routes.addAll(one.routes()));
    WebServer server =
        parts.add(WebServer.protocol(listen, Optional.empty(), routes, Refusal::reply, clock));
    publishers.forEach((metrics, publisher) -> {
      parts.repeat("updating the CRL", PAUSE, metrics, publisher::updateCrl);
      parts.repeat("updating OCSP responses", PAUSE, metrics, publisher::updateOcsp);
      parts.repeat("the check of the ring", PAUSE.multipliedBy(2), metrics, publisher::assess);
    });
    keys.forEach(key ->
        urls.add(
            new CaUrls(
                "http://" + new Endpoint(listen.getHostString(), server.origin().getPort()), key)));
  }

  private static List<String> chosen(RingAccess access, List<String> wanted) {
    for (String key : wanted) {
      if (!access.key(key).purposes().containsAll(List.of("x509", "crl"))) {
        throw new AdminException(
            Reason.LOCAL, "key " + key + " lacks the purpose x509 or crl: name a CA key");
      }
    }
    List<String> keys =
        wanted.isEmpty()
            ? AuthorityFacts.keys(access.ring()).stream()
                .flatMap(key -> AuthorityFacts.Terms.of(access.ring(), key).urls().stream())
                .map(CaUrls::key)
                .filter(
                    key -> RequesterRights.hasKey(access.ring().policy(), access.requester(), key))
                .toList()
            : wanted.stream().distinct().toList();
    if (keys.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "no CA key of this requester has a url: rule in its limits: name one with --key");
    }
    return keys;
  }

  /** Returns where it listens for each key. */
  public List<CaUrls> urls() {
    return List.copyOf(urls);
  }

  @Override
  public void close() {
    parts.close();
  }
}
