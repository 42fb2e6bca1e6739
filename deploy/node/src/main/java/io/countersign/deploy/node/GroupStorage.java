package io.countersign.deploy.node;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.countersign.coordinator.EmbeddedDirectory;
import io.countersign.coordinator.RequestDirectory;
import io.countersign.coordinator.internal.ca.CaService;
import io.countersign.coordinator.internal.ca.ReplicatedCaStorage;
import io.countersign.coordinator.internal.replication.CoordinatorGroup;
import io.countersign.coordinator.internal.replication.FormerDatabase;
import io.countersign.coordinator.internal.replication.GroupWatch;
import io.countersign.coordinator.internal.replication.KnownEvents;
import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.coordinator.internal.replication.OpenRequestCloser;
import io.countersign.coordinator.internal.replication.Replica;
import io.countersign.coordinator.internal.replication.SpareRecords;
import io.countersign.coordinator.internal.retention.EmbeddedArchiver;
import io.countersign.coordinator.journal.JournalFile;
import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.coordinator.journal.internal.CaStorageSettings;
import io.countersign.coordinator.shared.Database;
import io.countersign.coordinator.shared.Lease;
import io.countersign.coordinator.shared.SharedJournal;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.tls.TlsException;
import io.countersign.device.internal.guard.GuardMessage.Opened;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a coordinator's requests and CA database in local files, which it replicates to the ring's
 * other coordinators by Raft. The group's leader serves, and the others stand by.
 */
final class GroupStorage implements CoordinatorStorage {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStorage.class);

  private final String name;
  private final NodeConfig.CoordinatorPart config;
  private final NodeKeys keys;
  private final Optional<String> restore;
  private final Clock clock;
  private volatile Optional<CoordinatorGroup> running = Optional.empty();

  GroupStorage(
      String name,
      NodeConfig.CoordinatorPart config,
      NodeKeys keys,
      Optional<String> restore,
      Clock clock) {
    this.restore = restore;
    this.name = name;
    this.config = config;
    this.keys = keys;
    this.clock = clock;
  }

  /**
   * Repairs a coordinator's damaged configuration records from its spares, before they are loaded.
   */
  static void restoreRecords(NodeConfig node) {
    if (node.part() instanceof NodeConfig.CoordinatorPart coordinator) {
      RecordFolder records = RecordFolder.beside(node.recordFile());
      try {
        new SpareRecords(coordinator.journal(), records::file, node.recordPin()).restore();
      } catch (IOException e) {
        // Loading them names a record that is damaged.
        LOG.warn(
            "the configuration records cannot be compared with their spares: {}", Causes.of(e));
      }
    }
  }

  /** Returns what a node does with a corrupt journal: only one of several can copy another's. */
  static JournalSetup.Disposal disposal(NodeConfig node, Ring ring) {
    return damage ->
        node.part() instanceof NodeConfig.CoordinatorPart coordinator
            && ring.inForce(Role.COORDINATOR).size() > 1
            && new MemberFolder(coordinator.journal()).setDamagedJournalAside(node.node(), damage);
  }

  @Override
  public Config settings() {
    return OwnStorage.EMBEDDED.withValue(
        CaStorageSettings.PATH + ".class",
        ConfigValueFactory.fromAnyRef(ReplicatedCaStorage.class.getName()));
  }

  @Override
  public Opened open(ActorSystem<?> system) {
    JournalFile journal = SyncedJournal.get(system).file();
    ReplicatedCaStorage ca = CaService.get(system).replicated().orElseThrow();
    EmbeddedDirectory directory = new EmbeddedDirectory(journal, clock, keys.ring());
    HttpsPeerLink link = new HttpsPeerLink(keys, config.peers(), clock);
    CoordinatorGroup group =
        CoordinatorGroup.start(
            new CoordinatorGroup.Setup(
                name,
                config.api().port(),
                keys.ring(),
                keys.records(),
                new SpareRecords(config.journal(), keys.records()::file, keys.ring().genesis()),
                new Replica(
                    config.journal(), journal.frames(), ca.files(), new KnownEvents(system)),
                (EmbeddedArchiver) directory.archiver(),
                new OpenRequestCloser(journal, (ExtendedActorSystem) system.classicSystem(), clock),
                this::copyDatabase,
                link,
                clock));
    restore.ifPresent(group::announceRestore);
    running = Optional.of(group);
    GroupWatch.get(system).follow(group::state);
    // Akka runs these in reverse order, so the group ends before the journal is closed.
    system.classicSystem().registerOnTermination(this::close);
    SyncedJournal.get(system).replicateThrough(group.journalWriter());
    ca.replicateThrough(group.caWriter(), group.caReader());
    directory.refuseWhile(group::lackOfRoom);
    return new Opened(
        directory,
        group.records(),
        journal.source(),
        directory.archiver(),
        Optional.of(group.certificateArchives()),
        () -> {},
        group,
        Optional.of(
            new Takeover(
                new GroupLease(group, link),
                () -> directory,
                () -> endedIn(directory),
                CaService.get(system).upkeep()::takeOver,
                group::isLeaseCurrent)));
  }

  /** Copies the PostgreSQL database that the coordinators used before into the local files. */
  private void copyDatabase(FormerDatabase.Login login, Replica target) throws IOException {
    Database database;
    try {
      database =
          new NodeConfig.DatabasePart(login.url(), login.user(), Path.of(login.passwordFile()))
              .open();
    } catch (TlsException noPassword) {
      throw new IOException(noPassword.getMessage(), noPassword);
    }
    try (Lease lease = new Lease(database, name, config.api().toString())) {
      new SharedJournal(database).copyTo(target, keys.ring(), lease);
    }
  }

  /**
   * Returns only the ended requests. A standby must not load open ones, which the serving
   * coordinator still changes.
   */
  private static RequestDirectory endedIn(RequestDirectory all) {
    List<String> ended = List.copyOf(all.ended());
    return new RequestDirectory() {
      @Override
      public List<String> open() {
        return List.of();
      }

      @Override
      public List<String> ended() {
        return ended;
      }
    };
  }

  private void close() {
    try {
      if (running.isPresent()) {
        running.get().close();
      }
    } catch (IOException e) {
      LOG.warn("the coordinators' group could not be left in order: {}", Causes.of(e));
    }
  }
}
