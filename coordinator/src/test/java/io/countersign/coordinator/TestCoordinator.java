package io.countersign.coordinator;

import akka.actor.BootstrapSetup;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPager;
import io.countersign.coordinator.internal.history.HistoryQuery;
import io.countersign.coordinator.internal.history.RequestHistory;
import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.coordinator.journal.JournalStore;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.SharedJournal;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.RecordTaker;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A coordinator for tests, with its own ActorSystem and a journal in a directory. */
public final class TestCoordinator implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ActorSystem<CoordinatorCommand> system;

  private TestCoordinator(ActorSystem<CoordinatorCommand> system) {
    this.system = system;
  }

  public static TestCoordinator start(TestRing ring, FakeNet net, Path folder) {
    return start(ring, net, folder, CoordinatorLimits.defaults(), store -> store);
  }

  /**
   * Starts a coordinator.
   *
   * @param disk wraps the journal's store, to inject faults
   */
  public static TestCoordinator start(
      TestRing ring,
      FakeNet net,
      Path folder,
      CoordinatorLimits limits,
      UnaryOperator<JournalStore> disk) {
    return start(ring, net, folder, limits, disk, new TestLog(folder.resolve("log")));
  }

  /**
   * Starts a coordinator.
   *
   * @param records stores the configuration records
   */
  public static TestCoordinator start(
      TestRing ring, FakeNet net, Path folder, RecordTaker.Keeper records) {
    TestLog log = new TestLog(folder.resolve("log"));
    return start(ring, net, folder, CoordinatorLimits.defaults(), store -> store, log, records);
  }

  static TestCoordinator start(
      TestRing ring,
      FakeNet net,
      Path folder,
      CoordinatorLimits limits,
      UnaryOperator<JournalStore> disk,
      TestLog log) {
    return start(ring, net, folder, limits, disk, log, next -> {});
  }

  private static TestCoordinator start(
      TestRing ring,
      FakeNet net,
      Path folder,
      CoordinatorLimits limits,
      UnaryOperator<JournalStore> disk,
      TestLog log,
      RecordTaker.Keeper records) {
    Config journal =
        ConfigFactory.parseMap(
            Map.of(
                "countersign.journal.dir",
                folder.toString(),
                "akka.persistence.journal.plugin",
                SyncedJournal.PLUGIN_ID,
                "akka.persistence.snapshot-store.plugin",
                "akka.persistence.no-snapshot-store"));
    return start(ring, net, limits, disk, log, records, journal, false);
  }

  /** Starts a standby on a shared database. */
  static TestCoordinator standby(TestRing ring, FakeNet net, Path folder, Database database) {
    return start(
        ring,
        net,
        CoordinatorLimits.defaults(),
        store -> store,
        new TestLog(folder.resolve("log")),
        next -> {},
        ConfigFactory.parseMap(SharedJournal.settings(database))
            .withFallback(
                ConfigFactory.parseMap(Map.of("countersign.journal.dir", folder.toString()))),
        true);
  }

  private static TestCoordinator start(
      TestRing ring,
      FakeNet net,
      CoordinatorLimits limits,
      UnaryOperator<JournalStore> disk,
      TestLog log,
      RecordTaker.Keeper records,
      Config journal,
      boolean standbys) {
    CoordinatorLog opened = log.open(ring);
    Config config =
        journal
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "akka.loglevel",
                        "WARNING",
                        "akka.stdout-loglevel",
                        "OFF",
                        "akka.jvm-exit-on-fatal-error",
                        "off",
                        "akka.coordinated-shutdown.run-by-jvm-shutdown-hook",
                        "off",
                        "akka.jvm-shutdown-hooks",
                        "off")))
            .withFallback(ConfigFactory.load());
    ActorSystem<CoordinatorCommand> system =
        ActorSystem.create(
            Behaviors.setup(context ->
                Coordinator.create(
                    new CoordinatorSetup(
                        TestRing.COORDINATOR,
                        ring.ring(),
                        ring.identity(TestRing.COORDINATOR)::sign,
                        ring.agreement(TestRing.COORDINATOR),
                        net,
                        Clock.systemUTC(),
                        new SecureRandom(),
                        standbys
                            ? List::of
                            : new EmbeddedDirectory(
                                SyncedJournal.get(context.getSystem()).file(), Clock.systemUTC()),
                        opened,
                        limits,
                        records,
                        standbys),
                    net.notified)),
            "coordinator",
            ActorSystemSetup.create(BootstrapSetup.create(config), new JournalSetup(disk)));
    net.connect(system);
    return new TestCoordinator(system);
  }

  public ActorSystem<CoordinatorCommand> system() {
    return system;
  }

  CoordinatorCommand.Reply submit(SignedRequest request, byte[] content) {
    return await(
        ask(replyTo -> new CoordinatorCommand.Submit(request, Octets.of(content), replyTo)));
  }

  /** Returns the request's state when it ends or the wait times out. */
  CoordinatorCommand.Reply show(Octets id, Duration waitFor) {
    return await(
        ask(replyTo -> new CoordinatorCommand.Show(id, TestRing.REQUESTER, waitFor, replyTo)));
  }

  CoordinatorCommand.Found found(Octets id, Duration waitFor) {
    return (CoordinatorCommand.Found) show(id, waitFor);
  }

  /** Starts its history, and returns the ids of the ended requests, the last to end first. */
  List<String> history(RequestHistory.Sources sources) {
    RequestHistory history = RequestHistory.get(system);
    history.follow(sources);
    var all = new HistoryPager.Call(new HistoryQuery(Map.of()), HistoryPager.Sight.ALL, "", 100);
    return await(history.page(TestRing.REQUESTER, List.of(), all)).orElseThrow().requests().stream()
        .map(HistoryEntry::id)
        .toList();
  }

  StatusView status() {
    return await(
        AskPattern.ask(
            system,
            (ActorRef<StatusView> replyTo) ->
                new CoordinatorCommand.GetStatus(TestRing.REQUESTER, replyTo),
            TIMEOUT,
            system.scheduler()));
  }

  CompletionStage<CoordinatorCommand.Reply> ask(
      Function<ActorRef<CoordinatorCommand.Reply>, CoordinatorCommand> message) {
    return AskPattern.ask(system, message::apply, TIMEOUT, system.scheduler());
  }

  static <T> T await(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Stops the coordinator without notifying anyone, as a crash would. */
  @Override
  public void close() {
    system.terminate();
    await(system.getWhenTerminated());
  }
}
