package io.countersign.admin.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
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

  private final Map<String, byte[]> pages = new ConcurrentHashMap<>();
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
    call.sendResponseHeaders(page == null ? 404 : 200, page == null ? -1 : page.length);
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
    return lookup.find(
        origin + "/acme/app.git", id, Optional.empty(), origin + "/client.zip", () -> typed);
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
    assertThat(said).isEmpty();
  }

  @Test
  void findsEnterpriseServer() throws Exception {
    serveIssuer("/_services/token");
    pages.put("/api/v3/repos/acme/app", Json.write(Map.of("id", 7)));
    assertThat(find()).isEqualTo(expected(SetupBlock.CiSystem.GITHUB, "7", "/_services/token"));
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
    assertThat(said).singleElement().asString().contains("check yourself that it is 9");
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
    mock.createContext(
        "/latest",
        call -> {
          call.getResponseHeaders().set("Location", origin + "/client.zip");
          call.sendResponseHeaders(302, -1);
          call.close();
        });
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
    CiLookup.Repository repository = CiLookup.Repository.parse(typed);
    assertThat(repository.systems()).containsExactly(system);
    assertThat(repository.issuer(system)).isEqualTo(issuer);
    assertThat(repository.api(system)).isEqualTo(api);
  }
}
