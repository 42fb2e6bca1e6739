package io.countersign.acme.internal;

import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.client.ca.internal.acme.AcmeProfile;
import io.countersign.client.ca.internal.acme.ValidatorQuestion;
import io.countersign.client.ca.internal.acme.ValidatorReports;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.limits.AcmeTerms;
import io.countersign.protocol.internal.policy.LimitRule;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.publisher.internal.CaPublisher;
import io.countersign.publisher.internal.ServerMetrics;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Has the certificate of a finalized order cleared and signed. Thread-safe. */
final class Issuance {
  /**
   * The most valid certificates with an OCSP address. Each costs a signature at every half-life.
   */
  static final int MAX_WITH_OCSP = 1000;

  /** A publisher that does not answer delays one order in this time. */
  private static final Duration OCSP_PAUSE = Duration.ofSeconds(30);

  /**
   * A key's certificates that have an OCSP address.
   *
   * @param ends the last second of each, by serial number
   */
  record WithOcsp(int v, Map<String, Long> ends) {}

  /**
   * The certificate that the ring was asked to sign for an order. The answer may be lost, and no
   * other certificate may then get the same serial number.
   *
   * @param hash of the TBSCertificate
   */
  record Draft(int v, AcmeProfile.Form form, Octets hash) {
    static Rows<Draft> in(Storage storage) {
      return new Rows<>(storage, "draft-", Draft.class);
    }
  }

  private final Rows<Draft> drafts;
  private final Rows<WithOcsp> withOcsp;
  private final CompromisedKeys compromised;
  private final Issuing ring;
  private final ServerMetrics metrics;
  private final Clock clock;
  private volatile Instant askAgain = Instant.EPOCH;

  Issuance(
      Storage storage,
      CompromisedKeys compromised,
      Issuing ring,
      ServerMetrics metrics,
      Clock clock) {
    this.drafts = Draft.in(storage);
    this.withOcsp = new Rows<>(storage, "ocsp-", WithOcsp.class);
    this.compromised = compromised;
    this.ring = ring;
    this.metrics = metrics;
    this.clock = clock;
  }

  /** Checks the CSR without the ring. */
  void check(Account account, Order order) {
    AcmeTerms terms = ring.terms();
    Octets content = question(account, order).as(AcmeProfile.Form.AS_REQUESTED).toBeSigned(terms);
    try {
      LimitRule.requireTimeless(terms.ring(), terms.key(), "x509", content);
    } catch (EvidenceException e) {
      throw AcmeException.of("badCSR", Causes.of(e));
    }
    compromised.requireOtherKey(content);
  }

  /** Returns the certificate in DER. */
  Octets sign(Account account, Order order) throws IOException, InterruptedException {
    AcmeTerms terms = ring.terms();
    Optional<Draft> earlier = drafts.find(order.id());
    AcmeProfile.Form form =
        earlier
            .map(Draft::form)
            .orElseGet(() ->
                terms.signsOcsp() && takeOcspPlace(order.fixed())
                    ? AcmeProfile.Form.AS_REQUESTED
                    : AcmeProfile.Form.CRL_ONLY);
    ValidatorQuestion.Finalize plain = question(account, order);
    ValidatorQuestion.Clearance asked =
        form == AcmeProfile.Form.FIRST_NAME ? plain : plain.as(form);
    Octets content = asked.toBeSigned(terms);
    if (earlier.isPresent() && !earlier.get().hash().equals(content.sha256())) {
      throw AcmeException.unauthorized(
          "the CA's terms have changed since this order was finalized: make a new one");
    }
    compromised.catchUp();
    compromised.requireOtherKey(content);
    ValidatorReports reports = ring.ask(asked);
    Optional<AcmeException> problem = reports.problem(terms);
    if (problem.isPresent()) {
      throw problem.get();
    }
    if (earlier.isEmpty()) {
      drafts.create(order.id(), new Draft(Rows.VERSION, form, content.sha256()));
    }
    Octets certificate = ring.sign(order.fixed(), content);
    if (terms.signsOcsp() && form == AcmeProfile.Form.CRL_ONLY) {
      metrics.count("ocsp-omitted");
    } else if (terms.signsOcsp()) {
      awaitResponse(order.fixed());
    }
    return certificate;
  }

  /** Deletes the draft of an order whose certificate is stored. */
  void forget(Order order) {
    drafts.delete(order.id());
  }

  /** Issuing goes on without the publisher, which signs the response when it is next asked. */
  private void awaitResponse(AcmeOrder order) {
    if (clock.instant().isBefore(askAgain)) {
      return;
    }
    try {
      ring.awaitResponse(order);
    } catch (IOException e) {
      askAgain = clock.instant().plus(OCSP_PAUSE);
      metrics.failed("getting a first OCSP response", e);
    }
  }

  /** Returns false if all places are taken. An order keeps its place when it is tried again. */
  private synchronized boolean takeOcspPlace(AcmeOrder order) {
    String id = Octets.of(order.key().getBytes(StandardCharsets.UTF_8)).sha256().hex();
    WithOcsp none = new WithOcsp(Rows.VERSION, Map.of());
    Map<String, Long> ends = new HashMap<>(withOcsp.find(id).orElse(none).ends());
    long now = clock.instant().getEpochSecond();
    ends.values().removeIf(end -> end < now);
    if (ends.size() < MAX_WITH_OCSP && ends.put(order.id(), order.notAfter()) == null) {
      withOcsp.change(id, none, old -> new WithOcsp(Rows.VERSION, ends));
    }
    return ends.containsKey(order.id());
  }

  private ValidatorQuestion.Finalize question(Account account, Order order) {
    return new ValidatorQuestion.Finalize(
        order.fixed(),
        account.jwk(),
        order.finalization(),
        CaPublisher.der(ring.chain().get(0)),
        order.authorizations().stream().map(Order.Authorization::statements).toList());
  }
}
