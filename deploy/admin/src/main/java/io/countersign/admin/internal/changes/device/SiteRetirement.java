package io.countersign.admin.internal.changes.device;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Extends the configuration change that removes a signing device, so that it also revokes the rest
 * of the device's site: its heartbeat source, coordinator and approvers' node. A node that the ring
 * still needs stays, with a warning.
 *
 * @param leaving devices, which may be revoked already, or belong to no site
 * @param down the nodes that do not answer
 */
record SiteRetirement(Ring ring, List<String> leaving, List<String> down) {

  /** Adds the revocations to a change, and returns warnings for the administrator. */
  List<String> applyTo(RingChange change) {
    List<String> warnings = new ArrayList<>(retireSources(change));
    retireCoordinators(change).ifPresent(warnings::add);
    for (String node : nodes(Role.AGENTS)) {
      retireApprovers(change, node).ifPresent(warnings::add);
    }
    return warnings;
  }

  private List<String> nodes(Role role) {
    return leaving.stream()
        .flatMap(site -> RingSites.leftBy(ring, site).stream())
        .distinct()
        .filter(node -> ring.party(node).orElseThrow().role() == role)
        .toList();
  }

  private List<String> retireSources(RingChange change) {
    List<String> going = nodes(Role.HEARTBEAT);
    List<GuardPolicy> guards =
        ring.record().guards().stream()
            .filter(guard -> !ring.revokes(guard.device()))
            .filter(guard -> guard.sources().stream().anyMatch(going::contains))
            .toList();
    for (GuardPolicy guard : guards) {
      if (staying(guard.sources(), going).isEmpty()) {
        return List.of(
            "%s must stay, because %s has no other heartbeat source. Give it one, and repeat this command."
                .formatted(Names.listed(going), guard.device()));
      }
    }
    List<String> warnings = new ArrayList<>();
    for (GuardPolicy guard : guards) {
      List<String> kept = staying(guard.sources(), going);
      int need = Math.min(guard.need(), kept.size());
      requireRunning(kept, need, going, guard.device() + " would get too few heartbeats");
      HeartbeatPolicy before = guard.heartbeat();
      GuardPolicy after =
          GuardPolicy.of(
              guard.device(),
              new HeartbeatPolicy(need, kept, before.disarmAfter(), before.eraseAfter()));
      change.guard(guard.asked().map(after::asking).orElse(after));
      if (need < guard.need() && !leaving.contains(guard.device())) {
        warnings.add(
            "The guard of %s will need %d heartbeat sources instead of %d, because no more are left."
                .formatted(guard.device(), need, guard.need()));
      }
    }
    going.forEach(change::revoke);
    return List.copyOf(warnings);
  }

  private Optional<String> retireCoordinators(RingChange change) {
    List<String> going = nodes(Role.COORDINATOR);
    if (going.isEmpty()) {
      return Optional.empty();
    }
    List<String> kept =
        staying(ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList(), going);
    if (kept.isEmpty()) {
      return Optional.of(
          "%s must stay, because the ring has no other coordinator. Keep its host running until you have moved it with 'countersign node address'."
              .formatted(Names.listed(going)));
    }
    requireRunning(kept, kept.size() / 2 + 1, going, "too few coordinators would run");
    going.forEach(change::revoke);
    return kept.size() == 2
        ? Optional.of(
            "Two coordinators are left, and the ring serves only while both run. Add a third.")
        : Optional.empty();
  }

  /**
   * Revokes an approvers' node if it holds no cards, and returns a notice if it must stay. The
   * cards of the leaving device's machine approvers call for no notice: they serve until the device
   * departs, and their node is revoked then.
   */
  private Optional<String> retireApprovers(RingChange change, String node) {
    List<String> cards = new ArrayList<>(RingSites.cardsAt(ring, node));
    if (cards.isEmpty()) {
      change.revoke(node);
    }
    leaving.stream()
        .flatMap(device -> ring.agentsOf(device).stream())
        .filter(card -> card.node().equals(node))
        .forEach(machine -> cards.remove(machine.name()));
    return cards.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s stays, with the cards of %s. Replace or revoke those first, and it leaves with its site."
                .formatted(node, Names.listed(cards)));
  }

  private List<String> staying(List<String> nodes, List<String> going) {
    return nodes.stream().filter(node -> !going.contains(node) && !ring.revokes(node)).toList();
  }

  /** Refuses to revoke a running node that the ring needs while others are down. */
  private void requireRunning(List<String> kept, int need, List<String> going, String harm) {
    List<String> silent = kept.stream().filter(down::contains).toList();
    if (kept.size() - silent.size() < need && !down.containsAll(going)) {
      throw Names.refused(
          "without %s, %s: start %s first, or add --revoke-now"
              .formatted(Names.listed(going), harm, Names.listed(silent)));
    }
  }
}
