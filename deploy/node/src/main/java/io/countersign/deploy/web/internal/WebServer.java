package io.countersign.deploy.web.internal;

import akka.actor.ActorSystem;
import akka.dispatch.Dispatchers;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.Materializer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.coordinator.http.internal.Allowance;
import io.countersign.coordinator.http.internal.Listener;
import io.countersign.coordinator.http.internal.ResponseBudget;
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
import java.util.concurrent.CompletionException;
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
import org.jspecify.annotations.Nullable;

/**
 * A web server for browsers, at one origin. It has an actor system of its own, so that its callers
 * cannot delay a node's messages.
 */
public final class WebServer implements AutoCloseable {
  /** A quarter of them may be idle, each with an unfinished head of up to 256 KiB in memory. */
  private static final int CONNECTIONS = 1024;

  /** Longer than any relayed long poll. */
  private static final Duration IDLE = Duration.ofSeconds(90);

  /**
   * A sign-in lifts no limit, so the 20 turns a second of one address cover {@link
   * WebCalls#PER_SECOND}.
   */
  static final Allowance.Rate TURNS = new Allowance.Rate(60, 600, 32);

  private static final String SETTINGS =
      """
      akka {
        loglevel = ERROR
        stdout-loglevel = OFF
        loggers = ["akka.event.slf4j.Slf4jLogger"]
        log-dead-letters = off
        daemonic = on
        jvm-shutdown-hooks = off
        library-extensions = []
        java-flight-recorder.enabled = off
        scheduler.tick-duration = 100 ms
        actor.default-dispatcher.executor = "io.countersign.deploy.cluster.internal.FreshTasks"
        actor.default-dispatcher.fork-join-executor { parallelism-min = 2, parallelism-max = 4 }
        actor.internal-dispatcher = akka.actor.default-dispatcher
        http.server {
          server-header = ""
          idle-timeout = 90 s
          request-timeout = off
          parsing {
            max-content-length = 32m
            # A browser sends about 20. Each may have 8 KiB, as a domain's cookies can.
            max-header-count = 32
            # Headers are compared as they were sent.
            modeled-header-parsing = off
          }
        }
      }
      """;

  /** Further settings of a server for programs. Its routes limit their bodies themselves. */
  private static final String API =
      """
      akka {
        actor.default-dispatcher.fork-join-executor.parallelism-max = 16
        http.server.parsing { max-content-length = infinite, tls-session-info-header = on }
      }
      """;

  private final ActorSystem system;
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
    Config settings = ConfigFactory.parseString(SETTINGS + (direct.isPresent() ? API : ""));
    system = ActorSystem.create("web", settings.withFallback(ConfigFactory.defaultReference()));
    Materializer streams = Materializer.matFromSystem(system);
    Optional<ResponseBudget> unread =
        direct.isEmpty() && protocol.isEmpty()
            ? Optional.of(
                new ResponseBudget(
                    system,
                    () ->
                        new Refusal(
                            503, "busy", "the server is sending other large answers: try again")))
            : Optional.empty();
    WebCalls calls =
        new WebCalls(routes, threads, streams, protocol.orElse(Refusal::reply), unread, clock);
    Listener.Service service =
        direct.isPresent()
            ? new Api(calls, direct.get(), streams)
            : new Service(calls, protocol.isEmpty());
    // Plain HTTP has no handshakes, and a server for programs has quotas of its own.
    Allowance.Rate rate = tls.isPresent() && direct.isEmpty() ? TURNS : Allowance.Rate.UNLIMITED;
    var fairness =
        new Listener.Fairness(
            new Allowance(rate, nanos), Set.of(), Dispatchers.DefaultDispatcherId());
    Listener listener =
        new Listener(
            system, ServerSettings.create(system), tls, CONNECTIONS, IDLE, service, fairness);
    try {
      int port =
          listener
              .bind(address.getHostString(), address.getPort())
              .toCompletableFuture()
              .join()
              .localAddress()
              .getPort();
      origin.complete(originAt.apply(port));
    } catch (CompletionException e) {
      close();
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
    Thread thread = new Thread(task, "web-call");
    thread.setDaemon(true);
    return thread;
  }

  private final class Service implements Listener.Service {
    private final WebCalls calls;

    private final boolean forBrowsers;

    Service(WebCalls calls, boolean forBrowsers) {
      this.forBrowsers = forBrowsers;
      this.calls = calls;
    }

    @Override
    public CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller) {
      return origin.thenCompose(
          own ->
              calls.answer(
                  request,
                  caller,
                  forBrowsers ? () -> BrowserRules.check(request, own) : () -> {}));
    }

    /** Anybody may load a page, so idle connections are shared out by address alone. */
    @Override
    public boolean isStranger(HttpRequest request, @Nullable HttpResponse answer) {
      return true;
    }
  }

  private record Api(WebCalls calls, DirectRoute direct, Materializer streams)
      implements Listener.Service {
    @Override
    public CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller) {
      return direct.takes(request)
          ? direct.answer(request, caller, streams)
          : calls.answer(request, caller, () -> BrowserRules.checkSite(request));
    }

    @Override
    public boolean isStranger(HttpRequest request, @Nullable HttpResponse answer) {
      return answer == null || answer.status().isFailure() || !direct.takes(request);
    }
  }

  /** Stops listening. A running call is not interrupted, since that would close its files. */
  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
    threads.shutdown();
  }
}
