package io.countersign.deploy.node;

import io.countersign.client.internal.http.PinnedOrigin;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.client.internal.http.WebClient;
import io.countersign.coordinator.internal.replication.PeerCall;
import io.countersign.coordinator.internal.replication.PeerLink;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries a coordinator's replication calls to the API ports of the other coordinators, over TLS
 * with the certificates that the ring's configuration record pins.
 */
final class HttpsPeerLink implements PeerLink {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final int MAX_REASON = 300;

  private final NodeKeys keys;
  private final Clock clock;
  private final Map<String, Endpoint> configured;
  private final Map<String, Integer> learntPorts = new ConcurrentHashMap<>();
  private final Map<String, Connections> connections = new ConcurrentHashMap<>();

  /** The HTTP client for one coordinator, and the number of the record that it trusts. */
  private record Connections(long recordNumber, WebClient http) {}

  /**
   * @param configured the addresses in {@code coordinator.peers}
   */
  HttpsPeerLink(NodeKeys keys, Map<String, Endpoint> configured, Clock clock) {
    this.keys = keys;
    this.configured = configured;
    this.clock = clock;
  }

  /**
   * Returns a coordinator's API address, or empty if it is not in the ring. The record holds only
   * its cluster address, so the port is the usual one or the one it has announced. An address in
   * {@code coordinator.peers} overrides that, and follows the coordinator if it moves to another
   * host.
   */
  Optional<Endpoint> api(String coordinator) {
    return keys.ring().inForce(Role.COORDINATOR).stream()
        .filter(party -> party.name().equals(coordinator))
        .findFirst()
        .map(party -> Site.usualApi(Endpoint.parse(party.address())))
        .map(usual ->
            new Endpoint(usual.host(), learntPorts.getOrDefault(coordinator, usual.port())))
        .map(derived ->
            configured.containsKey(coordinator)
                ? Moves.port(keys.ring(), coordinator, configured.get(coordinator))
                : derived);
  }

  @Override
  public void learn(String coordinator, int apiPort) {
    if (apiPort > 0 && apiPort <= 65535) {
      learntPorts.put(coordinator, apiPort);
    }
  }

  @Override
  public byte[] call(String coordinator, PeerCall call, byte[] request, Duration timeout)
      throws IOException {
    Endpoint api =
        api(coordinator).orElseThrow(() -> new IOException("it is no coordinator of the ring"));
    WebAnswer answer;
    try {
      answer =
          client(coordinator)
              .exchange(
                  HttpRequest.newBuilder(
                          URI.create(PinnedOrigin.routed("https://" + api) + call.path()))
                      .timeout(timeout)
                      .POST(HttpRequest.BodyPublishers.ofByteArray(request))
                      .build(),
                  call.maxAnswerBytes());
    } catch (IOException | TlsException e) {
      String why = e instanceof ConnectException ? "no connection" : Causes.of(e);
      throw new IOException(api + " cannot be reached (" + why + ")", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("this coordinator is stopping");
    }
    byte[] body = answer.body().toByteArray();
    if (answer.status() != HttpURLConnection.HTTP_OK) {
      throw new IOException(
          Name.printable(
              new String(body, 0, Math.min(body.length, MAX_REASON), StandardCharsets.UTF_8)));
    }
    return body;
  }

  /**
   * Returns the client for a coordinator. Each new record gets a new client, because it may have
   * revoked a certificate.
   */
  private WebClient client(String coordinator) {
    long recordNumber = keys.ring().sequence();
    return connections
        .compute(
            coordinator,
            (name, open) ->
                open != null && open.recordNumber() == recordNumber
                    ? open
                    : new Connections(recordNumber, newClient(name)))
        .http();
  }

  private WebClient newClient(String coordinator) {
    RingTls tls =
        new RingTls(keys.tls(), keys.ring(), acceptingRenewedCertificate(coordinator), clock);
    return new WebClient(
        CONNECT_TIMEOUT,
        client ->
            client
                .proxy(HttpClient.Builder.NO_PROXY)
                .executor(Runnable::run)
                .sslContext(tls.context())
                .sslParameters(tls.parameters()));
  }

  /** Accepts a renewed certificate, so that this node can fetch the record that renewed it. */
  private static PeerPolicy acceptingRenewedCertificate(String coordinator) {
    PeerPolicy policy = PeerPolicy.apiOf(coordinator);
    return new PeerPolicy() {
      @Override
      public boolean acceptsReissued() {
        return true;
      }

      @Override
      public void requireAnswering(Ring.Party party, String host, int port) {
        policy.requireAnswering(party, host, port);
      }

      @Override
      public void requireCalling(Ring.Party party) {
        policy.requireCalling(party);
      }
    };
  }
}
