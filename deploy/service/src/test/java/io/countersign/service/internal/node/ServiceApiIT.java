package io.countersign.service.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.assessment.internal.Finding;
import io.countersign.client.internal.link.Terminal;
import io.countersign.client.service.DataKey;
import io.countersign.client.service.Item;
import io.countersign.client.service.Operation;
import io.countersign.client.service.PendingException;
import io.countersign.client.service.Sentence;
import io.countersign.client.service.ServiceClient;
import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.FailingStore;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.MonitoringFiles;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.audit.AuditSettings;
import io.countersign.service.internal.http.ServiceApi;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.Logon;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.logon.UserFile;
import io.countersign.service.internal.ops.MockRing;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.ExamplePolicy;
import io.countersign.service.internal.storage.FailingStorage;
import io.countersign.service.internal.storage.Storage;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServiceApiIT {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final String PASSWORD = "a test password";
  private static final String SENTENCE = "'from':'billing','to':'archive','type':'invoice'";
  private static final String BACKUP = "&from=billing&to=archive&type=backup";

  private final HttpClient http = HttpClient.newBuilder().sslContext(UnjudgedTls.client()).build();
  private Path folder;
  private final AtomicLong nanos = new AtomicLong();
  private final RecordAge age = new RecordAge(nanos::get);
  private final FailingStorage database = new FailingStorage(/* shared= */ true);
  private StoreSurvey survey;
  private FailingStore disk;
  private Audit audit;
  private Controls controls;
  private ServiceApi api;
  private String token = "none";

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    ServiceRing made = new ServiceRing();
    IdentitySigner identity = made.enrol("one");
    Path log = folder.resolve("log");
    FileLogStore.createFolder(log);
    disk = new FailingStore(FileLogStore.open(log));
    NodeLog created = NodeLog.create(disk, LogOwners.of("one", identity), CLOCK, 1 << 26);
    audit = Audit.start(created, log, folder, "one", AuditSettings.LOCAL, CLOCK);
    String text = ExamplePolicy.text("trial", "main");
    PolicyInForce policy =
        new PolicyInForce(() -> ServiceRing.naming(text, 1), folder, audit::write);
    policy.update(hash -> Optional.of(ServiceRing.bytes(text)));

    UserFile.put(folder.resolve("users"), "demo", PASSWORD.toCharArray(), Set.of());
    LogonConfig users =
        ConfigBlocks.read("logon", "local.users-file = users", folder, LogonConfig::read);
    Path passphrase = folder.resolve("passphrase");
    DurableFiles.create(passphrase, PASSWORD.getBytes(UTF_8));
    WebCertificate certificate = WebCertificate.generated(folder, "127.0.0.1", passphrase, CLOCK);
    KeyServer keys = TestKeys.open();
    Authenticator authenticator =
        new Authenticator(
            new CriticalSettings(users, DualControl.NO_SYSLOG, () -> DualControl.NONE),
            any -> Optional.empty(),
            CLOCK);
    Unsealed unsealed =
        new Unsealed(
            TestKeys.root(),
            keys,
            new Logon(authenticator, "trial", "one", policy::require, keys, CLOCK),
            MockRing.undecided(keys));
    Stages<Unsealed> stages = new Stages<>(audit::write, Unsealed::wipe);
    survey =
        new StoreSurvey(
            folder,
            database,
            Storage::files,
            () -> Lineage.of(made.ring, "one"),
            policy::find,
            () -> true);
    survey.update(Optional.of(keys));
    controls =
        new Controls(
            made.ring,
            stages,
            new FactSource(
                "one",
                folder,
                /* onSite= */ false,
                policy,
                Optional::empty,
                audit::halted,
                age,
                survey::facts,
                Optional::empty,
                authenticator.settings()::report,
                authenticator.issuers()::failures,
                List::of),
            one -> one.succeeds(unsealed),
            () -> {});
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    api = new ServiceApi(address, certificate, controls, audit, folder, List.of(), CLOCK);

    String credentials = "{'name':'local:demo','password':'" + PASSWORD + "'}";
    assertThat(field(post("/v1/logon", credentials), "code")).isEqualTo("sealed");
    controls.unseal("ada");
    token = field(post("/v1/logon", credentials), "token");
  }

  @AfterAll
  void stop() throws Exception {
    api.close();
    controls.seal("ada");
    audit.close();
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + api.port() + path))
        .header("Authorization", "Bearer " + token);
  }

  private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private HttpResponse<byte[]> post(String path, byte[] body) throws Exception {
    return send(to(path).POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  private HttpResponse<byte[]> post(String path, String json) throws Exception {
    return post(path, json.replace('\'', '"').getBytes(UTF_8));
  }

  private static JsonNode json(HttpResponse<byte[]> answer) {
    return Json.read("test", answer.body(), JsonNode.class);
  }

  private static String field(HttpResponse<byte[]> answer, String name) {
    return json(answer).path(name).asText();
  }

  private HttpResponse<byte[]> call(String op, String data) throws Exception {
    return post("/v1/do", "{'op':'%s',%s,'data':'%s'}".formatted(op, SENTENCE, data));
  }

  @Test
  void aCallIsInTheLogWhenItsAnswerArrives() throws Exception {
    String encrypted = field(call("encrypt", "c2VjcmV0"), "data");

    assertThat(field(call("decrypt", encrypted), "data")).isEqualTo("c2VjcmV0");
    assertThat(audit.tail(1).get(0))
        .contains("decrypt", "local:demo", "invoices:1-")
        .doesNotContain("c2VjcmV0", token);
  }

  @Test
  void theJavaClientSignsAndVerifiesBytesAndFiles() throws Exception {
    Sentence sign = new Sentence(Operation.SIGN, "billing", "archive", "invoice");
    Sentence verify = sign.with(Operation.VERIFY);
    byte[] data = {1, 2, 3};
    Path file = Files.write(folder.resolve("invoice"), data);
    ByteArrayOutputStream detached = new ByteArrayOutputStream();
    try (ServiceClient client = client()) {
      client.perform(sign, file, detached);

      assertThat(client.verify(verify, file, detached.toByteArray())).isTrue();
      assertThat(client.verify(verify, new byte[1], detached.toByteArray())).isFalse();
      assertThat(client.verify(verify, client.perform(sign, data))).contains(data);
    }
    assertThat(audit.tail(1).get(0)).contains("logoff");
  }

  private ServiceClient client() throws Exception {
    return builder().build();
  }

  private ServiceClient.Builder builder() throws Exception {
    return ServiceClient.builder()
        .server(URI.create("https://127.0.0.1:" + api.port()))
        .trust(folder.resolve(WebCertificate.GENERATED))
        .password("local:demo", PASSWORD.toCharArray());
  }

  @Test
  void aBatchKeepsItsOrderAndHasOneAuditEntry() throws Exception {
    Sentence encrypt = new Sentence(Operation.ENCRYPT, "billing", "archive", "invoice");
    Sentence rewrap = encrypt.with(Operation.REWRAP);
    List<byte[]> rows =
        IntStream.range(0, 250).mapToObj(i -> ("row " + i).getBytes(UTF_8)).toList();
    try (ServiceClient client = client()) {
      List<byte[]> sealed = client.performAll(encrypt, items(rows, rows));
      List<byte[]> moved = client.performAll(rewrap, items(sealed, rows));

      assertThat(audit.tail(1).get(0))
          .contains("rewrap", "\"items\":250", "\"contexts\":250")
          .hasSizeLessThan(2000);
      assertThat(client.performAll(encrypt.with(Operation.DECRYPT), items(moved, rows)))
          .containsExactlyElementsOf(rows);
      List<Item> copied = items(List.of(sealed.get(0), sealed.get(0)), rows);
      assertThatThrownBy(() -> client.performAll(rewrap, copied))
          .hasMessageContaining("items[1]: the data cannot be decrypted");
    }
    String verify =
        "{'op':'verify',%s,'items':[{'data':'%s'},{'data':'AAAA'}]}"
            .formatted(SENTENCE, field(call("sign", "AAAA"), "data"));
    assertThat(json(post("/v1/do", verify)).findValuesAsText("valid"))
        .containsExactly("true", "false");
    assertThat(audit.tail(1).get(0)).contains("invalid");
  }

  @Test
  void theLargestBatchThatEncryptsAlsoRewrapsAndDecrypts() throws Exception {
    Sentence encrypt = new Sentence(Operation.ENCRYPT, "billing", "archive", "invoice");
    List<byte[]> rows = Collections.nCopies(250, new byte[6000]);
    List<byte[]> contexts = Collections.nCopies(250, new byte[256]);
    try (ServiceClient client = client()) {
      List<byte[]> sealed = client.performAll(encrypt, items(rows, contexts));
      List<byte[]> moved =
          client.performAll(encrypt.with(Operation.REWRAP), items(sealed, contexts));

      assertThat(client.performAll(encrypt.with(Operation.DECRYPT), items(moved, contexts)))
          .containsExactlyElementsOf(rows);
      assertThatThrownBy(() ->
              client.performAll(encrypt, items(Collections.nCopies(250, new byte[6100]), contexts)))
          .hasMessageContaining("split a batch");
    }
  }

  @Test
  void aDatabaseThatIsAwayIsOneFindingAndEndsReadiness() {
    database.away = true;
    survey.run(Optional.empty());
    Status away = controls.status();
    List<Finding> found = ServiceAssessment.of(controls.facts()).findings();
    database.away = false;
    survey.run(Optional.empty());

    assertThat(away.ready()).isFalse();
    assertThat(found)
        .filteredOn(one -> one.state().isFault())
        .map(Finding::cause)
        .containsExactly("store-away");
    assertThat(controls.status().ready()).isTrue();
  }

  private static List<Item> items(List<byte[]> data, List<byte[]> contexts) {
    return IntStream.range(0, data.size())
        .mapToObj(i -> new Item(data.get(i), contexts.get(i)))
        .toList();
  }

  @Test
  void dataKeysAndStreamsOpenOnlyWithTheirContext() throws Exception {
    Sentence decrypt = new Sentence(Operation.DECRYPT, "billing", "archive", "backup");
    byte[] context = new byte[256];
    Arrays.fill(context, (byte) 0xfb); // Its base64 has '+', '/' and '='.
    byte[] data = new byte[1_200_000];
    Path file = Files.write(folder.resolve("backup"), data);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ServiceClient client = client()) {
      DataKey made = client.dataKey(decrypt.with(Operation.DATA_KEY), 24, context);
      assertThat(client.perform(decrypt, made.wrapped(), context))
          .hasSize(24)
          .isEqualTo(made.key());
      assertThatThrownBy(() -> client.perform(decrypt, made.wrapped()))
          .hasMessageContaining("cannot be decrypted");

      client.perform(decrypt.with(Operation.ENCRYPT), file, context, out);
      Files.write(file, out.toByteArray());
      out.reset();
      assertThatThrownBy(() -> client.perform(decrypt, file, out))
          .hasMessageContaining("cannot be decrypted");
      client.perform(decrypt, file, context, out);
      assertThat(Arrays.equals(out.toByteArray(), data)).isTrue();
    }
  }

  @Test
  void badBatchesContextsAndDataKeysAreRefusedByName() throws Exception {
    String encrypt = "{'op':'encrypt'," + SENTENCE;
    String key = "{'op':'data-key','from':'billing','to':'archive','type':'backup'";
    String[][] cases = {
      {encrypt + ",'items':[]}", "400 items must be"},
      {encrypt + ",'items':[{},1]}", "400 items must be"},
      {encrypt + ",'items':[{", "400 the body is not"},
      {encrypt + ",'items':[{}],'items':[{}]}", "400 items is given twice"},
      {encrypt + ",'items':[{},{'op':'decrypt'}]}", "400 items[1]: 'op' is not"},
      {encrypt + ",'items':[{}],'context':'AAAA'}", "400 a batch has no"},
      {encrypt + ",'items':[" + "{},".repeat(250) + "{}]}", "413 a batch has at most"},
      {encrypt + "}", "400 data is missing"},
      {"{'op':'sign'," + SENTENCE + "}", "400 data is missing"},
      {"{'op':'decrypt'," + SENTENCE + "}", "400 data is missing"},
      {"{'op':'rewrap'," + SENTENCE + "}", "400 data is missing"},
      {"{'op':'verify'," + SENTENCE + ",'signature':'AAAA'}", "400 data is missing"},
      {encrypt + ",'items':[{'data':''},{'context':'AAAA'}]}", "400 items[1]: data is missing"},
      {encrypt + ",'context':''}", "400 a context has"},
      {encrypt + ",'context':'" + "A".repeat(343) + "='}", "400 a context has"},
      {"{'op':'sign'," + SENTENCE + ",'data':'','context':'AAAA'}", "400 sign takes no context"},
      {
        "{'op':'sign','from':'pipeline','to':'customers','type':'artifact','items':[{'data':''}]}",
        "400 random and signing"
      },
      {"{'op':'data-key'," + SENTENCE + ",'items':[{}]}", "403 no rule"},
      {key + ",'size':15}", "400 a data key has"},
      {key + ",'size':65}", "400 a data key has"},
      {key + ",'data':'AAAA'}", "400 data-key takes no data"},
    };
    for (String[] bad : cases) {
      HttpResponse<byte[]> answer = post("/v1/do", bad[0]);
      assertThat(answer.statusCode() + " " + field(answer, "detail")).startsWith(bad[1]);
    }
    assertThat(field(post("/v1/do?op=data-key" + BACKUP, ""), "detail")).contains("send JSON");
  }

  @Test
  void aRawCallWithoutABodyIsRefusedAndAnEmptyOneIsNot() throws Exception {
    String target = "/v1/do?op=encrypt" + BACKUP;
    try (Socket socket =
        UnjudgedTls.client().getSocketFactory().createSocket("127.0.0.1", api.port())) {

      socket
          .getOutputStream()
          .write(
              "POST %s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\nConnection: close\r\n\r\n"
                  .formatted(target, api.port(), token)
                  .getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 400")
          .contains("the body is missing");
    }
    assertThat(post(target, "").statusCode()).isEqualTo(200);
  }

  @Test
  void aPendingSignatureIsAnErrorWhereverRawBytesAreExpected() throws Exception {
    String sign = "/v1/do?op=sign&from=pipeline&to=customers&type=artifact&wait=0";
    for (int size : new int[] {3, 100_000}) {
      HttpResponse<byte[]> raw = post(sign, new byte[size]);
      assertThat(raw.statusCode() + " " + field(raw, "code")).isEqualTo("409 pending");
      assertThat(audit.tail(1).get(0)).contains("\"pending\"");

      String fetch = "/v1/requests/" + field(raw, "request") + "?wait=0";
      for (String type : List.of("application/octet-stream", "Application/JOSE, */*;q=0.1")) {
        assertThat(send(to(fetch).header("Accept", type)).statusCode()).isEqualTo(409);
        assertThat(audit.tail(1).get(0)).contains("\"pending\"");
      }
      assertThat(send(to(fetch)).statusCode()).isEqualTo(202);
    }

    Sentence sentence = new Sentence(Operation.SIGN, "pipeline", "customers", "artifact");
    Path file = Files.write(folder.resolve("artifact"), new byte[3]);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (ServiceClient client = builder().patience(Duration.ZERO).build()) {
      assertThatThrownBy(() -> client.perform(sentence, file, out))
          .isInstanceOfSatisfying(PendingException.class, e -> assertThat(e.request()).hasSize(64));
    }
    assertThat(out.size()).isZero();
  }

  @Test
  void badCallsAreRefusedByName() throws Exception {
    String call = "{'op':'encrypt'," + SENTENCE;
    for (var bad :
        Map.of(
                call + ",'key':'invoices'}",
                "'key' is not a field",
                call + ",'to':'partner'}",
                "to is given twice",
                call + ",'data':'secret!'}",
                "not base64",
                call + ",'data':['x']}",
                "must be a string",
                call + ",'wait':61}",
                "from 0 to 60",
                call + "} secret",
                "not one JSON object",
                "{'op':'encrypt'}",
                "from is missing",
                " ".repeat(4_200_000),
                "raw body")
            .entrySet()) {
      assertThat(field(post("/v1/do", bad.getKey()), "detail"))
          .contains(bad.getValue())
          .doesNotContain("secret");
    }
    assertThat(field(post("/v1/do?op=encrypt&alg=none" + BACKUP, ""), "detail")).contains("'alg'");
  }

  @Test
  void aStreamYieldsEverythingOrNothing() throws Exception {
    byte[] data = new byte[2_500_000];
    new Random(1).nextBytes(data);
    byte[] encrypted = post("/v1/do?op=encrypt" + BACKUP, data).body();

    assertThat(Arrays.equals(post("/v1/do?op=decrypt" + BACKUP, encrypted).body(), data)).isTrue();
    for (int damaged : new int[] {1000, encrypted.length - 1}) {
      byte[] changed = encrypted.clone();
      changed[damaged] ^= 1;
      assertThat(field(post("/v1/do?op=decrypt" + BACKUP, changed), "code"))
          .isEqualTo("decryption-failed");
    }
    assertThat(field(post("/v1/do?op=sign" + BACKUP, data), "code")).isEqualTo("denied");
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).noneMatch(file -> file.toString().contains("spool"));
    }
  }

  @Test
  void aStoppedServiceSaysSo() throws Exception {
    controls.stop("ada");
    try {
      assertThat(field(call("encrypt", ""), "code")).isEqualTo("stopped");
      assertThat(send(to("/v1/health")).statusCode()).isEqualTo(503);
      String scrape = new String(send(to("/v1/metrics")).body(), UTF_8);
      assertThat(scrape).contains("countersign_service_state{state=\"stopped\"} 1");
      assertThat(
              MonitoringFiles.missingFrom(scrape, name -> name.startsWith(MonitoringFiles.SERVICE)))
          .isEmpty();
    } finally {
      controls.start("ada");
    }
    assertThat(send(to("/v1/health")).statusCode()).isEqualTo(200);
  }

  @Test
  void anUnwritableLogShowsInHealthAndMetricsUntilItCanBeWrittenAgain() throws Exception {
    disk.writesFail = true;
    try {
      assertThat(field(call("encrypt", "c2VjcmV0"), "code")).isEqualTo("audit-unavailable");
      HttpResponse<byte[]> health = send(to("/v1/health"));
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(field(health, "reason")).contains("log cannot be written");
      assertThat(new String(send(to("/v1/metrics")).body(), UTF_8))
          .contains("_ready 0", "calls_total{op=\"encrypt\",outcome=\"audit-unavailable\"} 1");
    } finally {
      disk.writesFail = false;
      for (int polls = 0; polls < 600 && !controls.status().ready(); polls++) {
        Thread.sleep(100);
      }
    }
    assertThat(send(to("/v1/health")).statusCode()).isEqualTo(200);
    assertThat(audit.tail(50)).anyMatch(line -> line.contains("node-halted"));
  }

  @Test
  void anUnconfirmedPolicyIsReportedAndLaterNoLongerUsed() throws Exception {
    try {
      nanos.addAndGet(Duration.ofMinutes(2).toNanos());
      assertThat(call("encrypt", "c2VjcmV0").statusCode()).isEqualTo(200);
      assertThat(field(send(to("/v1/health")), "reason")).contains("stops serving after 15");

      nanos.addAndGet(Duration.ofMinutes(14).toNanos());
      assertThat(field(call("encrypt", "c2VjcmV0"), "code")).isEqualTo("no-policy");
      assertThat(send(to("/v1/health")).statusCode()).isEqualTo(503);
    } finally {
      age.confirm();
    }
    assertThat(call("encrypt", "c2VjcmV0").statusCode()).isEqualTo(200);
    assertThat(field(send(to("/v1/health")), "reason")).isEmpty();
  }

  @Test
  void anotherSiteReachesNoRoute() throws Exception {
    assertThat(send(to("/v1/keys").header("Origin", "https://other.example")).statusCode())
        .isEqualTo(403);
    assertThat(
            send(to("/v1/keys").header("Origin", "https://127.0.0.1:" + api.port())).statusCode())
        .isEqualTo(200);
  }

  @Test
  void everyDescribedRouteExists() throws Exception {
    JsonNode paths = json(send(to("/v1/openapi.json"))).path("paths");
    assertThat(paths).hasSizeGreaterThan(5);
    assertThat(paths.at("/~1v1~1link~1{product}~1{suite}/post/parameters/2/schema/enum"))
        .map(JsonNode::asText)
        .containsExactlyInAnyOrderElementsOf(Terminal.SUITES);
    Map<String, String> refusals =
        Map.of("/v1/link/{product}/{suite}", "no product", "/v1/mirror/{file}", "does not hold");
    for (var path : paths.properties()) {
      if (path.getKey().startsWith("/v1/admin/")) {
        continue; // This server has no admin routes.
      }
      String method = path.getValue().has("post") ? "POST" : "GET";
      HttpRequest.Builder request =
          to(path.getKey().replaceAll("\\{\\w+}", "0"))
              .setHeader("Authorization", "none")
              .method(method, HttpRequest.BodyPublishers.noBody());
      HttpResponse<byte[]> answer = send(request);
      if (refusals.containsKey(path.getKey())) {
        assertThat(field(answer, "detail")).contains(refusals.get(path.getKey()));
      } else {
        assertThat(answer.statusCode()).as(path.getKey()).isIn(200, 401);
      }
    }
  }
}
