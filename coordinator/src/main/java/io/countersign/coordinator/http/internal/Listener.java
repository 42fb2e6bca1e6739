package io.countersign.coordinator.http.internal;

import akka.NotUsed;
import akka.actor.ClassicActorSystemProvider;
import akka.dispatch.Dispatchers;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import akka.stream.ActorAttributes;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import akka.stream.TLSClosing;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.TLS;
import akka.stream.javadsl.TLSPlacebo;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.DurationConverters;

/**
 * TCP listener of an HTTP server. Akka HTTP's own listener stops accepting at its connection limit,
 * so idle connections could lock everyone out. This one keeps accepting and evicts old connections
 * ({@link ConnectionTable}) below the TLS layer, without the peer's cooperation.
 *
 * <p>Connections are accepted one after another, so accepting must be cheap: a connection gets its
 * TLS engine and HTTP parser only when its first byte has arrived and the {@link Allowance} gives
 * it a turn, and on its own stream's thread.
 */
public final class Listener {
  /** Linux's own limit. A client that finds the backlog full waits a second before it retries. */
  private static final int BACKLOG = 4096;

  private static final Duration TICK = Duration.ofMillis(100);
  private static final AttributeKey<Runnable> PROOF = AttributeKey.create("proof", Runnable.class);

  /**
   * The treatment of callers who have not proved their credentials.
   *
   * @param proxies the addresses whose PROXY headers are believed
   * @param dispatcher runs TLS, the parser and the start of each call
   */
  public record Fairness(Allowance allowance, Set<InetAddress> proxies, String dispatcher) {}

  /** The application behind a listener. */
  public interface Service {
    CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller);

