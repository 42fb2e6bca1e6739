package io.countersign.service.internal.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.deploy.web.internal.StaticFiles;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.assessment.ServiceAssessment;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.assessment.StoreFacts;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.policy.KeyQuery;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.Role;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The routes of the operators' API, and their pages. */
public final class AdminRoutes {
  private static final int TAIL = 200;

  private final LifeCycle life;
  private final Audit audit;
  private final Gate gate;

  private AdminRoutes(LifeCycle life, Audit audit, Gate gate) {
    this.life = life;
    this.audit = audit;
    this.gate = gate;
  }

  /**
   * Returns routes that end with one for every GET, and therefore come last.
   *
   * @param folder the service's private directory
   * @param origin the service's address as a browser spells it
   * @param agreement the node's key, from which the key of stored TOTP secrets is derived
   */
  public static List<WebRoute> routes(
      LifeCycle life,
      Authenticator authenticator,
      Audit audit,
      Path folder,
      URI origin,
      AgreementKey agreement,
      Clock clock) {
    SignIn signIn = new SignIn(folder, origin, agreement, audit, clock);
    Gate gate = new Gate(life, authenticator, signIn, audit);
    AdminRoutes admin = new AdminRoutes(life, audit, gate);
    List<WebRoute> routes = new ArrayList<>(gate.sessionRoutes());
    routes.addAll(admin.controls());
    routes.addAll(new PublisherActs(life, audit, clock).routes(gate));
    routes.addAll(admin.keys(new KeyActs(life, clock)));
    routes.addAll(
        List.of(
            gate.get(Act.POLICY, (by, call) -> admin.policy(folder.resolve("policy.conf"))),
            gate.get(Act.DUAL_CONTROL, (by, call) -> authenticator.settings().report()),
            gate.get(Act.USAGE, (by, call) -> audit.usage()),
            gate.get(Act.AUDIT, (by, call) -> new Calls.Entries(audit.tail(TAIL))),
            gate.post(
                Act.INVITE,
                (by, call) -> signIn.invite(Gate.body(call, Calls.Invite.class).name(), by.name())),
            new WebRoute(
                "GET",
                "/console/",
                0,
                StaticFiles.route("/io/countersign/agent/console/").handler()),
            StaticFiles.route("/io/countersign/service/pages/")));
    return routes;
  }

  private List<WebRoute> controls() {
    return List.of(
        gate.get(Act.STATE, (by, call) -> state(by)),
        gate.get(Act.FINDINGS, (by, call) -> findings(life.survey())),
        control(Act.UNSEAL, life::unseal),
        control(Act.SEAL, life::seal),
        control(Act.START, life::start),
        control(Act.STOP, life::stop),
        control(Act.QUIESCE, life::quiesce));
  }

  private static Calls.Findings findings(ServiceFacts facts) {
    return new Calls.Findings(
        ServiceAssessment.of(facts).findings(),
        facts.store().keys().map(StoreFacts.Keys::rootVersion).orElse(0),
        ServiceAssessment.beforeRetiringRoots(facts));
  }

  private WebRoute control(Act act, Consumer<String> control) {
    return gate.post(
        act,
        (by, call) -> {
          control.accept(by.name());
          return state(by);
        });
  }

  private List<WebRoute> keys(KeyActs keys) {
    Imports imports = new Imports(life::policy, keys);
    return List.of(
        gate.get(Act.KEYS, (by, call) -> keys.list(new KeyQuery(Map.of()))),
        gate.get(Act.FIND_KEYS, (by, call) -> keys.list(new KeyQuery(call.query()))),
        gate.get(Act.ENGINES, (by, call) -> keys.engines()),
        gate.post(
            Act.ROTATE,
            (by, call) -> keys.rotate(Gate.body(call, Calls.Rotate.class).label(), by.name())),
        gate.post(
            Act.EXPORT, (by, call) -> keys.export(Gate.body(call, Calls.Export.class), by.name())),
        gate.get(
            Act.IMPORT_KEY, (by, call) -> Reply.ok(Reply.JSON, keys.importKey().getBytes(UTF_8))),
        gate.post(
            Act.IMPORT, (by, call) -> imports.put(Gate.body(call, Calls.Import.class), by.name())));
  }

  private Calls.State state(Gate.Operator by) {
    return new Calls.State(
        life.status(),
        audit.trail(),
        by.name(),
        by.roles().stream().map(Role::toString).toList(),
        Stream.of(Act.values()).filter(by::may).map(Act::label).toList());
  }

  private Calls.PolicyText policy(Path file) throws IOException {
    Policy policy = life.policy();
    byte[] text = Files.readAllBytes(file);
    String hash = Octets.of(text).sha256().hex();
    if (life.ring().services().domain(policy.domain()).stream()
        .noneMatch(domain -> domain.policyHash().equals(hash))) {
      throw new ServiceException(
          503,
          "no-policy",
          "the service's copy of the policy is not the one in force: if this lasts, restart it");
    }
    return new Calls.PolicyText(policy.serial(), hash, new String(text, UTF_8));
  }
}
