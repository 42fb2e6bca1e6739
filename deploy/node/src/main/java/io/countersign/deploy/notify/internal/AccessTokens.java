package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.config.internal.OAuthClient;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.AddressSecrets;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/** Gets the OAuth access token for a mail server, and keeps it until it ends. Thread-safe. */
final class AccessTokens {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 64 * 1024;
  private static final int SHOWN_CHARS = 300;
  private static final int LONGEST_SECONDS = 86_400;

  /** A token must outlast the mail that it is for. */
  private static final Duration MARGIN = Duration.ofMinutes(1);

  private final InstantSource clock;
  private @Nullable WebClient web;
  private @Nullable OAuthClient owner;
  private String token = "";
  private Instant end = Instant.MIN;

  AccessTokens(InstantSource clock) {
    this.clock = clock;
  }

  synchronized String of(OAuthClient client, String secret)
      throws IOException, InterruptedException {
    Instant now = clock.instant();
    if (client.equals(owner) && now.isBefore(end)) {
      return token;
    }
    WebAnswer answer = ask(client, secret);
    JsonNode fields = json(answer);
    String given = fields.path("access_token").asText("");
    if (answer.status() != 200 || !given.matches("[!-~]+")) {
      String why = fields.path("error_description").asText(fields.path("error").asText("no token"));
      throw new DeliveryQueue.Declined(
          "%s answered %d (%s)%s"
              .formatted(
                  name(client),
                  answer.status(),
                  Refusal.shown(why.replace(secret, "...").replaceAll("\\s+", " "), SHOWN_CHARS),
                  answer.isTransient() ? "" : ": check mail.oauth, and that its secret is current"),
          answer.pause(now));
    }
    long seconds = Math.max(0, Math.min(fields.path("expires_in").asLong(), LONGEST_SECONDS));
    owner = client;
    token = given;
    end = now.plusSeconds(seconds).minus(MARGIN);
    return token;
  }

  /** Drops a token that the server has refused. */
  synchronized void forget() {
    end = Instant.MIN;
  }

  private WebAnswer ask(OAuthClient client, String secret)
      throws IOException, InterruptedException {
    String form =
        "grant_type=client_credentials&client_id=%s&client_secret=%s&scope=%s"
            .formatted(
                URLEncoder.encode(client.id(), UTF_8),
                URLEncoder.encode(secret, UTF_8),
                URLEncoder.encode(client.scope(), UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(client.tokenUrl())
            .timeout(TIMEOUT)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .POST(HttpRequest.BodyPublishers.ofString(form))
            .build();
    if (web == null) {
      web = new WebClient(TIMEOUT);
    }
    try {
      return web.exchange(request, MAX_BYTES);
    } catch (IOException e) {
      String hint = Proxies.SYSTEM.hint(client.tokenUrl().toURL());
      throw new IOException(name(client) + " cannot be reached: " + Causes.of(e) + hint, e);
    }
  }

  private static String name(OAuthClient client) {
    return "the token service at " + AddressSecrets.origin(client.tokenUrl());
  }

  private static JsonNode json(WebAnswer answer) {
    try {
      return Json.read("oauth", answer.body().toByteArray(), JsonNode.class);
    } catch (EvidenceException mayQuoteTheToken) {
      return MissingNode.getInstance();
    }
  }
}
