package io.countersign.deploy.web.internal;

import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.web.internal.ConnectionThrottle;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.ResponseBudget;
import io.countersign.web.internal.WebListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * A web server for browsers at one origin, for programs, or for a standard protocol such as ACME.
 */
public final class WebServer implements AutoCloseable {
  /** A quarter of them may be idle, each with an unfinished head of up to 32 KiB in memory. */
  private static final int CONNECTIONS = 1024;

  /** Longer than any relayed long poll. */
  private static final Duration IDLE = Duration.ofSeconds(90);

  /**
   * A sign-in lifts no limit, so the 20 turns a second of one address cover {@link
   * WebCalls#PER_SECOND}.
   */
  static final ConnectionThrottle.Rate TURNS = new ConnectionThrottle.Rate(60, 600, 32);

  /** A browser sends about 20. */
  private static final int HEADER_LINES = 32;

  private static final int THREADS = 4;

  /** A server for programs answers many short calls, whose TLS takes most of their time. */
  private static final int API_THREADS = 16;

  private final WebListener listener;
  private final ExecutorService threads = Executors.newCachedThreadPool(WebServer::daemon);
  private final CompletableFuture<URI> origin = new CompletableFuture<>();

  WebServer(
      InetSocketAddress address,
      Optional<Supplier<SSLEngine>> tls,
      IntFunction<URI> originAt,
      List<WebRoute> routes,
      Optional<DirectRoute> direct,
      Optional<Function<Refusal, Reply>> protocol,
      Clock clock,
      LongSupplier nanos)
      throws IOException {
    Optional<ResponseBudget> unread =
        direct.isEmpty() && protocol.isEmpty()
            ? Optional.of(
                new ResponseBudget(() ->
                    new Refusal(
                        503, "busy", "the server is sending other large answers: try again")))
            : Optional.empty();
    WebCalls calls = new WebCalls(routes, threads, unread, clock);
    WebListener.Service service =
        direct.isPresent() ? new Api(calls, direct.get()) : new Service(calls, protocol);
    // Plain HTTP has no handshakes, and a server for programs has quotas of its own.
    ConnectionThrottle.Rate rate =
        tls.isPresent() && direct.isEmpty() ? TURNS : ConnectionThrottle.Rate.UNLIMITED;
    var limits =
        new WebListener.Limits(
            CONNECTIONS,
            IDLE,
            HEADER_LINES,
            WebListener.Limits.HEAD_TIME,
            direct.isPresent() ? API_THREADS : THREADS);
    var fairness = new WebListener.Fairness(new ConnectionThrottle(rate, nanos), Set.of());
    try {
      var resolved = new InetSocketAddress(address.getHostString(), address.getPort());
      listener = WebListener.start("web", resolved, tls, limits, fairness, service);
      origin.complete(originAt.apply(listener.address().getPort()));
    } catch (IOException e) {
      throw new IOException(
          "cannot listen at %s:%d: the port is in use or not allowed, or the address is not this machine's"
              .formatted(address.getHostString(), address.getPort()),
          e);
    }
  }

  /**
   * Listens with TLS.
   *
   * @param origin spelled as a browser sends it
   * @param tls asked for each connection, so that a renewed certificate takes effect
   * @param routes the first that matches answers
   * @throws IOException if the address cannot be bound
   */
  public static WebServer https(
      InetSocketAddress address,
      URI origin,
      Supplier<SSLContext> tls,
      List<WebRoute> routes,
      Clock clock)
      throws IOException {
    return new WebServer(
        address,
        Optional.of(() -> engine(tls.get())),
        port -> origin,
        routes,
        Optional.empty(),
        Optional.empty(),
        clock,
        System::nanoTime);
  }

  /**
   * Listens with TLS for programs as well as browsers, under any name that its certificate has. It
   * asks for a client certificate, and leaves its validation to the routes.
   *
   * @param direct is asked before the other routes
   * @throws IOException if the address cannot be bound
   */
  public static WebServer api(
      InetSocketAddress address,
      Supplier<SSLContext> tls,
      DirectRoute direct,
      List<WebRoute> routes,
      Clock clock)
      throws IOException {
    Supplier<SSLEngine> engines =
        () -> {
          SSLEngine engine = engine(tls.get());
          engine.setWantClientAuth(true);
          return engine;
        };
    return new WebServer(
        address,
        Optional.of(engines),
        port -> URI.create("https://localhost:" + port),
        routes,
        Optional.of(direct),
        Optional.empty(),
        clock,
        System::nanoTime);
  }

