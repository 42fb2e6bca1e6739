package io.countersign.service.internal.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.client.internal.link.PartialBundle;
import io.countersign.client.internal.link.Pieces;
import io.countersign.client.internal.link.Terminal;
import io.countersign.protocol.internal.licence.Bundle;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.ReplayCache;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Product;
import io.countersign.service.internal.storage.MemoryStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeliveryIT {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final String OTHER_HASH = "0".repeat(64);

  private final byte[] content = new byte[2 * Pieces.CLEAR + 5];
  private final ReplayCache seen = new ReplayCache(1000);
  private Vendor vendor;
  private Product product;
  private Licence licence;
  private Terminal.Identity first;
  private Terminal.Identity second;

  @BeforeAll
  void manufacture() throws Exception {
    new Random(1).nextBytes(content);
    vendor = new Vendor(NOW);
    product = vendor.product("tickets = true, suites = " + Terminal.SUITES);
    licence = vendor.licence("2", Octets.of(content).sha256().hex(), content.length, "");
    first = vendor.terminal("P-1", Vendor.generate("EC", 256), vendor.maker);
    second = vendor.terminal("P-2", vendor.issuer, vendor.maker);
  }

  @BeforeEach
  void publishFirst() throws Exception {
    vendor.rows = new MemoryStorage();
    vendor.audit.clear();
    publish(vendor.sign(licence), "");
  }

  private void publish(String jws, String latest) {
    vendor.catalogue(product, NOW).publish(jws, latest, statement -> {});
  }

  private Terminal terminal(Terminal.Identity identity, Instant at) {
    return new Terminal(vendor.trust, identity, Clock.fixed(at, ZoneOffset.UTC));
  }

  private UnaryOperator<byte[]> service(Product terms, String suite) {
    return message -> vendor.deliveries(terms, NOW).answer(suite, message, seen);
  }

  private Terminal.Grant ask(Terminal.Identity identity, UnaryOperator<byte[]> channel) {
    return terminal(identity, NOW).ask(channel, "pump", "jose", false);
  }

  private Terminal.Grant ask(Terminal.Identity identity) {
    return ask(identity, service(product, "jose"));
  }

  private static void refused(String cause, ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContaining(cause);
  }

  @Test
  void statementsAreReportedInTheLastThirdOfTheirTerm() throws Exception {
    Latest latest = Latest.of(licence, NOW, NOW.plus(Duration.ofDays(6)));
    Licence named = vendor.licence("3", OTHER_HASH, 1, "P-1");
    publish(vendor.sign(named), "");
    publish(vendor.sign(vendor.licence("1", OTHER_HASH, 1, "P-2")), "");
    publish("", vendor.sign(latest));
    IntFunction<List<Statement>> onDay =
        day -> Catalogue.ending(vendor.rows, "pump", NOW.plus(Duration.ofDays(day)));

    assertThat(onDay.apply(3)).isEmpty();
    assertThat(onDay.apply(4)).containsExactly(latest);
    assertThat(onDay.apply(20)).containsExactly(licence, latest, named);
    assertThat(onDay.apply(30)).containsExactly(licence, latest);
  }

  @Test
  void everySuiteDeliversTheSameKey() {
    String key = vendor.catalogue(product, NOW).prepare(licence).key();
    for (String suite : Terminal.SUITES) {
      Terminal.Grant grant =
          terminal(first, NOW).ask(service(product, suite), "pump", suite, false);
      assertThat(grant.delivery().key()).isEqualTo(key);
      assertThat(grant.licence()).isEqualTo(licence);
    }
    assertThat(vendor.audit).extracting(facts -> facts.get("suite")).isEqualTo(Terminal.SUITES);
    assertThat(ask(second).delivery().key()).as("with an RSA key").isEqualTo(key);
  }

  @Test
  void aRelayCannotReplay() {
    UnaryOperator<byte[]> service = service(product, "jose");
    List<byte[]> heard = new ArrayList<>();
    ask(
        first,
        request -> {
          heard.addAll(List.of(request, service.apply(request)));
          return heard.get(1);
        });
    refused("request is a replay", () -> ask(first, request -> service.apply(heard.get(0))));
    refused("answer is a replay", () -> ask(first, request -> heard.get(1)));
    refused("another recipient", () -> ask(second, request -> heard.get(1)));
    assertThat(vendor.audit).hasSize(1);
  }

  @Test
  void aRelayCannotAlter() {
    UnaryOperator<byte[]> service = service(product, "jose");
    for (int part = 0; part < 5; part++) {
      int at = part;
      assertThatThrownBy(() -> ask(first, request -> service.apply(altered(request, at % 3))))
          .isInstanceOf(ServiceException.class);
      assertThatThrownBy(() -> ask(first, request -> altered(service.apply(request), at)))
          .isInstanceOf(LinkException.class);
    }
  }

  private static byte[] altered(byte[] compact, int part) {
    String[] parts = new String(compact, US_ASCII).split("\\.", -1);
    char[] text = parts[part].toCharArray();
    text[text.length / 2] = text[text.length / 2] == 'A' ? 'B' : 'A';
    parts[part] = new String(text);
    return String.join(".", parts).getBytes(US_ASCII);
  }

  @Test
  void thePolicyDecidesWhoGetsAKey() throws Exception {
    Terminal.Identity stranger =
        vendor.terminal("P-1", Vendor.generate("EC", 256), Vendor.generate("EC", 256));
    Product strict = vendor.product("blocked = P-1");
    refused("not issued by a manufacturer", () -> ask(stranger));
    refused("blocks terminal P-1", () -> ask(first, service(strict, "jose")));
    refused("does not allow the suite", () -> service(strict, "anonymous-dh").apply(new byte[1]));
    refused("may not publish", () -> strict.requirePublisher(Caller.named("ring:other")));
    refused("unknown suite", () -> vendor.product("suites = [josé]"));
    assertThat(vendor.audit).isEmpty();
  }

  @Test
  void aWrittenDeliveryHasOneRecipientAndALifetime() {
    String sealed = vendor.deliveries(product, NOW).start(first.chain());
    Instant end = NOW.plus(Duration.ofHours(24));
    Terminal.Grant grant = terminal(first, end.minusSeconds(1)).open(sealed + "\r\n", "pump");
    assertThat(grant.delivery().ticket()).isEmpty();
    refused("lifetime of the package key", () -> terminal(first, end).open(sealed, "pump"));
    refused("not of 'valve'", () -> terminal(first, NOW).open(sealed, "valve"));
  }

  @Test
  void aTicketStandsInForTheLicenceOnlyOnRequest() throws Exception {
    Trust linkOnly = new Trust(List.of(), vendor.keys.published());
    Terminal small = new Terminal(linkOnly, first, Clock.fixed(NOW, ZoneOffset.UTC));
    for (String suite : List.of("jose", "authenticated-dh")) {
      assertThat(small.ask(service(product, suite), "pump", suite, true).licence())
          .isEqualTo(licence);
    }
    Product without = vendor.product("");
    refused(
        "not an issuer's key", () -> small.ask(service(product, "jose"), "pump", "jose", false));
    refused("gives no tickets", () -> small.ask(service(without, "jose"), "pump", "jose", true));
    refused("forge", () -> small.ask(message -> message, "pump", "anonymous-dh", true));
  }

  @Test
  void onlyNewerAndValidReleasesArePublishedAndOffered() throws Exception {
    refused(
        "published already",
        () -> publish(vendor.sign(vendor.licence("1", OTHER_HASH, 1, "")), ""));
    refused(
        "published already",
        () -> publish(vendor.sign(vendor.licence("2", OTHER_HASH, 1, "")), ""));
    Licence personal = vendor.licence("3", OTHER_HASH, 1, "P-2");
    String jws = vendor.sign(personal);
    String forged = new String(altered(jws.getBytes(US_ASCII), 2), US_ASCII);
    refused("signature", () -> publish(forged, ""));
    Instant end = NOW.plusSeconds(60);
    refused("not the latest", () -> publish("", vendor.sign(Latest.of(personal, NOW, end))));

    publish(jws, vendor.sign(Latest.of(licence, NOW, end)));
    assertThat(ask(first).licence()).isEqualTo(licence);
    assertThat(ask(first).latest()).isPresent();
    assertThat(ask(second).licence()).isEqualTo(personal);
    refused("latest statement expired", () -> vendor.deliveries(product, end).start(first.chain()));
  }

  @Test
  void aDownloadResumesAndChecksEveryByte(@TempDir Path folder) throws Exception {
    ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
    try (OutputStream out =
        Vendor.encrypting(vendor.catalogue(product, NOW).prepare(licence), encrypted)) {
      out.write(content);
    }
    byte[] served = encrypted.toByteArray();
    AtomicInteger length = new AtomicInteger(Pieces.CLEAR + 100);
    HttpServer withoutRanges =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    withoutRanges.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, length.get());
            exchange.getResponseBody().write(served, 0, length.get());
          }
        });
    withoutRanges.start();
    try {
      URI mirror = URI.create("http://localhost:" + withoutRanges.getAddress().getPort());
      Path part = folder.resolve("part");
      Terminal.Grant grant = ask(first);
      List<Long> progress = new ArrayList<>();
      ThrowingCallable fetch = () -> PartialBundle.complete(part, grant, mirror, progress::add);
      refused("failed after 1048576", fetch);

      length.set(served.length);
      served[served.length - 1] ^= 1;
      refused("piece 2 of the package was changed", fetch);
      assertThat(progress).containsExactly(0L, 1L << 20, 1L << 20, 2L << 20);

      served[served.length - 1] ^= 1;
      byte[] held = Files.readAllBytes(part);
      held[held.length - 1] ^= 1;
      Files.write(part, held);
      refused("does not have the SHA-256", fetch);

      PartialBundle.complete(part, grant, mirror, done -> {});
      ByteArrayOutputStream released = new ByteArrayOutputStream();
      Bundle.write(vendor.sign(licence), new ByteArrayInputStream(content), released);
      assertThat(Octets.of(Files.readAllBytes(part)).sha256())
          .isEqualTo(Octets.of(released.toByteArray()).sha256());
    } finally {
      withoutRanges.stop(0);
    }
  }
}
