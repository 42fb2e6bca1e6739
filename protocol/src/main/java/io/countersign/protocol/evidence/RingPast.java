package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Overlay;
import io.countersign.protocol.evidence.internal.limits.Bound;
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
 * @param offsetsFrom by modulus, the lowest epoch number that {@link KeyEpochs#usesOffsets}
 * @param formerEpochs the keys as they were when each epoch ended, oldest first
 * @param formerAcmeKeys the keys with the limit {@code acme} in an earlier record. {@link
 *     RingState} omits them, because its bytes are pinned.
 * @param formerCards the cards that a later record replaced; also omitted from {@link RingState}
 */
record RingPast(
    List<Ring.Party> formerParties,
    Map<Octets, String> keyOwners,
    Set<String> setApart,
    Map<BigInteger, Long> keysAdded,
    Map<BigInteger, Long> keysReshared,
    Map<BigInteger, Integer> offsetsFrom,
    List<Ring.KeySet> formerEpochs,
    Set<String> formerAcmeKeys,
    List<Ring.Agent> formerCards) {

  /** Returns the past up to and including a record. */
  static RingPast of(Optional<RingView> before, RingView now) {
    List<Ring.Party> former = new ArrayList<>();

    Set<String> apart = new HashSet<>();
    before.ifPresent(last -> {
      former.addAll(last.past.formerParties());
      last.parties.values().stream().filter(was -> hasMoved(was, now)).forEach(former::add);

      apart.addAll(last.past.setApart());
    });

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

    RingPast past =
        new RingPast(
            former,
            keyOwners(before, now),
            apart,
            keysAdded(before, now),
            before.map(last -> last.past.keysReshared()).orElse(Map.of()),
            before.map(last -> last.past.offsetsFrom()).orElse(Map.of()),
            before.map(last -> last.past.formerEpochs()).orElse(List.of()),
            before.map(RingPast::acmeKeys).orElse(Set.of()),
            before.map(last -> formerCards(last, now)).orElse(List.of()));
    for (Ring.KeySet was : before.map(last -> last.keys.values()).orElse(List.of())) {
      Ring.KeySet is = now.keys.getOrDefault(was.name(), was);
      if (KeyEpochs.isLater(was, is)) {
        past = past.ending(was, now);
      }
    }
    return past;
  }

  /** Most records list no new key, and the views of a long history then share one map. */
  private static Map<Octets, String> keyOwners(Optional<RingView> before, RingView now) {
    Map<Octets, String> known = before.map(last -> last.past.keyOwners()).orElse(Map.of());
    Map<Octets, String> owners = new HashMap<>();
    heldKeys(now, now.changed).stream()
        .filter(held -> !known.containsKey(held.key()))
        .forEach(held -> owners.putIfAbsent(held.key(), held.name()));
    return Overlay.of(known, owners);
  }

  private RingPast ending(Ring.KeySet epoch, RingView now) {
    Map<BigInteger, Long> reshared = new HashMap<>(keysReshared);
    reshared.put(epoch.modulus(), AutomaticRecord.issued(now.record));
    Map<BigInteger, Integer> offsets = new HashMap<>(offsetsFrom);
    if (Feature.SHARE_OFFSETS.in(now.formatVersion)) {
      offsets.putIfAbsent(epoch.modulus(), KeyEpochs.epoch(epoch) + 1);
    }
    List<Ring.KeySet> ended = Stream.concat(formerEpochs.stream(), Stream.of(epoch)).toList();
    return new RingPast(
        formerParties,
        keyOwners,
        setApart,
        keysAdded,
        reshared,
        offsets,
        ended,
        formerAcmeKeys,
        formerCards);
  }

  private static List<Ring.Agent> formerCards(RingView last, RingView now) {
    List<Ring.Agent> cards = last.past.formerCards();
    for (String name : now.changed) {
      Ring.Agent was = last.agents.get(name);
      if (was != null && !was.serial().equals(now.agents.getOrDefault(name, was).serial())) {
        cards = Stream.concat(cards.stream(), Stream.of(was)).toList();
      }
    }
    return cards;
  }

  private static Set<String> acmeKeys(RingView view) {
    Set<String> known = view.past.formerAcmeKeys();
    Set<String> keys = new HashSet<>(known);
    view.policy.limits().stream()
        .filter(limits -> Bound.ACME.in(limits).isPresent())
        .forEach(limits -> keys.add(limits.name()));
    return keys.size() == known.size() ? known : keys;
  }

  private static Map<BigInteger, Long> keysAdded(Optional<RingView> before, RingView now) {
    Map<BigInteger, Long> known = before.map(last -> last.past.keysAdded()).orElse(Map.of());
    if (before.isPresent() && before.get().record.keys().equals(now.record.keys())) {
      return known;
    }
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

  /** Returns the signature and agreement keys that a record lists under some names. */
  static List<Held> heldKeys(RingView view, Set<String> names) {
    List<Held> held = new ArrayList<>();
    for (String name : names) {
      Ring.Party party = view.parties.get(name);
      if (party != null) {
        held.add(new Held(name, Octets.of(party.identity().spki())));
        held.add(new Held(name, party.agreement()));
      }
      Ring.Agent agent = view.agents.get(name);
      if (agent != null) {
        held.add(new Held(name, Octets.of(agent.userKey().getModulus().toByteArray())));
      }
      EnrolledCard card = view.enrolments.get(name);
      if (card != null) {
        held.add(new Held(name, card.agreement()));
      }
    }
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
