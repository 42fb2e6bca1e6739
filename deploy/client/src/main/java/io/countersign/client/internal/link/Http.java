package io.countersign.client.internal.link;

import io.countersign.client.ClientException;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.StreamedBody;
import io.countersign.client.internal.http.TrustAdvice;
import io.countersign.client.internal.http.WebAddress;
import io.countersign.client.internal.http.WebClient;
import io.countersign.client.internal.http.WebDownload;
import io.countersign.deploy.tls.UnjudgedTls;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.link.LinkException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import javax.net.ssl.SSLHandshakeException;

/**
 * A terminal's connections. The suites and the licence protect all content, so a TLS certificate is
 * validated only if its server is to get a login.
 */
final class Http {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  static final WebDownload FILES = new WebDownload(Http::client, TIMEOUT);

  private record Problem(String code, String detail) {}

  private Http() {}

  /**
   * Returns a new client, since a terminal makes only a few calls. Java's CAs load only for a
   * login.
   */
  private static WebClient client(WebAddress address) {
    return address.authorization().isPresent()
        ? new WebClient(TIMEOUT)
        : new WebClient(TIMEOUT, client -> client.sslContext(UnjudgedTls.client()));
  }

  /** Sends one message of a suite, and returns the answer. */
  static byte[] post(URI url, String path, byte[] message) {
    WebAddress service = WebAddress.parse("--from", url.toString());
    try {
      HttpRequest request =
          service
              .below(path)
              .request()
              .timeout(TIMEOUT)
              .header("Content-Type", "application/octet-stream")
              .POST(HttpRequest.BodyPublishers.ofByteArray(message))
              .build();
      HttpResponse<InputStream> answer =
          client(service).send(request, head -> new StreamedBody(TIMEOUT));
      try (InputStream in = answer.body()) {
        byte[] body = in.readNBytes(Terminal.MAX_MESSAGE + 1);
        if (answer.statusCode() != 200) {
          throw refusal(service, answer.statusCode(), body);
        }
        if (body.length > Terminal.MAX_MESSAGE) {
          throw new LinkException("link:form", "the answer is too long: check the address");
        }
        return body;
      }
    } catch (IOException e) {
      throw new ClientException(
          "unreachable",
          0,
          "the service at %s does not answer (%s): check the address"
              .formatted(service, cause(e, service)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClientException("unreachable", 0, "the call was interrupted: run it again");
    }
  }

  static String cause(IOException failure, WebAddress address) {
    boolean withheld =
        failure instanceof SSLHandshakeException && address.authorization().isPresent();
    return (withheld ? "the login was not sent: " : "")
        + TrustAdvice.describe(failure)
        + Proxies.SYSTEM.hint(address.url());
  }

  private static ClientException refusal(WebAddress service, int status, byte[] body) {
    try {
      Problem problem = Json.readIgnoringUnknown("answer", body, Problem.class);
      return new ClientException(
          problem.code(), status, "the service refuses: " + problem.detail());
    } catch (EvidenceException e) {
      return new ClientException(
          "unreachable",
          status,
          "%s answers with status %d, and not as a crypto service: check the address%s"
              .formatted(service, status, Proxies.SYSTEM.hint(service.url())));
    }
  }
}
