package io.countersign.client.internal.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Licences;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.LinkKey;
import io.countersign.protocol.internal.link.Step;
import io.countersign.protocol.internal.link.Suite;
import io.countersign.protocol.internal.link.SuiteTerminal;
import io.countersign.protocol.internal.link.TerminalCertificate;
import java.net.URI;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Obtains a delivery, and checks it and its licence. Secrets: the terminal's key. */
public final class Terminal {
  /** The start of the path of an exchange, which goes on with {@code PRODUCT/SUITE}. */
  public static final String EXCHANGE = "/v1/link/";

  /** The path at which a service is its own mirror. */
  public static final String MIRROR = "/v1/mirror";

  public static final int MAX_MESSAGE = 64 * 1024;
  public static final List<String> SUITES =
      Stream.concat(Stream.of(JoseSuite.ID), Stream.of(Suite.values()).map(Suite::id)).toList();

  private static final int NONCE = 16;

  /** A terminal's key, and its certificate followed by those of its issuers. */
  public record Identity(PrivateKey key, List<X509Certificate> chain) {
    @Override
    public String toString() {
      return "Identity[redacted]";
    }
  }

  /** A checked delivery, with the content of its licence and latest statement. */
  public record Grant(Delivery delivery, Licence licence, Optional<Latest> latest) {}

  private final Trust trust;
  private final PinnedKeys service;
  private final @Nullable Identity identity;
  private final String serial;
  private final Clock clock;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param identity not needed for anonymous suites
   */
  public Terminal(Trust trust, @Nullable Identity identity, Clock clock) {
    this.trust = trust;
    this.service = PinnedKeys.of(trust);
    this.identity = identity;
    this.serial = identity == null ? "" : TerminalCertificate.serialOf(identity.chain().get(0));
    this.clock = clock;
  }

  /**
   * Asks a service.
   *
   * @param byTicket true to rely on the service's ticket instead of the issuer's signatures
   */
  public Grant ask(URI url, String product, String suite, boolean byTicket) {
    if (!product.matches("[a-z0-9-]{1,64}")) {
      throw new IllegalArgumentException("a product's name has only a-z, 0-9 and '-'");
    }
    String path = EXCHANGE + product + "/" + suite + "?keys=" + service.id();
    return ask(message -> Http.post(url, path, message), product, suite, byTicket);
  }

  /** As {@link #ask(URI, String, String, boolean)}, over any channel. */
  public Grant ask(UnaryOperator<byte[]> channel, String product, String id, boolean byTicket) {
    if (id.equals(JoseSuite.ID)) {
      Delivery delivery = askInJose(channel, product);
      return byTicket
          ? byTicket(delivery, Base64.getUrlDecoder().decode(delivery.ticketKey()))
          : byLicence(delivery);
    }
    Suite suite =
        Suite.byId(id)
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "unknown suite '%s': use %s".formatted(id, String.join(", ", SUITES))));
    if (byTicket && !suite.allowsTicket()) {
      throw new IllegalArgumentException(
          "anybody could forge a ticket in the suite " + id + ": use a licence or another suite");
    }
    Step step = exchanger().start(suite, product, clock.instant());
    while (step instanceof Step.Send send) {
      step = send.receive(channel.apply(send.message()), clock.instant());
    }
    Step.Done done = (Step.Done) step;
    Delivery delivery =
        Delivery.read(done.delivery())
            .require(product, suite.anonymous() ? "" : serial, clock.instant());
    return byTicket ? byTicket(delivery, done.session().ticketKey()) : byLicence(delivery);
  }

  /** Opens a delivery that the service wrote earlier, for this terminal or for all. */
  public Grant open(String sealed, String product) {
    return byLicence(
        BroadcastFile.parse(sealed)
            .map(file -> recover(file, product))
            .orElseGet(() -> unseal(sealed, product)));
  }

  private Delivery recover(BroadcastFile file, String product) {
    Step.Send unsent = (Step.Send) exchanger().start(Suite.BROADCAST, product, file.time());
    Step.Done done = (Step.Done) unsent.receive(file.message().toByteArray(), file.time());
    return Delivery.read(done.delivery()).require(product, "", clock.instant());
  }

  private Delivery askInJose(UnaryOperator<byte[]> channel, String product) {
    byte[] fresh = new byte[NONCE];
    random.nextBytes(fresh);
    String nonce = Base64.getUrlEncoder().withoutPadding().encodeToString(fresh);
    var request =
        new JoseSuite.Request(1, service.id(), product, clock.instant().getEpochSecond(), nonce);
    byte[] answer = channel.apply(JoseSuite.request(request, own().key(), own().chain()));
    Delivery delivery = unseal(new String(answer, US_ASCII), product);
    if (!delivery.nonce().equals(nonce)) {
      throw new LinkException(
          "link:replayed", "the answer is a replay of one to another request: fetch again");
    }
    return delivery;
  }

  private Delivery unseal(String sealed, String product) {
    return JoseSuite.open(sealed, own().chain().get(0).getPublicKey(), own().key(), service.jose())
        .require(product, serial, clock.instant());
  }

  private Identity own() {
    if (identity == null) {
      throw new IllegalArgumentException("this suite needs the terminal's key and certificate");
    }
    return identity;
  }

  private SuiteTerminal exchanger() {
    SuiteTerminal.Identity own =
        identity == null
            ? null
            : new SuiteTerminal.Identity(
                LinkKey.of(identity.chain().get(0).getPublicKey(), identity.key()),
                identity.chain());
    return new SuiteTerminal(service.signing(), service.encryption(), own, random);
  }

  private Grant byLicence(Delivery delivery) {
    Instant now = clock.instant();
    return grant(
        delivery,
        Licences.verify(delivery.licence(), trust, serial, now),
        latest(delivery).map(text -> Licences.verifyLatest(text, trust, now)));
  }

  /** The service has checked signatures, dates and recipient during this exchange. */
  private static Grant byTicket(Delivery delivery, byte[] key) {
    if (delivery.ticket().isEmpty()) {
      throw new LinkException(
          "link:ticket", "the policy gives no tickets for this product: fetch with its licence");
    }
    return grant(
        delivery,
        Json.read("link:form", JoseSuite.openTicket(delivery.ticket(), key), Licence.class),
        latest(delivery).map(Terminal::unverifiedLatest));
  }

  private static Latest unverifiedLatest(String text) {
    if (Statement.unverified(text) instanceof Latest latest) {
      return latest;
    }
    throw new LinkException(
        "link:form",
        "the delivery has a licence in place of its latest statement: tell the service's operator");
  }

  private static Optional<String> latest(Delivery delivery) {
    return Optional.of(delivery.latest()).filter(text -> !text.isEmpty());
  }

  private static Grant grant(Delivery delivery, Licence licence, Optional<Latest> latest) {
    Licences.requireProduct(licence, delivery.product());
    latest.ifPresent(statement -> Licences.requireLatest(licence, statement));
    return new Grant(delivery, licence, latest);
  }
}
