package io.countersign.agent.internal.held;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.HeldKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** Brings keys to a node: new ones, and copies from other nodes (P7). */
final class Intake {
  private static final Octets STORAGE = Derivations.context("storage");

  private final AgreementKey agreement;

  Intake(AgreementKey agreement) {
    this.agreement = agreement;
  }

  Octets nodeKey() {
    return Octets.of(agreement.spki());
  }

  /** Wraps a clear key for the card that made the setup. */
  StoredKey store(ClearKey key, Setup setup) {
    try (DerivedKey kek = setup.open(agreement, Setup.KEK, setup.kek());
        DerivedKey authKey = setup.open(agreement, Setup.AUTH_KEY, setup.authKey());
        DerivedKey storage = storageKey()) {
      Octets userKey = Octets.of(key.publicKey().getEncoded());
      return new StoredKey(
              StoredKey.VERSION,
              key.name(),
              userKey,
              key.key().agreementKey(),
              KeyWrap.wrap(storage, userKey, authKey),
              setup.chain(),
              setup.change(),
              Octets.EMPTY,
              Octets.EMPTY,
              List.of())
          .wrapping(key, kek);
    }
  }

  /**
   * Opens a card's authentication key. It stays off the heap, so old calls that linger there do not
   * reveal the key-encrypting key.
   */
  DerivedKey authKey(StoredKey key) {
    try (DerivedKey storage = storageKey()) {
      return KeyWrap.unwrap(storage, key.userKey(), key.authKey())
          .orElseThrow(() ->
              new EvidenceException(
                  "held-key", "the key's file is damaged or another node's: replace the card"));
    }
  }

  private DerivedKey storageKey() {
    return Derivations.agreed(agreement, nodeKey(), nodeKey(), STORAGE);
  }

  /** Seals a key to another node. It opens only together with one setup. */
  static Setup.Parcel export(ClearKey key, Octets nodeKey, Octets setupHash) {
    Octets context = parcel(key.name(), setupHash);
    try (AgreementKey fresh = AgreementKey.fresh();
        DerivedKey with = Derivations.agreed(fresh, nodeKey, Octets.of(fresh.spki()), context)) {
      return new Setup.Parcel(Octets.of(fresh.spki()), key.key().wrap(with, context));
    }
  }

  /** Opens a copy, and checks it against the card in the record before it is stored. */
  StoredKey receive(Setup.Import given, Ring.Agent agent) {
    Octets context = parcel(agent.name(), given.setup().hash());
    Octets ephemeral = given.parcel().ephemeral();
    try (DerivedKey with = Derivations.agreed(agreement, ephemeral, ephemeral, context);
        ClearKey key =
            HeldKey.unwrap(with, context, given.parcel().wrapped(), agent.userKey())
                .map(opened -> new ClearKey(agent.name(), opened))
                .orElseThrow(() ->
                    new EvidenceException("held:copy", "the copy is for another node or card"))) {
      var _ = key.sign(context.toByteArray());
      return store(key, given.setup());
    } catch (IllegalStateException e) {
      throw new EvidenceException("held:copy", "the copy is not the enrolled key");
    }
  }

  private static Octets parcel(String name, Octets setupHash) {
    return Derivations.label("parcel").text(name).octets(setupHash).toOctets();
  }
}
