package io.countersign.service.internal.admin;

import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.logon.Peer;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Role;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Admits operators: by the session of a sign-in with two factors, or by a client certificate alone
 * where the policy allows that. An application's token is never accepted. Roles are looked up for
 * each call, and no answer leaves before the call is in the audit log.
 */
final class Gate {
  private static final String REQUESTER = "ring:";
  private static final String BEARER = "Bearer ";
  private static final int MAX_BYTES = 32 * 1024;

  /** An authenticated caller, with their roles at this moment. */
  record Operator(String name, Set<Role> roles) {
    boolean may(Act act) {
      return !Collections.disjoint(roles, act.roles())
          || (act.isOpenToRequesters() && name.startsWith(REQUESTER));
    }
  }

  @FunctionalInterface
  interface Handler {
    /** Returns a {@link Reply}, or a value to send as JSON. */
    Object answer(Operator by, WebRoute.Call call) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  private interface Step<T> {
    T run() throws IOException, InterruptedException;
  }

  private final LifeCycle life;
  private final Authenticator authenticator;
  private final SignIn signIn;
  private final Audit audit;

  Gate(LifeCycle life, Authenticator authenticator, SignIn signIn, Audit audit) {
    this.life = life;
    this.authenticator = authenticator;
    this.signIn = signIn;
    this.audit = audit;
  }

  WebRoute get(Act act, Handler handler) {
    return WebRoute.get(Calls.PREFIX + act.label(), call -> admit(act, handler, call));
  }

  WebRoute post(Act act, Handler handler) {
    return WebRoute.post(Calls.PREFIX + act.label(), MAX_BYTES, call -> admit(act, handler, call));
  }

  /** Returns a route for the publishers of any product. Its handler checks the product. */
  <T> WebRoute publishers(String op, Class<T> type, BiFunction<Caller, T, Object> handler) {
    return WebRoute.post(
        Calls.PREFIX + op,
        MAX_BYTES,
        call -> {
          Caller caller = identified(op, call, () -> caller(call));
          return audited(
              caller,
              op,
              call,
              () -> {
                if (life.policy().products().stream()
                    .noneMatch(one -> one.publishers().contains(caller))) {
                  throw ServiceException.denied(
                      caller.name()
                          + " is no publisher: add it to 'publishers' of a product in the policy");
                }
                return handler.apply(caller, body(call, type));
              });
        });
  }

  List<WebRoute> sessionRoutes() {
    return List.of(
        WebRoute.post(Calls.PREFIX + "sign-in", MAX_BYTES, this::password),
        WebRoute.post(Calls.PREFIX + "second-factor", MAX_BYTES, this::secondFactor),
        WebRoute.post(Calls.PREFIX + "sign-out", MAX_BYTES, this::signOut));
  }

  static <T> T body(WebRoute.Call call, Class<T> type) throws InterruptedException {
    return Json.read("bad-request", call.body().read(), type);
  }

  private Reply admit(Act act, Handler handler, WebRoute.Call call)
      throws IOException, InterruptedException {
    Caller caller = identified(act.label(), call, () -> caller(call));
    return audited(
        caller,
        act.label(),
        call,
        () -> {
          Set<Role> roles = rolesOf(caller);
          boolean withheld =
              !roles.isEmpty() && life.policy().dualControl().needsSecondFactor(caller);
          Operator operator = new Operator(caller.name(), withheld ? Set.of() : roles);
          if (!operator.may(act)) {
            throw withheld ? oneFactor() : lacks(caller, act.roles());
          }
          return handler.answer(operator, call);
        });
  }

  private Caller caller(WebRoute.Call call) {
    Optional<String> token = token(call);
    if (token.isEmpty() && call.certificates().isEmpty()) {
      throw new ServiceException(
          401, "signed-out", "show a client certificate, or sign in with two factors");
    }
    if (token.isEmpty()) {
      return authenticator.byCertificate(peer(call));
    }
    Caller caller = signIn.session(token.get());
    // A session must not outlast the revocation of its certificate.
    if ((caller.name().startsWith(REQUESTER) || caller.name().startsWith("cert:"))
        && !authenticator.byCertificate(peer(call)).name().equals(caller.name())) {
      throw new ServiceException(
          401, "signed-out", "the session is another certificate's: sign in again");
    }
    return caller;
  }

