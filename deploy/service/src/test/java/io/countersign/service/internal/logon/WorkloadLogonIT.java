package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.NOW;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.testing.MockIssuer;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.storage.MemoryStorage;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkloadLogonIT {
  private static final MockIssuer ISSUER = new MockIssuer();
  private static final String MODULUS =
      Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(new BigInteger(ISSUER.identity().keys().get("mock"), 16).toByteArray());
  private static final String POLICY =
      """
      domain = test, serial = 1, rules = [], groups { apps = ["oidc:billing"] }
      issuers { cluster { url = "https://ci.example", keys = [{"kid":"mock","n":"%s"}] } }
      workloads { billing { issuer = cluster, audience = crypto, claims = ["/kubernetes.io/namespace=shop"] } }
      """
          .formatted(MODULUS);

  private String policy = POLICY;
  private final KeyServer keys = TestKeys.open(new MemoryStorage());
  private final Logon logon =
      new Logon(
          Fixtures.authenticator(Path.of(""), ""),
          "test",
          "node",
          () -> PolicyReader.parse(policy),
          keys,
          Clock.fixed(NOW, ZoneOffset.UTC));

  @AfterEach
  void close() {
    logon.close();
    keys.close();
  }

  private static String token(
      MockIssuer issuer, Instant from, String namespace, String... audiences) throws Exception {
    return issuer.token(
        "",
        from,
        Map.of("aud", List.of(audiences), "kubernetes.io", Map.of("namespace", namespace)));
  }

  private Issued logOn(String name, String token) {
    return logon.logon(PEER, Credentials.parse(Json.write(Map.of("name", name, "token", token))));
  }

  @Test
  void aKubernetesTokenGivesASessionThatEndsWithIt() throws Exception {
    String token = token(ISSUER, NOW, "shop", "crypto");
    Session session = logon.verify(logOn("oidc:billing", token).token(), PEER, null);
    assertThat(session.caller()).isEqualTo(Caller.named("oidc:billing"));
    assertThat(session.expires()).isEqualTo(NOW.plusSeconds(300));
    assertFails("logon-failed", () -> logOn("oidc:other", token));
    assertFails("bad-request", () -> logOn("local:billing", token));
  }

  @Test
  void theServiceFetchesKeysOnlyFromAnIssuerThatThePolicyNames() throws Exception {
    HttpServer mock =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String url = "http://localhost:" + mock.getAddress().getPort();
    Map<String, String> key = Map.of("kty", "RSA", "kid", "mock", "e", "AQAB", "n", MODULUS);
    mock.createContext(
        "/",
        call -> {
          boolean set = call.getRequestURI().getPath().equals("/keys");
          call.sendResponseHeaders(200, 0);
          call.getResponseBody()
              .write(
                  Json.write(
                      set
                          ? Map.of("keys", List.of(key))
                          : Map.of("issuer", url, "jwks_uri", url + "/keys")));
          call.close();
        });
    String ofAnotherIssuer = token(ISSUER, NOW, "shop", "crypto");
    mock.start();
    try {
      policy = POLICY.replaceFirst("url = .*]", "url = \"" + url + "\", fetch-keys = true");
      Map<String, ?> claims = Map.of("iss", url, "kubernetes.io", Map.of("namespace", "shop"));
      assertThat(logOn("oidc:billing", ISSUER.token("crypto", NOW, claims)).token()).isNotEmpty();
      assertFails("logon-failed", () -> logOn("oidc:billing", ofAnotherIssuer));
    } finally {
      mock.stop(0);
    }
  }

  @Test
  void aTokenMayComeAsAFileHoldsIt() throws Exception {
    String token = token(ISSUER, NOW, "shop", "crypto");
    for (String saved : List.of(token + "\n", "\uFEFF" + token + "\r\n", " " + token + "\t ")) {
      assertThat(logOn("oidc:billing", saved).token()).isNotEmpty();
    }
  }

  @Test
  void aListMatchesByAnyOfItsValues() throws Exception {
    assertThat(logOn("oidc:billing", inNamespaces("dev", "shop")).token()).isNotEmpty();
    assertThatThrownBy(() -> logOn("oidc:billing", inNamespaces("dev", "shops", List.of("shop"))))
        .hasMessageContaining("lacks a claim");
  }

  @Test
  void eachLimitIsNamed() throws Exception {
    Map.of(
            inNamespaces("shop", "x".repeat(8000)),
            "limit of 8 KiB",
            ISSUER.token("crypto", NOW, Map.of("exp", "never")),
            "iat and exp",
            "eyJhbGciOiJub25lIn0.e30.AA",
            "RS256 or ES256")
        .forEach((token, why) ->
            assertThatThrownBy(() -> logOn("oidc:billing", token)).hasMessageContaining(why));
  }

  private static String inNamespaces(Object... names) throws Exception {
    return ISSUER.token(
        "crypto", NOW, Map.of("kubernetes.io", Map.of("namespace", List.of(names))));
  }

  @Test
  void otherTokensAreRefusedWithTheirCauseAndThrottled() throws Exception {
    Map.of(
            token(ISSUER, NOW, "other", "crypto"),
            "lacks a claim",
            token(ISSUER, NOW, "shop", "crypto", "api"),
            "audience",
            token(ISSUER, NOW.minusSeconds(300), "shop", "crypto"),
            "expired",
            token(new MockIssuer(), NOW, "shop", "crypto"),
            "no key of its issuer",
            "text",
            "no ID token")
        .forEach((token, why) ->
            assertThatThrownBy(() -> logOn("oidc:billing", token)).hasMessageContaining(why));
    assertFails("throttled", () -> logOn("oidc:billing", "text"));
    assertThat(logOn("oidc:billing", token(ISSUER, NOW, "shop", "crypto")).token()).isNotEmpty();
  }

  @Test
  void mistakesInThePolicyAreRefused() {
    Map.of(
            POLICY.replace("=shop", "=*"),
            "NAME=VALUE",
            POLICY.replace("\"/kubernetes.io/namespace=shop\"", ""),
            "any token",
            POLICY.replace("audience = crypto,", ""),
            "audience is missing",
            POLICY.replace("= cluster", "= other"),
            "unknown issuer",
            POLICY.replace("oidc:billing", "oidc:other"),
            "unknown workload",
            POLICY.replace("\"n\":\"", "\"n\":\"!"),
            "RSA modulus",
            POLICY.replace("keys =", "fetch-keys = true, keys ="),
            "remove one",
            POLICY.replaceFirst("keys = .*]", "fetch-keys = true").replace("https:", "http:"),
            "needs an https:// URL")
        .forEach((text, why) ->
            assertThatThrownBy(() -> PolicyReader.parse(text)).hasMessageContaining(why));
  }
}
