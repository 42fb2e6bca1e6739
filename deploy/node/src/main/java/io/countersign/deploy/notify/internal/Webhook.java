package io.countersign.deploy.notify.internal;

import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Posts JSON to a URL, signed as Standard Webhooks specifies. Thread-safe. */
public final class Webhook {
  private static final String HMAC = "HmacSHA256";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Clock clock;

  /** Created lazily, as most processes post nothing. */
  private @Nullable HttpClient client;

  public Webhook(Clock clock) {
    this.clock = clock;
  }

  /** Returns a URL for log messages, without path and query, which often hold a token. */
  public static String origin(URI url) {
    return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
  }

  /**
   * Posts once. Redirects are not followed, and {@code https} uses the JVM's trust store.
   *
   * @param secret the HMAC key; empty for an unsigned post
   * @param id the same for every retry, so that the receiver can drop duplicates
   * @throws IOException unless the receiver answers with a status of 200 to 299
   */
  public void post(URI url, byte[] secret, String id, byte[] body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url)
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    if (secret.length > 0) {
      String time = Long.toString(clock.instant().getEpochSecond());
      request
          .header("webhook-id", id)
          .header("webhook-timestamp", time)
          .header("webhook-signature", "v1," + mac(secret, id + "." + time + ".", body));
    }
    int status = send(request.build());
    if (status / 100 != 2) {
      throw new IOException("it answered " + status);
    }
  }

  private int send(HttpRequest request) throws IOException, InterruptedException {
    try {
      // The timeout covers only the response headers, so never wait for the body.
      HttpResponse<InputStream> answer =
          client().send(request, HttpResponse.BodyHandlers.ofInputStream());
      answer.body().close();
      return answer.statusCode();
    } catch (IOException e) {
      throw new IOException(Causes.of(e), e);
    }
  }

  private static String mac(byte[] secret, String prefix, byte[] body) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(secret, HMAC));
      mac.update(prefix.getBytes(StandardCharsets.US_ASCII));
      return Base64.getEncoder().encodeToString(mac.doFinal(body));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HMAC, e);
    }
  }

  private synchronized HttpClient client() {
    HttpClient made = client;
    if (made == null) {
      made =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NEVER)
              .connectTimeout(TIMEOUT)
              .build();
      client = made;
    }
    return made;
  }
}
