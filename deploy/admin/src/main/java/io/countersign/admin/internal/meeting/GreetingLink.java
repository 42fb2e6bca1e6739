package io.countersign.admin.internal.meeting;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.http.BoundedBody;
import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.PinningException;
import io.countersign.deploy.tls.RingTls;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.net.HostRoutes;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Peer;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Carries greetings between laptops, over HTTPS. Both ends show the certificate of their laptop's
 * requester, so a stranger on the network and a holder whose requester is revoked get nothing.
 * Thread-safe.
 */
final class GreetingLink {
  /** The port of a ceremony's table too, so that a firewall needs one rule for both. */
  static final int PORT = 7400;

  private static final String PATH = "/meeting/v1/greeting";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_CALL_BYTES = 64 * 1024;
  private static final int MAX_ANSWER_BYTES = (Greeter.RECORDS_AT_ONCE + 1) * Jws.MAX_CHARS;
  private static final WebListener.Limits LIMITS =
      new WebListener.Limits(
          /* connections= */ 64,
          Duration.ofSeconds(30),
          /* headerLines= */ 32,
          WebListener.Limits.HEAD_TIME,
          /* threads= */ 8);

  private final Ring ring;
  private final RingTls tls;
  private final WebClient client;

  /** A greeting with its sender, and the IP address from which it came. */
  record Received(Laptop laptop, String address, Greeting greeting) {}

  GreetingLink(TlsKeys requester, Ring ring, Clock clock) {
    this.ring = ring;
    this.tls = new RingTls(requester, ring, new LaptopsOnly(ring), clock);
    this.client =
        new WebClient(
            TIMEOUT,
            http ->
                http.proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(tls.context())
                    .sslParameters(tls.parameters()));
  }

  /** Returns the link of a laptop's requester. */
  static GreetingLink of(Session session) {
    return new GreetingLink(session.requester().keys().tls(), session.ring(), Clock.systemUTC());
  }

  /** Admits only the requesters of laptops, at any address. */
  private record LaptopsOnly(Ring ring) implements PeerPolicy {
    /** A laptop that was absent lacks the record that renewed a certificate, and gets it here. */
    @Override
    public boolean acceptsReissued() {
      return true;
    }

    @Override
    public void requireAnswering(Ring.Party party, String host, int port) {
      requireCalling(party);
    }

    @Override
    public void requireCalling(Ring.Party party) {
      if (Laptop.in(ring).stream().noneMatch(one -> one.requester().equals(party.name()))) {
        throw new PinningException("tls:role", party.name() + " is no requester of a laptop");
      }
    }
  }

  /**
   * Answers greetings until the listener is closed.
   *
   * @throws IOException if the address cannot be bound
   */
  WebListener listen(InetSocketAddress address, Function<Received, Greeting> answer)
      throws IOException {
    WebListener.Service service =
        new WebListener.Service() {
          @Override
          public CompletionStage<Reply> answer(Request request) {
            Optional<Laptop> caller = request.peer().tls().flatMap(GreetingLink.this::laptopOf);
            if (caller.isEmpty() || !request.isPost() || !request.path().equals(PATH)) {
              return CompletableFuture.completedFuture(refusal(404, "a meeting has no such call"));
            }
            String from = request.peer().address().getHostAddress();
            return request
                .body()
                .read(MAX_CALL_BYTES, TIMEOUT)
                .thenApplyAsync(body -> answer.apply(new Received(caller.get(), from, parse(body))))
                .thenApply(Reply::json)
                .exceptionally(failure -> refusal(400, Causes.of(failure)));
          }

          @Override
          public Reply refusal(int status, String reason) {
            return new Reply(
                status, "text/plain", Octets.of(reason.getBytes(StandardCharsets.UTF_8)));
          }

          @Override
          public boolean isKnown(Peer peer) {
            return true; // The handshake admits no stranger.
          }
        };
    return WebListener.start(
        "meeting", address, Optional.of(tls::server), LIMITS, WebListener.Fairness.none(), service);
  }

  /**
   * Greets the laptop at an address, and returns its answer.
   *
   * @throws IOException if no laptop of this ring answers there, or it refuses this one
   */
  Received greet(InetSocketAddress address, Greeting own) throws IOException, InterruptedException {
    String origin = "https://" + HostRoutes.literal(address.getAddress()) + ":" + address.getPort();
    HttpResponse<Octets> response =
        client.send(
            HttpRequest.newBuilder(URI.create(origin + PATH))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(own)))
                .build(),
            head -> new BoundedBody(MAX_ANSWER_BYTES, TIMEOUT));
    Optional<Laptop> laptop = response.sslSession().flatMap(this::laptopOf);
    if (response.statusCode() != HttpURLConnection.HTTP_OK || laptop.isEmpty()) {
      throw new IOException("it answered with HTTP status " + response.statusCode());
    }
    try {
      return new Received(
          laptop.get(),
          address.getAddress().getHostAddress(),
          parse(response.body().toByteArray()));
    } catch (EvidenceException e) {
      throw new IOException("its answer cannot be read: " + e.getMessage(), e);
    }
  }

  private static Greeting parse(byte[] json) {
    return Json.read("greeting", json, Greeting.class);
  }

  /** Finds the laptop by its requester's TLS key, which stays when the certificate is renewed. */
  private Optional<Laptop> laptopOf(SSLSession session) {
    try {
      PublicKey shown = session.getPeerCertificates()[0].getPublicKey();
      return Laptop.in(ring).stream()
          .filter(laptop ->
              ring.party(laptop.requester())
                  .filter(party -> !party.revoked() && party.tls().getPublicKey().equals(shown))
                  .isPresent())
          .findFirst();
    } catch (SSLPeerUnverifiedException noCertificate) {
      return Optional.empty();
    }
  }
}
