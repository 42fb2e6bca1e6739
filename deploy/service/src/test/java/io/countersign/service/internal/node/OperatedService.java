package io.countersign.service.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.client.internal.RingAccess;
import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.protocol.testing.TestRing;
import io.countersign.service.internal.admin.AdminRoutes;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.audit.AuditSettings;
import io.countersign.service.internal.http.ServiceApi;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.TestKeys;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.Logon;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.logon.UserFile;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.RingSignatures;
import io.countersign.service.internal.policy.DualControl;
import io.countersign.service.internal.policy.ExamplePolicy;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A sealed service in this process, for tests of its operators' side. Unsealing succeeds at once.
 * The requester and {@code local:demo} have every role but auditor, which is the only one of {@code
 * local:auditor}.
 */
public final class OperatedService implements AutoCloseable {
  public static final String PASSWORD = "a test password";

  public final Audit audit;
  public final LifeCycle life;
  public final List<WebRoute> routes;

  private final ServiceRing made = new ServiceRing();
  private final PolicyInForce policy;
  private final WebCertificate certificate;

  public OperatedService(Path folder, URI origin, Clock clock)
      throws IOException, GeneralSecurityException, InterruptedException {
    IdentitySigner identity = made.enrol("one");
    Path log = folder.resolve("log");
    NodeLog created = NodeLog.create(log, LogOwners.of("one", identity), clock);
    audit = Audit.start(created, log, folder, "one", AuditSettings.LOCAL, clock);
    policy =
        new PolicyInForce(
            () -> made.ring.services().domainOf("one").orElseThrow(), folder, audit::write);
    adopt(1, "\"local:auditor\"");
    for (String user : List.of("demo", "auditor")) {
      UserFile.put(folder.resolve("users"), user, PASSWORD.toCharArray(), Set.of());
    }
    Authenticator authenticator =
        new Authenticator(
            new CriticalSettings(
                ConfigBlocks.read("logon", "local.users-file = users", folder, LogonConfig::read),
                DualControl.NO_SYSLOG,
                () -> policy.require().dualControl()),
            this::requester,
            clock);
    Path secret = folder.resolve("passphrase");
    DurableFiles.create(secret, PASSWORD.getBytes(UTF_8));
    certificate = WebCertificate.generated(folder, origin.getHost(), secret, clock);
    TlsKeys tls = TlsKeys.read(folder.resolve("tls.p12"), secret);
    RingAccess ring =
        new RingAccess(folder, "one", Map.of(), made.ring, new RecordFiles(log), tls, identity);
    MemoryStorage storage = new MemoryStorage();
    Stages<Unsealed> stages = new Stages<>(audit::write, Unsealed::wipe);
    StoreSurvey survey =
        new StoreSurvey(
            folder,
            storage,
            Storage::files,
            () -> Lineage.of(made.ring, "one"),
            policy::find,
            () -> true);
    life =
        new Controls(
            made.ring,
            stages,
            new FactSource(
                "one",
                folder,
                /* onSite= */ false,
                policy,
                Optional::empty,
                audit::halted,
                new RecordAge(() -> 0),
                survey::facts,
                Optional::empty,
                authenticator.settings()::report,
                authenticator.issuers()::failures,
                List::of),
            attempt -> {
              KeyServer keys = survey.open(1, () -> TestKeys.open(storage));
              attempt.succeeds(
                  new Unsealed(
                      TestKeys.root(),
                      keys,
                      new Logon(authenticator, "test", "one", policy::require, keys, clock),
                      new Operations(keys, new RingSignatures(ring, keys.rows("ops"), clock))));
            },
            () -> survey.update(stages.findKeys().map(Unsealed::keys)));
    routes =
        AdminRoutes.routes(life, authenticator, audit, folder, origin, AgreementKey.fresh(), clock);
  }

  private Optional<String> requester(X509Certificate shown) {
    return made.ring.parties().stream()
        .filter(party -> party.tls().equals(shown))
        .map(Ring.Party::name)
        .findFirst();
  }

  /** Puts the example policy in force, with these auditors. */
  public void adopt(int serial, String auditors) throws IOException, InterruptedException {
    adopt(serial, auditors, "");
  }

  /** The same, with further text. */
  public void adopt(int serial, String auditors, String more)
      throws IOException, InterruptedException {
    String text =
        ExamplePolicy.text("trial", Optional.of("main"), TestRing.REQUESTER)
                .replaceFirst("(?m)^serial *= 1", "serial = " + serial)
                .replaceFirst("(?m)^ *invoices *\\{", "$0 importable = true,")
                .replaceFirst("(?m)^ *auditor *= .*", "  auditor = [" + auditors + "]")
            + more;
    change(all -> all.with(ServiceRing.naming(text, serial)));
    policy.update(hash -> Optional.of(ServiceRing.bytes(text)));
  }

  private void change(UnaryOperator<Services> change) {
    made.take(RingChange.of(made.ring).policy(access -> access.services(change)));
  }

  public X509Certificate certificateOf(String party) {
    return made.ring.party(party).orElseThrow().tls();
  }

  @Override
  public void close() throws IOException {
    life.seal("the test");
    audit.close();
  }

  /**
   * Serves web/operators.spec.js from the directory {@code args[0]} until standard input ends. It
   * saves the requester's key there, and prints its address.
   */
  public static void main(String[] args) throws Exception {
    Path folder = Path.of(args[0]);
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPorts.reserve());
    URI origin = URI.create("https://localhost:" + address.getPort());
    DurableFiles.create(
        folder.resolve("requester.p12"),
        ServiceRing.MADE.keystore(TestRing.REQUESTER, PASSWORD.toCharArray()));
    Clock clock = Clock.systemUTC();
    try (OperatedService one = new OperatedService(folder, origin, clock);
        ServiceApi api =
            new ServiceApi(
                address, one.certificate, one.life, one.audit, folder, one.routes, clock)) {
      System.out.println("listening at https://localhost:" + api.port());
      System.in.readAllBytes();
    }
  }
}
