package io.countersign.deploy.node;

import io.countersign.coordinator.journal.JournalSetup;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.cluster.AkkaClassLoader;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.guard.HeartbeatSource;
import io.countersign.deploy.guard.SatelliteNode;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.membership.internal.OwnHost;
import io.countersign.deploy.node.internal.ServiceRole;
import io.countersign.deploy.node.internal.SharedNode;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.log.LogException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of {@code countersign node run --conf FILE}, which runs one node of a ring. The
 * node's files are checked before the actor system starts.
 */
public final class NodeMain {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);

  private final Path conf;
  private final NodeConfig config;
  private final Clock clock;
  private final NodeParts parts;
  private final OwnEntry own;
  private final Optional<SharedNode> shared = SharedNode.current();

  /** The exit code. An actor system that stops without setting it has left its cluster. */
  private volatile NodeExit exit = NodeExit.REJOIN;

  private NodeMain(Path conf, NodeConfig config, NodeKeys keys, Clock clock, NodeParts parts) {
    this.conf = conf;
    this.own = new OwnEntry(keys.ring(), config.node());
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

    FastPrimitives.install();
    try {
      NodeConfig config = NodeConfigReader.read(conf);
      if (hasActors(config) && SharedNode.current().isEmpty()) {
        readAhead(AkkaClassLoader.of(config.role()));
      }
      TokenWait.untilOpen(config);
      try (NodeKeys keys = NodeKeys.open(config, clock)) {
        return new NodeMain(conf, OwnHost.settle(conf, config, keys.ring()), keys, clock, parts)
            .run(keys)
            .code();
      }
    } catch (ConfigException e) {
      LOG.error("{}", e.getMessage());
      if (e.erased().isPresent()) {
        DeviceErasure.finish(e.erased().get(), clock);
        return NodeExit.ERASED.code();
      }
      return exit(e).code();
    } catch (TlsException e) {
      LOG.error("{}", e.getMessage());
      return NodeExit.CONFIG.code();
    } catch (NodeStopException e) {
      LOG.error("{}", e.getMessage());
      return e.exit().code();
    }
  }

  /** Treats a date error as temporary: a machine's clock is often corrected soon after boot. */
  private static NodeExit exit(ConfigException e) {
    if (e.timeOnly()) {
      return NodeExit.UNAVAILABLE;
    }
    return e.permissionsOnly() ? NodeExit.PERMISSIONS : NodeExit.CONFIG;
  }

  /**
   * Preloads Akka's defaults and the software hash in the background, to start faster. Errors
   * surface later, where the value is used.
   */
  private static void readAhead(AkkaClassLoader loader) {
    CompletableFuture<Void> unused =
        CompletableFuture.runAsync(() -> ClusterSettings.readDefaults(loader))
            .thenRun(SoftwareHash::readAhead);
  }

  /** Makes this node's build known. A node outside the cluster notes it in its folder. */
  private void announceBuild(NodeKeys keys) {
    try {
      RunningBuild.set(SoftwareHash.ofThisProcess());
      if (!hasActors(config)) {
        keys.records().announceBuild(RunningBuild.hash());
      }
    } catch (IOException e) {
      LOG.warn("this node cannot report its build: {}", e.toString());
    }
  }

  private static boolean hasActors(NodeConfig config) {
    return !(config.part() instanceof NodeConfig.HeartbeatPart)
        && !(config.part() instanceof NodeConfig.SatellitePart)
        && !(config.part() instanceof NodeConfig.ServicePart);
  }

  private NodeExit run(NodeKeys keys) {
    if (isRevoked(keys)) {
      return ended(keys);
    }
    announceBuild(keys);
    if (!hasActors(config)) {
      shared.ifPresent(node -> node.started(Thread.currentThread()::interrupt));
    }
    if (config.part() instanceof NodeConfig.HeartbeatPart part) {
      return runHeartbeatSource(part, keys);
    }
    if (config.part() instanceof NodeConfig.SatellitePart part) {
      return runSatellite(part, keys);
    }
    if (config.part() instanceof NodeConfig.ServicePart part) {
      return runService(part, keys);
    }
    NodePart part = part(keys);
    MissedCoordinator missed = new MissedCoordinator(keys.ring(), keys.records());
    LogRetention retention =
        LogRetention.start(config, LogOwners.of(config.node(), keys.identity()), clock);
    try {
      new NodeSystems(config, keys, clock, new JournalSetup(parts::journal))
          .run(
              part,
              transport ->
                  NodeGuardian.create(
                      config.node(),
                      part,
                      transport,
                      () -> isRevoked(keys),
                      () -> own.change().or(missed::check).or(part::restartReason),
                      this::ending));
    } catch (IOException e) {
      throw new NodeStopException(NodeExit.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    } finally {
      retention.stop();
      part.ended();
    }
    return exit;
  }

  /** Runs a heartbeat source, which only sends datagrams and does not join the cluster. */
  private NodeExit runHeartbeatSource(NodeConfig.HeartbeatPart part, NodeKeys keys) {
    try (HeartbeatSource source = HeartbeatSource.open(config, part, keys, clock)) {
      source.run(this::configuredTargets);
      return ended(keys);
    } catch (LogException e) {
      throw new NodeStopException(Failures.exitOf(e), String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new NodeStopException(
          NodeExit.UNAVAILABLE,
          "the heartbeat source cannot send from " + config.bind().listen() + ": " + Causes.of(e),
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

  private boolean isRevoked(NodeKeys keys) {
    return keys.ring().revokes(config.node());
  }

  private NodeExit ended(NodeKeys keys) {
    if (isRevoked(keys)) {
      ending(NodeExit.REVOKED, "the ring's configuration revokes this node");
    } else {
      own.change().ifPresent(why -> ending(NodeExit.REJOIN, why));
    }
    return exit;
  }

  /** Runs a satellite, which only answers datagrams and does not join the cluster. */
  private NodeExit runSatellite(NodeConfig.SatellitePart part, NodeKeys keys) {
    try (SatelliteNode satellite = SatelliteParts.node(config, part, keys, clock)) {
      satellite.run();
      return ended(keys);
    } catch (IOException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  /** Runs a crypto service, which calls the coordinators' API and does not join the cluster. */
  private NodeExit runService(NodeConfig.ServicePart part, NodeKeys keys) {
    try {
      ServiceLoader.load(ServiceRole.class)
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("this build has no crypto service"))
          .run(conf, config, part, keys, clock);
      return ended(keys);
    } catch (IOException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  private void ending(NodeExit how, String why) {
    exit = how;
    LOG.error("this node ends with exit code {}: {}", how.code(), why);
  }

  private NodePart part(NodeKeys keys) {
    try {
      return parts.open(config, keys, clock);
    } catch (IOException
        | UncheckedIOException
        | io.countersign.agent.CardException
        | io.countersign.protocol.engine.ShareFileException e) {
      throw new NodeStopException(Failures.exitOf(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      // A component rejected a value from node.conf or the configuration record.
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }
}
