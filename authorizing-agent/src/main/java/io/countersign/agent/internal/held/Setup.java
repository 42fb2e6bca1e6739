package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;

/**
 * The secrets with which a node starts to hold a key, sealed to its agreement key. The computer
 * that writes the card makes this once for each node.
 *
 * @param ephemeral SubjectPublicKeyInfo of a one-time key
 * @param kek the wrapped key-encrypting key
 * @param authKey the wrapped authentication key of this card and node
 * @param chain the card's chain value after {@code change} PIN changes
 */
record Setup(Octets ephemeral, Octets kek, Octets authKey, Octets chain, int change) {
  static final Octets KEK = Derivations.context("setup-kek");
  static final Octets AUTH_KEY = Derivations.context("setup-auth");
  private static final Octets CONTEXT = Derivations.context("setup");

  /** The message of {@link HeldCall#CREATE}. */
  record Creation(String name, String invitation, Setup setup) {}

  /** The result of {@link HeldCall#CREATE}: both public keys as SubjectPublicKeyInfo. */
  record Created(Octets userKey, Octets agreementKey) {}

  /** The message of {@link HeldCall#EXPORT}. The card never shows one node another's secrets. */
  record Export(String to, Octets setupHash) {}

  /** The result of {@link HeldCall#EXPORT}: the key, for one node and one setup only. */
  record Parcel(Octets ephemeral, Octets wrapped) {}

  /** The message of {@link HeldCall#IMPORT}. */
  record Import(String name, Parcel parcel, Setup setup) {}

  Setup {
    if (chain.length() != Derivations.BYTES || change < 0 || change > Derivations.MAX_CHANGES) {
      throw new EvidenceException(HeldAnswer.REFUSED, "a field of the setup is out of range");
    }
  }

  static Setup seal(Octets nodeKey, byte[] kek, Octets authKey, Octets chain, int change) {
    try (AgreementKey fresh = AgreementKey.fresh();
        DerivedKey key = Derivations.agreed(fresh, nodeKey, Octets.of(fresh.spki()), CONTEXT)) {
      return new Setup(
          Octets.of(fresh.spki()),
          KeyWrap.seal(key, KEK, kek),
          KeyWrap.seal(key, AUTH_KEY, authKey.toByteArray()),
          chain,
          change);
    }
  }

  /** Opens {@code kek} or {@code authKey}; the caller closes it. */
  DerivedKey open(AgreementKey own, Octets context, Octets wrapped) {
    try (DerivedKey key = Derivations.agreed(own, ephemeral, ephemeral, CONTEXT)) {
      return KeyWrap.unwrap(key, context, wrapped)
          .orElseThrow(
              () -> new EvidenceException(HeldAnswer.REFUSED, "the setup is for another node"));
    }
  }

  Octets hash() {
    return Octets.of(Json.write(this)).sha256();
  }

  @Override
  public String toString() {
    return "Setup[redacted]";
  }
}
