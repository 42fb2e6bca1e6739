package io.countersign.service.internal.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.countersign.client.internal.link.BroadcastFile;
import io.countersign.client.internal.link.Delivery;
import io.countersign.client.internal.link.JoseSuite;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.ReplayCache;
import io.countersign.protocol.internal.link.Session;
import io.countersign.protocol.internal.link.Step;
import io.countersign.protocol.internal.link.Suite;
import io.countersign.protocol.internal.link.SuiteServer;
import io.countersign.protocol.internal.link.SuiteTerminal;
import io.countersign.protocol.internal.link.TerminalCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Product;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Gives out the keys of one product's packages. It refuses with a {@link ServiceException}.
 *
 * @param audit is told the facts of each delivery before it is made
 */
public record Deliveries(Catalogue catalogue, LinkKeys keys, Consumer<Map<String, Object>> audit) {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final byte[] NO_TICKET = {};

  /** Answers one message of a terminal. */
  public byte[] answer(String suite, byte[] message, ReplayCache seen) {
    Product product = catalogue.product();
    product.requireSuite(suite);
    try {
      if (suite.equals(JoseSuite.ID)) {
        return inJose(message, seen).getBytes(US_ASCII);
      }
      return new SuiteServer(keys.signing(), keys.decrypting(), seen, RANDOM)
          .answer(
              Suite.byId(suite).orElseThrow(),
              product.name(),
              product.manufacturers(),
              message,
              catalogue.now(),
              this::inSession);
    } catch (LinkException e) {
      throw refusal(e);
    }
  }

  /**
   * Writes a delivery that the terminal with this certificate can use later; without one, any
   * terminal.
   */
  public String start(List<X509Certificate> chain) {
    if (chain.isEmpty()) {
      return broadcast();
    }
    Product product = catalogue.product();
    product.requireSuite(JoseSuite.ID);
    try {
      TerminalCertificate terminal =
          TerminalCertificate.verify(chain, product.manufacturers(), catalogue.now());
      Delivery delivery = deliver(JoseSuite.ID, terminal.serial(), "", NO_TICKET);
      return JoseSuite.seal(delivery, keys.jose(), terminal.publicKey());
    } catch (LinkException e) {
      throw refusal(e);
    }
  }

  private String broadcast() {
    Step.Send asked =
        (Step.Send)
            new SuiteTerminal(
                    keys.signing().publicKey(), keys.decrypting().publicKey(), null, RANDOM)
                .start(Suite.BROADCAST, catalogue.product().name(), catalogue.now());
    return new BroadcastFile(
            catalogue.now(),
            Octets.of(answer(Suite.BROADCAST.id(), asked.message(), new ReplayCache(1))))
        .text();
  }

  private String inJose(byte[] message, ReplayCache seen) {
    Product product = catalogue.product();
    JoseSuite.Asked asked =
        JoseSuite.check(
            message,
            keys.jose().getKeyID(),
            product.name(),
            product.manufacturers(),
            seen,
            catalogue.now());
    byte[] ticketKey = new byte[32];
    RANDOM.nextBytes(ticketKey);
    Delivery delivery = deliver(JoseSuite.ID, asked.terminal().serial(), asked.nonce(), ticketKey);
    return JoseSuite.seal(delivery, keys.jose(), asked.terminal().publicKey());
  }

  private byte[] inSession(Session session) {
    return Json.write(
        deliver(
            session.suite().id(),
            session.terminal().map(TerminalCertificate::serial).orElse(""),
            "",
            session.suite().allowsTicket() ? session.ticketKey() : NO_TICKET));
  }

  private Delivery deliver(String suite, String serial, String nonce, byte[] ticketKey) {
    Product product = catalogue.product();
    if (product.blocked().contains(serial)) {
      throw new ServiceException(
          403, "terminal-blocked", "the policy blocks terminal " + serial + ": ask the vendor");
    }
    Catalogue.Offer offer = catalogue.offer(serial);
    long issued = catalogue.now().getEpochSecond();
    long until = Math.min(issued + product.keyLifetime().toSeconds(), offer.licence().until());
    boolean ticket = product.tickets() && ticketKey.length > 0;
    audit.accept(
        Map.of(
            "product",
            product.name(),
            "version",
            offer.licence().version().text(),
            "sha256",
            offer.licence().sha256(),
            "suite",
            suite,
            "terminal",
            serial,
            "until",
            until));
    return new Delivery(
        Delivery.VERSION,
        product.name(),
        serial,
        nonce,
        issued,
        until,
        offer.encrypted().file(),
        offer.encrypted().key(),
        offer.jws(),
        offer.latest(),
        ticket ? JoseSuite.ticket(offer.jws(), ticketKey) : "",
        ticket && suite.equals(JoseSuite.ID)
            ? Base64.getUrlEncoder().withoutPadding().encodeToString(ticketKey)
            : "");
  }

  private static ServiceException refusal(LinkException e) {
    return new ServiceException(
        e.check().equals(LinkException.BUSY) ? 503 : 403,
        e.check().replace(':', '-'),
        String.valueOf(e.getMessage()));
  }
}
