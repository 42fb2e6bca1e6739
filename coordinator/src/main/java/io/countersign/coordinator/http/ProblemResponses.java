package io.countersign.coordinator.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.extractRequest;
import static akka.http.javadsl.server.Directives.failWith;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Connection;
import akka.http.javadsl.server.ExceptionHandler;
import akka.http.javadsl.server.MethodRejection;
import akka.http.javadsl.server.RejectionHandler;
import akka.http.scaladsl.model.EntityStreamException;
import akka.http.scaladsl.model.EntityStreamSizeException;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.protocol.evidence.Name;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the failures and rejections of {@link Routes} into {@link Problem} responses. */
final class ProblemResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemResponses.class);

  /** Bytes of a rejected body that are drained, so that the client can read the response. */
  private static final long DRAINED_MAX = 16L * 1024 * 1024;

  /** Akka HTTP has no exception type for a chunk over the limit, only this text. */
  private static final String CHUNK_TOO_LARGE = "HTTP chunk size exceeds";

  private final ActorSystem<?> system;
  private final ActorRef<CoordinatorCommand> coordinator;
  private final BodyReader bodies;

  ProblemResponses(
      ActorSystem<?> system, ActorRef<CoordinatorCommand> coordinator, BodyReader bodies) {
    this.system = system;
    this.coordinator = coordinator;
    this.bodies = bodies;
  }

  /**
   * @param caller gives the name under which a refusal is logged
   */
  ExceptionHandler handler(HttpRequest request, Supplier<String> caller) {
    return ExceptionHandler.newBuilder()
        .matchAny(
            failure -> {
              Problem problem = problemOf(failure);
              problem.refusal(caller.get()).ifPresent(coordinator::tell);
              boolean known = !problem.isUnauthenticated() && !SealedRoutes.isSealed(request);
              return complete(early(request, problem.response(), known, system));
            })
        .build();
  }

  static RejectionHandler unmatched(HttpRequest request) {
    return RejectionHandler.newBuilder()
        .handleAll(MethodRejection.class, others -> failWith(wrongMethod(request, others)))
        .handleNotFound(extractRequest(same -> failWith(noSuchPath(same))))
        .build();
  }

  /**
   * Prepares a response that is sent without reading the body. The body is drained, so that a
   * client that is still sending can read the response. Akka HTTP buffers each chunk whole, so an
   * unauthenticated client's chunks are left unread and its connection is closed.
   *
   * @param known true if the caller showed credentials of the ring
   */
  static HttpResponse early(
      HttpRequest request, HttpResponse response, boolean known, ActorSystem<?> system) {
    if (!known && request.entity().isChunked()) {
      return response.addHeader(Connection.create("close"));
    }
    request.entity().withSizeLimit(DRAINED_MAX).discardBytes(system);
    return response;
  }

  private static Problem wrongMethod(HttpRequest request, List<MethodRejection> others) {
    List<String> allowed =
        others.stream()
            .map(other -> other.supported().value())
            .flatMap(method -> method.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(method))
            .sorted()
            .toList();
    return Problem.methodNotAllowed(
        request.method().value() + " is not allowed for " + Name.printable(request.getUri().path()),
        allowed);
  }

  private static Problem noSuchPath(HttpRequest request) {
    return Problem.notFound("no such path: " + Name.printable(request.getUri().path()));
  }

  private Problem problemOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof Problem problem) {
      return problem;
    }
    if (cause instanceof EntityStreamSizeException) {
      return bodies.tooLarge();
    }
    if (cause instanceof EntityStreamException e) {
      String why = e.info().summary();
      return why.startsWith(CHUNK_TOO_LARGE)
          ? bodies.tooLarge()
          : Problem.badRequest("the body cannot be read: " + Name.printable(why));
    }
    if (cause instanceof TimeoutException) {
      return bodies.tooSlow();
    }
    LOG.error("a request could not be answered", cause);
    return Problem.internal();
  }
}
