package io.countersign.acme.internal;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.acme.AccountKey;
import io.countersign.client.ca.internal.acme.AcmeException;
import io.countersign.client.ca.internal.acme.AcmeMessage;
import io.countersign.client.ca.internal.acme.AcmeOrder;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.publisher.internal.ServerMetrics;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Authenticates the requests of RFC 8555, and passes each to its resource. Thread-safe. */
final class AcmeRoutes {
  private static final String JOSE = "application/jose+json";
  private static final Pattern PATH =
      Pattern.compile(
          "(?<kind>[a-z-]+)(?:/(?<id>[0-9a-f]+))?(?:/(?<index>[0-9]{1,2}))?(?:/(?<type>[a-z-]+-01))?");

  private final Nonces nonces = new Nonces();
  private final Resources resources;
  private final Accounts accounts;
  private final Orders orders;
  private final Revocations revocations;
  private final CompromisedKeys compromised;
  private final Issuing ring;
  private final ServerMetrics metrics;

  AcmeRoutes(
      String base,
      Storage storage,
      Accounts accounts,
      Issuing ring,
      ServerMetrics metrics,
      Clock clock) {
    this.resources = new Resources(base, clock);
    this.accounts = accounts;
    this.compromised = new CompromisedKeys(storage, ring, clock);
    this.orders =
        new Orders(
            storage,
            accounts,
            new Issuance(storage, compromised, ring, metrics, clock),
            ring,
            metrics,
            clock);
    this.revocations = new Revocations(orders, compromised, ring, metrics, clock);
    this.ring = ring;
    this.metrics = metrics;
  }

  Orders orders() {
    return orders;
  }

  CompromisedKeys compromised() {
    return compromised;
  }

  List<WebRoute> all() {
    return List.of(
        WebRoute.get("/directory", call -> Reply.json(resources.directory(accounts.needBinding()))),
        new WebRoute("HEAD", "/new-nonce", 0, call -> withNonce(empty(200))),
        WebRoute.get("/new-nonce", call -> withNonce(empty(204))),
        metrics.route(),
        metrics.healthRoute(),
        WebRoute.get(
            "/",
            call ->
                problem(
                        new AcmeException(
                            405, "malformed", "use POST-as-GET, and begin at /directory"))
                    .with("Allow", "POST")),
        WebRoute.post("/", AcmeMessage.MAX_BYTES, this::post));
  }

  /** Words a refusal of the web server. It has no nonce, so that a flood uses up none. */
  Reply refused(Refusal refusal) {
    String type = refusal.status() >= 500 ? "serverInternal" : "malformed";
    return problem(
        refusal.status() == 429
            ? AcmeException.rateLimited(Causes.of(refusal), Duration.ofSeconds(1))
            : new AcmeException(refusal.status(), type, Causes.of(refusal)));
  }

  Reply post(WebRoute.Call call) throws IOException, InterruptedException {
    try {
      return withNonce(answer(call));
    } catch (AcmeException e) {
      return withNonce(problem(e));
    } catch (ClientException | StorageException e) {
      metrics.failed("a request", e);
      return withNonce(
          problem(
              AcmeException.unavailable(
                  "the server cannot use its "
                      + (e instanceof StorageException ? "storage" : "ring")
                      + ": try again, or see its output")));
    }
  }

  private Reply answer(WebRoute.Call call) throws IOException, InterruptedException {
    if (!call.header().apply("Content-Type").equals(Optional.of(JOSE))) {
      throw new AcmeException(415, "malformed", "send the body with Content-Type: " + JOSE);
    }
    AcmeMessage message = AcmeMessage.parse(call.body().read());
    nonces.spend(message.header("nonce"));
    if (!message.header("url").equals(resources.base() + "/" + call.rest())) {
      throw AcmeException.unauthorized(
          "the header's url is not that of this request: use the URLs of "
              + resources.base()
              + "/directory");
    }
    if (call.rest().equals("new-account")) {
      return newAccount(message, call.caller());
    }
    if (call.rest().equals("revoke-cert") && message.hasKey()) {
      revocations.byKey(message.selfSigned(), message.payload());
      return empty(200);
    }
    Account account = signer(message);
    return switch (call.rest()) {
      case "directory" -> Reply.json(resources.directory(accounts.needBinding()));
      case "new-nonce" -> empty(200);
      case "new-order" -> order(201, account, orders.create(account, message.payload()));
      case "key-change" -> changeKey(account, message);
      case "revoke-cert" -> {
        revocations.byAccount(account, message.payload());
        yield empty(200);
      }
      default -> resource(account, message, PATH.matcher(call.rest()));
    };
  }

  private Account signer(AcmeMessage message) {
    if (message.hasKey()) {
      throw AcmeException.malformed("this message must name its account, as kid");
    }
    String kid = message.header("kid");
    Account account =
        accounts
            .find(kid.substring(kid.lastIndexOf('/') + 1))
            .filter(found -> resources.accountUrl(found.id()).equals(kid))
            .orElseThrow(AcmeRoutes::noAccount);
    account.key().verify(message);
    return account.requireValid();
  }

  private static AcmeException noAccount() {
    return AcmeException.of("accountDoesNotExist", "there is no such account: register anew");
  }

