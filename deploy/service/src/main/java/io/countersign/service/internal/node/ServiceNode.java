package io.countersign.service.internal.node;

import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.client.SigningOptions;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.Unwrapping;
import io.countersign.deploy.audit.internal.StartedLog;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.guard.BeatPort;
import io.countersign.deploy.guard.BootClock;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.node.NodeExit;
import io.countersign.deploy.node.NodeStopException;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.guard.BeatOpener;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.internal.unwrap.DomainRoots;
import io.countersign.protocol.log.NodeLog;
import io.countersign.service.internal.assessment.ServiceFacts;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.audit.AuditSettings;
import io.countersign.service.internal.keys.Domain;
import io.countersign.service.internal.keys.Engine;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.KeySettings;
import io.countersign.service.internal.keys.Roots;
import io.countersign.service.internal.logon.Authenticator;
import io.countersign.service.internal.logon.CriticalSettings;
import io.countersign.service.internal.logon.Logon;
import io.countersign.service.internal.logon.LogonConfig;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.RingSignatures;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import io.countersign.service.internal.storage.StoreMove;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles a service from its configuration, and closes its parts in the reverse order. */
public final class ServiceNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceNode.class);
  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration UNSEAL_PAUSE = Duration.ofMillis(250);
  public static final String STORE = "store";

  private final NodeConfig config;
  private final NodeConfig.ServicePart part;
  private final NodeKeys keys;
  private final Ring ring;
  private final Clock clock;
  private final LiveSettings live;
  private final KeySettings keySettings;
  private final AuditSettings auditSettings;
  private final LogonConfig logonConfig;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  /** Reads the settings, and opens nothing yet. */
  public ServiceNode(
      Path conf, NodeConfig config, NodeConfig.ServicePart part, NodeKeys keys, Clock clock) {
    this.config = config;
    this.part = part;
    this.keys = keys;
    this.ring = keys.ring();
    this.clock = clock;
    live = new LiveSettings(conf, part);
    keySettings = part.block("keys", KeySettings::read);
    auditSettings = part.block("audit", AuditSettings::read);
    logonConfig = part.block("logon", LogonConfig::read);
  }

  /** Reads the same settings as the constructor, for a node that is not started. */
  public static void checkSettings(NodeConfig.ServicePart part) {
    var unusedLimit = LiveSettings.confirmWithin(part);
    var unusedKeys = part.block("keys", KeySettings::read);
    var unusedAudit = part.block("audit", AuditSettings::read);
    var unusedLogon = part.block("logon", LogonConfig::read);
  }

  /** Starts the server through which callers and operators reach a service. */
  public interface Front {
    /** Returns the certificate in use, once it listens. */
    Optional<ServiceFacts.Certificate> certificate();

    AutoCloseable listen(LifeCycle service, Authenticator authenticator, Audit audit);
  }

  /**
   * Starts the service sealed, and watches it until the thread is interrupted or a record revokes,
   * moves or replaces it. Watching never waits for the network.
   */
  public void run(Front front) throws IOException {
    OwnEntry own = new OwnEntry(ring, config.node());
    Runnable watch = start(front);
    Readiness.report();
    while (!Thread.currentThread().isInterrupted()
        && !ring.revokes(config.node())
        && own.change().isEmpty()) {
      watch.run();
      LockSupport.parkNanos(TICK.toNanos());
    }
  }

  /** Returns the check to repeat while the service runs. */
  private Runnable start(Front front) throws IOException {
    String node = config.node();
    NodeLog log = StartedLog.open(config, keys, clock);
    Audit audit = own(Audit.start(log, config.log(), part.folder(), node, auditSettings, clock));
    Storage storage = own(storage());
    RingAccess access = access();
    Supplier<Optional<String>> heartbeats = guard();

    PolicyInForce policy = new PolicyInForce(this::domain, part.folder(), audit::write);
    CriticalSettings settings =
        new CriticalSettings(
            logonConfig, auditSettings.entry(), () -> policy.require().dualControl());
    Authenticator authenticator = new Authenticator(settings, this::requester, clock);
    Supplier<Optional<String>> silence =
        () -> wrongBuild().or(heartbeats).or(() -> policy.find().flatMap(settings::objection));
    RootKeys roots =
        new RootKeys(ring, node, keys.identity(), storage, part.folder(), audit::write);
    Stages<Unsealed> stages = new Stages<>(audit::write, Unsealed::wipe);
    opened.push(
        () -> stages.seal(ring.revokes(node) ? "the record revokes it" : "the node is ending"));
    StoreSurvey survey =
        new StoreSurvey(
            part.folder(),
            storage,
            Storage::files,
            () -> Lineage.of(ring, node),
            policy::find,
            roots::isDerived);
    Unsealer<Unsealed> unsealer =
        new Unsealer<>(
            () -> {
              access.refresh();
              moveStoreIfAsked(storage, audit);
            },
            roots,
            survey,
            secret -> new Unwrapping(access, secret, SigningOptions.DEFAULT.validity()),
            silence,
            opener(storage, survey, audit, policy, authenticator, access),
            audit::write,
            UNSEAL_PAUSE);
    LicenceSurvey licences = new LicenceSurvey();
    RecordAge age = new RecordAge(System::nanoTime);
    Controls controls =
        new Controls(
            ring,
            stages,
            new FactSource(
                node,
                part.folder(),
                RingKind.of(ring).isInstalled(node),
                policy,
                silence,
                audit::halted,
                age,
                survey::facts,
                front::certificate,
                settings::report,
                authenticator.issuers()::failures,
                licences::ending),
            attempt -> daemon(() -> unsealer.run(attempt)).start(),
            () -> survey.update(stages.findKeys().map(Unsealed::keys)));

    RevocationWatch revocation =
        new RevocationWatch(ring, keys.identity().publicKey().serial(), clock);
    RingContact contact = new RingContact(ring, access, revocation, live, age);
    RingSync ringSync =
        new RingSync(ring, keys.records(), contact, policy, roots, stages, audit::write);
    ringSync.begin();
    ScheduledExecutorService timer = Executors.newScheduledThreadPool(6, ServiceNode::daemon);
    opened.push(timer::shutdown);
    Future<?> unused = timer.scheduleWithFixedDelay(ringSync::run, 0, 1, TimeUnit.SECONDS);
    unused = timer.scheduleWithFixedDelay(() -> ringSync.survey(survey), 0, 1, TimeUnit.SECONDS);
    unused = timer.scheduleWithFixedDelay(ringSync::watchRevocation, 3, 3, TimeUnit.SECONDS);
    unused = timer.scheduleWithFixedDelay(ringSync::rotateDueKeys, 1, 1, TimeUnit.MINUTES);

    Runnable readLicences =
        () -> licences.run(stages.findKeys().map(Unsealed::keys), policy.find(), clock.instant());
    unused = timer.scheduleWithFixedDelay(readLicences, 0, 30, TimeUnit.SECONDS);

    Runnable fetchKeys =
        () ->
            policy
                .find()
                .ifPresent(
                    one -> authenticator.issuers().refresh(one.logon().workloads().values()));
    unused = timer.scheduleWithFixedDelay(fetchKeys, 0, 1, TimeUnit.SECONDS);
    LogWitness witness =
        new LogWitness(
            ring.party(node).orElseThrow(),
            log,
            keys.identity(),
            access,
            () -> stages.view().state().label());
    unused = timer.scheduleWithFixedDelay(() -> ringSync.report(witness), 0, 1, TimeUnit.SECONDS);
    opened.push(front.listen(controls, authenticator, audit));
    return () -> {
      witness.requireWhole();
      controls.watch();
      if (witness.hasNews()) {
        timer.execute(() -> ringSync.report(witness));
      }
    };
  }

  private <T extends AutoCloseable> T own(T resource) {
    opened.push(resource);
    return resource;
  }

  private static Thread daemon(Runnable task) {
    return DaemonThreads.create("service-ring", task);
  }

  private Services.Domain domain() {
    return ring.services().domainOf(config.node()).orElseThrow();
  }

  private Optional<String> requester(X509Certificate certificate) {
    try {
      return ring.partyOfTls(certificate.getEncoded())
          .filter(party -> party.role() == Role.REQUESTER && !party.revoked())
          .map(Ring.Party::name);
    } catch (CertificateEncodingException e) {
      return Optional.empty();
    }
  }

  private void moveStoreIfAsked(Storage storage, Audit audit) {
    if (keySettings.moveStore()) {
      StoreMove.run(part.folder().resolve(STORE), storage, audit::write);
    }
  }

  private Storage storage() {
    if (part.database().isEmpty()) {
      try {
        return Storage.files(part.folder().resolve(STORE));
      } catch (StorageException e) {
        throw new NodeStopException(NodeExit.UNAVAILABLE, String.valueOf(e.getMessage()), e);
      }
    }
    NodeConfig.DatabasePart database = part.database().get();
    char[] password = Secrets.chars(database.passwordFile());
    try {
      return Storage.postgres(
          database.url(), database.user(), new String(password), domain().name());
    } finally {
      Arrays.fill(password, '\0');
    }
  }

  /**
   * The client has a ring object of its own and only stores new records. The node applies them from
   * their folder, once they are in its log.
   */
  private RingAccess access() {
    return new RingAccess(
        part.folder(),
        config.node(),
        live.addresses(ring),
        ring.snapshot(),
        new RecordFiles(config.recordFile()),
        keys.tls(),
        keys.identity());
  }

  private Optional<String> wrongBuild() {
    return ring.software().excludes(RunningBuild.hash())
        ? Optional.of(
            "the ring's record does not name its build: run 'countersign node update' on its machine")
        : Optional.empty();
  }

  /** Returns the source of the reason why the service must be sealed. */
  private Supplier<Optional<String>> guard() throws IOException {
    String node = config.node();
    if (part.guard().isEmpty()) {
      return () ->
          ring.guard(node)
              .map(added -> "the record gives it a guard: add service.guard, and restart it");
    }
    BeatOpener opener = new BeatOpener(node, ring::revokes);
    HeartbeatGuard guard =
        own(
            new HeartbeatGuard(
                () -> ring.guard(node),
                opener,
                SoftwareHash.ofThisProcess(),
                BootClock.ofThisMachine(clock)));
    opener.follow(ring, keys.agreement());
    opened.push(new BeatPort(part.guard().get()).listen(guard::receive));
    return guard::silence;
  }

  private BiFunction<List<byte[]>, Boolean, Unsealed> opener(
      Storage storage,
      StoreSurvey survey,
      Audit audit,
      PolicyInForce policy,
      Authenticator authenticator,
      RingAccess access) {
    List<Engine> engines = keySettings.openEngines();
    Domain domain = new Domain(domain().name(), !domain().test());
    return (roots, askedForEarlier) -> {
      KeyServer server =
          survey.open(
              roots.size(),
              () ->
                  KeyServer.open(
                      new Roots(
                          roots,
                          () -> DomainRoots.minVersion(ring.services(), domain()),
                          askedForEarlier),
                      domain,
                      storage,
                      keySettings,
                      engines,
                      this::isEnrolled,
                      audit::keyEvent,
                      clock));
      try {
        server.retireBelow(label -> policy.require().minVersion(label));
        Operations operations =
            new Operations(server, new RingSignatures(access, server.rows("ops"), clock));
        Logon logon =
            new Logon(
                authenticator,
                domain.name(),
                config.node(),
                () -> authenticator.settings().require(policy.require()),
                server,
                clock);
        return new Unsealed(roots.get(0), server, logon, operations);
      } catch (RuntimeException e) {
        server.close();
        throw e;
      }
    };
  }

  private boolean isEnrolled(Engine engine) {
    return ring.services().enginesOf(domain().name()).stream()
        .anyMatch(one ->
            one.name().equals(engine.name())
                && one.kind().equals(engine.kind())
                && one.fingerprint().equals(engine.fingerprint().hex()));
  }

  @Override
  public void close() {
    for (AutoCloseable resource : opened) {
      try {
        resource.close();
      } catch (Exception e) {
        LOG.warn("a part of the service did not close: {}", e.toString());
      }
    }
  }
}
