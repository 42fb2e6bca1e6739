package io.countersign.service.internal.http;

import io.countersign.client.internal.CallProof;
import io.countersign.deploy.web.internal.DirectRoute;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.Peer;
import io.countersign.service.internal.logon.Session;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Operation;
import io.countersign.web.internal.Body;
import io.countersign.web.internal.BodyException;
import io.countersign.web.internal.BodySource;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code POST /v1/do}. A body is read only after the token was checked, and no result leaves
 * before its audit entry is synced. No thread waits for that.
 */
final class DoRoute implements DirectRoute {
  /** The limit of a call that encrypts, signs or authenticates. */
  private static final int MAX_PROTECTING_BYTES = 2 * 1024 * 1024;

  /** Room for the outputs of any such call, which have a header each and are in base64 twice. */
  static final int MAX_JSON_BYTES = 2 * MAX_PROTECTING_BYTES;

  /** Every connection may hold a body of this size. Larger ones share a budget. */
  private static final int SMALL_BYTES = 16 * 1024;

  private static final int BUDGET_BYTES = 8 * MAX_JSON_BYTES;
  private static final int STREAMS = 8;
  private static final Duration BODY_TIME = Duration.ofSeconds(30);

  /** A refused stream is read this far beyond its type's limit, so its sender sees the answer. */
  private static final long DRAIN_BYTES = 64L * 1024 * 1024;

  private final LifeCycle service;
  private final Audit audit;
  private final Metrics metrics;
  private final Path spoolFolder;
  private final Threads threads;
  private final Semaphore budget = new Semaphore(BUDGET_BYTES);
  private final Semaphore streams = new Semaphore(STREAMS);
  private final Semaphore ringWaits = new Semaphore(64);
  private final Semaphore batches = new Semaphore(32);

  /**
   * @param quick a few threads for calls that only compute
   * @param slow a thread for each call that waits for its stream or the ring, and for each batch
   */
  record Threads(Executor quick, Executor slow) {}

  DoRoute(LifeCycle service, Audit audit, Metrics metrics, Path spoolFolder, Threads threads) {
    this.service = service;
    this.audit = audit;
    this.metrics = metrics;
    this.spoolFolder = spoolFolder;
    this.threads = threads;
  }

  @Override
  public boolean takes(Request request) {
    return request.isPost() && request.path().equals("/v1/do");
  }

  @Override
  public CompletionStage<Reply> answer(Request request) {
    Exchange exchange = new Exchange(request);
    return CompletableFuture.supplyAsync(exchange::begin, threads.quick())
        .thenCompose(started -> started)
        .thenApply(exchange::confirmed)
        .handle((done, failure) -> failure == null ? done : exchange.refused(failure))
        .thenCompose(exchange::logged);
  }

  private record Outcome(String name, Reply response) {}

  /** One call. Its steps run one after another, on various threads. */
  private final class Exchange {
    private final Request request;
    private final Peer peer;
    private final CallEntry entry;
    private final List<Runnable> releases = new ArrayList<>(2);
    private final AtomicBoolean released = new AtomicBoolean();
    private Runnable confirm = () -> {};

    Exchange(Request request) {
      this.request = request;
      this.peer = new Peer(request.peer().address(), request.peer().certificates());
      this.entry = new CallEntry(audit, metrics, "do", request.peer().address());
    }

    CompletionStage<Outcome> begin() {
      LifeCycle.Admission admission = service.admit();
      releases.add(admission::close);
      confirm = admission::confirm;
      String token = ApiRoutes.bearer(request.header("Authorization"));
      Session session =
          admission
              .unsealed()
              .logon()
              .verify(token, peer, request.header(CallProof.HEADER).orElse(null));
      entry.admit(session);
      Operations operations = admission.unsealed().operations();
      return request.target().contains("?")
          ? raw(session, operations)
          : body().thenCompose(body -> json(session, operations, body));
    }

    private CompletionStage<Outcome> json(Session session, Operations operations, byte[] body) {
      DoRequest asked = DoRequest.ofJson(body);
      entry.asked(asked);
      Call call = entry.call(service.policy(), session, asked.sentence());
      var _ = call.decision();
      if (asked.protects() && body.length > MAX_PROTECTING_BYTES) {
        throw tooLarge();
      }
      asked.requireData();
      if (!asked.items().isEmpty()) {
        take(batches, 1);
        return CompletableFuture.supplyAsync(
                () -> operations.performAll(call, asked.items()), threads.slow())
            .thenApply(result -> outcome(result, openable(asked, Answers.json(result))));
      }
      return run(
          call,
          () -> {
            Result result = operations.perform(call, asked.input());
            return outcome(result, Answers.json(result));
          });
    }

    /** Refuses a batch whose ciphertexts would not fit into one call, with their contexts. */
    private static Reply openable(DoRequest asked, Reply reply) {
      if (asked.sentence().op().encrypts()
          && reply.body().length() + asked.items().size() * DoRequest.CONTEXT_ROOM
              > MAX_JSON_BYTES) {
        throw ServiceException.tooLarge(
            "the results would be too large for one call: split the batch");
      }
      return reply;
    }

