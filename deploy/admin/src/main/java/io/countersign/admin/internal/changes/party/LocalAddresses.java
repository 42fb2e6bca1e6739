package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.DeviceConfig;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.Ports;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Chooses loopback addresses for a node that is added on this machine. A port on which nothing
 * listens may still belong to a node that is stopped, revoked or not yet installed.
 */
public final class LocalAddresses {
  private LocalAddresses() {}

  /** Returns addresses that are free now, and that no other party of the ring has. */
  public static List<Endpoint> free(int count, Ring ring, Path home) throws IOException {
    return free(count, ring, home, new SecureRandom());
  }

  static List<Endpoint> free(int count, Ring ring, Path home, RandomGenerator random)
      throws IOException {
    List<String> taken = new ArrayList<>(ofNewcomers(home));
    for (Role role : Role.values()) {
      ring.parties(role).forEach(party -> taken.add(party.address()));
    }
    RingFolder folder = RingFolder.of(home, ring.name());
    for (String name : folder.nodeNames()) {
      unrecorded(folder.node(name).config()).forEach(address -> taken.add(address.toString()));
    }
    return Ports.free(count, random, port -> taken.stream().anyMatch(a -> a.endsWith(":" + port)))
        .stream()
        .map(port -> new Endpoint("127.0.0.1", port))
        .toList();
  }

  private static List<String> ofNewcomers(Path home) throws IOException {
    Path joining = Newcomer.folderIn(home);
    if (!Files.isDirectory(joining)) {
      return List.of();
    }
    List<String> addresses = new ArrayList<>();
    try (Stream<Path> folders = Files.list(joining)) {
      for (Newcomer newcomer : folders.map(Newcomer::new).filter(Newcomer::exists).toList()) {
        try {
          JoinRequest request = newcomer.request();
          addresses.addAll(List.of(request.party().address(), request.api()));
        } catch (AdminException damaged) {
          // No node can be installed from this request.
        }
      }
    }
    return List.copyOf(addresses);
  }

  /** Returns the further addresses at which a node listens, which only its node.conf has. */
  private static Stream<Endpoint> unrecorded(Path config) {
    NodeConfig.Part part;
    try {
      part = NodeConfigReader.read(config).part();
    } catch (ConfigException cannotStart) {
      return Stream.empty();
    }
    if (part instanceof NodeConfig.CoordinatorPart coordinator) {
      return Stream.of(coordinator.api());
    }
    if (part instanceof NodeConfig.DevicePart device) {
      return device.guard().map(DeviceConfig.Guard::listen).stream();
    }
    if (part instanceof NodeConfig.AgentsPart agents) {
      return Stream.concat(
          agents.console().map(NodeConfig.Console::listen).stream(),
          agents.heldKeys().map(NodeConfig.HeldKeys::listen).stream());
    }
    return part instanceof NodeConfig.ServicePart service
        ? service.guard().stream()
        : Stream.empty();
  }
}
