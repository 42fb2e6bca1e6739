package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Looks up repositories at a mock host on loopback. The addresses of real hosts are never called.
 */
class CiLookupIT {
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final String PROJECT = "/api/v4/projects/acme%2Fapp";
  private static final String REPOSITORY = "/api/v3/repos/acme/app";

  private final Map<String, byte[]> pages = new ConcurrentHashMap<>();
  private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
  private final List<String> said = new ArrayList<>();
  private final CiLookup lookup = new CiLookup(said::add);
  private final HttpServer mock;
  private final String origin;
  private final byte[] archive = zip("countersign-client-0.7.0/bin/countersign");

  CiLookupIT() throws IOException {
    mock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mock.createContext("/", this::answer);
    mock.start();
    origin = "http://localhost:" + mock.getAddress().getPort();
    pages.put("/client.zip", archive);
  }

  @AfterEach
  void stop() {
    mock.stop(0);
  }

  private void answer(HttpExchange call) throws IOException {
    byte[] page = pages.get(call.getRequestURI().getRawPath());
    call.sendResponseHeaders(
        statuses.getOrDefault(call.getRequestURI().getRawPath(), page == null ? 404 : 200),
        page == null ? -1 : page.length);
    if (page != null) {
      call.getResponseBody().write(page);
    }
    call.close();
  }

