package io.countersign.deploy.notify.internal;

import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.client.internal.http.WebClient;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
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

  private static final int SHOWN_CHARS = 300;

  /** A shorter part of a URL is taken for a word, and not for a token. */
  private static final int TOKEN_CHARS = 8;

  private final Clock clock;

  /** Created lazily, as most processes post nothing. */
  private @Nullable WebClient client;

  public Webhook(Clock clock) {
    this.clock = clock;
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
    String hint = Proxies.SYSTEM.hint(url.toString());
    WebAnswer answer;
    try {
      answer = client().excerpt(request.build());
    } catch (IOException e) {
      throw new IOException(Causes.of(e) + hint, e);
    }
    if (answer.status() / 100 != 2) {
      throw new DeliveryQueue.Declined(
          "it answered " + answer.status() + quoted(answer, url) + hint,
          answer.pause(clock.instant()));
    }
  }

  /** Returns the start of the body on one line. An error page may repeat the URL's token. */
  private static String quoted(WebAnswer answer, URI url) {
    String text = new String(answer.body().toByteArray(), StandardCharsets.UTF_8);
    for (String part : (url.getRawPath() + "?" + url.getRawQuery()).split("[/?&=]", -1)) {
      if (part.length() >= TOKEN_CHARS) {
        text = text.replace(part, "...");
      }
    }
    String line = text.replaceAll("\\s+", " ").strip();
    return line.isEmpty() ? "" : ": " + Refusal.shown(line, SHOWN_CHARS);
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

  private synchronized WebClient client() {
    WebClient made = client;
    if (made == null) {
      made = new WebClient(TIMEOUT);
      client = made;
    }
    return made;
  }
}
