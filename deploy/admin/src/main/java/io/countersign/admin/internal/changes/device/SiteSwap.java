package io.countersign.admin.internal.changes.device;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.evidence.GuardPolicy;
import io.countersign.protocol.evidence.HeartbeatPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes that come and go with sites, in the record that orders the change of devices.
 *
 * @param joining the devices that the record lists for the first time
 * @param replaced the device that is being replaced, in which case one device joins
 */
record SiteSwap(Ring ring, List<NewDevice> joining, Optional<String> replaced) {
  private List<String> coming(Role role) {
    return joining.stream()
        .flatMap(device -> device.parties().stream())
        .filter(party -> party.role().equals(role.label()))
        .map(RingRecord.PartyEntry::name)
        .toList();
  }

  /**
   * Puts the new sources into every guard, and revokes the replaced site's source and coordinator.
   *
   * @param added the guards of the new devices
   * @return warnings for the administrator
   */
  List<String> applyTo(RingChange change, List<GuardPolicy> added) {
    List<String> warnings = new ArrayList<>();
    if (coming(Role.HEARTBEAT).isEmpty()) {
      return warnings;
    }
    swapCoordinator(change).ifPresent(warnings::add);
    swapApprovers(change).ifPresent(warnings::add);
    Optional<String> old = replaced.flatMap(site -> RingSites.source(ring, site));
    old.ifPresent(change::revoke);
    List<String> silenced = new ArrayList<>();
    for (GuardPolicy guard :
        Stream.concat(ring.record().guards().stream(), added.stream()).toList()) {
      if (!ring.revokes(guard.device())) {
        List<String> kept =
            guard.sources().stream().filter(one -> !old.equals(Optional.of(one))).toList();
        change.guard(with(guard, kept));
        if (!added.contains(guard)
            && kept.stream().filter(one -> !ring.revokes(one)).count() < guard.need()) {
          silenced.add(guard.device());
        }
      }
    }
    if (!silenced.isEmpty()) {
      warnings.add(
          "Until the new host runs, these get too few heartbeats, so they disarm, and erase if their guards say so: %s."
              .formatted(Names.listed(silenced)));
    }
    return warnings;
  }

  private GuardPolicy with(GuardPolicy guard, List<String> kept) {
    HeartbeatPolicy before = guard.heartbeat();
    GuardPolicy after =
        GuardPolicy.of(
            guard.device(),
            new HeartbeatPolicy(
                before.need(),
                Stream.concat(kept.stream(), coming(Role.HEARTBEAT).stream()).toList(),
                before.disarmAfter(),
                before.eraseAfter()));
    return guard.asked().map(after::asking).orElse(after);
  }

  private boolean staysWithItsHost(Role role) {
    String address = joining.get(0).parties().get(0).address();
    return coming(role).isEmpty()
        && replaced.flatMap(ring::party).filter(old -> old.address().equals(address)).isPresent();
  }

  /** A node with cards stays, because the new shares may need their approvals. */
  private Optional<String> swapApprovers(RingChange change) {
    Optional<String> old = replaced.flatMap(site -> RingSites.approvers(ring, site));
    if (old.isEmpty() || staysWithItsHost(Role.AGENTS)) {
      return Optional.empty();
    }
    List<String> cards = RingSites.cardsAt(ring, old.get());
    if (cards.isEmpty()) {
      change.revoke(old.get());
      return Optional.empty();
    }
    return Optional.of(
        "%1$s stays, with the cards of %2$s. Replace or revoke those, then run 'countersign member revoke %1$s'."
            .formatted(old.get(), Names.listed(cards)));
  }

  private Optional<String> swapCoordinator(RingChange change) {
    String site = joining.get(0).name();
    if (staysWithItsHost(Role.COORDINATOR)) {
      return Optional.empty();
    }
    boolean comes = !coming(Role.COORDINATOR).isEmpty();
    if (comes && ring.inForce(Role.COORDINATOR).size() == 1) {
      throw Names.refused(
          "the ring has one coordinator, which no site can join or replace: on the new host, repeat 'countersign ring join --site' without --coordinator and the --database options, and use the new join request");
    }
    Optional<String> shared = replaced.flatMap(old -> RingSites.sharedCoordinator(ring, old));
    if (shared.isPresent() && !comes) {
      throw Names.refused(
          "%s must be replaced too: on the new host, repeat 'countersign ring join --site %s' with --coordinator, or with --database-url and --database-password-file if the coordinators share a database, and use the new join request"
              .formatted(shared.get(), site));
    }
    shared.ifPresent(change::revoke);
    if (comes) {
      return Optional.of(
          "The ring serves only while more than half of its coordinators run, counting the new one. Afterwards, people and CI need a new file from 'countersign member connection'.");
    }
    return replaced
        .flatMap(old -> RingSites.coordinator(ring, old))
        .map(only ->
            "%s is the only coordinator, and stays on its host. To move it, use 'countersign node address'."
                .formatted(only));
  }
}
