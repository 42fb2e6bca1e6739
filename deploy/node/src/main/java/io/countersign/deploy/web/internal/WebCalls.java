package io.countersign.deploy.web.internal;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.web.internal.Origin;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import io.countersign.web.internal.ResponseBudget;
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
  private final CallRate rate;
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
  WebCalls(List<WebRoute> routes, Executor threads, Optional<ResponseBudget> unread, Clock clock) {
    this.clock = clock;
    this.unread = unread;
    this.routes = List.copyOf(routes);
    this.threads = threads;
    this.rate = new CallRate(PER_SECOND, clock);
  }

  /**
   * @param rules throws a {@link Refusal} if the call must not reach a route
   * @param wording turns a refusal of this call into its answer
   */
  CompletionStage<Reply> answer(Request request, Runnable rules, Function<Refusal, Reply> wording) {
    Exchange exchange = new Exchange(request, wording);
    if (!rate.admits(request.peer().address()) || !exchange.ticket.take(running)) {
      return CompletableFuture.completedFuture(
          BrowserRules.withHeaders(wording.apply(Refusal.tooManyCalls())));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return BrowserRules.withHeaders(exchange.bounded(exchange.reply(rules)));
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
    private final Request request;
    private final Function<Refusal, Reply> refusals;
    private final InetAddress caller;
    private final Admissions.Ticket ticket;

    /** Completes if the call loses its slots to another address while it waits for its body. */
    private final CompletableFuture<Boolean> evicted = new CompletableFuture<>();

    Exchange(Request request, Function<Refusal, Reply> refusals) {
      this.request = request;
      this.refusals = refusals;
      this.caller = request.peer().address();
      this.ticket = admissions.ticket(caller, () -> evicted.complete(true));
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
      String path = request.path();
      WebRoute route =
          routes.stream()
              .filter(one -> one.matches(request.method(), path))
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
                          ? Optional.of(request.mediaType())
                          : request.header(name),
                  () -> body(route.maxBytes()),
                  request.query().toMap(),
                  request.peer().certificates()));
    }

    private byte[] body(int maxBytes) throws InterruptedException {
      long length = request.body().length().orElse(-1);
      if (length < 0 || length > maxBytes) {
        throw new Refusal(
            length < 0 ? 411 : 413,
            "too-large",
            "a body needs a Content-Length of at most " + maxBytes);
      }
      if (length > SMALL_BYTES && !ticket.take(length > MEDIUM_BYTES ? large : medium)) {
        throw new Refusal(503, "busy", "the server is reading other large calls: try again");
      }
      ticket.startReading();
      CompletableFuture<byte[]> reading =
          request.body().read(maxBytes, length > MEDIUM_BYTES ? LARGE_BODY : SMALL_BODY);
      var _ = evicted.thenRun(() -> reading.completeExceptionally(tooSlow()));
      try {
        byte[] body = reading.get();
        if (!ticket.finishReading()) {
          throw tooSlow();
        }
        return body;
      } catch (ExecutionException e) {
        throw tooSlow();
      }
    }

    private static Refusal tooSlow() {
      return new Refusal(408, "too-slow", "the body did not arrive in time: try again");
    }

    Reply bounded(Reply reply) {
      if (unread.isEmpty() || !request.isPost()) {
        return reply;
      }
      try {
        return unread.get().bounded(reply, Origin.of(caller, false).network());
      } catch (Refusal e) {
        return refusals.apply(e);
      }
    }
  }
}
