package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.AutomaticRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the rules need to know of earlier records.
 *
 * @param formerParties entries that a later record gave another address or identity key, oldest
 *     first
 * @param keyOwners the name under which each signature or agreement key of a party or card was
 *     first listed
 * @param setApart the keys whose approvers differed from the admin key's when they entered the ring
 * @param keysAdded by modulus, the time of the first record that listed each key, in epoch seconds
 * @param keysReshared by modulus, the time of the latest record that reshared each key
 * @param formerEpochs the keys as they were when each epoch ended, oldest first
 */
record RingPast(
    List<Ring.Party> formerParties,
    Map<Octets, String> keyOwners,
    Set<String> setApart,
    Map<BigInteger, Long> keysAdded,
    Map<BigInteger, Long> keysReshared,
    List<Ring.KeySet> formerEpochs) {

  /** Returns the past up to and including a record. */
  static RingPast of(Optional<RingView> before, RingView now) {
    List<Ring.Party> former = new ArrayList<>();
    Map<Octets, String> owners = new HashMap<>();
    Set<String> apart = new HashSet<>();
    before.ifPresent(
        last -> {
          former.addAll(last.past.formerParties());
          last.parties.values().stream().filter(was -> hasMoved(was, now)).forEach(former::add);
          owners.putAll(last.past.keyOwners());
          apart.addAll(last.past.setApart());
        });
    heldKeys(now).forEach(held -> owners.putIfAbsent(held.key(), held.name()));
    for (Ring.KeySet set : now.keys.values()) {
      String key = set.name();
      boolean isNew = before.filter(last -> last.keys.containsKey(key)).isEmpty();
      // A key that never signs could never give its consent.
      if (isNew
          && !set.record().unwraps()
          && !approvers(now, key).equals(approvers(now, RingRecord.SWA))) {
        apart.add(key);
      }
    }
    // Most records change none of this, and the views of a long history then share one map.
    Map<Octets, String> shared =
        before
            .map(last -> last.past.keyOwners())
            .filter(known -> known.size() == owners.size())
            .orElse(owners);
    RingPast past =
        new RingPast(
            former,
            shared,
            apart,
            keysAdded(before, now),
            before.map(last -> last.past.keysReshared()).orElse(Map.of()),
            before.map(last -> last.past.formerEpochs()).orElse(List.of()));
    for (Ring.KeySet was : before.map(last -> last.keys.values()).orElse(List.of())) {
      Ring.KeySet is = now.keys.getOrDefault(was.name(), was);
      if (KeyEpochs.isLater(was, is)) {
        past = past.ending(was, AutomaticRecord.issued(now.record));
      }
    }
    return past;
  }

  private RingPast ending(Ring.KeySet epoch, long at) {
    Map<BigInteger, Long> reshared = new HashMap<>(keysReshared);
    reshared.put(epoch.modulus(), at);
    List<Ring.KeySet> ended = Stream.concat(formerEpochs.stream(), Stream.of(epoch)).toList();
    return new RingPast(formerParties, keyOwners, setApart, keysAdded, reshared, ended);
  }

  private static Map<BigInteger, Long> keysAdded(Optional<RingView> before, RingView now) {
    Map<BigInteger, Long> known = before.map(last -> last.past.keysAdded()).orElse(Map.of());
    Map<BigInteger, Long> added = new HashMap<>(known);
    now.keys.values().forEach(key -> added.putIfAbsent(key.modulus(), now.record.issued()));
    return added.size() == known.size() ? known : added;
  }

  /**
   * A public key and the name that it is listed under.
   *
   * @param key the modulus of an RSA key, or the SubjectPublicKeyInfo of a P-256 key
   */
  record Held(String name, Octets key) {}

  /** Returns the signature and agreement keys of all parties and cards of a record. */
  static List<Held> heldKeys(RingView view) {
    List<Held> held = new ArrayList<>();
    for (Ring.Party party : view.parties.values()) {
      held.add(new Held(party.name(), Octets.of(party.identity().spki())));
      held.add(new Held(party.name(), party.agreement()));
    }
    view.agents.forEach(
        (name, agent) ->
            held.add(new Held(name, Octets.of(agent.userKey().getModulus().toByteArray()))));
    view.enrolments.forEach((name, card) -> held.add(new Held(name, card.agreement())));
    return held;
  }

  private static boolean hasMoved(Ring.Party was, RingView now) {
    Ring.Party is = now.parties.get(was.name());
    return is != null && !(is.address().equals(was.address()) && is.serial().equals(was.serial()));
  }

  private static Set<String> approvers(RingView view, String key) {
    return view.registrations.stream()
        .filter(agent -> !view.revokes(agent) && agent.keys().contains(key))
        .map(Ring.Agent::name)
        .collect(Collectors.toSet());
  }
}
