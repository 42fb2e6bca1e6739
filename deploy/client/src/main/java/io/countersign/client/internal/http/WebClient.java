package io.countersign.client.internal.http;

import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 client that uses the {@link Proxies} and follows no redirect. Callers add {@link
 * Proxies#hint} to the failures that they report. Thread-safe.
 *
 * <p>After a call that got no answer in time, it uses new connections. A firewall may have
 * forgotten all the idle ones, and each would cost another call.
 */
public final class WebClient {
  static final String PROXY_LOGIN = "Proxy-Authorization";

  private static final Duration ANSWER = Duration.ofSeconds(15);
  private static final int EXCERPT_BYTES = 2048;
  private static final Duration EXCERPT_TIME = Duration.ofSeconds(1);

  private final Proxies proxies;
  private final Duration connect;
  private final HttpClient.Builder builder;
  private volatile Pool pool;

  /** Java's client cannot be told to drop its connections, but closes them once it is unused. */
  private static final class Pool {
    final HttpClient http;

    /** Until then it has no idle connection, so a long outage replaces it only once. */
    volatile boolean answered;

    Pool(HttpClient http) {
      this.http = http;
    }
  }

  /** Creates a client that trusts the JVM's trust store. */
  public WebClient(Duration connect) {
    this(connect, UnaryOperator.identity());
  }

  /**
   * @param settings adds those of TLS and threads
   */
  public WebClient(Duration connect, UnaryOperator<HttpClient.Builder> settings) {
    this(Proxies.SYSTEM, connect, settings);
  }

  WebClient(Proxies proxies, Duration connect, UnaryOperator<HttpClient.Builder> settings) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connect);
    this.proxies = proxies;
    this.connect = connect;
    this.builder = settings.apply(proxies.isEmpty() ? builder : builder.proxy(proxies.selector()));
    this.pool = new Pool(this.builder.build());
  }

  private void renewIfSilent(Pool used, Throwable failure) {
    if (isSilence(failure)) {
      renew(used);
    }
  }

  private synchronized void renew(Pool used) {
    if (pool == used && used.answered) {
      pool = new Pool(builder.build());
    }
  }

  /** Returns true if a timeout caused the failure. */
  public static boolean isSilence(@Nullable Throwable failure) {
    return failure instanceof HttpTimeoutException
        || failure instanceof TimeoutException
        || (failure != null && isSilence(failure.getCause()));
  }

  /** Returns the whole answer. One that is longer, or outlasts the request's timeout, fails. */
  public WebAnswer exchange(HttpRequest request, int maxBytes)
      throws IOException, InterruptedException {
    // The request's own timeout ends when the headers arrive, so the body needs its own.
    long end = System.nanoTime() + request.timeout().orElse(ANSWER).plus(connect).toNanos();
    HttpResponse<Octets> response =
        send(request, head -> new BoundedBody(maxBytes, Duration.ofNanos(end - System.nanoTime())));
    return answer(response.statusCode(), response.headers(), response.body());
  }

  /** Returns the answer with as much of its first 2 KiB as arrives within a second. */
  public WebAnswer excerpt(HttpRequest request) throws IOException, InterruptedException {
    AtomicReference<Supplier<WebAnswer>> begun = new AtomicReference<>();
    try {
      HttpResponse<Octets> response =
          send(
              request,
              head -> {
                BoundedBody body = new BoundedBody(EXCERPT_BYTES, EXCERPT_TIME);
                begun.set(() -> answer(head.statusCode(), head.headers(), body.received()));
                return body;
              });
      return answer(response.statusCode(), response.headers(), response.body());
    } catch (IOException e) {
      Supplier<WebAnswer> part = begun.get();
      if (part == null || e instanceof ProxyException) {
        throw e;
      }
      return part.get();
    }
  }

  private static WebAnswer answer(int status, HttpHeaders headers, Octets body) {
    return new WebAnswer(
        status,
        headers.firstValue("Location"),
        headers.firstValue("Retry-After"),
        headers.firstValue("Date"),
        body);
  }

  public <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    Pool used = pool;
    try {
      HttpResponse<T> response = used.http.send(withLogin(request), body);
      used.answered = true;
      return admitted(response);
    } catch (IOException e) {
      renewIfSilent(used, e);
      throw e;
    } catch (IllegalArgumentException e) {
      throw new IOException("the head of the answer cannot be read", e);
    }
  }

  /** Starts a call, which ends if the result is cancelled. */
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, HttpResponse.BodyHandler<T> body) {
    Pool used = pool;
    try {
      CompletableFuture<HttpResponse<T>> call =
          used.http
              .sendAsync(withLogin(request), body)
              .thenApply(response -> {
                used.answered = true;
                try {
                  return admitted(response);
                } catch (ProxyException e) {
                  throw new CompletionException(e);
                }
              });
      return watched(call, used);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Renews the connections before the caller learns of the silence. Java's own future would not do:
   * once cancelled, it may fail on another thread first, and with any exception.
   */
  private <T> CompletableFuture<T> watched(CompletableFuture<T> call, Pool used) {
    CompletableFuture<T> result =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean interrupt) {
            boolean cancelled = super.cancel(interrupt);
            if (cancelled) {
              renew(used);
              call.cancel(interrupt);
            }
            return cancelled;
          }
        };
    var _ =
        call.whenComplete((response, failure) -> {
          if (failure == null) {
            result.complete(response);
          } else {
            renewIfSilent(used, failure);
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  /**
   * Java sends this header only to the proxy. An {@code Authenticator} would also act on a server's
   * 401, and hide its answer.
   */
  private HttpRequest withLogin(HttpRequest request) throws IOException {
    if (proxies.isEmpty()) {
      return request;
    }
    Optional<String> login = proxies.of(request.uri().toURL()).flatMap(HttpProxy::authorization);
    return login.isEmpty()
        ? request
        : HttpRequest.newBuilder(request, (name, value) -> true)
            .header(PROXY_LOGIN, login.get())
            .build();
  }

  private static <T> HttpResponse<T> admitted(HttpResponse<T> response) throws ProxyException {
    if (response.statusCode() == HttpURLConnection.HTTP_PROXY_AUTH) {
      throw new ProxyException(
          "the proxy answered 407, and needs the right USER:PASSWORD@ before its host");
    }
    return response;
  }
}
