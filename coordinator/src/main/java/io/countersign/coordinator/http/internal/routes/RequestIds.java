package io.countersign.coordinator.http.internal.routes;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The resolver of {@code {id}} in a path: a full request id, or a prefix that is unique among the
 * requests that the caller may see.
 */
final class RequestIds {
  private static final int DIGITS = 64;
  private static final Pattern FORM = Pattern.compile("[0-9a-fA-F]{4," + DIGITS + "}");

  /** Limit on matches, because each is read from the journal to find its owner. */
  static final int MATCHES_MAX = 32;

  record Match(String id, String name, String state) {}

  private RequestIds() {}

  /**
   * Returns the full id. A full id is returned without a lookup.
   *
   * @param show makes the command that shows a request to this caller, without waiting
   * @param listed a further condition on what the caller may see
   * @param archived searches for a prefix that matches nothing in the journal
   * @return fails with {@link Problem} {@code not-found} or {@code ambiguous-id}
   */
  static CompletionStage<Octets> resolve(
      Asker asker,
      String caller,
      String text,
      Predicate<RequestView> listed,
      BiFunction<Octets, ActorRef<Reply>, CoordinatorCommand> show,
      Function<String, CompletionStage<List<Match>>> archived) {
    if (!FORM.matcher(text).matches()) {
      throw Problem.notFound(
          "'%s' is no request id: give its 64 hex digits, or at least the first 4"
              .formatted(Name.printable(text)));
    }
    String prefix = text.toLowerCase(Locale.ROOT);
    if (prefix.length() == DIGITS) {
      return CompletableFuture.completedFuture(Octets.ofHex(prefix));
    }
    return asker
        .ask((ActorRef<Reply> to) ->
            new CoordinatorCommand.FindIds(caller, prefix, MATCHES_MAX + 1, to))
        .thenCompose(reply -> visible(asker, matches(prefix, reply), show))
        .thenApply(views ->
            views.stream().filter(listed).map(v -> new Match(v.id(), v.name(), v.state())).toList())
        .thenCompose(found ->
            found.isEmpty() ? archived.apply(prefix) : CompletableFuture.completedFuture(found))
        .thenApply(found -> only(prefix, found));
  }

  private static List<Octets> matches(String prefix, Reply reply) {
    if (!(reply instanceof CoordinatorCommand.Ids found)) {
      throw Problem.internal();
    }
    if (found.ids().size() > MATCHES_MAX) {
      throw Problem.ambiguousId("too many ids begin with " + prefix + ": give more digits");
    }
    return found.ids();
  }

  private static CompletionStage<List<RequestView>> visible(
      Asker asker, List<Octets> ids, BiFunction<Octets, ActorRef<Reply>, CoordinatorCommand> show) {
    List<CompletableFuture<Reply>> replies =
        ids.stream()
            .map(id -> asker.ask((ActorRef<Reply> to) -> show.apply(id, to)).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
            replies.stream()
                .map(CompletableFuture::join)
                .filter(CoordinatorCommand.Found.class::isInstance)
                .map(reply -> ((CoordinatorCommand.Found) reply).view())
                .toList());
  }

  private static Octets only(String prefix, List<Match> found) {
    if (found.isEmpty()) {
      throw Problem.notFound("no request of yours has an id that begins with " + prefix);
    }
    if (found.size() > 1) {
      String candidates =
          found.stream()
              .sorted(Comparator.comparing(Match::id))
              .map(v -> "%s (%s, %s)".formatted(v.id(), Name.printable(v.name()), v.state()))
              .collect(Collectors.joining(", "));
      throw Problem.ambiguousId(
          "several ids begin with " + prefix + ", give more digits: " + candidates);
    }
    return Octets.ofHex(found.get(0).id());
  }
}
