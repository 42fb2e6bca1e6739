package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Steps that several findings share. */
public final class Cures {
  private Cures() {}

  /** Returns true for a ring on one machine, whose commands create and start the nodes. */
  public static boolean isLocal(Ring ring) {
    return RingSites.names(ring).isEmpty()
        && ring.inForce(Role.COORDINATOR).stream()
            .allMatch(one -> one.address().startsWith("127."));
  }

  /**
   * Returns true if the node belongs to a ring of sites, where systemd runs it as a user of its
   * own.
   */
  public static boolean isInstalled(Ring ring, String node) {
    return !RingSites.names(ring).isEmpty()
        && ring.party(node).filter(party -> party.role() != Role.REQUESTER).isPresent();
  }

  /**
   * Returns a step as it is typed on a node's machine, which it names unless the ring has only one.
   */
  public static Step at(Ring ring, String node, Step step) {
    if (isLocal(ring)) {
      return step;
    }
    return isInstalled(ring, node) ? step.asRoot().at(node) : step.at(node);
  }

  public static Step start(Ring ring, String node) {
    return isLocal(ring)
        ? Step.run("node", "start", node)
        : Step.system("systemctl", "enable", "--now", "countersign@" + node).at(node);
  }

  public static Step stop(Ring ring, String node) {
    return isLocal(ring)
        ? Step.run("node", "kill", node)
        : Step.system("systemctl", "stop", "countersign@" + node).at(node);
  }

  static Step unlock(String key) {
    return Step.run("key", "unlock", key).approvedBy("the approvers of key " + key);
  }

  static Step addApprover(String devices, List<String> keys) {
    return Step.run(
            "member", "add", "ENROLMENT", "--device", devices, "--key", String.join(",", keys))
        .administered();
  }

  /** Returns a command with a varying number of operands. */
  static Step run(String command, Collection<String> operands, String... options) {
    return Step.run(
        Stream.of(List.of(command.split(" ")), operands, List.of(options))
            .flatMap(Collection::stream)
            .toArray(String[]::new));
  }
}
