package io.countersign.admin.internal.hosts.update;

import io.countersign.admin.internal.hosts.RunningCommand;
import io.countersign.assessment.internal.facts.TooOldNodes;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.BuildChoice;
import io.countersign.deploy.node.StartCheck;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks, before a host's nodes restart on a build of Countersign, that they would start, that the
 * ring approves that build and that enough devices and coordinators keep running to sign. It needs
 * no API credentials: it reads the nodes' records and probes the other nodes' ports. So it cannot
 * tell whether devices are armed or unlocked.
 */
public final class RestartCheck {
  private static final int CONNECT_MILLIS = 3000;

  private RestartCheck() {}

  /** Returns each reason with its next step, for the nodes of these {@code node.conf} files. */
  public static List<String> objections(List<Path> confs, String hash) throws IOException {
    Set<String> found = new LinkedHashSet<>();
    confs.forEach(conf -> StartCheck.objection(conf).ifPresent(found::add));
    if (!found.isEmpty()) {
      return List.copyOf(found); // The other checks need every configuration.
    }
    Set<String> restarting = new HashSet<>();
    for (Path conf : confs) {
      restarting.add(NodeConfigReader.read(conf).node());
    }
    List<String> tooOld = tooOld(confs);
    if (!tooOld.isEmpty()) {
      found.add(TooOldNodes.describe(tooOld) + "; " + TooOldNodes.CURE);
    }
    for (Path conf : confs) {
      Ring ring = new BuildChoice(conf).ring();
      String node = NodeConfigReader.read(conf).node();
      found.addAll(
          objections(
              ring,
              node,
              hash,
              other ->
                  !restarting.contains(other.name())
                      && (!ring.isInCluster(other) || listens(other))));
    }
    return List.copyOf(found);
  }

  /** Returns the nodes whose running process is too old to stand beside this release. */
  static List<String> tooOld(List<Path> confs) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path conf : confs) {
      NodeProcess node =
          new NodeProcess(new RingFolder.NodeFolder(conf.toAbsolutePath().resolveSibling("")));
      if (node.find().map(RunningCommand::of).filter(RunningCommand::isTooOld).isPresent()) {
        names.add(node.name());
      }
    }
    return names;
  }

  static List<String> objections(
      Ring ring, String node, String hash, Predicate<Ring.Party> staysUp) {
    List<String> found = new ArrayList<>();
    if (ring.software().build(hash).isEmpty()) {
      found.add(
          "record %d of ring %s does not approve this build, so a device with a guard may not arm after a restart: run 'countersign ring software TARBALL' on an administrator's machine, or install the former package again"
              .formatted(ring.sequence(), ring.name()));
    }
    lostMajority(ring, node, staysUp).ifPresent(found::add);
    List<Ring.KeySet> keys = ring.keysOf(node).stream().filter(key -> !key.deleted()).toList();
    if (keys.isEmpty()) {
      return found;
    }
    List<Ring.Party> others =
        ring.inForce(Role.DEVICE).stream()
            .filter(device -> !device.name().equals(node))
            .filter(staysUp)
            .toList();
    for (Ring.KeySet key : keys) {
      long left = others.stream().filter(device -> key.indexOf(device.name()).isPresent()).count();
      if (left < key.record().threshold()) {
        found.add(
            "key %s cannot sign during the restart, with %d of the %d devices that it needs: first start those that 'countersign status' shows as down, or accept the interruption"
                .formatted(key.name(), left, key.record().threshold()));
      }
    }
    return found;
  }

  private static Optional<String> lostMajority(
      Ring ring, String node, Predicate<Ring.Party> staysUp) {
    List<Ring.Party> all = ring.inForce(Role.COORDINATOR);
    List<Ring.Party> others = all.stream().filter(one -> !one.name().equals(node)).toList();
    if (others.size() == all.size()
        || others.stream().filter(staysUp).count() >= Math.min(others.size(), all.size() / 2 + 1)) {
      return Optional.empty();
    }
    return Optional.of(
        "the coordinators have no majority during the restart: first start those that 'countersign status' shows as down, or accept the interruption");
  }

  private static boolean listens(Ring.Party node) {
    Endpoint address = Endpoint.parse(node.address());
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS);
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }
}
