package io.countersign.coordinator.http.internal;

import akka.NotUsed;
import akka.actor.ClassicActorSystemProvider;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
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
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TCP listener of an HTTP server. Akka HTTP's own listener stops accepting at its connection limit,
 * so idle connections could lock everyone out. This one keeps accepting and evicts old connections
 * ({@link ConnectionTable}) below the TLS layer, without the peer's cooperation.
 *
 * <p>Connections are accepted one after another, so accepting must be cheap: a connection gets its
 * TLS engine and HTTP parser only when its first byte arrives, and on its own stream's thread.
 */
public final class Listener {
  /** Linux's own limit. A client that finds the backlog full waits a second before it retries. */
  private static final int BACKLOG = 4096;

  /** The application behind a listener. */
  public interface Service {
    CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller);

    /** Returns true if the exchange did not show that the caller is known. */
    boolean isStranger(HttpRequest request, @Nullable HttpResponse answer);
  }

  private final ClassicActorSystemProvider system;
  private final Duration idle;
  private final Service service;

  /** HTTP over TLS. Built once and run for each connection, as Akka HTTP's own listener does. */
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> layers;

  private final Materializer materializer;
  private final ConnectionTable callers;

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
      Service service) {
    this.system = system;
    this.idle = idle;
    this.service = service;
    BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> transport =
        tls.isPresent() ? TLS.create(tls.get(), session -> {}, TLSClosing.eagerClose()) : plain();
    this.layers =
        Http.get(system).serverLayer(settings).atop(framingGuard(settings)).atop(transport);
    this.materializer = Materializer.createMaterializer(system);
    this.callers = new ConnectionTable(connections);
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
        .run(materializer);
  }

  private void serve(Tcp.IncomingConnection connection) {
    SharedKillSwitch end = KillSwitches.shared("connection");
    // Abort, because a graceful shutdown would wait for a client that does not read.
    ConnectionTable.Caller caller =
        new ConnectionTable.Caller(
            connection.remoteAddress().getAddress(), () -> end.abort(new EvictedException()));
    callers.accepted(caller);
    BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> ending =
        BidiFlow.fromFlows(
            Flow.of(ByteString.class)
                .via(end.flow())
                .watchTermination(
                    (unused, done) -> {
                      done.whenComplete((a, failure) -> callers.closed(caller));
                      return NotUsed.getInstance();
                    }),
            Flow.of(ByteString.class).via(end.flow()));
    BidiFlow.<ByteString, ByteString>bidirectionalIdleTimeout(idle)
        .atop(ending)
        .join(connection.flow())
        .join(Flow.lazyFlow(() -> onFirstByte(caller)))
        .run(materializer);
  }

  /** Closes a connection that was evicted to make room for a new one. */
  private static final class EvictedException extends IOException {
    private static final long serialVersionUID = 1L;

    EvictedException() {
      super("there are too many connections");
    }
  }

  private Flow<ByteString, ByteString, NotUsed> onFirstByte(ConnectionTable.Caller caller) {
    callers.handshakeStarted(caller);
    return Flow.of(HttpRequest.class).mapAsync(1, request -> answer(request, caller)).join(layers);
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, ConnectionTable.Caller caller) {
    callers.requestArrived(caller);
    return service
        .answer(request, caller.from())
        .whenComplete(
            (answer, failure) -> {
              if (service.isStranger(request, answer)) {
                callers.answeredStranger(caller);
              } else {
                callers.answered(caller);
              }
            });
  }
}
