package io.countersign.agent.internal.held;

import io.countersign.agent.internal.PinHash;
import io.countersign.agent.internal.PublicCard;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a card whose keys are held at nodes. Every PIN turns it into a plausible
 * key-encrypting key, so only a node can tell the right one (P3).
 *
 * @param userKey SubjectPublicKeyInfo of the RSA key
 * @param agreementKey SubjectPublicKeyInfo of the P-256 key
 * @param masked the exclusive or of the key-encrypting key and the PIN's hash
 * @param former empty, or until a use confirms a PIN change, the earlier {@code masked} under a pad
 *     that only the nodes can compute. Both values in clear would allow a search for the two PINs
 * @param chain gives the next pad
 * @param change the number of pads used
 */
public record SmallCard(
    String name,
    Octets userKey,
    Octets agreementKey,
    PinHash pin,
    Octets masked,
    Octets former,
    Octets chain,
    int change,
    List<Copy> copies) {
  /**
   * A node that holds the keys.
   *
   * @param seen the highest counter that this node has reported
   */
  public record Copy(String node, Octets authKey, long seen) {
    public Copy {
      Name.require("node", node);
      require(authKey.length() == Derivations.BYTES && seen >= 0);
    }

    @Override
    public String toString() {
      return "Copy[" + node + "]";
    }
  }

  public SmallCard {
    Name.require("agent", name);
    copies = List.copyOf(copies);
    require(masked.length() == Derivations.BYTES && chain.length() == Derivations.BYTES);
    require(former.length() == 0 || former.length() == Derivations.BYTES);
    require(change >= 0 && change <= Derivations.MAX_CHANGES && !copies.isEmpty());
  }

  private static void require(boolean holds) {
    if (!holds) {
      throw new EvidenceException("card", "a field is out of range");
    }
  }

  public PublicCard publicData() {
    return new PublicCard(
        name, RecordKeys.card(name, userKey.hex()), Optional.of(ClearKey.ecKey(agreementKey)));
  }

  public String serial() {
    return Ring.serial(RecordKeys.card(name, userKey.hex()));
  }

  public List<String> nodes() {
    return copies.stream().map(Copy::node).toList();
  }

  /** Returns true if the PIN was changed and the card has not been used since. */
  public boolean awaitsConfirmation() {
    return former.length() > 0;
  }

  /**
   * Changes the PIN without a node. If the old PIN was mistyped, the new one will be refused, and
   * the last confirmed PIN still works.
   */
  public SmallCard withPin(char[] oldPin, char[] newPin) {
    byte[] oldHash = pin.derive(oldPin);
    byte[] newHash = pin.derive(newPin);
    byte[] kek = Derivations.xor(oldHash, masked);
    for (int i = 0; i < kek.length; i++) {
      kek[i] ^= newHash[i];
    }
    Arrays.fill(oldHash, (byte) 0);
    Arrays.fill(newHash, (byte) 0);
    Octets changed = Octets.of(kek);
    if (awaitsConfirmation()) {
      return with(changed, former, chain, change, copies);
    }
    Octets hidden = Octets.of(Derivations.xor(masked.toByteArray(), Derivations.pad(chain)));
    return with(changed, hidden, Derivations.next(chain), change + 1, copies);
  }

  /** Keeps only the value that a node has confirmed. */
  SmallCard confirmed(Octets pad) {
    Octets right =
        pad.length() == 0 ? masked : Octets.of(Derivations.xor(former.toByteArray(), pad));
    return with(right, Octets.EMPTY, chain, change, copies);
  }

  /** Adds a copy or replaces it. The counter of the same copy never goes back. */
  SmallCard with(Copy copy) {
    Map<String, Copy> all = new LinkedHashMap<>();
    copies.forEach(one -> all.put(one.node(), one));
    all.merge(
        copy.node(),
        copy,
        (old, given) ->
            old.authKey().equals(given.authKey()) && old.seen() > given.seen() ? old : given);
    return with(masked, former, chain, change, List.copyOf(all.values()));
  }

  private SmallCard with(
      Octets masked, Octets former, Octets chain, int change, List<Copy> copies) {
    return new SmallCard(name, userKey, agreementKey, pin, masked, former, chain, change, copies);
  }

  /** Completes a call. This is all that the card computes for one message. */
  HeldCall call(HeldCall plain, Copy copy, Octets challenge, byte[] pinHash) {
    HeldCall call = plain.at(challenge, copy.seen(), change);
    try (DerivedKey authKey = DerivedKey.of(copy.authKey().toByteArray());
        DerivedKey bound = call.boundKey(authKey, copy.node(), awaitsConfirmation())) {
      return call.with(
          seal(bound, HeldCall.KEY, pinHash, masked),
          awaitsConfirmation() ? seal(bound, HeldCall.FORMER, pinHash, former) : Octets.EMPTY);
    }
  }

  private static Octets seal(DerivedKey bound, Octets context, byte[] pinHash, Octets value) {
    byte[] kek = Derivations.xor(pinHash, value);
    try {
      return KeyWrap.seal(bound, context, kek);
    } finally {
      Arrays.fill(kek, (byte) 0);
    }
  }

  @Override
  public String toString() {
    return "SmallCard[" + name + "]";
  }
}