  private static byte[] zip(String entry) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      zip.setLevel(0);
      zip.putNextEntry(new ZipEntry(entry));
      zip.write(new byte[100_000]);
    }
    return bytes.toByteArray();
  }

  private void serveIssuer(String path) {
    String modulus =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(HexFormat.of().parseHex("c7".repeat(256)));
    pages.put(
        path + DISCOVERY,
        Json.write(Map.of("issuer", origin + path, "jwks_uri", origin + "/keys")));
    pages.put(
        "/keys",
        Json.write(
            Map.of("keys", List.of(Map.of("kty", "RSA", "kid", "1", "n", modulus, "e", "AQAB")))));
  }

  private void serveGitLab() {
    serveIssuer("");
    pages.put(PROJECT, Json.write(Map.of("id", 42)));
  }

  private SetupBlock.Ci find(Optional<String> id, Optional<String> typed)
      throws InterruptedException {
    return lookup.find(given("/acme/app.git", "", id.orElse(""), ""), question -> typed);
  }

  /** An empty text stands for an option that is not given. */
  private CiLookup.Given given(String path, String system, String id, String issuer) {
    return new CiLookup.Given(
        origin + path,
        Optional.of(system).filter(one -> !one.isEmpty()).map(CiLookup::system),
        Optional.of(id).filter(one -> !one.isEmpty()),
        Optional.of(issuer).filter(one -> !one.isEmpty()).map(one -> origin + one),
        origin + "/client.zip");
  }

  private SetupBlock.Ci find(CiLookup.Given given) throws InterruptedException {
    return lookup.find(given, question -> Optional.empty());
  }

  private void serve(String path, int status, Map<String, ?> body) {
    pages.put(path, Json.write(body));
    statuses.put(path, status);
  }

  private void redirect(String path, String to) {
    mock.createContext(
        path,
        call -> {
          call.getResponseHeaders().set("Location", to);
          call.sendResponseHeaders(301, -1);
          call.close();
        });
  }

  private SetupBlock.Ci find() throws InterruptedException {
    return find(Optional.empty(), Optional.empty());
  }

  private SetupBlock.Ci expected(SetupBlock.CiSystem system, String id, String issuer) {
    return new SetupBlock.Ci(
        system,
        origin + "/acme/app",
        id,
        origin + issuer,
        origin + "/client.zip",
        Octets.of(archive).sha256().hex());
  }

  @Test
  void findsGitLab() throws Exception {
    serveGitLab();
    assertThat(find()).isEqualTo(expected(SetupBlock.CiSystem.GITLAB, "42", ""));
    assertThat(said).singleElement().asString().contains("on gitlab", "--ci-system");
  }

  @Test
  void findsEnterpriseServer() throws Exception {
    serveIssuer("/_services/token");
    pages.put("/api/v3/repos/acme/app", Json.write(Map.of("id", 7)));
    assertThat(find()).isEqualTo(expected(SetupBlock.CiSystem.GITHUB, "7", "/_services/token"));
  }

  @ParameterizedTest
  @CsvSource({"/gitlab, acme/app", "/tools/git, acme/app", "/gitlab, acme/team/app"})
  void findsGitLabBelowAPath(String root, String project) throws Exception {
    String path = root + "/" + project;
    serveIssuer(root);
    assertThat(find(given(path, "", "9", root)).system()).isEqualTo(SetupBlock.CiSystem.GITLAB);
    serve(root + "/api/v4/projects/" + project.replace("/", "%2F"), 200, Map.of("id", 77));
    SetupBlock.Ci ci = find(given(path, "", "", ""));
    assertThat(List.of(ci.system().label(), ci.id(), ci.issuer()))
        .containsExactly("gitlab", "77", origin + root);
    said.clear();
    lookup.check(ci);
    assertThat(said).isEmpty();
  }

  @Test
  void theApiNamesTheSystemOfAnUnusualIssuer() throws Exception {
    serveIssuer("/own");
    CiLookup.Given given = given("/acme/app", "", "42", "/own");
    serve(PROJECT, 200, Map.of("id", 42));
    assertThat(find(given).system()).isEqualTo(SetupBlock.CiSystem.GITLAB);
    serve(PROJECT, 404, Map.of("message", "404 Project Not Found"));
    assertThat(find(given).system()).isEqualTo(SetupBlock.CiSystem.GITLAB);
    serve(PROJECT, 404, Map.of());
    serve(REPOSITORY, 401, Map.of("documentation_url", "https://docs.github.com/rest"));
    assertThat(find(given).system()).isEqualTo(SetupBlock.CiSystem.GITHUB);
  }

  @Test
  void theUserNamesASystemThatNothingShows() throws Exception {
    serveIssuer("/own");
    CiLookup.Given given = given("/acme/app", "", "42", "/own");
    assertThatThrownBy(() -> find(given)).hasMessageContaining("give --ci-system");
    for (SetupBlock.CiSystem system : SetupBlock.CiSystem.values()) {
      assertThat(find(given("/acme/app", system.label(), "42", "/own")).system()).isEqualTo(system);
      assertThat(lookup.find(given, question -> Optional.of(system.name())).system())
          .isEqualTo(system);
    }
    serveIssuer("/_services/token/acme");
    assertThat(find(given("/acme/app", "", "42", "/_services/token/acme")).system())
        .isEqualTo(SetupBlock.CiSystem.GITHUB);
  }

  @Test
  void refusesASystemThatTheApiContradicts() {
    serveGitLab();
    assertThatThrownBy(() -> lookup.check(expected(SetupBlock.CiSystem.GITHUB, "42", "")))
        .hasMessageContainingAll("is on gitlab", "setup.ci.system");
    serveIssuer("/own");
    assertThatThrownBy(() -> find(given("/acme/app", "github", "42", "/own")))
        .hasMessageContainingAll("is on gitlab", "--ci-system");
  }

  @ParameterizedTest
  @CsvSource({
    "403, API rate limit exceeded, reached the API's rate limit",
    "429, Retry later, reached the API's rate limit",
    "403, Forbidden, HTTP status 403",
    "502, Bad gateway, HTTP status 502",
    "200, Log in, such as a login"
  })
  void namesWhyTheApiGivesNoId(int status, String message, String cause) throws Exception {
    serveIssuer("/_services/token");
    serve(REPOSITORY, status, Map.of("message", message));
    assertThatThrownBy(this::find)
        .hasMessageContainingAll(cause, "--repository-id")
        .hasMessageNotContaining("does not show");
    assertThat(find(Optional.of("7"), Optional.empty()).id()).isEqualTo("7");
    assertThat(said).last().asString().contains("warning", cause);
  }

  @Test
  void takesTheIdOfAnotherOwnerOnlyIfItIsGiven() throws Exception {
    serveIssuer("/_services/token");
    redirect(REPOSITORY, origin + "/repositories/9");
    serve("/repositories/9", 200, Map.of("id", 9));
    assertThatThrownBy(this::find).hasMessageContaining("redirects to");
    serve("/repositories/9", 200, Map.of("id", 9, "full_name", "stranger/app"));
    assertThatThrownBy(this::find).hasMessageContaining("redirects to " + origin + "/stranger/app");
    assertThat(find(Optional.of("9"), Optional.empty()).id()).isEqualTo("9");
    assertThat(said).last().asString().contains("warning", "stranger/app");
    serve("/repositories/9", 200, Map.of("id", 9, "full_name", "Acme/renamed"));
    assertThat(find().id()).isEqualTo("9");
    assertThat(said).last().asString().contains("warning", "Acme/renamed");
  }

  @Test
  void noticesAProjectThatGitLabHasMovedWithoutARedirect() {
    serveIssuer("");
    serve(PROJECT, 200, Map.of("id", 9, "path_with_namespace", "stranger/app"));
    assertThatThrownBy(this::find).hasMessageContaining("stranger/app");
  }

  @Test
  void namesAnUnknownCa() throws Exception {
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(selfSigned()));
    server.start();
    try {
      String url = "https://localhost:" + server.getAddress().getPort();
      CiLookup.Given given =
          new CiLookup.Given(
              url + "/a/b", Optional.empty(), Optional.empty(), Optional.empty(), "");
      assertThatThrownBy(() -> find(given))
          .hasMessageContaining("-importcert")
          .hasMessageNotContaining("PKIX");
      assertThatThrownBy(() -> ClientArchive.hash(url, Duration.ofMinutes(1)))
          .hasMessageContaining("-importcert");
      assertThat(new RepositoryApi(SetupBlock.CiSystem.GITLAB, url, "a/b").ask().problem())
          .contains("-importcert");
    } finally {
      server.stop(0);
    }
  }

  private static SSLContext selfSigned() throws Exception {
    KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Name name = new X500Name("CN=localhost");
    X509Certificate certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(Instant.EPOCH),
                        Date.from(Instant.parse("2999-01-01T00:00:00Z")),
                        name,
                        pair.getPublic())
                    .build(
                        new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("key", pair.getPrivate(), new char[0], new X509Certificate[] {certificate});
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  @Test
  void refusesAWrongIdAlsoInAnEditedFile() {
    serveGitLab();
    assertThatThrownBy(() -> find(Optional.of("43"), Optional.empty()))
        .hasMessageContaining("has the id 42, not 43");
    assertThatThrownBy(() -> lookup.check(expected(SetupBlock.CiSystem.GITLAB, "43", "")))
        .hasMessageContaining("has the id 42, not 43");
  }

  @Test
  void aPrivateRepositoryNeedsItsIdAndGetsAWarning() throws Exception {
    serveIssuer("");
    assertThatThrownBy(this::find).hasMessageContaining("give --repository-id");
    assertThatThrownBy(() -> find(Optional.empty(), Optional.of("app")))
        .hasMessageContaining("is a number");
    assertThat(find(Optional.empty(), Optional.of(" 9 ")).id()).isEqualTo("9");
    assertThat(said).last().asString().contains("check yourself that it is 9");
  }

  @Test
  void refusesAWrongIssuer() {
    assertThatThrownBy(this::find)
        .hasMessageContainingAll("cannot use the issuer", "--oidc-issuer");
    serveGitLab();
    assertThatThrownBy(() -> lookup.check(expected(SetupBlock.CiSystem.GITLAB, "42", "/")))
        .hasMessageContainingAll("calls itself", "setup.ci.issuer");
  }

  @Test
  void refusesAWrongArchive() throws Exception {
    serveGitLab();
    for (byte[] other : List.of(zip("app/README"), Json.write("log in first"))) {
      pages.put("/client.zip", other);
      assertThatThrownBy(this::find).hasMessageContaining("not this release's client archive");
    }
    pages.remove("/client.zip");
    assertThatThrownBy(this::find).hasMessageContaining("HTTP status 404");
  }

  @Test
  void aDownloadFollowsARedirect() throws Exception {
    redirect("/latest", origin + "/client.zip");
    assertThat(ClientArchive.hash(origin + "/latest", Duration.ofMinutes(1)))
        .isEqualTo(Octets.of(archive).sha256().hex());
  }

  @Test
  void aDownloadThatStallsEnds() {
    mock.createContext(
        "/stalls",
        call -> {
          call.sendResponseHeaders(200, archive.length);
          call.getResponseBody().write(archive, 0, 1000);
          call.getResponseBody().flush();
        });
    assertThatThrownBy(() -> ClientArchive.hash(origin + "/stalls", Duration.ofMillis(500)))
        .hasMessageStartingWith("cannot download");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://a.example/c.zip",
        "https://ada:secret@a.example/c.zip",
        "https://a.example/$HOME",
        "https://a.example/\u202ec.zip",
        "https://a.example/a b",
        ""
      })
  void someAddressesNeverReachAWorkflow(String url) {
    assertThat(SetupBlock.isPlainUrl(url)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " https://GitHub.com/acme/app/ ",
        "github.com/acme/app",
        "git@github.com:acme/app.git",
        "ssh://git@github.com:22/acme/app.git"
      })
  void readsEachFormOfAnAddress(String typed) {
    assertThat(CiLookup.Repository.parse(typed)).hasToString("https://github.com/acme/app");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "github.com/acme", "http://a.example/b/c", "https://x:secret@a.example/b/c"})
  void refusesOtherAddressesWithoutShowingThem(String typed) {
    assertThatThrownBy(() -> CiLookup.Repository.parse(typed))
        .hasMessageContaining("no repository's address")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "github.com/a/b, GITHUB, https://token.actions.githubusercontent.com, https://api.github.com/repos/a/b",
    "acme.ghe.com/a/b, GITHUB, https://token.actions.acme.ghe.com, https://api.acme.ghe.com/repos/a/b",
    "gitlab.com/a/b/c, GITLAB, https://gitlab.com, https://gitlab.com/api/v4/projects/a%2Fb%2Fc"
  })
  void knowsTheHostedSystems(String typed, SetupBlock.CiSystem system, String issuer, String api) {
    assertThat(CiLookup.Repository.parse(typed).apis())
        .singleElement()
        .returns(system, RepositoryApi::system)
        .returns(issuer, RepositoryApi::issuer)
        .returns(api, RepositoryApi::url);
  }
}
