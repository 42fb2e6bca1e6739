package io.countersign.coordinator.http.internal.routes;

import static io.countersign.coordinator.http.internal.routes.Route.concat;
import static io.countersign.coordinator.http.internal.routes.Route.onGet;
import static io.countersign.coordinator.http.internal.routes.Route.onPost;
import static io.countersign.coordinator.http.internal.routes.Route.path;
import static io.countersign.coordinator.http.internal.routes.Route.pathEnd;

import akka.actor.typed.ActorRef;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.TokenQuestion;
import io.countersign.coordinator.TokenView;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.web.internal.Reply;
import io.countersign.web.internal.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Serves {@code /v1/tokens} and authenticates calls made with an access token. A token lets a
 * program read, and submit requests that its requester has signed. It cannot sign, approve or
 * create another token.
 */
final class TokenRoutes {
  /** Token syntax. The fixed prefix makes a leaked token easy to recognize. */
  private static final String FORM = "countersign_[A-Za-z0-9_-]{43}";

  /** Paths that a token may read, by the segment after {@code v1}. */
  private static final Set<String> READ =
      Set.of(
          "requests",
          "keys",
          "locks",
          "delegations",
          "pauses",
          "certificates",
          "records",
          "formats",
          "status",
          "custody",
          "metrics",
          "health",
          "archiving",
          "oversight",
          "coordinators",
          "database",
          "signs",
          "openpgp",
          "openapi.json");

  private static final int DAYS_MOST = 366;

  private final HttpSetup setup;
  private final Asker asker;
  private final BodyReader bodies;

  /** The body of {@code POST /v1/tokens}. */
  record TokenBody(String name, String sha256, String may, int days) {}

  /** The answer of {@code GET /v1/tokens}. */
  record TokensBody(List<TokenView> tokens) {}

  TokenRoutes(HttpSetup setup, Asker asker, BodyReader bodies) {
    this.setup = setup;
    this.asker = asker;
    this.bodies = bodies;
  }

  /** Returns the call's bearer token, which takes precedence over a client certificate. */
  static Optional<String> bearerToken(Request request) {
    return request
        .header("Authorization")
        .map(value -> value.split(" +", 2))
        .map(words -> words.length == 2 && words[0].equalsIgnoreCase("Bearer") ? words[1] : "");
  }

  /**
   * Returns the requester who owns the token, if the token permits this call.
   *
   * @return fails with {@link Problem} {@code bad-token}, {@code not-for-tokens} or {@code
   *     not-a-requester}
   */
  CompletionStage<String> requester(Request request, String token) {
    if (!setup.tokens()) {
      throw Problem.badToken("this coordinator accepts no tokens: set coordinator.tokens = on");
    }
    if (!token.matches(FORM)) {
      throw Problem.badToken("it is not of the form that 'countersign member token create' gives");
    }
    Octets hash = Octets.of(token.getBytes(StandardCharsets.US_ASCII)).sha256();
    return ask(new TokenQuestion.Shown(hash)).thenApply(found -> requester(request, found));
  }

  private String requester(Request request, List<TokenView> found) {
    if (found.isEmpty()) {
      throw Problem.badToken("it is unknown here, or it has ended");
    }
    TokenView token = found.get(0);
    try {
      ClientIdentity.requireRequester(token.requester(), setup.ring());
    } catch (Problem revoked) {
      throw revoked.unauthenticated(Problem.INVALID_TOKEN);
    }
    if (!ClientIdentity.isTrusted(
        token.requester(), Octets.ofHex(token.certificate()), setup.ring())) {
      throw Problem.badToken(
          "it was created with a certificate that is no longer valid: create a new token");
    }
    if (!mayCall(request, token)) {
      throw Problem.notForTokens(
          "token "
              + token.name()
              + " of "
              + token.requester()
              + " may "
              + token.may()
              + " only: this operation needs the requester's certificate");
    }
    return token.requester();
  }

  private static boolean mayCall(Request request, TokenView token) {
    List<String> path = request.segments();
    if (path.size() < 2 || !READ.contains(path.get(1))) {
      return false;
    }
    boolean submits = path.size() == 2 && path.get(1).equals("requests");
    return request.isGet() || (submits && request.isPost() && token.may().equals(TokenView.SUBMIT));
  }

  Route routes(Request request, String requester) {
    return concat(
        pathEnd(() -> onGet(() -> list(requester))),
        pathEnd(() -> onPost(() -> create(request, requester))),
        path("NAME/end", name -> onPost(() -> end(requester, name))));
  }

  private CompletionStage<Reply> list(String requester) {
    return of(requester).thenApply(tokens -> Routes.ok(new TokensBody(tokens)));
  }

  /** Returns the requester's active tokens. */
  CompletionStage<List<TokenView>> of(String requester) {
    return ask(new TokenQuestion.All(requester));
  }

  private CompletionStage<Reply> create(Request request, String requester) {
    return bodies
        .read(request, TokenBody.class)
        .thenCompose(body -> ask(creation(requester, ClientIdentity.certificate(request), body)))
        .thenApply(made -> Routes.ok(made.get(0)));
  }

  private CompletionStage<Reply> end(String requester, String name) {
    return ask(new TokenQuestion.End(requester, name))
        .thenApply(ended -> {
          if (ended.isEmpty()) {
            throw Problem.notFound("no token '" + Name.printable(name) + "' of " + requester);
          }
          return Routes.ok(ended.get(0));
        });
  }

  private TokenQuestion creation(String requester, Octets certificate, TokenBody body) {
    if (!setup.tokens()) {
      throw Problem.notForTokens("this coordinator accepts no tokens: set coordinator.tokens = on");
    }
    require(Name.isValid(body.name()), "name must be 1 to 32 of a-z, 0-9 and '-'");
    require(body.sha256().matches("[0-9a-f]{64}"), "sha256 must be 64 lower-case hex digits");
    require(
        Set.of(TokenView.READ, TokenView.SUBMIT).contains(body.may()),
        "may must be " + TokenView.READ + " or " + TokenView.SUBMIT);
    require(body.days() >= 1 && body.days() <= DAYS_MOST, "days must be 1 to " + DAYS_MOST);
    return new TokenQuestion.Make(
        requester,
        body.name(),
        Octets.ofHex(body.sha256()),
        certificate.sha256(),
        body.may(),
        Duration.ofDays(body.days()));
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw Problem.badRequest(detail);
    }
  }

  private CompletionStage<List<TokenView>> ask(TokenQuestion question) {
    return asker
        .ask((ActorRef<CoordinatorCommand.TokenReply> replyTo) ->
            new CoordinatorCommand.AskTokens(question, replyTo))
        .thenApply(TokenRoutes::tokens);
  }

  private static List<TokenView> tokens(CoordinatorCommand.TokenReply reply) {
    if (reply instanceof CoordinatorCommand.TokenList list) {
      return list.tokens();
    }
    if (reply instanceof CoordinatorCommand.NotTaken no) {
      throw Problem.refused(no.why(), Optional.empty());
    }
    throw Problem.internal();
  }
}
