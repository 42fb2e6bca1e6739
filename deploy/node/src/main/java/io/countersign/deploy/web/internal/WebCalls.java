package io.countersign.deploy.web.internal;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.KillSwitches;
import akka.stream.Materializer;
import akka.stream.SharedKillSwitch;
import akka.util.ByteString;
import io.countersign.coordinator.http.internal.Origin;
import io.countersign.coordinator.http.internal.ResponseBudget;
import io.countersign.protocol.evidence.EvidenceException;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** Admits the calls of a {@link WebServer} within its limits, and runs their routes. */
final class WebCalls {
  /** Loading a page takes some 50 calls, and an office shares one address. */
  static final int PER_SECOND = 500;

  /** Each open page keeps one call waiting for news. */
  private static final int RUNNING = 512;

  private static final int RUNNING_PER_ADDRESS = 128;

  /** Parsing multiplies a body's size, so only a few larger ones are in memory at a time. */
  private static final int SMALL_BYTES = 32 * 1024;

  private static final int MEDIUM_BYTES = 1024 * 1024;
  private static final Duration SMALL_BODY = Duration.ofSeconds(10);
  private static final Duration LARGE_BODY = Duration.ofSeconds(60);
  private static final int LOGGED_PER_MINUTE = 5;

  private final List<WebRoute> routes;
  private final Executor threads;
  private final Materializer streams;
  private final CallRate rate;
  private final Function<Refusal, Reply> refusals;
  private final Optional<ResponseBudget> unread;
  private final Slots running = new Slots(RUNNING, RUNNING_PER_ADDRESS);
  private final Slots medium = new Slots(16, 4);
  private final Slots large = new Slots(2, 1);
  private final Admissions admissions = new Admissions();
  private final Clock clock;
  private Instant minute = Instant.MIN;
  private int failures;

  /**
   * @param unread bounds the answers to POST until they are written; it throws a {@link Refusal}
   */
  WebCalls(
      List<WebRoute> routes,
      Executor threads,
      Materializer streams,
      Function<Refusal, Reply> refusals,
      Optional<ResponseBudget> unread,
      Clock clock) {
    this.clock = clock;
    this.unread = unread;
    this.refusals = refusals;
    this.routes = List.copyOf(routes);
    this.threads = threads;
    this.streams = streams;
    this.rate = new CallRate(PER_SECOND, clock);
  }

  /**
   * @param rules throws a {@link Refusal} if the call must not reach a route
   */
  CompletionStage<HttpResponse> answer(HttpRequest request, InetAddress caller, Runnable rules) {
    Exchange exchange = new Exchange(request, caller);
    if (!rate.admits(caller) || !exchange.ticket.take(running)) {
      return CompletableFuture.completedFuture(
          exchange.respond(refusals.apply(Refusal.tooManyCalls())));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return exchange.bounded(exchange.respond(exchange.reply(rules)));
          } finally {
            exchange.ticket.release();
          }
        },
        threads);
  }

  /** Logs only the first failures of each minute, since a stranger may be able to repeat one. */
  private synchronized void log(Exception failure) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.MINUTES);
    if (!now.equals(minute)) {
      minute = now;
      failures = 0;
    }
    if (++failures <= LOGGED_PER_MINUTE) {
      LoggerFactory.getLogger(WebServer.class)
          .error(
              "a call failed{}",
              failures < LOGGED_PER_MINUTE ? "" : "; no more are logged in this minute",
              failure);
    }
  }

  /** One request and its answer. */
  private final class Exchange {
    private final HttpRequest request;
    private final InetAddress caller;
    private final SharedKillSwitch upload = KillSwitches.shared("upload");
    private final Admissions.Ticket ticket;
    private boolean read;

    Exchange(HttpRequest request, InetAddress caller) {
      this.request = request;
      this.caller = caller;
      this.ticket = admissions.ticket(caller, () -> upload.abort(tooSlow()));
    }

    Reply reply(Runnable rules) {
      try {
        rules.run();
        return route();
      } catch (Refusal e) {
        return refusals.apply(e);
      } catch (EvidenceException e) {
        return refusals.apply(new Refusal(400, e.check(), String.valueOf(e.getMessage())));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return refusals.apply(Refusal.stopping());
      } catch (IOException | RuntimeException e) {
        log(e);
        return refusals.apply(
            new Refusal(500, "internal", "the call failed: see the server's output"));
      }
    }

    private Reply route() throws IOException, InterruptedException {
      String path = request.getUri().getPathString();
      WebRoute route =
          routes.stream()
              .filter(one -> one.matches(request.method().value(), path))
              .findFirst()
              .orElseThrow(() -> Refusal.notFound("this server has no such route"));
      return route
          .handler()
          .answer(
              new WebRoute.Call(
                  path.substring(route.path().length()),
                  caller,
                  name ->
                      name.equals("Content-Type")
                          ? Optional.of(request.entity().getContentType().mediaType().toString())
                          : BrowserRules.header(request, name),
                  () -> body(route.maxBytes()),
                  request.getUri().query().toMap(),
                  ClientCertificates.of(request)));
    }

    private byte[] body(int maxBytes) throws InterruptedException {
      long length = request.entity().getContentLengthOption().orElse(-1);
      if (length < 0 || length > maxBytes) {
        throw new Refusal(
            length < 0 ? 411 : 413,
            "too-large",
            "a body needs a Content-Length of at most " + maxBytes);
      }
      if (length > SMALL_BYTES && !ticket.take(length > MEDIUM_BYTES ? large : medium)) {
        throw new Refusal(503, "busy", "the server is reading other large calls: try again");
      }
      read = true;
      Duration time = length > MEDIUM_BYTES ? LARGE_BODY : SMALL_BODY;
      if (request.entity() instanceof HttpEntity.Strict whole) {
        return whole.getData().toArray();
      }
      ticket.startReading();
      try {
        ByteString body =
            request
                .transformEntityDataBytes(upload.<ByteString>flow())
                .entity()
                .toStrict(time.toMillis(), maxBytes, streams)
                .toCompletableFuture()
                .get()
                .getData();
        if (!ticket.finishReading()) {
          throw tooSlow();
        }
        return body.toArray();
      } catch (ExecutionException e) {
        throw tooSlow();
      }
    }

    private static Refusal tooSlow() {
      return new Refusal(408, "too-slow", "the body did not arrive in time: try again");
    }

    HttpResponse bounded(HttpResponse response) {
      if (unread.isEmpty() || !request.method().equals(HttpMethods.POST)) {
        return response;
      }
      try {
        return unread.get().bounded(response, Origin.of(caller, false).network());
      } catch (Refusal e) {
        return response(refusals.apply(e));
      }
    }

    HttpResponse respond(Reply reply) {
      if (!read) {
        // Otherwise the connection is reset, and a browser never sees the reason.
        request.discardEntityBytes(streams);
      }
      return response(reply);
    }

    private static HttpResponse response(Reply reply) {
      return HttpResponse.create()
          .withStatus(reply.status())
          .addHeaders(
              BrowserRules.HEADERS.stream()
                  .filter(
                      usual ->
                          reply.headers().stream()
                              .noneMatch(own -> usual.name().equals(own.getKey())))
                  .toList())
          .addHeaders(
              reply.headers().stream()
                  .<HttpHeader>map(one -> RawHeader.create(one.getKey(), one.getValue()))
                  .toList())
          .withEntity(ContentTypes.parse(reply.type()), reply.body().toByteArray());
    }
  }
}