  /**
   * Listens without TLS at {@code http://localhost}, which browsers treat as secure.
   *
   * @param port 0 for any free one
   * @throws IOException if the port cannot be bound
   */
  public static WebServer loopback(int port, List<WebRoute> routes, Clock clock)
      throws IOException {
    return new WebServer(
        new InetSocketAddress(InetAddress.getLoopbackAddress().getHostAddress(), port),
        Optional.empty(),
        bound -> URI.create("http://localhost" + (bound == 80 ? "" : ":" + bound)),
        routes,
        Optional.empty(),
        Optional.empty(),
        clock,
        System::nanoTime);
  }

  /**
   * Listens for the clients of a standard protocol, under any name. No route may trust a cookie or
   * an address.
   *
   * @param refusals words the server's own refusals in that protocol
   * @throws IOException if the address cannot be bound
   */
  public static WebServer protocol(
      InetSocketAddress address,
      Optional<Supplier<SSLContext>> tls,
      List<WebRoute> routes,
      Function<Refusal, Reply> refusals,
      Clock clock)
      throws IOException {
    return new WebServer(
        address,
        tls.map(context -> () -> withTls12(engine(context.get()))),
        port -> URI.create((tls.isPresent() ? "https" : "http") + "://localhost:" + port),
        routes,
        Optional.empty(),
        Optional.of(refusals),
        clock,
        System::nanoTime);
  }

  public URI origin() {
    return origin.join();
  }

  private static SSLEngine engine(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
    return engine;
  }

  /** Windows Server 2019 has no TLS 1.3. All suites have forward secrecy and AEAD. */
  private static SSLEngine withTls12(SSLEngine engine) {
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites())
            .filter(suite -> suite.matches("TLS_(ECDHE_\\w+_WITH_)?(AES_\\d+_GCM|CHACHA20)_.*"))
            .toArray(String[]::new));
    return engine;
  }

  private static Thread daemon(Runnable task) {
    return DaemonThreads.create("web-call", task);
  }

  private static Refusal unreadable(int status, String reason) {
    return new Refusal(status, status == 500 ? "internal" : "bad-request", reason);
  }

  /** Anybody may load a page, so all callers stay strangers and share connections by address. */
  private final class Service implements WebListener.Service {
    private final WebCalls calls;
    private final Optional<Function<Refusal, Reply>> protocol;

    Service(WebCalls calls, Optional<Function<Refusal, Reply>> protocol) {
      this.protocol = protocol;
      this.calls = calls;
    }

    @Override
    public CompletionStage<Reply> answer(Request request) {
      return origin.thenCompose(own ->
          protocol.isPresent()
              ? calls.answer(request, () -> {}, protocol.get())
              : calls.answer(
                  request,
                  () -> BrowserRules.check(request, own),
                  refusal -> ErrorPages.answer(request, refusal, Optional.of(own))));
    }

    @Override
    public Reply refusal(int status, String reason) {
      return BrowserRules.withHeaders(
          protocol.orElse(Refusal::reply).apply(unreadable(status, reason)));
    }
  }

  /** A caller is known once the direct route has served them. */
  private record Api(WebCalls calls, DirectRoute direct) implements WebListener.Service {
    @Override
    public CompletionStage<Reply> answer(Request request) {
      if (!direct.takes(request)) {
        return calls.answer(
            request,
            () -> BrowserRules.checkSite(request),
            refusal -> ErrorPages.answer(request, refusal, Optional.empty()));
      }
      return direct
          .answer(request)
          .thenApply(reply -> {
            if (!reply.isFailure()) {
              request.peer().proved();
            }
            return reply;
          });
    }

    @Override
    public Reply refusal(int status, String reason) {
      return BrowserRules.withHeaders(unreadable(status, reason).reply());
    }
  }

  /** Stops listening. A running call is not interrupted, since that would close its files. */
  @Override
  public void close() {
    listener.close();
    threads.shutdown();
  }
}
