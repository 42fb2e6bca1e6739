package io.countersign.deploy.node;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.coordinator.Coordinator;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorLog;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.http.HttpSetup;
import io.countersign.coordinator.http.internal.routes.ApiServer;
import io.countersign.coordinator.http.internal.routes.CoordinatorsRoute;
import io.countersign.coordinator.http.internal.routes.PeerRoutes;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.OpenPgpReading;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.internal.notice.ApprovalListener;
import io.countersign.coordinator.internal.replication.GroupWatch;
import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.coordinator.internal.replication.OpenRequestCloser;
import io.countersign.coordinator.internal.retention.ArchiveSchedule;
import io.countersign.coordinator.internal.retention.ArchiveWatch;
import io.countersign.coordinator.internal.retention.Retention;
import io.countersign.coordinator.internal.status.IssuerWatch;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.cluster.Seeds;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.deploy.notify.internal.ApproverNotifier;
import io.countersign.deploy.systemd.internal.Readiness;
import io.countersign.deploy.tls.PeerPolicy;
import io.countersign.deploy.tls.RingTls;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.sheets.internal.changes.RecordTitles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The coordinator role: its audit log, its request journal and the HTTP API. */
final class CoordinatorPart implements NodePart {
  /** Interval of the tasks that remove documents and old requests from the journal. */
  private static final Duration CLEANING = Duration.ofSeconds(15);

  private static final Duration FIRST_CLEANING = Duration.ofSeconds(3);

  private final String name;
  private final NodeConfig.CoordinatorPart config;

  /** The local bind address of the API; clients connect to {@code config.api()}. */
  private final Endpoint bind;

  private final Duration archiveAfter;
  private final NodeKeys keys;
  private final CoordinatorLog log;
  private final Clock clock;
  private final CoordinatorStorage storage;
  private final Optional<Path> directory;
  private final Optional<ApproverNotifier> notifier;

  private CoordinatorPart(
      NodeConfig node,
      NodeConfig.CoordinatorPart config,
      Endpoint bind,
      NodeKeys keys,
      CoordinatorLog log,
      Clock clock,
      CoordinatorStorage storage,
      Optional<Path> directory) {
    this.directory = directory;
    this.notifier =
        directory.map(
            path -> new ApproverNotifier(path, node.ring(), clock, ApproverNotifier.PAUSES));
    this.storage = storage;
    this.name = node.node();
    this.archiveAfter = node.retention();
    this.config = config;
    this.bind = bind;
    this.keys = keys;
    this.log = log;
    this.clock = clock;
  }

  /**
   * @param disk wraps the log's storage; tests use it to inject faults
   * @param directory the one with {@code node.conf} and any {@code notify.conf}
   * @throws IOException if the log is damaged, in use or cannot be written
   */
  static CoordinatorPart open(
      NodeConfig config,
      NodeConfig.CoordinatorPart coordinator,
      NodeKeys keys,
      Clock clock,
      UnaryOperator<LogStore> disk,
      Optional<Path> directory)
      throws IOException {
    String name = config.node();
    LogStore store = disk.apply(LogRetention.store(config.common()));
    CoordinatorLog log =
        CoordinatorLog.open(store, name, keys.ring(), keys.identity()::sign, clock);
    CoordinatorStorage storage = storage(name, coordinator, keys, log, clock);
    if (storage instanceof GroupStorage) {
      // The open log shows that no other process of this node runs.
      new MemberFolder(coordinator.journal()).prepare();
    }
    if (!(storage instanceof OwnStorage) && log.unwritable().isPresent()) {
      log.close();
      throw log.unwritable().get(); // Exit, so that another coordinator takes over.
    }
    Endpoint bind = config.apiBind().orElse(coordinator.api());
    return new CoordinatorPart(config, coordinator, bind, keys, log, clock, storage, directory);
  }

  private static CoordinatorStorage storage(
      String name,
      NodeConfig.CoordinatorPart config,
      NodeKeys keys,
      CoordinatorLog log,
      Clock clock)
      throws IOException {
    if (config.database().isPresent()) {
      return new DatabaseStorage(name, config, config.database().get().open(), keys, clock);
    }
    MemberFolder member = new MemberFolder(config.journal());
    return keys.ring().inForce(Role.COORDINATOR).size() > 1
            || member.wasReplicated()
            || member.order().isPresent()
        ? new GroupStorage(name, config, keys, log.lastRestore(), clock)
        : new OwnStorage(config, keys, clock);
  }

  @Override
  public Optional<String> restartReason() {
    return storage.restartReason();
  }

  @Override
  public Config settings() {
    return storage
        .settings()
        // With a database, the directory still holds the index of certificates.
        .withValue(
            "countersign.journal.dir", ConfigValueFactory.fromAnyRef(config.journal().toString()));
  }

  /** Returns true for the ring's only coordinator on its first start, or if no other node runs. */
  @Override
  public boolean foundsCluster() {
    return keys.ring().parties(Role.COORDINATOR).size() == 1
        && (isFirstStart() || Seeds.allRefuse(otherNodes()));
  }

