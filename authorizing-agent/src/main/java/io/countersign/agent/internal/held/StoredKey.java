package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.HeldKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RecordKeys;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The file of a held key. It opens only with the key-encrypting key, which the node never stores
 * (P1).
 *
 * @param authKey the card's authentication key, wrapped under the node's storage key
 * @param chain the card's chain value after {@code change} PIN changes
 * @param random the random number of this wrapping
 * @param answers the latest successful calls, oldest first
 */
record StoredKey(
    int v,
    String name,
    Octets userKey,
    Octets agreementKey,
    Octets authKey,
    Octets chain,
    int change,
    Octets random,
    Octets wrapped,
    List<Answered> answers) {
  static final int VERSION = 1;
  private static final int KEPT_ANSWERS = 8;

  /** An answer, kept in case it was lost on its way. Its result is encrypted for the card. */
  record Answered(Octets call, HeldAnswer answer) {}

  StoredKey {
    if (v != VERSION) {
      throw new EvidenceException("held-key", "version " + v + ", this program knows " + VERSION);
    }
    Name.require("agent", name);
    answers = List.copyOf(answers);
  }

  RSAPublicKey publicKey() {
    return RecordKeys.card(name, userKey.hex());
  }

  String serial() {
    return Ring.serial(publicKey());
  }

  Optional<HeldAnswer> answerTo(Octets call) {
    return answers.stream().filter(one -> one.call().equals(call)).map(Answered::answer).findAny();
  }

  /** Returns the pad of the card's latest PIN change, or empty if this node has no such pad. */
  Optional<Octets> pad(int changes) {
    Octets value = chain;
    for (int i = change + 1; i < changes; i++) {
      value = Derivations.next(value);
    }
    return changes > change ? Optional.of(Derivations.pad(value)) : Optional.empty();
  }

  /** Opens the keys and checks them (P4). Returns empty if the key-encrypting key is wrong. */
  Optional<ClearKey> open(DerivedKey kek) {
    try (DerivedKey with = wrappingKey(kek, random)) {
      return HeldKey.unwrap(with, context(), wrapped, publicKey())
          .map(key -> new ClearKey(name, key));
    }
  }

  /** Wraps the keys under a fresh random number (P5). */
  StoredKey wrapping(ClearKey key, DerivedKey kek) {
    Octets fresh = Derivations.random();
    try (DerivedKey with = wrappingKey(kek, fresh)) {
      return with(fresh, key.key().wrap(with, context()), answers);
    }
  }

  StoredKey answering(Octets call, HeldAnswer answer) {
    Stream<Answered> kept = answers.stream().skip(Math.max(0, answers.size() + 1 - KEPT_ANSWERS));
    return with(
        random, wrapped, Stream.concat(kept, Stream.of(new Answered(call, answer))).toList());
  }

  private StoredKey with(Octets random, Octets wrapped, List<Answered> answers) {
    return new StoredKey(
        v, name, userKey, agreementKey, authKey, chain, change, random, wrapped, answers);
  }

  private Octets context() {
    return Derivations.label("stored").text(name).octets(agreementKey).toOctets();
  }

  private static DerivedKey wrappingKey(DerivedKey kek, Octets random) {
    return kek.derive(random.toByteArray(), Derivations.context("wrapping").toByteArray());
  }

  @Override
  public String toString() {
    return "StoredKey[" + name + "]";
  }
}
