package io.countersign.deploy.cli.internal.call;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Role;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the service nodes of a ring on this machine. */
final class ServiceNodes {
  private ServiceNodes() {}

  /**
   * Returns their configuration files, at least one.
   *
   * @param alternative the option that names a service otherwise
   */
  static List<Path> configs(RingFolder ring, String alternative) {
    List<Path> found =
        ring.nodeNames().stream()
            .map(ring::node)
            .filter(node -> node.role().equals(Optional.of(Role.SERVICE)))
            .map(RingFolder.NodeFolder::config)
            .toList();
    if (found.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "there is no crypto service in %s: start one with 'countersign up --service', or use %s"
              .formatted(ring.path(), alternative));
    }
    return found;
  }

  static NodeConfig.ServicePart part(NodeConfig config) {
    if (config.part() instanceof NodeConfig.ServicePart service) {
      return service;
    }
    throw new CommandFailure(
        ExitCode.LOCAL, "that node is not a crypto service: name a service's node.conf");
  }
}
