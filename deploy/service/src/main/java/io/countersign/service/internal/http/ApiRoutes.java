package io.countersign.service.internal.http;

import io.countersign.client.internal.CallProof;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.Credentials;
import io.countersign.service.internal.logon.Issued;
import io.countersign.service.internal.logon.Peer;
import io.countersign.service.internal.logon.Session;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.node.Status;
import io.countersign.service.internal.node.Unsealed;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Caller;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The applications' routes besides {@code /v1/do}. They block, each on a thread of its own. */
record ApiRoutes(LifeCycle service, Audit audit, Metrics metrics) {
  private static final String BEARER = "Bearer ";

  /** An {@code Accept} header that asks first of all for a signature's own bytes. */
  private static final Pattern RAW =
      Pattern.compile("(?i)application/(octet-stream|jose)\\s*([,;].*)?");

  /** Well above the limit on ID tokens, so that a longer one is told of that limit. */
  private static final int MAX_BYTES = 32 * 1024;

  /** A handler whose call goes into the audit log. */
  @FunctionalInterface
  private interface Audited {
    Reply answer(WebRoute.Call call, CallEntry entry) throws InterruptedException;
  }

  /** The same for an application's call, which needs a running service. */
  @FunctionalInterface
  private interface Admitted {
    Reply answer(WebRoute.Call call, CallEntry entry, Unsealed unsealed)
        throws InterruptedException;
  }

  List<WebRoute> routes() {
    return List.of(
        WebRoute.post("/v1/logon", MAX_BYTES, admitted("logon", this::logon)),
        WebRoute.post("/v1/renew", MAX_BYTES, admitted("renew", this::renew)),
        WebRoute.post("/v1/logoff", 0, audited("logoff", this::logoff)),
        WebRoute.get("/v1/requests/", admitted("fetch", this::request)),
        WebRoute.get("/v1/keys", admitted("keys", this::keys)),
        WebRoute.get("/v1/health", call -> health()),
        WebRoute.get(
            "/v1/metrics",
            call ->
                metrics.render(
                    service.status(),
                    ServiceAssessment.of(service.facts()).findings(),
                    cachedKeys())),
        WebRoute.get("/v1/openapi.json", call -> description()));
  }

  static String bearer(Optional<String> authorization) {
    return authorization
        .filter(value -> value.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(value -> value.substring(BEARER.length()).strip())
        .orElseThrow(() ->
            new ServiceException(
                401,
                "no-token",
                "the call has no token: POST /v1/logon, and send 'Authorization: Bearer TOKEN'"));
  }

  private static String token(WebRoute.Call call) {
    return bearer(call.header().apply("Authorization"));
  }

  private static Peer peer(WebRoute.Call call) {
    return new Peer(call.caller(), call.certificates());
  }

  private WebRoute.Handler audited(String kind, Audited handler) {
    return call -> {
      CallEntry entry = new CallEntry(audit, metrics, kind, call.caller());
      Reply reply;
      try {
        reply = handler.answer(call, entry);
      } catch (RuntimeException e) {
        Refusal refusal = Answers.refusal(e);
        Audit.await(entry.end(refusal.code()));
        throw refusal;
      }
      Audit.await(entry.end(Answers.isPending(reply) ? "pending" : Audit.OK));
      return reply;
    };
  }

  private WebRoute.Handler admitted(String kind, Admitted handler) {
    return audited(
        kind,
        (call, entry) -> {
          try (LifeCycle.Admission admission = service.admit()) {
            Reply reply = handler.answer(call, entry, admission.unsealed());
            admission.confirm();
            return reply;
          }
        });
  }

  private Reply logon(WebRoute.Call call, CallEntry entry, Unsealed unsealed)
      throws InterruptedException {
    return issue(call, entry, credentials -> unsealed.logon().logon(peer(call), credentials));
  }

  private Reply renew(WebRoute.Call call, CallEntry entry, Unsealed unsealed)
      throws InterruptedException {
    return issue(
        call, entry, credentials -> unsealed.logon().renew(token(call), peer(call), credentials));
  }

  private Reply issue(WebRoute.Call call, CallEntry entry, Function<Credentials, Issued> logon)
      throws InterruptedException {
    Credentials credentials = Credentials.parse(call.body().read());
    try {
      Issued issued = logon.apply(credentials);
      entry.admit(issued.session());
      return Reply.json(issued.toJson());
    } catch (ServiceException e) {
      audit.logonFailed(credentials.name(), call.caller(), e);
      throw e;
    }
  }

  private int cachedKeys() {
    try {
      return service.withKeys(unsealed -> unsealed.keys().cached());
    } catch (ServiceException sealed) {
      return 0;
    }
  }

  /** A stopped service still ends sessions. */
  private Reply logoff(WebRoute.Call call, CallEntry entry) {
    return service.withKeys(unsealed -> {
      Session session = unsealed.logon().logoff(token(call), peer(call));
      entry.by(session);
      unsealed.keys().flush(session.caller().name());
      return Reply.json(Map.of("caller", session.caller().name()));
    });
  }

  private static Caller caller(WebRoute.Call call, CallEntry entry, Unsealed unsealed) {
    String proof = call.header().apply(CallProof.HEADER).orElse(null);
    Session session = unsealed.logon().verify(token(call), peer(call), proof);
    entry.admit(session);
    return session.caller();
  }

  private Reply request(WebRoute.Call call, CallEntry entry, Unsealed unsealed) {
    Caller caller = caller(call, entry, unsealed);
    if (!call.rest().matches("[0-9a-f]{64}")) {
      throw Refusal.notFound("a request's id has 64 lower-case hex digits");
    }
    entry.about(call.rest());
    Result result =
        unsealed
            .operations()
            .poll(
                service.policy(), caller, call.rest(), DoRequest.timeout(call.query().get("wait")));
    return call.header().apply("Accept").filter(RAW.asMatchPredicate()).isPresent()
        ? Answers.raw(result)
        : Answers.json(result);
  }

  private Reply keys(WebRoute.Call call, CallEntry entry, Unsealed unsealed) {
    String keys = unsealed.operations().jwks(service.policy(), caller(call, entry, unsealed));
    return Reply.ok(Reply.JSON, keys.getBytes(StandardCharsets.UTF_8));
  }

  private Reply health() {
    Status status = service.status();
    return Answers.json(status.ready() ? 200 : 503, status);
  }

  private static Reply description() throws IOException {
    try (InputStream in = ApiRoutes.class.getResourceAsStream("openapi.json")) {
      return Reply.ok(Reply.JSON, Objects.requireNonNull(in).readAllBytes());
    }
  }
}
