package io.countersign.protocol.internal.record;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the sites in a ring's records, which list only nodes. A site is a guarded device that
 * joined with a heartbeat source of its name, two ports above its own. The guard's port lies
 * between them.
 */
public final class RingSites {
  public static final String SOURCE_SUFFIX = "-pulse";
  public static final String COORDINATOR_SUFFIX = "-coordinator";

  public static final String APPROVERS_SUFFIX = "-approvers";

  /** How far the port of a site's approvers' node lies above its device's. */
  public static final int APPROVERS_OFFSET = 5;

  private RingSites() {}

  /** Returns the sites whose devices are not revoked. */
  public static List<String> names(Ring ring) {
    return ring.inForce(Role.DEVICE).stream()
        .map(Ring.Party::name)
        .filter(device -> isSite(ring, device))
        .toList();
  }

  /** Returns true if a device is, or was, that of a site. */
  public static boolean isSite(Ring ring, String device) {
    String source = device + SOURCE_SUFFIX;
    return has(ring, device, Role.DEVICE)
        && has(ring, source, Role.HEARTBEAT)
        && ring.guard(device).isPresent()
        && firstPort(ring, source) == firstPort(ring, device) + 2;
  }

  /** Returns a site's heartbeat source, unless it is revoked. */
  public static Optional<String> source(Ring ring, String site) {
    return inForce(ring, site, SOURCE_SUFFIX, Role.HEARTBEAT);
  }

  /**
   * Returns a site's coordinator, unless it is revoked. It keeps its name when a site is rebuilt.
   */
  public static Optional<String> coordinator(Ring ring, String site) {
    return lineage(ring, site).stream()
        .flatMap(device -> inForce(ring, device, COORDINATOR_SUFFIX, Role.COORDINATOR).stream())
        .findFirst();
  }

  /** Returns a site's coordinator if it has standbys, and so can be replaced with the site. */
  public static Optional<String> sharedCoordinator(Ring ring, String site) {
    return coordinator(ring, site).filter(one -> ring.inForce(Role.COORDINATOR).size() > 1);
  }

  /** Returns a site's approvers' node, unless it is revoked. It keeps its name in a rebuild. */
  public static Optional<String> approvers(Ring ring, String site) {
    return lineage(ring, site).stream()
        .flatMap(device ->
            inForce(ring, device, APPROVERS_SUFFIX, Role.AGENTS)
                .filter(node -> firstPort(ring, node) == firstPort(ring, device) + APPROVERS_OFFSET)
                .stream())
        .findFirst();
  }

  /** Returns true for the approvers' node of a site whose device is not revoked. */
  public static boolean isApprovers(Ring ring, String node) {
    return node.endsWith(APPROVERS_SUFFIX)
        && names(ring).stream()
            .flatMap(site -> approvers(ring, site).stream())
            .anyMatch(node::equals);
  }

  /** Returns true for a site's approvers' node that has no card, and so need not run. */
  public static boolean isUnused(Ring ring, String node) {
    return isApprovers(ring, node) && cardsAt(ring, node).isEmpty();
  }

  /** Returns the unrevoked machines, held keys and accounts of an approvers' node. */
  public static List<String> cardsAt(Ring ring, String node) {
    return ring.record().agents().stream()
        .filter(card -> !card.revoked())
        .filter(card ->
            card.node().equals(node)
                || ring.policy().delegations().trustedBy(card.name()).contains(node))
        .map(card -> card.name())
        .distinct()
        .toList();
  }

  /** Returns a site's unrevoked nodes. */
  public static List<String> nodes(Ring ring, String site) {
    return Stream.of(
            inForce(ring, site, "", Role.DEVICE),
            inForce(ring, site, Ring.MESSAGE_SERVER_SUFFIX, Role.MESSAGE_SERVER),
            source(ring, site),
            coordinator(ring, site),
            approvers(ring, site))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the HOST:PORT at which a site's device listens for heartbeats. */
  public static Optional<String> guardAddress(Ring ring, String device) {
    return ring.party(device)
        .filter(party -> isSite(ring, device))
        .map(Ring.Party::address)
        .map(at -> at.substring(0, at.lastIndexOf(':') + 1) + (firstPort(ring, device) + 1));
  }

  /**
   * Returns the unrevoked nodes that a site would leave behind: those that no other site has taken
   * over, and that have not moved to another host.
   */
  public static List<String> leftBy(Ring ring, String site) {
    List<String> left = new ArrayList<>();
    Stream.of(source(ring, site), coordinator(ring, site), approvers(ring, site))
        .forEach(node -> node.ifPresent(left::add));
    names(ring).stream()
        .filter(other -> !other.equals(site))
        .forEach(other -> left.removeAll(nodes(ring, other)));
    left.removeIf(node -> hasMovedAway(ring, site, node));
    return left;
  }

  /** Returns true if a node is on a host that the site's device and message server never had. */
  public static boolean hasMovedAway(Ring ring, String site, String node) {
    String at = ring.party(node).orElseThrow().address();
    String host = at.substring(0, at.lastIndexOf(':') + 1);
    return Stream.concat(Stream.of(site), ring.messageServerOf(site).map(Ring.Party::name).stream())
        .flatMap(one -> ring.history(one).stream())
        .noneMatch(one -> one.address().startsWith(host));
  }

  /** Returns a device, and then the revoked devices whose place it has taken at their address. */
  private static List<String> lineage(Ring ring, String site) {
    List<String> line = new ArrayList<>();
    ring.party(site).ifPresent(known -> line.add(site));
    for (int i = 0; i < line.size(); i++) {
      String first = ring.history(line.get(i)).get(0).address();
      for (Ring.Party device : ring.parties(Role.DEVICE)) {
        if (device.revoked() && device.address().equals(first) && !line.contains(device.name())) {
          line.add(device.name());
        }
      }
    }
    return line;
  }

  private static Optional<String> inForce(Ring ring, String site, String suffix, Role role) {
    return Optional.of(site + suffix)
        .filter(node -> isSite(ring, site) && has(ring, node, role) && !ring.revokes(node));
  }

  private static boolean has(Ring ring, String name, Role role) {
    return ring.party(name).filter(party -> party.role() == role).isPresent();
  }

  /** A guard keeps its port when its device moves. */
  private static int firstPort(Ring ring, String node) {
    String address = ring.history(node).get(0).address();
    String port = address.substring(address.lastIndexOf(':') + 1);
    return port.matches("[0-9]{1,5}") ? Integer.parseInt(port) : -1;
  }
}
