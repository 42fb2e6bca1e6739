package io.countersign.acme.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.countersign.admin.Listener;
import io.countersign.client.ca.internal.Signatures;
import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.Identifiers;
import io.countersign.client.internal.Deadline;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.x509.IpAddresses;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.publisher.internal.CaPublisher;
import io.countersign.web.internal.Reply;
import java.io.Closeable;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * The server's TLS certificate from its own issuing key. The server has no authority, so it proves
 * its name to the validators as any client does.
 */
final class OwnCertificate {
  /** The account that its orders name. None is stored under this id. */
  static final String ACCOUNT = "0".repeat(32);

  private static final Duration PAUSE = Duration.ofSeconds(2);

  private record Ordered(Account account, Order order, ECKey key) {}

  private final Path file;
  private final String host;
  private final Responder responder;
  private final Orders orders;
  private final Issuing ring;
  private final Clock clock;

  /** The order that the ring was too slow for, which the next attempt resumes. */
  private volatile Optional<Ordered> unsigned = Optional.empty();

  /**
   * @param file holds the private key and the chain, so that both are replaced at once
   * @param host as in a URL, which has an IPv6 address in brackets and in any spelling
   */
  OwnCertificate(
      Path file, String host, Responder responder, Orders orders, Issuing ring, Clock clock) {
    this.file = file;
    this.host =
        IpAddresses.parse(host.replaceAll("^\\[|]$", "")).map(IpAddresses::text).orElse(host);
    this.responder = responder;
    this.orders = orders;
    this.ring = ring;
    this.clock = clock;
  }

  Path file() {
    return file;
  }

  /** Answers an http-01 challenge until the result is closed. */
  @FunctionalInterface
  interface Responder {
    Closeable answer(String token, String keyAuthorization) throws IOException;
  }

  static Responder at(InetSocketAddress address, Clock clock) {
    return (token, answer) -> {
      WebRoute route =
          WebRoute.get(
              "/.well-known/acme-challenge/" + token,
              call -> Reply.ok(Reply.BYTES, answer.getBytes(StandardCharsets.US_ASCII)));
      return WebServer.protocol(address, Optional.empty(), List.of(route), Refusal::reply, clock)
          ::close;
    };
  }

  /** Returns true if clients would accept what the file has. */
  boolean isUsable() throws IOException {
    return present()
        .filter(one -> one.getNotAfter().toInstant().isAfter(clock.instant()))
        .isPresent();
  }

  private Optional<X509Certificate> present() throws IOException {
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    X509Certificate certificate = PemIdentity.certificates(file).get(0);
    GeneralNames names =
        GeneralNames.fromExtensions(
            new X509CertificateHolder(CaPublisher.der(certificate).toByteArray()).getExtensions(),
            Extension.subjectAlternativeName);
    return names().equals(names) ? Optional.of(certificate) : Optional.empty();
  }

  private GeneralNames names() {
    return new GeneralNames(Identifiers.alternativeName(host));
  }

  /** Renews it in the last third of its life, and when the issuing key has been replaced. */
  void renewIfDue() throws IOException, InterruptedException {
    if (present().filter(this::isFresh).isEmpty()) {
      obtain(Deadline.after(Duration.ZERO), message -> {});
    }
  }

  /** Gets a new one. Until the deadline, it tries again while validators or devices are away. */
  void obtain(Deadline deadline, Listener listener) throws IOException, InterruptedException {
    while (true) {
      try {
        renew();
        return;
      } catch (AcmeException e) {
        if (e.status() < 500 || deadline.hasPassed()) {
          throw new IOException("the server got no certificate for " + host + ": " + e.detail());
        }
        listener.progress("waiting for the server's own certificate: " + e.detail());
      } catch (JOSEException | OperatorCreationException e) {
        throw new IllegalStateException("this Java runtime lacks ECDSA on P-256", e);
      }
      var _ = deadline.pause(PAUSE);
    }
  }

  private boolean isFresh(X509Certificate certificate) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
    return clock.instant().isBefore(end.minus(life.dividedBy(3)))
        && Signatures.isSignedBy(
            ring.terms().key().verificationKey(), CaPublisher.der(certificate).toByteArray());
  }

  private Ordered order()
      throws IOException, InterruptedException, JOSEException, OperatorCreationException {
    ECKey accountKey = new ECKeyGenerator(Curve.P_256).generate();
    Account account =
        new Account(
            Rows.VERSION,
            ACCOUNT,
            AccountKey.parse(accountKey.toPublicJWK().toJSONString()).json(),
            List.of(),
            false,
            Map.of());
    Order order =
        orders.create(
            account, json(Map.of("identifiers", List.of(Identifiers.json(host)))), fixed -> {});
    Closeable listening =
        responder.answer(order.fixed().token(host), order.fixed().keyAuthorization(host));
    try (listening) {
      order = requireNoError(orders.validate(account, order, 0, AcmeOrder.HTTP));
    }
    ECKey key = new ECKeyGenerator(Curve.P_256).generate();
    return new Ordered(
        account, orders.finish(account, order, finalization(accountKey, order, key)), key);
  }

  private Ordered resume(Ordered earlier) throws IOException, InterruptedException {
    return new Ordered(
        earlier.account(), orders.resume(earlier.account(), earlier.order()), earlier.key());
  }

  private void renew()
      throws IOException, InterruptedException, JOSEException, OperatorCreationException {
    Optional<Ordered> earlier =
        unsigned.filter(one -> one.order().isOpen(one.account(), clock.instant()));
    unsigned = Optional.empty();
    Ordered ordered = earlier.isPresent() ? resume(earlier.get()) : order();
    Octets certificate = requireNoError(ordered.order()).certificate();
    if (certificate.length() == 0) {
      unsigned = Optional.of(ordered);
      throw AcmeException.unavailable("the ring has not signed: see 'countersign status'");
    }
    StringWriter text = new StringWriter();
    try (PemWriter pem = new PemWriter(text)) {
      pem.writeObject(new PemObject("PRIVATE KEY", ordered.key().toPrivateKey().getEncoded()));
    }
    PrivateFiles.replace(
        file,
        text + new String(Resources.chain(certificate, ring.chain()), StandardCharsets.US_ASCII));
  }

  private static Order requireNoError(Order order) {
    Order.Authorization state = order.authorizations().get(0);
    if (!state.error().isEmpty()) {
      throw AcmeException.of(state.error(), state.detail());
    }
    return order;
  }

  private AcmeMessage finalization(ECKey account, Order order, ECKey subject)
      throws IOException, JOSEException, OperatorCreationException {
    byte[] csr =
        new JcaPKCS10CertificationRequestBuilder(new X500Name(new RDN[0]), subject.toPublicKey())
            .addAttribute(
                PKCSObjectIdentifiers.pkcs_9_at_extensionRequest,
                new Extensions(Extension.create(Extension.subjectAlternativeName, true, names())))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(subject.toPrivateKey()))
            .getEncoded();
    JWSObject message =
        new JWSObject(
            new JWSHeader.Builder(JWSAlgorithm.ES256)
                .keyID(ACCOUNT)
                .customParam("url", order.fixed().finalizePath())
                .build(),
            new Payload(Json.write(Map.of("csr", AcmeMessage.base64(csr)))));
    message.sign(new ECDSASigner(account));
    return new AcmeMessage(
        json(
            Map.of(
                "protected", message.getHeader().toBase64URL().toString(),
                "payload", message.getPayload().toBase64URL().toString(),
                "signature", message.getSignature().toString())));
  }

  private static JsonNode json(Object value) {
    return Json.read("acme", Json.write(value), JsonNode.class);
  }
}
