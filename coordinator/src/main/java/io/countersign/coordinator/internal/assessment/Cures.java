package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Steps that several findings share. */
public final class Cures {
  static final String IF_LOST = "its directory is lost";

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
    return hasSites(ring)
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
    return isLocal(ring) ? Step.run("node", "start", node) : enable(node);
  }

  static Step enable(String node) {
    return Step.system("systemctl", "enable", "--now", "countersign@" + node).at(node);
  }

  static boolean hasSites(Ring ring) {
    return !RingSites.names(ring).isEmpty();
  }

  /** Returns how to start a packaged server, after a semicolon. No record names its host. */
  static String serving(String server) {
    return "; with the Debian package, run 'sudo systemctl enable --now countersign-serve@%s' on its host, then %s"
        .formatted(server, output(server));
  }

  static String output(String server) {
    return "'sudo journalctl -u countersign-serve@" + server + "'";
  }

  public static Step stop(Ring ring, String node) {
    return isLocal(ring)
        ? Step.run("node", "kill", node)
        : Step.system("systemctl", "stop", "countersign@" + node).at(node);
  }

  /** Only its own machine can tell why a node ends, as after it was put back from an old copy. */
  static Step examine(Ring ring, String node) {
    return at(ring, node, Step.run("doctor")).onlyIf("it does not stay up");
  }

  /** Returns the steps for a node, other than a device, that does not answer. */
  static List<Step> revive(Ring ring, String node) {
    List<Step> steps = new ArrayList<>(List.of(start(ring, node), examine(ring, node)));
    boolean saved =
        ring.policy().custody().copiesOf(node).stream()
            .anyMatch(
                copy -> copy.kind().equals(Custody.Copy.BACKUP) || RenewingBackups.renews(copy));
    if (saved) {
      String condition = IF_LOST + ", and a copy of it exists";
      steps.add(
          at(ring, node, Step.run("backup", "restore", "FILE", "--card", "CARD", "--card", "CARD"))
              .approvedBy("the custodians of the backup of " + node)
              .onlyIf(condition));
      steps.add(start(ring, node).onlyIf(condition));
    }
    renew(ring, node)
        .forEach(
            step ->
                steps.add(step.onlyIf(saved ? IF_LOST + ", and no copy of it exists" : IF_LOST)));
    return steps;
  }

  private static List<Step> renew(Ring ring, String node) {
    List<Step> rebuilding = Rebuilding.steps(ring, node);
    if (!rebuilding.isEmpty()) {
      return rebuilding;
    }
    return List.of(
        isLocal(ring) && !Rebuilding.isOnlyCoordinator(ring, node)
            ? Step.run("node", "replace", node, "--local").administered()
            : Step.byHand("replace the node, as docs/operate/recovery.md says"));
  }

  /** Returns the placeholder for a newcomer's enrolment, after so many others in the same cure. */
  static String enrolment(int earlier) {
    return earlier == 0 ? "ENROLMENT" : "ENROLMENT" + (earlier + 1);
  }

  /** Returns a command with a varying number of operands. */
  static Step run(String command, Collection<String> operands, String... options) {
    return Step.run(
        Stream.of(List.of(command.split(" ")), operands, List.of(options))
            .flatMap(Collection::stream)
            .toArray(String[]::new));
  }
}
