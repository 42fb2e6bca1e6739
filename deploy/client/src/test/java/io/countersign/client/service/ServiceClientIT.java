package io.countersign.client.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CallProof;
import io.countersign.deploy.tls.SelfSigned;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers give the answers of one script, in order. */
class ServiceClientIT {
  private static final Sentence ENCRYPT = new Sentence(Operation.ENCRYPT, "a&b", "c", "d");
  private static final byte[] DATA = {1, 2, 3};
  private static final Answer DONE = new Answer(200, "{\"data\":\"AQID\"}");
  private static final Answer SEALED = problem(503, "sealed");
  private static final Queue<Answer> SCRIPT = new ConcurrentLinkedQueue<>();
  private static final List<String> SEEN = new CopyOnWriteArrayList<>();
  private static final List<String> PROOFS = new CopyOnWriteArrayList<>();
  private static final List<HttpsServer> SERVERS = new CopyOnWriteArrayList<>();

  @TempDir static Path folder;

  private final AtomicLong nanos = new AtomicLong();

  /** A body that is not JSON is binary. */
  private record Answer(int status, String body) {}

  @BeforeAll
  static void start() throws Exception {
    char[] passphrase = {'x'};
    SelfSigned own = SelfSigned.create("localhost", passphrase, Instant.now(), Duration.ofDays(1));
    Files.write(folder.resolve("trust"), own.certificate().getEncoded());
    Path store = Files.write(folder.resolve("tls.p12"), own.keystore().toByteArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(ServiceTls.presenting(store, passphrase), null, null);
    for (String name : List.of("first", "second")) {
      HttpsServer server =
          HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.setHttpsConfigurator(new HttpsConfigurator(tls));
      server.createContext("/", exchange -> answer(name, exchange));
      server.start();
      SERVERS.add(server);
    }
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(server -> server.stop(0));
  }

  @BeforeEach
  void reset() {
    List.of(SCRIPT, SEEN, PROOFS).forEach(Collection::clear);
  }

  private static void answer(String server, HttpExchange exchange) throws IOException {
    exchange.getRequestBody().readAllBytes();
    String bearer = exchange.getRequestHeaders().getOrDefault("Authorization", List.of("")).get(0);
    SEEN.add(server + " " + exchange.getRequestURI().getPath() + bearer.replace("Bearer", ""));
    PROOFS.addAll(exchange.getRequestHeaders().getOrDefault(CallProof.HEADER, List.of()));
    Answer answer = SCRIPT.isEmpty() ? new Answer(200, "{}") : SCRIPT.remove();
    byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
    exchange
        .getResponseHeaders()
        .add("Content-Type", body[0] == '{' ? "application/json" : Transport.BINARY);
    exchange.sendResponseHeaders(answer.status(), body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private static Answer problem(int status, String code) {
    return new Answer(status, "{\"code\":\"" + code + "\",\"detail\":\"" + code + "\"}");
  }

  private static Answer token(String text) {
    return new Answer(
        200,
        """
        {"token": "%s", "proofKey": "key", "issued": "2001-01-01T00:00:00Z",
         "renewAfter": "2001-01-01T00:40:00Z", "expires": "2001-01-01T01:00:00Z"}
        """
            .formatted(text));
  }

  private ServiceClient client(Answer... script) throws IOException {
    SCRIPT.addAll(List.of(script));
    ServiceClient.Builder builder = ServiceClient.builder().trust(folder.resolve("trust"));
    SERVERS.forEach(
        one -> builder.server(URI.create("https://localhost:" + one.getAddress().getPort())));
    return builder
        .password("local:a", new char[] {'b'})
        .patience(Duration.ZERO)
        .ticker(nanos::get)
        .build();
  }

  @Test
  void keepsItsTokenWhileRenewalIsUnavailableThenRenewsAndLogsOff() throws Exception {
    try (ServiceClient client = client(token("A"), DONE, SEALED, DONE, token("B"), DONE)) {
      for (int minute : new int[] {0, 41, 42}) {
        nanos.set(Duration.ofMinutes(minute).toNanos());
        assertThat(client.perform(ENCRYPT, DATA)).isEqualTo(DATA);
      }
    }

    assertThat(SEEN)
        .containsExactly(
            "first /v1/logon",
            "first /v1/do A",
            "first /v1/renew A",
            "first /v1/do A",
            "first /v1/renew A",
            "first /v1/do B",
            "first /v1/logoff B");
    assertThat(PROOFS)
        .containsExactly(CallProof.of("key", 1), CallProof.of("key", 2), CallProof.of("key", 1));
  }

  @Test
  void leavesASealedServerAndReplacesARefusedToken() throws Exception {
    Path file = Files.write(folder.resolve("file"), DATA);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ServiceClient client =
        client(
            SEALED,
            token("A"),
            problem(401, "token-invalid"),
            token("B"),
            new Answer(200, "raw"),
            DONE);

    client.perform(ENCRYPT, file, out);
    client.perform(ENCRYPT, DATA);

    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("raw");
    assertThat(SEEN)
        .containsExactly(
            "first /v1/logon",
            "second /v1/logon",
            "second /v1/do A",
            "second /v1/logon",
            "second /v1/do B",
            "second /v1/do B");
  }

  @Test
  void aWrongPasswordIsSentOnce() throws Exception {
    ServiceClient client = client(problem(401, "logon-failed"));

    assertThatThrownBy(() -> client.perform(ENCRYPT, DATA))
        .isInstanceOf(ClientException.class)
        .hasMessage("logon-failed");
    assertThat(SEEN).hasSize(1);
  }

  @Test
  void aPendingSignatureIsFetchedLaterAndAnAnswerWithoutAVerdictIsNoVerdict() throws Exception {
    ServiceClient client =
        client(token("A"), new Answer(202, "{\"request\":\"ab12\"}"), DONE, DONE);

    assertThatThrownBy(() -> client.perform(ENCRYPT.with(Operation.SIGN), DATA))
        .isInstanceOfSatisfying(
            PendingException.class, e -> assertThat(e.request()).isEqualTo("ab12"));
    assertThat(client.awaitSignature("ab12")).isEqualTo(DATA);
    assertThat(SEEN).endsWith("first /v1/requests/ab12 A");
    assertThatThrownBy(() -> client.verify(ENCRYPT.with(Operation.VERIFY), DATA, DATA))
        .isInstanceOf(ClientException.class);
  }

  @Test
  void readsAWorkloadsTokenAtEachLogon() throws Exception {
    Path file = Files.writeString(folder.resolve("id-token"), "a.b.c\n");
    SCRIPT.addAll(List.of(token("A"), DONE));
    URI url = URI.create("https://localhost:" + SERVERS.get(0).getAddress().getPort());
    ServiceClient client =
        ServiceClient.builder()
            .trust(folder.resolve("trust"))
            .server(url)
            .oidcToken("oidc:a", file)
            .ticker(nanos::get)
            .build();
    assertThat(client.perform(ENCRYPT, DATA)).isEqualTo(DATA);
    Files.delete(file);
    nanos.set(Duration.ofHours(2).toNanos());
    assertThatThrownBy(() -> client.perform(ENCRYPT, DATA))
        .hasFieldOrPropertyWithValue("code", "token-file");
  }
}
