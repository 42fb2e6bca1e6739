package io.countersign.client.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.countersign.client.ClientException;
import io.countersign.client.internal.http.Proxies;
import io.countersign.client.internal.http.ProxyAdvice;
import io.countersign.client.internal.http.WebClient;
import io.countersign.protocol.evidence.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** One HTTPS exchange, with a time limit that includes both bodies. Thread-safe. */
final class Transport {
  static final String BINARY = "application/octet-stream";

  private static final Set<String> RAW = Set.of(BINARY, "application/jose");
  private static final int JSON_MAX = 16 * 1024 * 1024;
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private final WebClient http;

  Transport(SSLContext tls) {
    http = new WebClient(Duration.ofSeconds(5), client -> client.sslContext(tls));
  }

  static HttpRequest.Builder post(HttpRequest.Builder request, Object json) {
    return request
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofByteArray(Json.write(json)));
  }

  /**
   * Returns the JSON answer, or a missing node if the answer was binary and went to {@code out}.
   *
   * @throws ClientException if there is no answer, or it is an error other than {@code pending}
   * @throws UncheckedIOException if {@code out} fails, or holds only a part of the result
   */
  JsonNode send(HttpRequest request, Duration limit, @Nullable OutputStream out)
      throws InterruptedException {
    Body body = new Body(out);
    Future<HttpResponse<Void>> exchange = http.sendAsync(request, body::subscribe);
    try {
      return body.answer(exchange.get(limit.toMillis(), TimeUnit.MILLISECONDS).statusCode());
    } catch (ExecutionException | TimeoutException e) {
      body.abandon();
      throw new ClientException(
          "unreachable",
          0,
          "the service at https://%s cannot be reached (%s): %scheck that it runs, and that its"
                  .formatted(
                      request.uri().getAuthority(),
                      reason(e) + Proxies.SYSTEM.hint(request.uri().toString()),
                      ProxyAdvice.after(e, request.uri())
                          .map(step -> step + ". As for the service, ")
                          .orElse(""))
              + " certificate is trusted");
    } finally {
      body.close();
      exchange.cancel(true);
    }
  }

  private static String reason(Throwable failure) {
    if (failure instanceof TimeoutException) {
      return "no answer in time";
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return root.getMessage() == null ? "no connection" : root.getMessage();
  }

  /** Receives an answer on the HTTP client's threads, and never writes after it is closed. */
  private static final class Body {
    private final @Nullable OutputStream out;
    private final ByteArrayOutputStream json = new ByteArrayOutputStream();
    private boolean streamed;
    private boolean written;
    private boolean closed;
    private @Nullable IOException unwritable;

    Body(@Nullable OutputStream out) {
      this.out = out;
    }

    synchronized HttpResponse.BodySubscriber<Void> subscribe(HttpResponse.ResponseInfo head) {
      streamed =
          out != null
              && head.statusCode() == 200
              && head.headers().firstValue("Content-Type").filter(RAW::contains).isPresent();
      return HttpResponse.BodySubscribers.ofByteArrayConsumer(this::accept);
    }

    private synchronized void accept(Optional<byte[]> piece) {
      if (closed || piece.isEmpty()) {
        return;
      }
      if (out == null || !streamed) {
        if (piece.get().length > JSON_MAX - json.size()) {
          throw new IllegalStateException("the answer is longer than 16 MiB");
        }
        json.writeBytes(piece.get());
        return;
      }
      try {
        written = true;
        out.write(piece.get());
      } catch (IOException e) {
        unwritable = e;
        throw new UncheckedIOException(e);
      }
    }

    synchronized void close() {
      closed = true;
    }

    /** Throws if the call cannot be repeated, because a part of its result was written. */
    synchronized void abandon() {
      closed = true;
      if (written) {
        throw new UncheckedIOException(
            unwritable != null
                ? unwritable
                : new IOException("the service's answer broke off: discard it and call again"));
      }
    }

    synchronized JsonNode answer(int status) {
      JsonNode answer;
      try {
        answer = MAPPER.readTree(json.toByteArray());
      } catch (IOException notJson) {
        answer = MissingNode.getInstance();
      }
      if (status / 100 != 2 && !answer.path("code").asText().equals("pending")) {
        throw new ClientException(
            answer.path("code").asText("error"),
            status,
            answer.path("detail").asText("the service answered with HTTP status " + status));
      }
      if (!streamed && !answer.isObject() && status != 204) {
        throw malformed();
      }
      return answer;
    }
  }

  static ClientException malformed() {
    return new ClientException(
        "bad-answer", 502, "the answer is not that of a crypto service: check the URL");
  }
}
