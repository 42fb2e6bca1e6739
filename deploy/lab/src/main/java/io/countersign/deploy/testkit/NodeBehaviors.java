package io.countersign.deploy.testkit;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import io.countersign.agent.AgentLimits;
import io.countersign.agent.AgentNode;
import io.countersign.agent.AgentPolicy;
import io.countersign.agent.AgentSetup;
import io.countersign.agent.ApprovalHistory;
import io.countersign.coordinator.Coordinator;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorLimits;
import io.countersign.coordinator.CoordinatorLog;
import io.countersign.coordinator.CoordinatorSetup;
import io.countersign.coordinator.EmbeddedDirectory;
import io.countersign.coordinator.journal.SyncedJournal;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.simulate.internal.fixture.FixtureRing;
import io.countersign.device.DeviceLimits;
import io.countersign.device.DeviceLog;
import io.countersign.device.DeviceSetup;
import io.countersign.device.Gate;
import io.countersign.device.ShareSource;
import io.countersign.device.ShareVault;
import io.countersign.device.SigningDevice;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;

/** Opens a node's files and returns its actor's behavior, which closes them when it stops. */
final class NodeBehaviors {
  private static final int RESIDENT_BYTES = 4096;

  private final Clock clock = Clock.systemUTC();
  private final SyncedJournal journal;
  private final RingKeys keys;
  private final FixtureRing known;
  private final Path logs;

  /** Creates an empty log for each node that has none. */
  NodeBehaviors(ActorSystem<?> system, RingKeys keys, Path logs) throws IOException {
    this.journal = SyncedJournal.get(system);
    this.keys = keys;
    this.known = keys.fixture();
    this.logs = logs;
    for (String name : keys.nodes()) {
      if (Files.exists(logs.resolve(name))) {
        continue;
      }
      if (isDevice(name)) {
        DeviceLog.create(logs.resolve(name), name, known.identity(name), clock);
      } else {
        NodeLog.create(logs.resolve(name), LogOwners.of(name, known.identity(name)), clock).close();
      }
    }
  }

  private boolean isDevice(String name) {
    return known.names(Role.DEVICE).contains(name);
  }

  /** Returns a device or an approvers' node. */
  Behavior<SealedEnvelope> member(String name, Outbox outbox) throws IOException {
    return isDevice(name) ? device(name, outbox) : agents(name, outbox);
  }

  private Behavior<SealedEnvelope> device(String name, Outbox outbox) throws IOException {
    ShareSource shares =
        new ShareSource() {
          @Override
          public ShareVault open() {
            return keys.vault(name);
          }

          @Override
          public boolean has(String key, PublicRecord sharing) {
            return true;
          }
        };
    DeviceLog log = DeviceLog.open(logs.resolve(name), name, known.identity(name), clock);
    return SigningDevice.create(
        new DeviceSetup(
            name,
            known.ring(),
            known.identity(name),
            known.agreement(name),
            shares.open(),
            shares,
            log,
            outbox,
            clock,
            new SecureRandom(),
            DeviceLimits.DEFAULT,
            Gate.ALWAYS,
            next -> {}));
  }

  private Behavior<SealedEnvelope> agents(String name, Outbox outbox) throws IOException {
    List<AgentSetup.Seat> seats =
        known.ring().agentsAt(name).stream()
            .map(agent -> new AgentSetup.Seat(keys.card(agent.name()), AgentPolicy.AUTO))
            .toList();
    var history = new ApprovalHistory(AgentLimits.DEFAULT, clock);
    NodeLog log =
        NodeLog.open(logs.resolve(name), LogOwners.of(name, known.identity(name)), clock, history);
    return AgentNode.create(
        new AgentSetup(
            name,
            known.ring(),
            known.identity(name),
            known.agreement(name),
            seats,
            List.of(),
            log,
            history,
            outbox,
            clock,
            new SecureRandom(),
            () -> RESIDENT_BYTES,
            AgentLimits.DEFAULT,
            next -> {}));
  }

  Behavior<CoordinatorCommand> coordinator(Outbox outbox) throws IOException {
    String name = RingKeys.COORDINATOR;
    var log =
        CoordinatorLog.open(
            FileLogStore.open(logs.resolve(name)),
            name,
            known.ring(),
            known.identity(name)::sign,
            clock);
    return Coordinator.create(
        new CoordinatorSetup(
            name,
            known.ring(),
            known.identity(name)::sign,
            known.agreement(name),
            outbox,
            clock,
            new SecureRandom(),
            new EmbeddedDirectory(journal.file(), clock),
            log,
            CoordinatorLimits.defaults(),
            next -> {},
            false));
  }
}
