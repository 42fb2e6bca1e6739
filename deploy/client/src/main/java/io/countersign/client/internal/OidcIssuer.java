package io.countersign.client.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ClientException;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.ProxyAdvice;
import io.countersign.client.internal.http.Retries;
import io.countersign.client.internal.http.TrustAdvice;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.config.internal.Urls;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.oidc.JwkSets;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Calls to an OpenID Connect issuer. They need HTTPS, except on loopback, and follow no redirect.
 */
public final class OidcIssuer {
  private static final int MAX_BYTES = 256 * 1024;
  private static final int OK = 200;

  private OidcIssuer() {}

  /** A failure that may pass. */
  private static final class Outage extends IOException {
    private static final long serialVersionUID = 1L;

    Outage(String message) {
      super(message);
    }
  }

  /** Fetches an issuer's current keys, by OpenID Connect Discovery. */
  public static Map<String, String> keys(String issuer) throws IOException, InterruptedException {
    return JwkSets.read(keySet(issuer, CoordinatorConnection.ANSWER, Retries.BRIEF));
  }

  /** Asks once for an issuer's keys, with a timeout for each of the two answers to begin. */
  public static Map<String, String> keys(String issuer, Duration timeout)
      throws IOException, InterruptedException {
    return JwkSets.read(keySet(issuer, timeout, Retries.NONE));
  }

  /** Fetches an issuer's JWK Set. */
  public static byte[] keySet(String issuer, Duration timeout, Retries retries)
      throws IOException, InterruptedException {
    String url = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
    JsonNode metadata = json(get(request(url).timeout(timeout), retries));
    String named = metadata.path("issuer").asText();
    if (!named.equals(issuer)) {
      throw new IOException(
          "the issuer calls itself '" + Name.printable(named) + "': give exactly that URL");
    }
    String keys = metadata.path("jwks_uri").asText();
    if (issuer.startsWith("https:") && !keys.startsWith("https:")) {
      throw new IOException("the issuer does not offer its keys over HTTPS: give a copy of them");
    }
    return get(request(keys).timeout(timeout), retries);
  }

  /** Reads an issuer's keys from a JWK Set. */
  public static Map<String, String> keys(Path file) throws IOException {
    return JwkSets.read(TextFile.bytes(file, MAX_BYTES));
  }

  /**
   * Fetches the token of the GitHub Actions job that has this environment.
   *
   * @throws ClientException if the issuer is still failing after the retries
   */
  public static String token(Map<String, String> environment, String audience)
      throws IOException, InterruptedException {
    return token(environment, audience, Retries.PATIENT);
  }

  static String token(Map<String, String> environment, String audience, Retries retries)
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
    try {
      return json(get(request(url + query).header("Authorization", "Bearer " + bearer), retries))
          .path("value")
          .asText();
    } catch (Outage e) {
      throw new ClientException(
          "unreachable", 0, "this job got no token, so try again: " + e.getMessage());
    }
  }

  private static HttpRequest.Builder request(String url) throws IOException {
    if (!Urls.isSecure(url)) {
      throw new IOException("'" + Name.printable(url) + "' is not an https:// URL");
    }
    return HttpRequest.newBuilder(URI.create(url)).timeout(CoordinatorConnection.ANSWER);
  }

  private static byte[] get(HttpRequest.Builder builder, Retries retries)
      throws IOException, InterruptedException {
    HttpRequest request = builder.build();
    String who = "the OIDC issuer at " + request.uri().getHost();
    String hint = Proxies.SYSTEM.hint(request.uri().toURL());
    WebClient client = new WebClient(Duration.ofSeconds(10));
    WebAnswer answer;
    try {
      answer = retries.of(() -> client.exchange(request, MAX_BYTES));
    } catch (IOException e) {
      String cause =
          who
              + " cannot be reached: "
              + TrustAdvice.describe(e)
              + hint
              + ProxyAdvice.after(e, request.uri()).map(step -> "; " + step).orElse("");
      throw Retries.isTransient(e) ? new Outage(cause) : new IOException(cause);
    }
    if (answer.status() != OK) {
      String cause = who + " answered with HTTP status " + answer.status();
      throw answer.isTransient() ? new Outage(cause) : new IOException(cause);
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
