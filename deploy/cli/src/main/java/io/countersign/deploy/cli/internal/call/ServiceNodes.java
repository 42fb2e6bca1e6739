package io.countersign.deploy.cli.internal.call;

import io.countersign.admin.internal.host.RingHome;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingFolder.NodeFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the service nodes of a ring on this machine. */
public final class ServiceNodes {
  private ServiceNodes() {}

  /**
   * Returns their configuration files, at least one. Revoked services are left out if there are
   * several.
   *
   * @param alternative the option that names a service otherwise
   */
  public static List<Path> configs(RingFolder ring, String alternative) throws IOException {
    List<NodeFolder> found =
        ring.nodeNames().stream()
            .map(ring::node)
            .filter(node -> node.role().equals(Optional.of(Role.SERVICE)))
            .toList();
    if (found.size() > 1) {
      found = withoutRevoked(found);
    }
    if (found.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "there is no crypto service in %s: start one with 'countersign up --service', or use %s"
              .formatted(ring.path(), alternative));
    }
    return found.stream().map(NodeFolder::config).toList();
  }

  /** A service never gets the record that revokes it, so the others' records count too. */
  private static List<NodeFolder> withoutRevoked(List<NodeFolder> services) throws IOException {
    List<NodeFolder> left = new ArrayList<>(services);
    for (NodeFolder service : services) {
      Ring ring = RingHome.ringOf(NodeConfigReader.read(service.config()));
      left.removeIf(one -> ring.party(one.name()).filter(Ring.Party::revoked).isPresent());
    }
    return left;
  }

  static NodeConfig.ServicePart part(NodeConfig config) {
    if (config.part() instanceof NodeConfig.ServicePart service) {
      return service;
    }
    throw new CommandFailure(
        ExitCode.LOCAL, "that node is not a crypto service: name a service's node.conf");
  }
}
