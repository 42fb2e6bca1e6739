package io.countersign.deploy.node;

import io.countersign.coordinator.journal.JournalStore;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.protocol.log.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;

/**
 * Opens the {@link NodePart} for the configured role. Tests override it to inject storage faults or
 * to substitute a role.
 */
class NodeParts {
  /** The directory of {@code node.conf}; without it, a coordinator sends no notifications. */
  private final Optional<Path> directory;

  NodeParts() {
    this.directory = Optional.empty();
  }

  NodeParts(Path conf) {
    this.directory = Optional.ofNullable(conf.toAbsolutePath().getParent());
  }

  /**
   * @throws IOException if a log or journal cannot be used
   */
  NodePart open(NodeConfig config, NodeKeys keys, Clock clock) throws IOException {
    if (config.part() instanceof NodeConfig.DevicePart) {
      return DevicePart.open(config.device(), keys.own(), clock, this::log);
    }
    if (config.part() instanceof NodeConfig.AgentsPart agents) {
      AgentsPart part = AgentsPart.open(config, agents, keys, clock);
      directory.ifPresent(part::validateFrom);
      return part;
    }
    if (config.part() instanceof NodeConfig.MessageServerPart server) {
      return MessageServerPart.open(config, server, keys, clock, this::log);
    }
    NodeConfig.CoordinatorPart coordinator = (NodeConfig.CoordinatorPart) config.part();
    return CoordinatorPart.open(config, coordinator, keys, clock, this::log, directory);
  }

  /** Wraps the audit log storage of a device, message server or coordinator. */
  LogStore log(LogStore disk) {
    return disk;
  }

  /** Wraps the storage of a coordinator's journal. */
  JournalStore journal(JournalStore disk) {
    return disk;
  }
}
