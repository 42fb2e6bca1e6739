package io.countersign.deploy.node;

import akka.actor.setup.ActorSystemSetup;
import io.countersign.agent.CardException;
import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.internal.SecretPaths;
import io.countersign.deploy.guard.HeartbeatSource;
import io.countersign.deploy.guard.SatelliteNode;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.deploy.node.internal.ServiceRole;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.ServiceLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of {@code countersign node run --conf FILE}, which runs one node of a ring. The
 * node's files are checked before the actor system starts. A device's own process starts in {@code
 * DeviceMain} instead.
 */
public final class NodeMain {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);

  private final Path conf;
  private final NodeConfig config;
  private final Clock clock;
  private final NodeParts parts;

  private NodeMain(Path conf, NodeConfig config, Clock clock, NodeParts parts) {
    this.conf = conf;
    this.config = config;
    this.clock = clock;
    this.parts = parts;
  }

  /**
   * Runs a node until it stops.
   *
   * @return the exit code, one of {@link NodeExit}
   */
  public static int run(Path conf, Clock clock) {
    return run(conf, clock, new NodeParts(conf));
  }

  /** Runs a node with a custom role factory, for tests. */
  static int run(Path conf, Clock clock, NodeParts parts) {
    return NodeRun.exitCode(() -> start(conf, clock, parts));
  }

  private static NodeExit start(Path conf, Clock clock, NodeParts parts) {
    try {
      NodeConfig config = NodeConfigReader.read(conf);
      NodeRun.prepare(config.common(), SecretPaths.of(config));
      GroupStorage.restoreRecords(config);
      try (NodeKeys keys = NodeKeys.open(config, clock)) {
        return new NodeMain(conf, Moves.settle(conf, config, keys.ring()), clock, parts).run(keys);
      }
    } catch (ConfigException e) {
      LOG.error("{}", e.getMessage());
      if (e.erased().isPresent()) {
        DeviceErasure.finish(e.erased().get().device(), clock);
        return NodeExit.ERASED;
      }
      return CommonFailures.ofSettings(e.timeOnly(), e.permissionsOnly());
    }
  }

  private NodeExit run(NodeKeys keys) {
    NodeRun run = new NodeRun(config.common(), keys.own(), clock);
    if (config.part() instanceof NodeConfig.HeartbeatPart part) {
      return run.withoutActors(() -> runHeartbeatSource(part, keys));
    }
    if (config.part() instanceof NodeConfig.SatellitePart part) {
      return run.withoutActors(() -> runSatellite(part, keys));
    }
    if (config.part() instanceof NodeConfig.ServicePart part) {
      return run.withoutActors(() -> runService(part, keys));
    }
    return run.withActors(
        () -> part(keys),
        ActorSystemSetup.create(
            new JournalSetup(parts::journal, GroupStorage.disposal(config, keys.ring()))),
        Failures::exitOf);
  }

  /** Runs a heartbeat source, which only sends datagrams and does not join the cluster. */
  private void runHeartbeatSource(NodeConfig.HeartbeatPart part, NodeKeys keys) {
    try (HeartbeatSource source = HeartbeatSource.open(config, part, keys, clock)) {
      source.run(this::configuredTargets);
    } catch (LogException e) {
      throw new NodeStopException(Failures.exitOf(e), String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new NodeStopException(
          NodeExit.UNAVAILABLE,
          "the heartbeat source cannot send from " + config.common().bind() + ": " + Causes.of(e),
          e);
    } catch (IllegalArgumentException e) {
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  /** Reads a source's targets again. A file that is being edited must not stop the heartbeats. */
  private List<NodeConfig.Target> configuredTargets() {
    try {
      return NodeConfigReader.read(conf).part() instanceof NodeConfig.HeartbeatPart source
          ? source.targets()
          : List.of();
    } catch (ConfigException e) {
      LOG.debug("{}", e.getMessage());
      return List.of();
    }
  }

  /** Runs a satellite, which only answers datagrams and does not join the cluster. */
  private void runSatellite(NodeConfig.SatellitePart part, NodeKeys keys) {
    try (SatelliteNode satellite = SatelliteParts.node(config, part, keys, clock)) {
      satellite.run();
    } catch (IOException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  /** Runs a crypto service, which calls the coordinators' API and does not join the cluster. */
  private void runService(NodeConfig.ServicePart part, NodeKeys keys) {
    try {
      ServiceLoader.load(ServiceRole.class)
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("this build has no crypto service"))
          .run(conf, config, part, keys, clock);
    } catch (IOException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  private NodePart part(NodeKeys keys) throws IOException {
    try {
      return parts.open(config, keys, clock);
    } catch (CardException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    }
  }
}
