package io.countersign.client.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.oidc.IssuerKeys;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Calls to an OpenID Connect issuer. They need HTTPS, except on loopback, and follow no redirect.
 */
public final class OidcIssuer {
  private static final int MAX_BYTES = 256 * 1024;
  private static final int OK = 200;

  private OidcIssuer() {}

  /** Fetches an issuer's current keys, by OpenID Connect Discovery. */
  public static Map<String, String> keys(String issuer) throws IOException, InterruptedException {
    return keys(issuer, CoordinatorConnection.ANSWER);
  }

  /** Fetches an issuer's current keys, with a timeout for each of the two answers to begin. */
  public static Map<String, String> keys(String issuer, Duration timeout)
      throws IOException, InterruptedException {
    JsonNode metadata =
        json(
            get(
                request(issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration")
                    .timeout(timeout)));
    String named = metadata.path("issuer").asText();
    if (!named.equals(issuer)) {
      throw new IOException(
          "the issuer calls itself '" + Name.printable(named) + "': give exactly that URL");
    }
    String keys = metadata.path("jwks_uri").asText();
    if (issuer.startsWith("https:") && !keys.startsWith("https:")) {
      throw new IOException("the issuer does not offer its keys over HTTPS: use --oidc-keys FILE");
    }
    return IssuerKeys.read(get(request(keys).timeout(timeout)));
  }

  /** Reads an issuer's keys from a JWK Set. */
  public static Map<String, String> keys(Path file) throws IOException {
    return IssuerKeys.read(TextFile.bytes(file, MAX_BYTES));
  }

  /** Fetches the token of the GitHub Actions job that has this environment. */
  public static String token(Map<String, String> environment, String audience)
      throws IOException, InterruptedException {
    String url = environment.getOrDefault("ACTIONS_ID_TOKEN_REQUEST_URL", "");
    String bearer = environment.getOrDefault("ACTIONS_ID_TOKEN_REQUEST_TOKEN", "");
    if (url.isEmpty() || !bearer.matches("[!-~]+")) {
      throw new IOException(
          "this job has no OIDC token: on GitHub give it the permission 'id-token: write'; elsewhere use --oidc-token-file, with the audience "
              + audience);
    }
    String query =
        (url.contains("?") ? "&" : "?")
            + "audience="
            + URLEncoder.encode(audience, StandardCharsets.UTF_8);
    return json(get(request(url + query).header("Authorization", "Bearer " + bearer)))
        .path("value")
        .asText();
  }

  /** Returns true for an HTTPS URL, or an HTTP URL on loopback. */
  public static boolean isSecure(String url) {
    try {
      URI uri = new URI(url);
      return uri.getHost() != null
          && uri.getPort() <= Character.MAX_VALUE
          && (url.startsWith("https:")
              || (url.startsWith("http:")
                  && Set.of("127.0.0.1", "[::1]", "localhost").contains(uri.getHost())));
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static HttpRequest.Builder request(String url) throws IOException {
    if (!isSecure(url)) {
      throw new IOException("'" + Name.printable(url) + "' is not an https:// URL");
    }
    return HttpRequest.newBuilder(URI.create(url)).timeout(CoordinatorConnection.ANSWER);
  }

  private static byte[] get(HttpRequest.Builder builder) throws IOException, InterruptedException {
    HttpRequest request = builder.build();
    String who = "the OIDC issuer at " + request.uri().getHost();
    CoordinatorConnection.Answer answer;
    try {
      answer =
          CoordinatorConnection.exchange(
              HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
              request,
              MAX_BYTES);
    } catch (IOException e) {
      throw new IOException(who + " cannot be reached: " + Causes.of(e), e);
    }
    if (answer.status() != OK) {
      throw new IOException(who + " answered with HTTP status " + answer.status());
    }
    return answer.body().toByteArray();
  }

  private static JsonNode json(byte[] answer) throws IOException {
    try {
      return Json.read("oidc:issuer", answer, JsonNode.class);
    } catch (EvidenceException quotesTheAnswer) {
      throw new IOException("the OIDC issuer did not answer with JSON: check its URL");
    }
  }
}