    private CompletionStage<Outcome> raw(Session session, Operations operations) {
      DoRequest asked =
          DoRequest.ofQuery(request.query().values(), request.header("Countersign-Signature"));
      entry.asked(asked);
      Call call = entry.call(service.policy(), session, asked.sentence());
      var _ = call.decision();
      if (asked.takesData()
          && request.header("Content-Length").isEmpty()
          && request.header("Transfer-Encoding").isEmpty()) {
        throw ServiceException.badRequest(
            "the body is missing: send the data as the body, or 'Content-Length: 0' if there are no bytes");
      }
      if (request.body().length().orElse(Long.MAX_VALUE) <= SMALL_BYTES
          || asked.sentence().op() == Operation.RANDOM) {
        return body().thenCompose(body -> run(call, () -> small(operations, call, asked, body)));
      }
      take(streams, 1);
      return CompletableFuture.supplyAsync(() -> large(operations, call, asked), threads.slow());
    }

    private CompletionStage<Outcome> run(Call call, Supplier<Outcome> work) {
      if (!call.waitsForRing()) {
        return CompletableFuture.completedFuture(work.get());
      }
      take(ringWaits, 1);
      return CompletableFuture.supplyAsync(work, threads.slow());
    }

    private Outcome small(Operations operations, Call call, DoRequest asked, byte[] body) {
      entry.read(body.length);
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      Result result =
          asked.sentence().op() == Operation.RANDOM
              ? operations.perform(call, asked.input())
              : stream(operations, call, asked.input(), new ByteArrayInputStream(body), out);
      return outcome(
          result,
          result instanceof Result.Written
              ? Reply.ok(Reply.BYTES, out.toByteArray())
              : Answers.raw(result));
    }

    private Outcome large(Operations operations, Call call, DoRequest asked) {
      Spool spool = new Spool(spoolFolder);
      releases.add(spool::close);
      BodySource arriving = request.body().source();
      BodySource counted =
          () ->
              arriving
                  .next()
                  .thenApply(piece -> {
                    piece.ifPresent(bytes -> entry.read(bytes.remaining()));
                    return piece;
                  });
      InputStream in = new Body(request.body().length(), counted).stream(BODY_TIME);
      try {
        Result result = stream(operations, call, asked.input(), in, spool.output());
        return result instanceof Result.Written
            ? new Outcome(Audit.OK, spooled(spool))
            : outcome(result, Answers.raw(result));
      } finally {
        drain(in, call.decision().type().maxSize() + DRAIN_BYTES);
      }
    }

    private static Result stream(
        Operations operations, Call call, Input input, InputStream in, OutputStream out) {
      try {
        return operations.stream(call, in, out, input);
      } catch (IOException e) {
        throw incomplete();
      }
    }

    private static void drain(InputStream in, long most) {
      try (in) {
        in.skipNBytes(most);
      } catch (IOException ended) {
        // The body has ended, as it usually does, or its connection has.
      }
    }

    /** Returns a reply that keeps the call's resources until it has been sent. */
    private Reply spooled(Spool spool) {
      Reply empty = Reply.ok(Reply.BYTES, new byte[0]);
      long length = spool.finish();
      try {
        return length == 0
            ? empty
            : empty.streaming(
                new Body(OptionalLong.of(length), BodySource.of(spool.input(), this::release)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static Outcome outcome(Result result, Reply reply) {
      return new Outcome(CallEntry.outcome(result), reply);
    }

    private CompletionStage<byte[]> body() {
      long length = request.body().length().orElse(MAX_JSON_BYTES);
      if (length > MAX_JSON_BYTES) {
        throw tooLarge();
      }
      if (length > SMALL_BYTES) {
        take(budget, (int) length);
      }
      CompletableFuture<byte[]> reading = request.body().read(MAX_JSON_BYTES, BODY_TIME);
      BiFunction<byte[], @Nullable Throwable, byte[]> checked =
          (bytes, failure) -> {
            if (failure != null) {
              boolean large =
                  failure instanceof BodyException unread
                      && unread.reason() == BodyException.Reason.TOO_LARGE;
              throw large ? tooLarge() : incomplete();
            }
            return bytes;
          };
      return reading.isDone()
          ? reading.handle(checked)
          : reading.handleAsync(checked, threads.quick());
    }

    private void take(Semaphore limit, int permits) {
      if (!limit.tryAcquire(permits)) {
        throw new ServiceException(503, "busy", "too many such calls are running: try again");
      }
      releases.add(() -> limit.release(permits));
    }

    /** This may seal the service, and therefore must not run on the audit log's thread. */
    Outcome confirmed(Outcome outcome) {
      confirm.run();
      return outcome;
    }

    Outcome refused(Throwable failure) {
      Refusal refusal = Answers.refusal(failure);
      return new Outcome(refusal.code(), refusal.reply());
    }

    CompletionStage<Reply> logged(Outcome outcome) {
      return entry
          .end(outcome.name())
          .handle((synced, failure) -> {
            Reply reply = failure == null ? outcome.response() : Answers.refusal(failure).reply();
            if (reply.stream().isEmpty()) {
              release();
            }
            return reply;
          });
    }

    private void release() {
      if (!released.getAndSet(true)) {
        releases.forEach(Runnable::run);
      }
    }
  }

  private static ServiceException tooLarge() {
    return ServiceException.tooLarge(
        "a JSON call has at most %d bytes, or %d if it encrypts or signs, sent within %d s: split a batch, or send larger data as the raw body, with ?op=&from=&to=&type="
            .formatted(MAX_JSON_BYTES, MAX_PROTECTING_BYTES, BODY_TIME.toSeconds()));
  }

  private static ServiceException incomplete() {
    return new ServiceException(408, "too-slow", "the body did not arrive in time: try again");
  }
}
