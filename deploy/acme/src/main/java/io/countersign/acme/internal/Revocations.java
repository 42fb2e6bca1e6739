package io.countersign.acme.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.Signatures;
import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.publisher.internal.CaPublisher;
import io.countersign.publisher.internal.ServerMetrics;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Decides who may revoke a certificate (RFC 8555, section 7.6), and has the ring do it. */
record Revocations(
    Orders orders, CompromisedKeys compromised, Issuing ring, ServerMetrics metrics, Clock clock) {
  private static final Map<String, RevocationReason> REASONS =
      Map.of(
          "0",
          RevocationReason.UNSPECIFIED,
          "1",
          RevocationReason.KEY_COMPROMISE,
          "3",
          RevocationReason.AFFILIATION_CHANGED,
          "4",
          RevocationReason.SUPERSEDED,
          "5",
          RevocationReason.CESSATION_OF_OPERATION);

  void byKey(AccountKey key, JsonNode payload) throws IOException, InterruptedException {
    revoke(
        payload,
        "its key",
        certificate ->
            Arrays.equals(certificate.getPublicKey().getEncoded(), key.key().getEncoded()));
  }

  void byAccount(Account account, JsonNode payload) throws IOException, InterruptedException {
    revoke(
        payload,
        "account " + account.id(),
        certificate ->
            orders
                .find(certificate.getSerialNumber().toString(16))
                .filter(order ->
                    order.account().equals(account.id())
                        || authorized(account).containsAll(order.fixed().names()))
                .isPresent());
  }

  private Set<String> authorized(Account account) {
    return orders
        .recent(account)
        .filter(order -> order.isOpen(account, clock.instant()))
        .flatMap(order ->
            IntStream.range(0, order.authorizations().size())
                .filter(i -> order.authorizations().get(i).status().equals(Order.VALID))
                .mapToObj(order.fixed().names()::get))
        .collect(Collectors.toSet());
  }

  private void revoke(JsonNode payload, String asker, Predicate<X509Certificate> entitled)
      throws IOException, InterruptedException {
    RevocationReason reason =
        REASONS.get(payload.hasNonNull("reason") ? payload.get("reason").toString() : "0");
    if (reason == null) {
      throw AcmeException.of("badRevocationReason", "the reason must be 0, 1, 3, 4 or 5");
    }
    X509Certificate certificate = issued(AcmeMessage.bytes(payload, "certificate"));
    if (!entitled.test(certificate)) {
      throw AcmeException.unauthorized(
          "sign with the certificate's key, the account that ordered it, or one that is authorized for all its names");
    }
    if (certificate.getNotAfter().toInstant().isBefore(clock.instant())) {
      throw AcmeException.unauthorized("the certificate has expired");
    }
    if (reason == RevocationReason.KEY_COMPROMISE) {
      compromised.add(CaPublisher.der(certificate));
    }
    if (!ring.revoke(certificate, reason)) {
      throw AcmeException.of("alreadyRevoked", "the certificate is revoked already");
    }
    metrics.log(
        "revoked",
        "revoked %s (%s) for %s"
            .formatted(certificate.getSerialNumber().toString(16), reason.label(), asker));
  }

  private X509Certificate issued(byte[] der) {
    try {
      if (Signatures.isSignedBy(ring.terms().key().verificationKey(), der)) {
        return CertificateParser.parse(der);
      }
    } catch (CertificateException e) {
      throw AcmeException.malformed("the member certificate is no certificate");
    }
    throw AcmeException.notFound("certificate of the present issuing key");
  }
}
