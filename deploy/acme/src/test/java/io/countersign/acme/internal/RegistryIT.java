package io.countersign.acme.internal;

import static io.countersign.acme.internal.AcmeClient.csr;
import static io.countersign.acme.internal.AcmeClient.newKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ca.internal.acme.Identifiers;
import io.countersign.service.internal.storage.Storage;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator's changes do to a running server. */
class RegistryIT {
  private static final String NAME = "www.shop.test";
  private static final Allowance SHOP =
      new Allowance("Shop", List.of("dns:Shop.test", "ip:192.0.2.0/29"), 0);

  private AcmeFixture server;
  private Registry registry;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    server = new AcmeFixture(folder);
    registry = new Registry(Storage.besideOwner(folder), server.archive, server.clock());
  }

  @AfterEach
  void stop() {
    registry.storage().close();
    server.close();
  }

  @Test
  void aBindingServesAsOftenAsItMayAndUntilItIsDeactivated() throws Exception {
    Bindings.Binding binding = registry.bind(server.bindings, SHOP, 2, Duration.ofDays(1));
    AcmeClient first = register(binding);
    register(binding);
    assertThat(server.stranger().register(binding).text("/detail")).contains("was used");

    registry.set(binding.kid(), same -> same, OptionalInt.of(4));
    register(binding);
    assertThat(registry.deactivate(binding.kid(), false)).isEmpty();

    assertThat(server.stranger().register(binding).text("/detail")).contains("deactivated");
    assertThat(first.order(NAME).outcome()).isEqualTo("201");
    assertThat(registry.deactivate(binding.kid(), true)).hasSize(3);
    assertThat(first.order(NAME).outcome()).isEqualTo("401 unauthorized");
  }

  @Test
  void anAccountThatIsBeingMadeEndsWithItsBinding() throws Exception {
    Bindings.Binding binding = server.bind(SHOP, 1);
    AcmeClient client = server.stranger();
    server.beforeWrite =
        name -> {
          if (name.startsWith("key-")) {
            assertThat(registry.deactivate(binding.kid(), true)).hasSize(1);
          }
        };

    assertThat(client.register(binding).outcome()).endsWith("unauthorized");
    assertThat(registry.find("", key -> key).accounts())
        .extracting(AccountReport.Holder::status)
        .containsExactly("deactivated");
  }

  @Test
  void aBindingWithoutARowServesOnlyIfTheEarlierReleaseMadeIt() throws Exception {
    Bindings.Binding earlier = AcmeClient.unlisted(server.bindings, Instant.now());
    AcmeClient client = register(earlier);
    assertThat(server.stranger().register(earlier).text("/detail")).contains("was used");
    registry.set(id(client), old -> SHOP, OptionalInt.empty());
    assertThat(client.order("other.test").outcome()).isEqualTo("400 rejectedIdentifier");

    assertThat(
            server
                .stranger()
                .register(server.bindings.create(Instant.now().plusSeconds(600)))
                .text("/detail"))
        .contains("does not have");
  }

  @Test
  void anAccountKeepsToItsOwnNamesAndItsBindingsAlsoInAnOpenOrder() throws Exception {
    AcmeClient client = register(server.bind(SHOP, 1));
    assertThat(client.order(NAME, "myshop.test").outcome()).isEqualTo("400 rejectedIdentifier");
    assertThat(orderAddress(client, "192.0.2.9").text("/detail")).contains("is limited to");
    assertThat(orderAddress(client, "192.0.2.1").outcome()).isEqualTo("201");
    assertThat(client.order("*.shop.test").outcome()).isEqualTo("201");
    var order = client.order(NAME);
    client.prove(order, server.webRoot);

    registry.set(
        id(client),
        old -> new Allowance("", List.of("dns:api.shop.test", "dns:other.test"), 0),
        OptionalInt.empty());

    assertThat(client.post(order.text("/finalize"), csr(newKey(), NAME)).outcome())
        .isEqualTo("400 rejectedIdentifier");
    assertThat(client.order("other.test").outcome()).isEqualTo("400 rejectedIdentifier");
    assertThat(client.order("api.shop.test").outcome()).isEqualTo("201");
  }

  @Test
  void retryAfterIsWhenTheNextOrderIsTaken() throws Exception {
    AcmeClient client = register(server.bind(new Allowance("", List.of(), 2), 1));
    Instant first = server.clock().instant();
    client.order(NAME);
    server.restart(Duration.ofMinutes(10));
    client.get(client.kid);
    client.order(NAME);

    var refused = client.order(NAME);

    assertThat(refused.outcome()).isEqualTo("429 rateLimited");
    assertThat(
            server.clock().instant().getEpochSecond()
                + Long.parseLong(refused.header().apply("Retry-After")))
        .isEqualTo(first.getEpochSecond() + 3600);
    registry.set(id(client), old -> new Allowance("", List.of(), 3), OptionalInt.empty());
    assertThat(client.order(NAME).outcome()).isEqualTo("201");
  }

  @Test
  void aCertificateIsTracedToItsAccount() throws Exception {
    Bindings.Binding binding = server.bind(SHOP, 1);
    AcmeClient client = register(binding);
    server.client().obtain("other.test", csr(newKey(), "other.test"), server.webRoot);
    String serial =
        client.obtain(NAME, csr(newKey(), NAME), server.webRoot).getSerialNumber().toString(16);

    for (String text :
        List.of(serial.toUpperCase(Locale.ROOT), NAME, "shop", id(client), binding.kid())) {
      AccountReport found = registry.find(text, key -> key);
      assertThat(found.certificates())
          .as(text)
          .extracting(AccountReport.Issued::serial)
          .containsExactly(serial);
      assertThat(found.accounts()).extracting(AccountReport.Holder::id).containsExactly(id(client));
      assertThat(found.bindings())
          .extracting(AccountReport.Binding::status)
          .containsExactly("used");
    }
    assertThat(registry.find("", key -> key).accounts())
        .extracting(AccountReport.Holder::certificates)
        .containsExactly(1, 1);
    assertThat(server.output)
        .anyMatch(line ->
            line.matches(".*issued " + serial + " for " + NAME + ".*" + id(client) + " .Shop."));
    assertThatThrownBy(() -> registry.deactivate(serial, false))
        .hasMessageContaining("no account or binding");
  }

  private AcmeClient register(Bindings.Binding binding) throws Exception {
    AcmeClient client = server.stranger();
    assertThat(client.register(binding).outcome()).isEqualTo("201");
    return client;
  }

  private static AcmeClient.Response orderAddress(AcmeClient client, String address)
      throws Exception {
    return client.post(
        client.url("newOrder"), Map.of("identifiers", List.of(Identifiers.json(address))));
  }

  private static String id(AcmeClient client) {
    return client.kid.substring(client.kid.lastIndexOf('/') + 1);
  }
}
