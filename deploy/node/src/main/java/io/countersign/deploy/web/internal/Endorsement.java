package io.countersign.deploy.web.internal;

import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * A node's statement, under its identity key, that a TLS key is its web server's. With it, a party
 * that has the ring's record needs no certificate file to trust that server.
 *
 * @param key the SHA-256 of the TLS key's SubjectPublicKeyInfo
 * @param until in seconds since the epoch, so that a replaced key stops counting
 */
public record Endorsement(int v, Octets key, long until) {
  static final Duration VALIDITY = Duration.ofHours(1);

  private static final String TYPE = "countersign-endorsement+jws";
  private static final String PATH = "/.well-known/countersign-endorsement";
  private static final String HEADER = "Countersign-Endorsement";
  private static final int MAX_CHARS = 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Returns the public route that endorses the certificate in use. */
  public static WebRoute route(WebCertificate tls, IdentitySigner identity, Clock clock) {
    return WebRoute.get(
        PATH,
        call -> {
          long until = clock.instant().plus(VALIDITY).getEpochSecond();
          byte[] payload = Json.write(new Endorsement(1, keyOf(tls.leaf()), until));
          Jws jws = Jws.sign("ES256", TYPE, identity.publicKey().serial(), payload, identity::sign);
          return Reply.ok(Reply.BYTES, new byte[0]).with(HEADER, jws.text());
        });
  }

  /**
   * Returns the certificate that a server shows, if this identity endorses its key. It is empty for
   * a proxy with its own certificate, and for a server that does not answer.
   */
  public static Optional<X509Certificate> certificateOf(
      URI server, IdentityPublicKey identity, Clock clock) {
    try {
      var answer =
          new WebClient(TIMEOUT, client -> client.sslContext(UnjudgedTls.client()))
              .send(
                  HttpRequest.newBuilder(server.resolve(PATH)).timeout(TIMEOUT).build(),
                  HttpResponse.BodyHandlers.ofInputStream());
      answer.body().close();
      var shown = (X509Certificate) answer.sslSession().orElseThrow().getPeerCertificates()[0];
      Jws jws = Jws.parse(answer.headers().firstValue(HEADER).orElse(""), TYPE, MAX_CHARS);
      jws.verify(
          "ES256",
          identity.serial(),
          (signed, signature) -> IdentityVerifier.verify(identity, signed, signature),
          "endorsement");
      Endorsement read = Json.read("endorsement", jws.payload().toByteArray(), Endorsement.class);
      return read.key.equals(keyOf(shown)) && clock.instant().getEpochSecond() < read.until
          ? Optional.of(shown)
          : Optional.empty();
    } catch (IOException | EvidenceException notEndorsed) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Octets keyOf(X509Certificate certificate) {
    return Octets.of(certificate.getPublicKey().getEncoded()).sha256();
  }
}
