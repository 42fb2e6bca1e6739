package io.countersign.coordinator.http.internal.routes;

import io.countersign.protocol.evidence.Name;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A part of the API's tree of paths. A pattern such as {@code keys/NAME/chain} has fixed segments,
 * and at most one in capitals, which stands for any segment.
 */
@FunctionalInterface
interface Route {
  /** Returns the answer, or empty if the path or the method is not this route's. */
  Optional<CompletionStage<Reply>> match(Position position);

  /**
   * A request on its way down the tree.
   *
   * @param rest the segments that no route has taken yet
   * @param allowed collects the methods that the request's path would take
   */
  record Position(Request request, List<String> rest, SortedSet<String> allowed) {
    Position(Request request) {
      this(request, request.segments(), new TreeSet<>());
    }
  }

  /**
   * Returns the answer of the first route that matches.
   *
   * @throws Problem {@code not-found} or {@code method-not-allowed}
   */
  default CompletionStage<Reply> answer(Position position) {
    return match(position).orElseThrow(() -> unmatched(position));
  }

  private static Problem unmatched(Position position) {
    String path = Name.printable(position.request().path());
    return position.allowed().isEmpty()
        ? Problem.notFound("no such path: " + path)
        : Problem.methodNotAllowed(
            position.request().method() + " is not allowed for " + path,
            List.copyOf(position.allowed()));
  }

  /** Tries the routes in their order. */
  static Route concat(Route... routes) {
    return position -> {
      for (Route route : routes) {
        Optional<CompletionStage<Reply>> answer = route.match(position);
        if (answer.isPresent()) {
          return answer;
        }
      }
      return Optional.empty();
    };
  }

  /** Matches if no segment is left. */
  static Route pathEnd(Supplier<Route> inner) {
    return position -> position.rest().isEmpty() ? inner.get().match(position) : Optional.empty();
  }

  /** Matches the whole rest of the path. */
  static Route path(String pattern, Supplier<Route> inner) {
    return pathPrefix(pattern, () -> pathEnd(inner));
  }

  /** Matches the whole rest of the path, and passes on the variable segment. */
  static Route path(String pattern, Function<String, Route> inner) {
    return pathPrefix(pattern, variable -> pathEnd(() -> inner.apply(variable)));
  }

  /** Matches the next segments. */
  static Route pathPrefix(String pattern, Supplier<Route> inner) {
    return pathPrefix(pattern, none -> inner.get());
  }

  /** Matches the next segments, and passes on the variable one. */
  static Route pathPrefix(String pattern, Function<String, Route> inner) {
    return position -> {
      String[] wanted = pattern.split("/", -1);
      List<String> rest = position.rest();
      if (rest.size() < wanted.length) {
        return Optional.empty();
      }
      String variable = "";
      for (int i = 0; i < wanted.length; i++) {
        if (Character.isUpperCase(wanted[i].charAt(0))) {
          variable = rest.get(i);
        } else if (!wanted[i].equals(rest.get(i))) {
          return Optional.empty();
        }
      }
      List<String> below = rest.subList(wanted.length, rest.size());
      return inner
          .apply(variable)
          .match(new Position(position.request(), below, position.allowed()));
    };
  }

  /** Runs the operation for a GET. {@link ApiServer} turns HEAD into GET before routing. */
  static Route onGet(Supplier<CompletionStage<Reply>> operation) {
    return on(List.of("GET", "HEAD"), operation);
  }

  /** Like {@link #onGet}, for an answer that is known at once. */
  static Route onGetNow(Supplier<Reply> answer) {
    return onGet(() -> CompletableFuture.completedFuture(answer.get()));
  }

  static Route onPost(Supplier<CompletionStage<Reply>> operation) {
    return on(List.of("POST"), operation);
  }

  private static Route on(List<String> methods, Supplier<CompletionStage<Reply>> operation) {
    return position -> {
      if (methods.contains(position.request().method())) {
        return Optional.of(operation.get());
      }
      position.allowed().addAll(methods);
      return Optional.empty();
    };
  }

  /** Goes on with a route once a check has passed. No later route is tried. */
  static Route after(CompletionStage<?> check, Supplier<Route> inner) {
    return position -> Optional.of(check.thenCompose(passed -> inner.get().answer(position)));
  }
}
