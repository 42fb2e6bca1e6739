package io.countersign.client.service;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.client.ClientException;
import io.countersign.client.internal.CallProof;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One server of the service, and the token that it issued. Thread-safe. */
final class Server {
  private static final int UNAUTHORIZED = 401;
  private static final Duration RENEW_AGAIN = Duration.ofSeconds(5);
  private static final Duration LOGOFF = Duration.ofSeconds(5);

  /**
   * The settings that all servers share.
   *
   * @param ticker elapsed nanoseconds, so that this machine's date does not matter
   */
  record Shared(
      Transport transport,
      Supplier<Map<String, String>> credentials,
      Duration timeout,
      LongSupplier ticker) {
    @Override
    public String toString() {
      return "Shared[redacted]";
    }
  }

  /**
   * A call that can be sent more than once.
   *
   * @param target the path and the query
   * @param complete adds the method, headers and body
   * @param extra the time that it may take beyond an ordinary call
   * @param out receives a binary answer
   */
  record Call(
      String target,
      UnaryOperator<HttpRequest.Builder> complete,
      Duration extra,
      @Nullable OutputStream out) {}

  private static final class Token {
    final String text;
    final String proofKey;
    final AtomicLong counter = new AtomicLong();
    final long expires;
    long renewAt;

    Token(JsonNode answer, long now) {
      text = answer.path("token").asText();
      proofKey = answer.path("proofKey").asText();
      if (!text.matches("[A-Za-z0-9._-]+")) {
        throw Transport.malformed();
      }
      expires = now + nanosUntil(answer, "expires");
      renewAt = now + nanosUntil(answer, "renewAfter");
    }

    private static long nanosUntil(JsonNode answer, String field) {
      try {
        return Duration.between(
                Instant.parse(answer.path("issued").asText()),
                Instant.parse(answer.path(field).asText()))
            .toNanos();
      } catch (DateTimeParseException | ArithmeticException e) {
        throw Transport.malformed();
      }
    }
  }

  private final URI url;
  private final Shared shared;
  private @Nullable Token token;
  private boolean closed;

  Server(URI url, Shared shared) {
    this.url = url;
    this.shared = shared;
  }

  /** Sends a call. If the server refuses the token, logs on and sends it once more. */
  JsonNode send(Call call) throws InterruptedException {
    Token used = token();
    try {
      return send(call, used);
    } catch (ClientException e) {
      if (e.status() != UNAUTHORIZED) {
        throw e;
      }
      forget(used);
      return send(call, token());
    }
  }

  private JsonNode send(Call call, Token used) throws InterruptedException {
    HttpRequest.Builder request = request(call.target(), used);
    if (!used.proofKey.isEmpty()) {
      request.header(CallProof.HEADER, CallProof.of(used.proofKey, used.counter.incrementAndGet()));
    }
    return shared
        .transport()
        .send(
            call.complete().apply(request).build(),
            shared.timeout().plus(call.extra()),
            call.out());
  }

  /** Ends the session. Returns false if the server did not confirm it. */
  synchronized boolean logoff() throws InterruptedException {
    Token last = token;
    token = null;
    closed = true;
    try {
      if (last != null) {
        shared
            .transport()
            .send(
                request("/v1/logoff", last).POST(HttpRequest.BodyPublishers.noBody()).build(),
                LOGOFF,
                null);
      }
      return true;
    } catch (ClientException e) {
      return e.status() == UNAUTHORIZED;
    }
  }

  private synchronized void forget(Token refused) {
    if (refused.equals(token)) {
      token = null;
    }
  }

  private synchronized Token token() throws InterruptedException {
    if (closed) {
      throw new IllegalStateException("the client is closed: build another");
    }
    long now = shared.ticker().getAsLong();
    Token current = token;
    if (current == null || now - current.expires >= 0) {
      current = obtain("/v1/logon", null);
    } else if (now - current.renewAt >= 0) {
      current = renewed(current, now);
    }
    token = current;
    return current;
  }

  private Token renewed(Token old, long now) throws InterruptedException {
    try {
      return obtain("/v1/renew", old);
    } catch (ClientException e) {
      if (!e.transientFailure() && e.status() != 429) {
        return obtain("/v1/logon", null);
      }
      old.renewAt = now + RENEW_AGAIN.toNanos();
      return old;
    }
  }

  private Token obtain(String path, @Nullable Token old) throws InterruptedException {
    HttpRequest request = Transport.post(request(path, old), shared.credentials().get()).build();
    JsonNode answer = shared.transport().send(request, shared.timeout(), null);
    return new Token(answer, shared.ticker().getAsLong());
  }

  private HttpRequest.Builder request(String target, @Nullable Token bearer) {
    HttpRequest.Builder request = HttpRequest.newBuilder(url.resolve(target));
    return bearer == null ? request : request.header("Authorization", "Bearer " + bearer.text);
  }
}