  private boolean isFirstStart() {
    return keys.ring().history(name).size() == 1 && log.isFirstLife();
  }

  private List<Endpoint> otherNodes() {
    return keys.ring().parties().stream()
        .filter(party -> keys.ring().isInCluster(party) && !party.name().equals(name))
        .map(party -> Endpoint.parse(party.address()))
        .toList();
  }

  private record Bound(@Nullable Throwable failure) {}

  @Override
  public Behavior<SealedEnvelope> party(Outbox outbox) {
    return stoppingQuietly(actors(outbox));
  }

  /** Leaves the logging of a {@link NodeStopException} to the guardian, which sees it last. */
  private static <T> Behavior<T> stoppingQuietly(Behavior<T> actor) {
    return Behaviors.supervise(actor)
        .onFailure(NodeStopException.class, SupervisorStrategy.stop().withLoggingEnabled(false));
  }

  private void closeIfRestored(ActorSystem<?> system) throws IOException {
    if (config.database().isEmpty()) {
      new OpenRequestCloser(
              SyncedJournal.get(system).file(), (ExtendedActorSystem) system.classicSystem(), clock)
          .closeIfRestored(config.journal());
    }
  }

  private Behavior<SealedEnvelope> actors(Outbox outbox) {
    return Behaviors.setup(context -> {
      closeIfRestored(context.getSystem());
      CoordinatorStorage.Opened opened = storage.open(context.getSystem());
      ApiSwitch api = new ApiSwitch(context.getSystem(), opened);
      ActorRef<Object> listener = context.spawn(listener(api), "api");
      context.watch(listener);
      followJournal(context.getSystem(), opened);
      startCleaning(context.getSystem(), opened);
      Behavior<CoordinatorCommand> behavior = coordinator(setup(outbox, opened));
      if (opened.takeover().isPresent()) {
        ActorRef<LeaderElection.Message> election =
            context.spawn(
                stoppingQuietly(
                    LeaderElection.create(parts(opened.takeover().get(), behavior, api))),
                "election");
        context.watch(election);
        return mailbox(envelope -> election.tell(new LeaderElection.Arrived(envelope)));
      }
      ActorRef<CoordinatorCommand> coordinator = context.spawn(behavior, "coordinator");
      context.watch(coordinator);
      api.serve(coordinator);
      return mailbox(envelope -> coordinator.tell(new CoordinatorCommand.FromNetwork(envelope)));
    });
  }

  /** A standby follows it too, so that its history and index are ready when it takes over. */
  private void followJournal(ActorSystem<?> system, CoordinatorStorage.Opened opened) {
    RequestHistory.get(system)
        .follow(
            new RequestHistory.Sources(
                config.journal(),
                opened.events(),
                config.database().isPresent(),
                new RecordTitles(keys.ring(), keys.records())));
    CaService.get(system).upkeep().index(keys.ring());
    CaService.get(system)
        .upkeep()
        .archive(
            keys.ring(),
            archiveAfter,
            opened.certificateArchives(),
            ArchiveWatch.get(system)::reportCertificates);
  }

  private Behavior<CoordinatorCommand> coordinator(CoordinatorSetup setup) {
    return Coordinator.create(setup, notifier.isPresent() ? notifier.get() : ApprovalListener.NONE);
  }

  @Override
  public void ended() {
    notifier.ifPresent(ApproverNotifier::close);
  }

