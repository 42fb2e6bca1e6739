package io.countersign.assessment.internal.cures;

import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the steps that {@code status} advises for nodes whose files are lost with no backup. The
 * steps give the nodes new keys at the same addresses.
 */
public final class Rebuilding {
  /** The ring reshares by itself, and the record of that would overtake a change that waits. */
  private static final Step AWAIT_RESHARING =
      Step.byHand(
          "wait until 'countersign status' shows no resharing, or the next change must be approved twice");

  private Rebuilding() {}

  /**
   * Returns true if a node can be rebuilt in place. It must be unrevoked, and a device must belong
   * to a site with one host.
   */
  public static boolean isPossible(Ring ring, Ring.Party node) {
    return !node.revoked()
        && node.role() != Role.REQUESTER
        && (node.role() != Role.DEVICE
            || (RingSites.isSite(ring, node.name())
                && ring.messageServerOf(node.name()).isEmpty()));
  }

  /** Returns the name under which a device comes back. */
  public static String successor(Ring ring, String device) {
    return Replacement.freeName(device, ring, List.of());
  }

  public static boolean isOnlyCoordinator(Ring ring, String node) {
    return ring.inForce(Role.COORDINATOR).stream()
        .map(Ring.Party::name)
        .toList()
        .equals(List.of(node));
  }

  /** Returns true for the kinds of node whose secrets can be under a PKCS#11 token. */
  static boolean takesToken(Ring ring, String node) {
    return List.of(Role.DEVICE, Role.AGENTS).contains(ring.party(node).orElseThrow().role());
  }

  /**
   * Returns the steps for a node and its lost neighbours; none if it cannot be rebuilt at a site.
   */
  public static List<Step> steps(TokensAndBackups tokensAndBackups, String node) {
    Ring ring = tokensAndBackups.ring();
    if (!RingKind.of(ring).isInstalled(node) || !isPossible(ring, ring.party(node).orElseThrow())) {
      return List.of();
    }
    List<String> options =
        new ArrayList<>(List.of("--lost", node, "--fingerprint", ring.genesis().hex()));
    options.addAll(tokensAndBackups.tokenOptions(node));
    List<Step> steps = new ArrayList<>(List.of(welcome(), rebuild(ring, node, options)));
    steps.addAll(afterRequest(ring, node, List.of(node)));
    if (RingSites.isSite(ring, node)) {
      String next = successor(ring, node);
      List<Step> backup =
          Cures.inheritBackup(
              tokensAndBackups, node, List.of(next, next + RingSites.SOURCE_SUFFIX));
      if (!backup.isEmpty()) {
        steps.add(AWAIT_RESHARING);
        steps.addAll(backup);
      }
    }
    if (tokensAndBackups.renews(node)) {
      steps.add(Cures.REVIEW);
    }
    // One rebuild covers all the lost nodes of a host.
    String host = RingHosts.neighbours(ring, node).get(0);
    return steps.stream().map(step -> step.in(Stage.REPLACE, host)).toList();
  }

  /**
   * Returns the steps that follow once a node's host has written its request.
   *
   * @param lost all the nodes in that request
   */
  public static List<Step> afterRequest(Ring ring, String node, List<String> lost) {
    String request = node + ".rebuild";
    boolean interim = lost.stream().anyMatch(one -> isOnlyCoordinator(ring, one));
    List<Step> steps = new ArrayList<>();
    if (interim) {
      Step accept =
          Step.run(
              "node",
              "install",
              ring.name() + ".welcome",
              "--interim-coordinator",
              request,
              "--words",
              "WORDS");
      otherMachines(ring, node).forEach(other -> steps.add(Cures.at(ring, other.name(), accept)));
    }
    steps.add(
        Step.run("node", "replace", request, "--words", "WORDS")
            .administered()
            .irreversibleBecause("the former keys of the lost nodes no longer count"));
    if (!interim) { // Otherwise the host has the record from its own coordinator.
      steps.add(welcome());
    }
    List<String> options = new ArrayList<>();
    if (!interim && !withRole(ring, Role.COORDINATOR, lost).isEmpty()) {
      steps.add(Cures.DATABASE_OPTIONS);
    }
    if (!withRole(ring, Role.SATELLITE, lost).isEmpty()) {
      options.addAll(List.of("--operators", "NAMES"));
    }
    steps.add(rebuild(ring, node, options));
    for (String satellite : withRole(ring, Role.SATELLITE, lost)) {
      steps.add(
          Step.byHand(
              "have its operators run 'countersign device satellite on DEVICE --satellite %s --card CARD' for each device that is not stolen"
                  .formatted(satellite)));
    }
    for (String service : withRole(ring, Role.SERVICE, lost)) {
      steps.add(
          Step.run("service", "unseal", "--node", service)
              .approvedBy("the approvers of its unwrap key"));
      steps.add(
          Step.byHand(
                  "give applications its new service/tls.pem, and add their local users again with 'sudo countersign service user add'")
              .at(service));
    }
    return steps;
  }

  /** Returns the step that adds an interim coordinator to the ring's record. */
  public static Step listing(Ring ring, String interim) {
    String address = ring.party(interim).orElseThrow().address();
    boolean rebuilt =
        RingKind.of(ring).isInstalled(interim)
            && ring.record().parties().stream().anyMatch(one -> one.address().equals(address));
    return (rebuilt
            ? Step.run("node", "replace", interim + ".rebuild", "--words", "WORDS")
            : Step.run("node", "replace", interim + ".join", "--force"))
        .administered();
  }

  private static List<String> withRole(Ring ring, Role role, List<String> nodes) {
    return ring.inForce(role).stream().map(Ring.Party::name).filter(nodes::contains).toList();
  }

  /** Returns one node of each other machine that takes part in signing. */
  private static List<Ring.Party> otherMachines(Ring ring, String node) {
    List<Ring.Party> found = new ArrayList<>(List.of(ring.party(node).orElseThrow()));
    for (Ring.Party other : ring.parties()) {
      if ((ring.isInCluster(other) || (other.role() == Role.DEVICE && !other.revoked()))
          && found.stream().noneMatch(one -> RingHosts.areNeighbours(ring, one, other))) {
        found.add(other);
      }
    }
    return found.subList(1, found.size());
  }

  private static Step welcome() {
    return Step.run("node", "welcome").at("administrator");
  }

  private static Step rebuild(Ring ring, String node, List<String> options) {
    return Cures.at(ring, node, Cures.run("ring rebuild " + ring.name() + ".welcome", options));
  }
}
