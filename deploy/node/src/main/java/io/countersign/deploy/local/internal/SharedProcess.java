package io.countersign.deploy.local.internal;

import io.countersign.deploy.cluster.internal.QuietStart;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.NodeCommand;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.node.internal.SharedNode;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The start of a trial ring's nodes inside their supervisor's process. A node still gets a process
 * of its own if it has the file {@code run/own-process}, runs another build, or is not set up as in
 * a trial ring.
 */
public final class SharedProcess implements NodeCommand {
  private static final String OWN_PROCESS = "own-process";

  private final NodeCommand separate;

  /** A coordinator forms its cluster at once only if no other node listens yet. */
  private CompletableFuture<Void> coordinatorStarted = CompletableFuture.completedFuture(null);

  /**
   * @param separate starts the nodes that need a process
   * @param quiet the length of this process's {@link QuietStart}
   */
  public SharedProcess(NodeCommand separate, Duration quiet) {
    this.separate = separate;
    System.setProperty(
        QuietStart.PROPERTY, Long.toString(Instant.now().plus(quiet).toEpochMilli()));
  }

  /** Gives a node a process of its own from its next start. */
  public static void exclude(RingFolder.NodeFolder node) throws IOException {
    PrivateFiles.replace(PrivateFiles.folder(node.run()).resolve(OWN_PROCESS), "");
  }

  /** Returns the reason why a ring must not run in one process, if there is one. */
  public static Optional<String> refusal(RingFolder ring) {
    return ring.nodeNames().stream()
        .flatMap(name -> config(ring.node(name)).flatMap(SharedProcess::whyNotTrial).stream())
        .findFirst()
        .map(why -> "--one-process is only for trial rings, but " + why + ": omit the option");
  }

  /** A trial ring is confined to this machine, where its user can already read every share. */
  private static Optional<String> whyNotTrial(NodeConfig config) {
    if (!config.listen().host().matches("127(\\.[0-9]+){3}|localhost|\\[?::1]?")) {
      return Optional.of(
          config.node() + " has the address " + config.listen() + ", which is not loopback");
    }
    if (Files.exists(config.recordFile().resolveSibling(Protection.FILE))) {
      return Optional.of(config.node() + " keeps its secrets under a token");
    }
    if (config.part() instanceof NodeConfig.DevicePart device) {
      Path folder = device.shares().toAbsolutePath().resolveSibling("");
      if (device
          .passphrase()
          .plainFile()
          .filter(file -> file.toAbsolutePath().startsWith(folder))
          .isEmpty()) {
        return Optional.of(config.node() + " keeps its passphrase apart from its shares");
      }
    }
    return Optional.empty();
  }

  private static Optional<NodeConfig> config(RingFolder.NodeFolder node) {
    try {
      return Optional.of(NodeConfigReader.read(node.config()));
    } catch (ConfigException e) {
      return Optional.empty(); // The node reports it, from a process of its own.
    }
  }

  /** Returns a warning if nodes of the ring share a process now. */
  public static Optional<String> notice(RingFolder ring) {
    long sharing =
        ring.nodeNames().stream()
            .filter(name -> new NodeProcess(ring.node(name)).sharesProcess())
            .count();
    return sharing == 0
        ? Optional.empty()
        : Optional.of(
            sharing
                + " nodes run in ONE PROCESS, so nothing separates their secrets: for trials only");
  }

  /** Returns true if the node may run in this process. */
  public boolean accepts(RingFolder.NodeFolder node) throws IOException {
    return Files.notExists(node.run().resolve(OWN_PROCESS))
        && new BuildChoice(node.config()).chosen().equals(BuildChoice.INSTALLED)
        && config(node).filter(config -> whyNotTrial(config).isEmpty()).isPresent();
  }

  /** Starts a node in this process. Only the supervisor's thread may call this. */
  public SharedNode startInside(RingFolder.NodeFolder node) {
    SharedNode shared = new SharedNode(node.run(), coordinatorStarted);
    if (node.role().equals(Optional.of(Role.COORDINATOR))) {
      coordinatorStarted = shared.onStart();
    }
    shared.start(node.name(), () -> NodeRunner.run(node.config(), 0));
    return shared;
  }

  @Override
  public Process start(RingFolder.NodeFolder node) throws IOException {
    return separate.start(node);
  }
}
