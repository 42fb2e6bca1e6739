package io.countersign.service.internal.logon;

import static io.countersign.service.internal.logon.Fixtures.NOW;
import static io.countersign.service.internal.logon.Fixtures.PASSWORD;
import static io.countersign.service.internal.logon.Fixtures.PEER;
import static io.countersign.service.internal.logon.Fixtures.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.CallProof;
import io.countersign.service.internal.keys.BaseKey;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.ExamplePolicy;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.storage.MemoryStorage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogonTest {
  private static final Credentials BILLING = new Credentials("local:billing", PASSWORD);

  @TempDir static Path folder;
  private static X509Certificate certificate;

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final Map<X509Certificate, String> requesters =
      new ConcurrentHashMap<>(Map.of(certificate, "release"));
  private final Peer requester = Fixtures.peer(1, certificate);
  private volatile Instant now = NOW;
  private volatile boolean databaseDown;
  private Policy policy = policy(1, "");

  private final MemoryStorage storage =
      new MemoryStorage() {
        @Override
        public List<Row> list(String prefix) {
          if (databaseDown) {
            throw new IllegalStateException("the database is down");
          }
          return super.list(prefix);
        }
      };
  private final KeyServer keys = TestKeys.open(storage);
  private final Logon first = server("test", keys);

  @BeforeAll
  static void enrol() throws Exception {
    UserFile.put(folder.resolve("users"), "billing", PASSWORD.toCharArray(), Set.of("senders"));
    certificate = new TestCa().issue("CN=release", KeyPurposeId.id_kp_clientAuth, TestCa.FOREVER);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened) {
      one.close();
    }
  }

  private static Policy policy(int serial, String proving) {
    return policy(serial, proving, "1 h");
  }

  private static Policy policy(int serial, String proving, String lifetime) {
    return PolicyReader.parse(
        ExamplePolicy.text("test", "main").replaceFirst("(?m)^serial *= *1", "serial = " + serial)
            + "\nlogon { token-lifetime = "
            + lifetime
            + ", session-lifetime = 2 h, replay-protection = ["
            + proving
            + "] }");
  }

  private Logon server(String domain, KeyServer its) {
    Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
    Authenticator authenticator =
        new Authenticator(
            new CriticalSettings(
                Fixtures.config(folder, "local.users-file = users"),
                DualControl.NO_SYSLOG,
                () -> DualControl.NONE),
            presented -> Optional.ofNullable(requesters.get(presented)),
            clock);
    Logon logon = new Logon(authenticator, domain, "node", () -> policy, its, clock);
    opened.addAll(List.of(logon, its));
    return logon;
  }

  private Logon another() {
    return server("test", TestKeys.open(storage));
  }

  private void minute(int minutes) {
    now = NOW.plus(Duration.ofMinutes(minutes));
    first.refresh();
  }

  @Test
  void aTokenHoldsInItsDomainForItsClientUntilItExpires() {
    String token = first.logon(PEER, BILLING).token();
    keys.rotate(BaseKey.TOKEN.label(), "test");

    for (Logon server : List.of(first, another())) {
      assertThat(server.verify(token, PEER, null).caller())
          .isEqualTo(new Caller("local:billing", Set.of("local:senders"), 1));
      assertFails("token-invalid", () -> server.verify(token, Fixtures.peer(2), null));
    }
    assertFails(
        "token-invalid", () -> server("live", TestKeys.open(storage)).verify(token, PEER, null));
    assertFails("token-invalid", () -> server("test", TestKeys.open()).verify(token, PEER, null));
    minute(60);
    assertFails("token-expired", () -> first.verify(token, PEER, null));
  }

  @Test
  void aReplacedTokenKeyCountsOnlyForADay() {
    // The key server has its own clock, by which the rotation is almost a day before this token.
    now = keys.current(BaseKey.TOKEN.label(), "").info().created().plus(Duration.ofMinutes(1430));
    String token = first.logon(requester, Credentials.CERTIFICATE).token();
    keys.rotate(BaseKey.TOKEN.label(), "test");
    first.refresh();
    first.verify(token, requester, null);

    now = now.plus(Duration.ofMinutes(50));
    first.refresh();
    assertFails("token-invalid", () -> first.verify(token, requester, null));
    first.verify(first.logon(requester, Credentials.CERTIFICATE).token(), requester, null);
  }

  @Test
  void aChangedTokenIsRefused() {
    String[] parts = first.logon(requester, Credentials.CERTIFICATE).token().split("\\.", -1);
    String claims = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.UTF_8);
    String longer = encoded(claims.replace("\"exp\":", "\"exp\":1"));

    for (String bad :
        List.of(
            "",
            "a.b.c",
            parts[0] + "." + longer + "." + parts[2],
            encoded("null") + "." + parts[1] + "." + parts[2],
            encoded("{\"alg\":\"HS256\",\"kid\":\"../x\"}") + "." + parts[1] + "." + parts[2],
            encoded("{\"alg\":\"none\"}") + "." + parts[1] + ".")) {
      assertFails("token-invalid", () -> first.verify(bad, requester, null));
    }
  }

  private static String encoded(String text) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void renewalNeedsTheWindowAndTheSameCallersCredentials() {
    String token = first.logon(requester, Credentials.CERTIFICATE).token();
    minute(39);
    assertFails("not-renewable", () -> first.renew(token, requester, Credentials.CERTIFICATE));
    minute(40);
    assertFails("token-invalid", () -> first.renew(token, requester, BILLING));
    Issued renewed = first.renew(token, requester, Credentials.CERTIFICATE);

    assertThat(renewed.session().expires()).isEqualTo(now.plusSeconds(3600));
    minute(99);
    assertFails(
        "not-renewable", () -> first.renew(renewed.token(), requester, Credentials.CERTIFICATE));
  }

  @Test
  void aLogoffEndsRenewedTokensOnAllServersAndAfterARestart() {
    String old = first.logon(requester, Credentials.CERTIFICATE).token();
    minute(59);
    String token = first.renew(old, requester, Credentials.CERTIFICATE).token();
    first.verify(token, requester, null);
    int rows = storage.rows.size();

    another().logoff(old, requester);
    minute(118);

    assertFails("token-invalid", () -> first.verify(token, requester, null));
    assertFails("token-invalid", () -> another().verify(token, requester, null));
    minute(125);
    assertThat(storage.rows).hasSize(rows);
  }

  @Test
  void aLogoffWithAShortTokenOutlastsTheSessionsLongerOnes() {
    String old = first.logon(requester, Credentials.CERTIFICATE).token();
    minute(40);
    policy = policy(2, "", "1 minute");
    first.logoff(first.renew(old, requester, Credentials.CERTIFICATE).token(), requester);
    minute(59);

    assertFails("token-invalid", () -> first.verify(old, requester, null));
  }

  @Test
  void aServerThatCannotReadLogoffsStopsAcceptingTokens() {
    String token = first.logon(requester, Credentials.CERTIFICATE).token();
    databaseDown = true;
    minute(1);

    assertFails("logon-unavailable", () -> first.verify(token, requester, null));
  }

  @Test
  void aRequestersTokenNeedsItsCertificateAndEndsWithItsRevocation() {
    String token = first.logon(requester, Credentials.CERTIFICATE).token();

    assertThat(first.verify(token, Fixtures.peer(2, certificate), null).caller().name())
        .isEqualTo("ring:release");
    assertFails("token-invalid", () -> first.verify(token, PEER, null));
    requesters.clear();
    minute(1);
    assertFails("token-invalid", () -> first.verify(token, requester, null));
  }

  @Test
  void aProofCountsOnceAndOnlyAtTheIssuingServer() {
    String plain = first.logon(requester, Credentials.CERTIFICATE).token();
    first.verify(plain, requester, null);
    policy = policy(2, "\"ring:release\"");
    assertFails("token-invalid", () -> first.verify(plain, requester, null));
    Issued issued = first.logon(requester, Credentials.CERTIFICATE);
    String token = issued.token();
    String key = issued.proofKey();

    for (long counter : new long[] {3, 1, 2 + ReplayWindow.SIZE, 3 + ReplayWindow.SIZE, 4}) {
      first.verify(token, requester, CallProof.of(key, counter));
      assertFails(
          "proof-invalid", () -> first.verify(token, requester, CallProof.of(key, counter)));
    }
    for (String bad : List.of("", "x.y", CallProof.of(key, 2), CallProof.of("another", 9))) {
      assertFails("proof-invalid", () -> first.verify(token, requester, bad));
    }
    assertFails("proof-invalid", () -> first.verify(token, requester, null));
    assertFails("token-invalid", () -> another().verify(token, requester, CallProof.of(key, 9)));
  }
}