    /**
     * Returns true if the exchange did not show that the caller is known. It is also asked when the
     * request arrives, without an answer.
     */
    boolean isStranger(HttpRequest request, @Nullable HttpResponse answer);
  }

  private final ClassicActorSystemProvider system;
  private final Duration idle;
  private final Service service;

  /** HTTP over TLS. Built once and run for each connection, as Akka HTTP's own listener does. */
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> layers;

  private final Materializer materializer;
  private final ConnectionTable callers;
  private final Fairness fairness;
  private final AtomicBoolean ticking = new AtomicBoolean();

  /** Creates a listener that delays nobody. */
  public Listener(
      ClassicActorSystemProvider system,
      ServerSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      int connections,
      Duration idle,
      Service service) {
    this(
        system,
        settings,
        tls,
        connections,
        idle,
        service,
        new Fairness(
            new Allowance(Allowance.Rate.UNLIMITED, System::nanoTime),
            Set.of(),
            Dispatchers.DefaultDispatcherId()));
  }

  /**
   * @param tls creates server engines; empty for plain HTTP
   * @param connections the most that are open; a further one evicts another
   */
  public Listener(
      ClassicActorSystemProvider system,
      ServerSettings settings,
      Optional<Supplier<SSLEngine>> tls,
      int connections,
      Duration idle,
      Service service,
      Fairness fairness) {
    this.fairness = fairness;
    this.system = system;
    this.idle = idle;
    this.service = service;
    BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> transport =
        tls.isPresent() ? TLS.create(tls.get(), session -> {}, TLSClosing.eagerClose()) : plain();
    this.layers =
        Http.get(system).serverLayer(settings).atop(framingGuard(settings)).atop(transport);
    this.materializer = Materializer.createMaterializer(system);
    this.callers = new ConnectionTable(connections, fairness.allowance()::knows);
  }

  /** Notes that the request's credentials are valid, before an upload or a long wait. */
  public static void proved(HttpRequest request) {
    request.getAttribute(PROOF).ifPresent(Runnable::run);
  }

  /** Returns a request that came inside another, so that its proof counts for the connection. */
  public static HttpRequest within(HttpRequest outer, HttpRequest inner) {
    return inner.addAttribute(PROOF, () -> proved(outer));
  }

  /** Returns a layer that gives each connection its own {@link RequestFraming}. */
  private static BidiFlow<SslTlsOutbound, SslTlsOutbound, SslTlsInbound, SslTlsInbound, NotUsed>
      framingGuard(ServerSettings settings) {
    int maxExtension = settings.getParserSettings().getMaxChunkExtLength();
    return BidiFlow.fromFlows(
        Flow.of(SslTlsOutbound.class),
        Flow.of(SslTlsInbound.class)
            .statefulMapConcat(
                () -> {
                  RequestFraming framing = new RequestFraming(maxExtension);
                  return in ->
                      List.of(
                          in instanceof SessionBytes data
                              ? new SessionBytes(data.session(), framing.filter(data.bytes()))
                              : in);
                }));
  }

  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> plain() {
    return BidiFlow.<SslTlsOutbound, SslTlsOutbound, SessionBytes, SslTlsInbound>fromFunctions(
            out -> out, in -> in)
        .atop(TLSPlacebo.getInstance());
  }

  /**
   * @return fails if the address cannot be bound
   */
  public CompletionStage<Tcp.ServerBinding> bind(String host, int port) {
    return Tcp.get(system.classicSystem())
        .bind(host, port, BACKLOG, List.of(), /* halfClose= */ false, Optional.empty())
        .to(Sink.foreach(this::serve))
        .addAttributes(ActorAttributes.dispatcher(fairness.dispatcher()))
        .run(materializer);
  }

  private void serve(Tcp.IncomingConnection connection) {
    SharedKillSwitch end = KillSwitches.shared("connection");
    InetAddress peer = connection.remoteAddress().getAddress();
    boolean fromProxy = fairness.proxies().contains(peer);
    // Abort, because a graceful shutdown would wait for a client that does not read.
    ConnectionTable.Caller caller =
        new ConnectionTable.Caller(
            Origin.of(peer, fromProxy), () -> end.abort(new EvictedException()));
    callers.accepted(caller);
    Connection served = new Connection(caller, peer);
    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> ending =
        BidiFlow.fromFlows(
            Flow.of(ByteString.class)
                .via(end.flow())
                .watchTermination(
                    (unused, done) -> {
                      done.whenComplete((a, failure) -> served.close());
                      return NotUsed.getInstance();
                    }),
            Flow.of(ByteString.class).via(end.flow()));
    BidiFlow.<ByteString, ByteString>bidirectionalIdleTimeout(idle)
        .atop(ending)
        .join(connection.flow())
        .join(Flow.fromGraph(new Entrance(fromProxy, served)).via(Flow.lazyFlow(served::http)))
        .addAttributes(ActorAttributes.dispatcher(fairness.dispatcher()))
        .run(materializer);
  }

  /** Closes a connection that was evicted to make room for a new one. */
  private static final class EvictedException extends IOException {
    private static final long serialVersionUID = 1L;

    EvictedException() {
      super("there are too many connections");
    }
  }

  /** Gives out turns for as long as connections wait, so that an idle listener needs no timer. */
  private void tick() {
    if (fairness.allowance().hasWaiting() && ticking.compareAndSet(false, true)) {
      var unused =
          materializer.scheduleOnce(
              DurationConverters.toScala(TICK),
              () -> {
                ticking.set(false);
                fairness.allowance().admit();
                tick();
              });
    }
  }

  private CompletableFuture<Boolean> awaited(CompletableFuture<Boolean> turn) {
    if (!turn.isDone()) {
      tick();
    }
    return turn;
  }

  /** Serves one connection, and accounts for it in the table and the allowance. */
  private final class Connection implements Entrance.Gate {
    private final ConnectionTable.Caller caller;
    private volatile InetAddress from;
    private volatile Allowance.Ticket ticket;

    Connection(ConnectionTable.Caller caller, InetAddress peer) {
      this.caller = caller;
      this.from = peer;
      this.ticket = fairness.allowance().open(Origin.of(peer, false));
    }

    @Override
    public void identify(ProxyHeader header) {
      InetAddress client = header.client().orElse(from);
      Origin origin = Origin.of(client, header.length() > 0);
      from = client;
      ticket = fairness.allowance().open(origin);
      callers.identified(caller, origin);
    }

    @Override
    public CompletableFuture<Boolean> read(int bytes) {
      return awaited(ticket.read(bytes));
    }

    Flow<ByteString, ByteString, NotUsed> http() {
      callers.handshakeStarted(caller);
      return Flow.of(HttpRequest.class).mapAsync(1, this::inTurn).join(layers);
    }

    private CompletionStage<HttpResponse> inTurn(HttpRequest request) {
      if (!service.isStranger(request, null)) {
        ticket.proved();
      }
      CompletableFuture<Boolean> turn = awaited(ticket.call());
      return turn.isDone()
          ? answer(request)
          : turn.thenComposeAsync(
              given -> answer(request),
              system.classicSystem().dispatchers().lookup(fairness.dispatcher()));
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request) {
      callers.requestArrived(caller);
      return service
          .answer(request.addAttribute(PROOF, ticket::proved), from)
          .whenComplete(
              (answer, failure) -> {
                if (service.isStranger(request, answer)) {
                  callers.answeredStranger(caller);
                } else {
                  ticket.proved();
                  callers.answered(caller);
                }
              });
    }

    void close() {
      ticket.close();
      callers.closed(caller);
    }
  }
}