  private Reply password(WebRoute.Call call) throws IOException, InterruptedException {
    Calls.Password given = identified("sign-in", call, () -> body(call, Calls.Password.class));
    char[] password = given.password().toCharArray();
    Caller caller;
    try {
      caller =
          identified(
              "sign-in",
              call,
              () ->
                  given.name().isEmpty() && password.length == 0
                      ? authenticator.byCertificate(peer(call))
                      : authenticator.byPassword(peer(call), given.name(), password));
    } catch (ServiceException e) {
      audit.logonFailed(given.name(), call.caller(), e);
      throw e;
    } finally {
      Arrays.fill(password, '\0');
    }
    return audited(
        caller,
        "sign-in",
        call,
        () -> {
          if (life.policy().rolesOf(caller).isEmpty()) {
            throw lacks(caller, EnumSet.allOf(Role.class));
          }
          return signIn.ask(caller, given.invitation());
        });
  }

  private Reply secondFactor(WebRoute.Call call) throws IOException, InterruptedException {
    String op = "second-factor";
    Calls.Answer answer = identified(op, call, () -> body(call, Calls.Answer.class));
    Caller caller = identified(op, call, () -> signIn.holder(answer.ticket()));
    return audited(caller, op, call, () -> signIn.answer(answer));
  }

  private Reply signOut(WebRoute.Call call) throws IOException, InterruptedException {
    Caller caller = identified("sign-out", call, () -> caller(call));
    token(call).ifPresent(signIn::end);
    return audited(caller, "sign-out", call, Map::of);
  }

  /** Without a policy nobody has a role, but requesters can still see why. */
  private Set<Role> rolesOf(Caller caller) {
    try {
      return life.policy().rolesOf(caller);
    } catch (ServiceException noPolicy) {
      if (caller.name().startsWith(REQUESTER)) {
        return Set.of();
      }
      throw noPolicy;
    }
  }

  private static ServiceException oneFactor() {
    return new ServiceException(
        403,
        "second-factor-needed",
        "a client certificate is only one factor: sign in with a second (--code), or have the ring add you to 'certificate-alone' in the policy");
  }

  private static ServiceException lacks(Caller caller, Set<Role> roles) {
    return ServiceException.denied(
        "%s needs the role %s: add it to 'roles' in the policy, with 'countersign service policy'"
            .formatted(
                caller.name(),
                roles.stream().map(Role::toString).collect(Collectors.joining(" or "))));
  }

  /** Runs a step for a caller who is not yet authenticated, and notes its failure. */
  private <T> T identified(String op, WebRoute.Call call, Step<T> step)
      throws IOException, InterruptedException {
    try {
      return step.run();
    } catch (RuntimeException e) {
      audit.stranger(call.caller(), "admin-" + op, code(e));
      throw e;
    }
  }

  private Reply audited(Caller caller, String op, WebRoute.Call call, Step<Object> step)
      throws IOException, InterruptedException {
    String outcome = "failed";
    try {
      Object result = step.run();
      outcome = Audit.OK;
      return result instanceof Reply reply ? reply : Reply.json(result);
    } catch (RuntimeException e) {
      outcome = code(e);
      throw e;
    } finally {
      Map<String, Object> details = Map.of("address", call.caller().getHostAddress());
      Audit.await(audit.call(caller.name(), "admin-" + op, outcome, 0, details));
    }
  }

  private static String code(RuntimeException failure) {
    if (failure instanceof ServiceException refusal) {
      return refusal.code();
    }
    return failure instanceof Refusal refusal ? refusal.code() : "failed";
  }

  private static Optional<String> token(WebRoute.Call call) {
    return call.header()
        .apply("Authorization")
        .filter(value -> value.startsWith(BEARER))
        .map(value -> value.substring(BEARER.length()));
  }

  private static Peer peer(WebRoute.Call call) {
    return new Peer(call.caller(), call.certificates());
  }
}