  private Reply resource(Account account, AcmeMessage message, Matcher path)
      throws IOException, InterruptedException {
    if (!path.matches() || path.group("id") == null) {
      throw AcmeException.notFound("resource");
    }
    String kind = path.group("kind");
    if (kind.equals("account") || kind.equals("orders")) {
      if (!path.group("id").equals(account.id())) {
        throw AcmeException.unauthorized("this is another account");
      }
      return kind.equals("orders")
          ? Reply.json(resources.orders(account, orders.recent(account)))
          : account(200, message.isEmpty() ? account : accounts.update(account, message.payload()));
    }
    Order order = orders.of(account, path.group("id"));
    return switch (kind) {
      case "order" -> order(200, account, orders.resume(account, order));
      case "finalize" -> order(200, account, orders.finish(account, order, message));
      case "authorization" -> authorization(account, order, index(order, path), message);
      case "challenge" ->
          challenge(
              account, order, index(order, path), String.valueOf(path.group("type")), message);
      case "certificate" -> certificate(order);
      default -> throw AcmeException.notFound("resource");
    };
  }

  private static int index(Order order, Matcher path) {
    return Optional.ofNullable(path.group("index"))
        .map(Integer::parseInt)
        .filter(index -> index < order.authorizations().size())
        .orElseThrow(() -> AcmeException.notFound("authorization"));
  }

  private Reply newAccount(AcmeMessage message, InetAddress caller) {
    AccountKey key = message.selfSigned();
    Optional<Account> existing = accounts.find(key);
    if (existing.isPresent() || message.payload().path("onlyReturnExisting").asBoolean()) {
      return account(200, existing.orElseThrow(AcmeRoutes::noAccount).requireValid());
    }
    Account account = accounts.create(key, message, caller);
    metrics.log(
        "registered",
        "registered " + accounts.describe(account) + " from " + caller.getHostAddress());
    Map<String, Object> json = new HashMap<>(resources.account(account));
    if (accounts.needBinding()) {
      json.put("externalAccountBinding", message.payload().path("externalAccountBinding"));
    }
    return json(201, json).with("Location", resources.accountUrl(account.id()));
  }

  private Reply changeKey(Account account, AcmeMessage outer) {
    AcmeMessage inner = new AcmeMessage(outer.payload());
    AccountKey next = inner.selfSigned();
    if (!inner.header("url").equals(outer.header("url"))
        || !inner.header("nonce").isEmpty()
        || !AcmeMessage.text(inner.payload(), "account").equals(outer.header("kid"))
        || !AccountKey.parse(inner.payload().path("oldKey").toString())
            .thumbprint()
            .equals(account.thumbprint())) {
      throw AcmeException.malformed(
          "the inner JWS must name this URL, account and old key, and no nonce");
    }
    return accounts
        .find(next)
        .map(other ->
            problem(new AcmeException(409, "malformed", "the new key has an account already"))
                .with("Location", resources.accountUrl(other.id())))
        .orElseGet(() -> account(200, accounts.changeKey(account, next)));
  }

  private Reply authorization(Account account, Order order, int index, AcmeMessage message) {
    if (!message.isEmpty()
        && !AcmeMessage.text(message.payload(), "status").equals(Order.DEACTIVATED)) {
      throw AcmeException.malformed("an authorization can only be deactivated");
    }
    return Reply.json(
        resources.authorization(
            account, message.isEmpty() ? order : orders.deactivate(order, index), index));
  }

  private Reply challenge(Account account, Order order, int index, String type, AcmeMessage message)
      throws InterruptedException {
    if (!AcmeOrder.challenges(order.fixed().names().get(index)).contains(type)) {
      throw AcmeException.notFound("challenge");
    }
    boolean answered = !message.isEmpty() && message.payload().isObject();
    return Reply.json(
            resources.challenge(
                answered ? orders.validate(account, order, index, type) : order, index, type))
        .with("Link", "<" + resources.authorizationUrl(order, index) + ">;rel=\"up\"");
  }

  private Reply certificate(Order order) throws IOException {
    if (order.certificate().length() == 0) {
      throw AcmeException.notFound("certificate");
    }
    if (!order.fixed().key().equals(ring.terms().key().serial())) {
      throw new AcmeException(
          404, "malformed", "the issuing key has been replaced: make a new order");
    }
    return Reply.ok(
        "application/pem-certificate-chain", Resources.chain(order.certificate(), ring.chain()));
  }

  private Reply account(int status, Account account) {
    return json(status, resources.account(account))
        .with("Location", resources.accountUrl(account.id()));
  }

  private Reply order(int status, Account account, Order order) {
    Reply reply =
        json(status, resources.order(account, order)).with("Location", resources.orderUrl(order));
    return order.finalization().length() > 0 ? reply.with("Retry-After", "2") : reply;
  }

  private Reply problem(AcmeException problem) {
    metrics.count(problem.status() >= 500 ? "unavailable" : "refused");
    Reply reply =
        new Reply(
            problem.status(),
            "application/problem+json",
            Octets.of(Json.write(problem.document())));
    return problem.status() == 429 || problem.status() == 503
        ? reply.with("Retry-After", Long.toString(problem.retryAfter().toSeconds()))
        : reply;
  }

  private Reply withNonce(Reply reply) {
    return reply
        .with("Replay-Nonce", nonces.next())
        .with("Link", "<" + resources.base() + "/directory>;rel=\"index\"");
  }

  private static Reply json(int status, Object value) {
    return new Reply(status, Reply.JSON, Octets.of(Json.write(value)));
  }

  private static Reply empty(int status) {
    return new Reply(status, Reply.BYTES, Octets.EMPTY);
  }
}