  /** One task does both, so that it needs one connection and archives hold no documents. */
  private void startCleaning(ActorSystem<?> system, CoordinatorStorage.Opened opened) {
    Retention retention = new Retention(archiveAfter, clock, keys.ring());
    Runnable requests =
        new ArchiveSchedule(opened.archiver(), retention, ArchiveWatch.get(system)::report);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            FIRST_CLEANING,
            CLEANING,
            () -> {
              opened.documentCleaner().run();
              requests.run();
            },
            system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  private LeaderElection.Parts parts(
      CoordinatorStorage.Takeover takeover,
      Behavior<CoordinatorCommand> coordinator,
      ApiSwitch api) {
    return new LeaderElection.Parts(
        new LeasePoller(takeover.lease(), keys.ring(), InstantSource.system()),
        takeover.requests(),
        takeover.lastEnded(),
        coordinator,
        api::serve,
        api::standBy,
        log::pendingWrite,
        storage instanceof GroupStorage && !log.isFirstLife()
            ? LeadershipState.PATIENTLY_FOUND_AFTER
            : LeadershipState.FOUND_AFTER);
  }

  /** Switches the HTTP API between serving requests and answering as a standby. Thread-safe. */
  private final class ApiSwitch {
    private final ActorSystem<?> system;
    private final CoordinatorStorage.Opened opened;
    private volatile ApiServer.Handler answers;

    private ApiSwitch(ActorSystem<?> system, CoordinatorStorage.Opened opened) {
      this.system = system;
      this.opened = opened;
      this.answers = ApiServer.standingBy(() -> "it is starting");
    }

    private void serve(ActorRef<CoordinatorCommand> coordinator) {
      if (opened.takeover().isPresent()) {
        opened.takeover().get().beforeServing().run();
        CaService.get(system).upkeep().index(keys.ring());
      }
      OpenPgpReading.get(system).use(new OpenPgpEntries());
      IssuerWatch.get(system).use(issuer -> OidcIssuer.keys(issuer, Duration.ofSeconds(5)));
      ApiServer.Handler serving =
          ApiServer.serving(system, coordinator, http(), Optional.of(keys.agreement()));
      ApiServer.Handler inDoubt = ApiServer.standingBy(() -> "its lease is in doubt");
      BooleanSupplier isCurrent =
          opened.takeover().map(CoordinatorStorage.Takeover::isLeaseCurrent).orElse(() -> true);
      answers = request -> (isCurrent.getAsBoolean() ? serving : inDoubt).answer(request);
    }

    private void standBy(String status) {
      answers = ApiServer.standingBy(() -> status);
    }
  }

  /** Forwards incoming envelopes, and stops the node with the cause if a child actor fails. */
  private Behavior<SealedEnvelope> mailbox(Consumer<SealedEnvelope> party) {
    return Behaviors.receive(SealedEnvelope.class)
        .onAnyMessage(envelope -> {
          party.accept(envelope);
          return Behaviors.same();
        })
        .onSignal(
            ChildFailed.class,
            failed -> {
              if (storage instanceof GroupStorage && Failures.isCorruptJournal(failed.getCause())) {
                throw new NodeStopException(
                    NodeExit.STANDBY, "this coordinator restarts to repair its journal", null);
              }
              if (failed.getCause() instanceof NodeStopException stop) {
                throw stop;
              }
              throw new NodeStopException(
                  Failures.exitOf(failed.getCause()),
                  failed.getRef().path().name() + " failed: " + failed.getCause(),
                  failed.getCause());
            })
        .build();
  }

  private CoordinatorSetup setup(Outbox outbox, CoordinatorStorage.Opened opened) {
    return new CoordinatorSetup(
        name,
        keys.ring(),
        keys.identity()::sign,
        keys.agreement(),
        outbox,
        clock,
        new SecureRandom(),
        opened.directory(),
        log,
        CoordinatorLimits.defaults()
            .withVoteDeadline(config.voteDeadline())
            .withScheduling(config.scheduling()),
        opened.records(),
        opened.takeover().isPresent());
  }

  private HttpSetup http() {
    RingTls tls = new RingTls(keys.tls(), keys.ring(), PeerPolicy.coordinatorApi(), clock);
    return new HttpSetup(
        name,
        keys.ring(),
        bind.host(),
        bind.port(),
        // A card authenticates its own connection, without a client certificate.
        () ->
            config.tokens() || Feature.CARD_CONNECTIONS.in(keys.ring().formatVersion())
                ? tls.serverOfTokens()
                : tls.server(),
        clock,
        HttpSetup.Limits.defaults(),
        keys.records(),
        config.tokens());
  }

  private void listen(ApiSwitch api) {
    try {
      GroupWatch group = GroupWatch.get(api.system);
      ApiServer.Handler clients =
          new CoordinatorsRoute(
              keys.ring(),
              () -> group.report(name).withSettings(Map.of(name, sharedSettings())),
              request -> api.answers.answer(request));
      ApiServer.Handler all = new PeerRoutes(keys.ring(), api.opened.peers(), clients);
      var _ = ApiServer.listen(api.system, all, http(), config.proxies());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Binds the HTTP API, and stops the node if that fails. */
  private Behavior<Object> listener(ApiSwitch api) {
    return Behaviors.setup(context -> {
      context.pipeToSelf(
          CompletableFuture.runAsync(
              () -> listen(api), api.system.dispatchers().lookup(DispatcherSelector.blocking())),
          (listening, failure) -> new Bound(failure));
      return Behaviors.receive(Object.class)
          .onMessage(
              Bound.class,
              bound -> {
                if (bound.failure() != null) {
                  throw new NodeStopException(
                      NodeExit.UNAVAILABLE,
                      "/v1 cannot listen at " + bind + ": " + Causes.of(bound.failure()),
                      bound.failure());
                }
                context.getLog().info("/v1 listens at {}", bind);
                Readiness.report();
                return Behaviors.same();
              })
          .build();
    });
  }

  /** Returns which it has of the settings that clients would miss after a takeover. */
  private List<String> sharedSettings() {
    List<String> settings = new ArrayList<>();
    if (config.tokens()) {
      settings.add("coordinator.tokens");
    }
    if (directory.filter(path -> Files.exists(path.resolve(NotifyConfig.FILE))).isPresent()) {
      settings.add(NotifyConfig.FILE);
    }
    return settings;
  }
}
