package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The parties with which a process deals: those of a record, or else with an interim coordinator.
 */
record Peers(
    RingView view,
    Map<String, Ring.Party> byName,
    Map<Octets, Ring.Party> byTls,
    Optional<InterimCoordinator> interim) {

  static Peers of(RingView view) {
    return new Peers(view, view.parties, view.byTls, Optional.empty());
  }

  /** Returns those of the next record. */
  Peers after(RingView next) {
    return interim.map(one -> of(next, one)).orElseGet(() -> of(next));
  }

  static Peers of(RingView view, InterimCoordinator interim) {
    List<Ring.Party> lost =
        view.parties.values().stream()
            .filter(one ->
                one.role() == Role.COORDINATOR
                    && !one.revoked()
                    && interim.lost().contains(one.serial()))
            .toList();
    if (lost.isEmpty()) {
      return of(view);
    }
    Map<String, Ring.Party> byName = new LinkedHashMap<>(view.parties);
    Map<Octets, Ring.Party> byTls = new LinkedHashMap<>(view.byTls);
    byTls.values().removeAll(lost);
    for (Ring.Party one : lost) {
      if (one.name().equals(interim.party().name())) {
        Ring.Party acting = PartyIndex.read(interim.party());
        byName.put(one.name(), acting);
        byTls.putIfAbsent(Octets.ofHex(interim.party().tls()), acting);
      } else {
        byName.put(
            one.name(),
            new Ring.Party(
                one.name(),
                one.role(),
                one.address(),
                one.identity(),
                one.agreement(),
                one.tls(),
                one.formerTls(),
                true));
      }
    }
    return new Peers(view, byName, byTls, Optional.of(interim));
  }

  /** See {@link Ring#history}. */
  List<Ring.Party> history(String name) {
    List<Ring.Party> all = new ArrayList<>(view.past.formerParties());
    all.removeIf(party -> !party.name().equals(name));
    Ring.Party listed = view.parties.get(name);
    Ring.Party now = byName.get(name);
    if (listed != null && now != null) {
      if (!listed.serial().equals(now.serial())) {
        all.add(listed);
      }
      all.add(now);
    }
    return List.copyOf(all);
  }
}
