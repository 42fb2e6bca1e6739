package io.countersign.admin.internal.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.WebClient;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.service.internal.admin.Calls;
import io.countersign.service.internal.node.Status;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** A client of the operators' API of one server. Its failures are {@link AdminException}s. */
public final class OperatorClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int MAX_BYTES = 32 * 1024 * 1024;

  private record Problem(String code, String detail) {}

  private final URI url;
  private final Optional<Path> folder;
  private final WebClient http;
  private String session = "";

  OperatorClient(URI url, Optional<Path> folder, SSLContext tls) {
    this.url = url;
    this.folder = folder;
    this.http = new WebClient(Duration.ofSeconds(20), client -> client.sslContext(tls));
  }

  public URI url() {
    return url;
  }

  /** Returns the service's own directory, if its node is on this machine. */
  Optional<Path> folder() {
    return folder;
  }

  /** Returns the public status, which is not audited and therefore suits polling. */
  Status health() throws InterruptedException {
    return send(HttpRequest.newBuilder(url.resolve("/v1/health")), Status.class);
  }

  /**
   * Signs in for all later calls, with the code of an authenticator app.
   *
   * @param name empty, like the password, if the client certificate is the first factor
   */
  public void signIn(String name, char[] password, String code) throws InterruptedException {
    JsonNode question =
        post(
            "sign-in",
            Map.of("name", name, "password", new String(password), "invitation", ""),
            JsonNode.class);
    Map<String, String> answer =
        Map.of("ticket", question.path("ticket").asText(), "kind", "totp", "response", code);
    session = post("second-factor", answer, JsonNode.class).path("token").asText();
  }

  public <T> T get(String name, Class<T> type) throws InterruptedException {
    return send(HttpRequest.newBuilder(url.resolve(Calls.PREFIX + name)), type);
  }

  public <T> T post(String name, Object body, Class<T> type) throws InterruptedException {
    return send(
        HttpRequest.newBuilder(url.resolve(Calls.PREFIX + name))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(body))),
        type);
  }

  private <T> T send(HttpRequest.Builder request, Class<T> type) throws InterruptedException {
    if (!session.isEmpty()) {
      request.header("Authorization", "Bearer " + session);
    }
    try {
      HttpResponse<InputStream> response =
          http.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream in = response.body()) {
        byte[] body = in.readNBytes(MAX_BYTES);
        // The health of a sealed service has status 503, but is no problem document.
        if (response.headers().firstValue("Content-Type").orElse("").contains("problem")) {
          String detail = Json.readIgnoringUnknown("answer", body, Problem.class).detail();
          throw new AdminException(reason(response.statusCode()), detail);
        }
        return Json.readIgnoringUnknown("answer", body, type);
      }
    } catch (SSLException e) {
      throw new AdminException(
          Reason.LOCAL,
          "TLS with %s failed (%s): name the service's certificate or its CA with --trust"
              .formatted(url, e.getMessage() + Proxies.SYSTEM.hint(url.toString())));
    } catch (IOException e) {
      throw new AdminException(
          Reason.REMOTE,
          "the service at %s does not answer (%s): check that its node runs"
              .formatted(url, Causes.of(e) + Proxies.SYSTEM.hint(url.toString())));
    } catch (EvidenceException e) {
      throw new AdminException(
          Reason.REMOTE, url + " does not answer as a crypto service: check the address");
    }
  }

  private static Reason reason(int status) {
    return switch (status) {
      case 400, 404, 413 -> Reason.LOCAL;
      case 401, 403 -> Reason.REFUSED;
      case 503 -> Reason.CANNOT_SUCCEED;
      default -> Reason.REMOTE;
    };
  }

  /** Lists the keys with these attributes. */
  public Calls.Keys keys(Map<String, String> attributes) throws InterruptedException {
    StringJoiner query = new StringJoiner("&", "find-keys?", "").setEmptyValue("keys");
    attributes.forEach((name, value) ->
        query.add(
            URLEncoder.encode(name, StandardCharsets.UTF_8)
                + "="
                + URLEncoder.encode(value, StandardCharsets.UTF_8)));
    return get(query.toString(), Calls.Keys.class);
  }
}
