package io.countersign.deploy.node;

import akka.actor.setup.ActorSystemSetup;
import io.countersign.deploy.audit.internal.LogRetention;
import io.countersign.deploy.cluster.AkkaClassLoader;
import io.countersign.deploy.cluster.ClusterSettings;
import io.countersign.deploy.config.internal.CommonConfig;
import io.countersign.deploy.config.internal.OwnKeys;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.membership.internal.OwnEntry;
import io.countersign.deploy.node.internal.SharedNode;
import io.countersign.deploy.tls.TlsException;
import io.countersign.protocol.engine.FastPrimitives;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.internal.software.RunningBuild;
import io.countersign.protocol.internal.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs a node of any role once its keys are open, and works out the exit code with which its
 * process ends. The code tells the supervisor whether to restart it.
 */
final class NodeRun {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);

  /** Opens the role's logs and secrets. */
  interface Opener {
    NodePart open() throws IOException;
  }

  private final CommonConfig config;
  private final OwnKeys keys;
  private final Clock clock;
  private final OwnEntry ownEntry;
  private final Optional<SharedNode> shared = SharedNode.current();

  /** The exit code, once a reason to stop has been logged. */
  private volatile Optional<NodeExit> exit = Optional.empty();

  NodeRun(CommonConfig config, OwnKeys keys, Clock clock) {
    this.config = config;
    this.keys = keys;
    this.clock = clock;
    this.ownEntry = new OwnEntry(keys.ring(), config.node());
  }

  /** Runs a node, and logs a failure that has an exit code of its own. */
  static int exitCode(Supplier<NodeExit> node) {
    FastPrimitives.install();
    try {
      return node.get().code();
    } catch (TlsException e) {
      LOG.error("{}", e.getMessage());
      return NodeExit.CONFIG.code();
    } catch (NodeStopException e) {
      LOG.error("{}", e.getMessage());
      return e.exit().code();
    }
  }

  /** Starts preloading, and waits until any HSM that protects the secret files is available. */
  static void prepare(CommonConfig config, List<Path> secretFiles) {
    if (CommonConfig.hasActors(config.role()) && SharedNode.current().isEmpty()) {
      readAhead(AkkaClassLoader.of(config.role()));
    }
    TokenWait.untilOpen(config.node(), secretFiles);
  }

  /**
   * Preloads Akka's defaults and the software hash in the background, to start faster. Errors
   * surface later, where the value is used.
   */
  private static void readAhead(AkkaClassLoader loader) {
    CompletableFuture<Void> _ =
        CompletableFuture.runAsync(() -> ClusterSettings.readDefaults(loader))
            .thenRun(SoftwareHash::readAhead);
  }

  /** Runs a role on this thread until it stops. */
  NodeExit withoutActors(Runnable role) {
    if (!isRevoked()) {
      announceBuild();
      shared.ifPresent(node -> node.started(Thread.currentThread()::interrupt));
      role.run();
    }
    return exitAfterStop();
  }

  /**
   * Runs a role's actors until they stop.
   *
   * @param extra the role's additions to each actor system
   * @param exitOf maps the role's failures to exit codes
   */
  NodeExit withActors(Opener opener, ActorSystemSetup extra, Function<Throwable, NodeExit> exitOf) {
    if (isRevoked()) {
      return exitAfterStop();
    }
    announceBuild();
    NodePart part = open(opener, exitOf);
    MissedCoordinator missed = new MissedCoordinator(keys.ring(), keys.records());
    LogRetention retention =
        LogRetention.start(config, LogOwners.of(config.node(), keys.identity()), clock);
    try {
      new NodeSystems(config, keys, clock, extra)
          .run(
              part,
              transport ->
                  NodeGuardian.create(
                      config.node(),
                      part,
                      transport,
                      this::isRevoked,
                      () -> ownEntry.change().or(missed::check).or(part::restartReason),
                      exitOf,
                      this::setExit));
    } catch (IOException e) {
      throw new NodeStopException(NodeExit.UNAVAILABLE, String.valueOf(e.getMessage()), e);
    } finally {
      retention.stop();
      part.ended();
    }
    // The other members can remove a moved or revoked node before it has stopped itself.
    return exit.orElseGet(this::exitAfterStop);
  }

  private static NodePart open(Opener opener, Function<Throwable, NodeExit> exitOf) {
    try {
      return opener.open();
    } catch (IOException | UncheckedIOException | ShareFileException e) {
      throw new NodeStopException(exitOf.apply(e), Causes.of(e), e);
    } catch (IllegalArgumentException e) {
      // A component rejected a value from node.conf or the configuration record.
      throw new NodeStopException(NodeExit.CONFIG, String.valueOf(e.getMessage()), e);
    }
  }

  /** Publishes the hash of the running software. A node outside the cluster writes it to a file. */
  private void announceBuild() {
    try {
      RunningBuild.set(SoftwareHash.ofThisProcess());
      if (!CommonConfig.hasActors(config.role())) {
        keys.records().announceBuild(RunningBuild.hash());
      }
    } catch (IOException e) {
      LOG.warn("this node cannot report its build: {}", e.toString());
    }
  }

  private boolean isRevoked() {
    return keys.ring().revokes(config.node());
  }

  /**
   * Returns the exit code of a role that has stopped, and logs a record that revoked or changed
   * this node. Without such a record, the node has left its cluster and should join again.
   */
  private NodeExit exitAfterStop() {
    if (isRevoked()) {
      setExit(NodeExit.REVOKED, "the ring's configuration revokes this node");
    } else {
      ownEntry.change().ifPresent(reason -> setExit(NodeExit.REJOIN, reason));
    }
    return exit.orElse(NodeExit.REJOIN);
  }

  private void setExit(NodeExit result, String reason) {
    exit = Optional.of(result);
    LOG.atLevel(result == NodeExit.STANDBY ? Level.WARN : Level.ERROR)
        .log("this node ends with exit code {}: {}", result.code(), reason);
  }
}
