package io.countersign.device.internal.reshare;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A device's own {@link ContinuityKeys}. Without a token they are stored in clear: each counts only
 * together with the identity key, and what matters is that an earlier copy of the folder lacks it.
 */
final class OwnContinuity {

  private final String self;
  private final UnaryOperator<Octets> identity;
  private final ReshareStorage storage;
  private final SecureRandom random;

  /** By order, the key that was announced for its unfinished run. */
  private final Map<Octets, P256KeyPair> announced = new HashMap<>();

  OwnContinuity(
      String self, UnaryOperator<Octets> identity, ReshareStorage storage, SecureRandom random) {
    this.random = random;
    this.self = self;
    this.identity = identity;
    this.storage = storage;
  }

  /** Signs a run's encryption key, and announces a new continuity key if the ring uses them. */
  SignedKey announce(Ring ring, ReshareOrder order, int epoch, Octets encryptionKey)
      throws IOException {
    if (!ContinuityKeys.areUsed(ring)) {
      return SignedKey.sign(order, epoch, self, encryptionKey, identity);
    }
    forget(order.id());
    P256KeyPair next = P256Keys.generate(random);
    announced.put(order.id(), next);
    Octets spki = Octets.of(next.spki());
    return signing(
        ring,
        order.name(),
        signer ->
            SignedKey.sign(
                order,
                epoch,
                self,
                encryptionKey,
                statement -> ContinuityKeys.naming(statement, spki, Octets.EMPTY, signer)));
  }

  /** Adds the vouchers that the current record demands. They change with other keys' commits. */
  SignedKey vouch(Ring ring, ReshareOrder order, int epoch, SignedKey offer) throws IOException {
    byte[] statement = offer.vouched(order, epoch).toByteArray();
    SignedKey vouched = offer;
    for (String other : ContinuityKeys.vouching(ring, order.name(), self)) {
      Octets recorded = KeyEpochs.continuityKey(ring, other, self).orElseThrow();
      try (IdentitySigner signer = load(recorded, other)) {
        vouched = vouched.with(Octets.of(signer.sign(statement)));
      }
    }
    return vouched;
  }

  /**
   * Refuses to deal to a target that may be an old copy of a device.
   *
   * @throws RefusalException {@code reshare:continuity} or {@code reshare:forged}
   */
  void requireGenuineTargets(Ring ring, Run run) throws IOException {
    Optional<String> unvouched = run.unvouched();
    if (unvouched.isPresent()) {
      // Not the sender's fault: the commit of another key may have overtaken the header.
      throw new RefusalException(
          Refusal.Code.ATTEMPT_USED,
          "reshare:continuity",
          "the header lacks the signatures of %s's current continuity keys: start a later run, from a coordinator of this release"
              .formatted(unvouched.get()));
    }
    String key = run.order().name();
    if (storage.journals().stream().anyMatch(one -> one.key().equals(key) && one.isForged(ring))
        && run.order().devices().stream()
            .anyMatch(device -> KeyEpochs.continuityKey(ring, key, device.name()).isPresent())) {
      throw new RefusalException(
          Refusal.Code.BAD_CONTRIBUTION,
          "reshare:forged",
          "the last commit of key %s names other continuity keys than %s acknowledged, so someone has the identity keys of its devices: replace the coordinator, and move the key to new devices"
              .formatted(key, self));
    }
  }

  /** Erases the key that was announced for an order. */
  void forget(Octets order) {
    Optional.ofNullable(announced.remove(order)).ifPresent(P256KeyPair::close);
  }

  /**
   * Signs for a resharing of a key.
   *
   * @throws RefusalException {@code reshare:continuity} if the recorded key is not here
   */
  private <T> T signing(Ring ring, String key, Function<UnaryOperator<Octets>, T> work)
      throws IOException {
    Optional<Octets> recorded = KeyEpochs.continuityKey(ring, key, self);
    if (recorded.isEmpty()) {
      return work.apply(identity);
    }
    try (IdentitySigner signer = load(recorded.get(), key)) {
      return work.apply(
          ContinuityKeys.both(identity, bytes -> Octets.of(signer.sign(bytes.toByteArray()))));
    }
  }

  private IdentitySigner load(Octets recorded, String key) throws IOException {
    byte[] pem =
        storage
            .continuityKey(ReshareStorage.continuityName(recorded))
            .orElseThrow(() -> missing(key));
    try {
      return IdentitySigner.fromPem(pem);
    } catch (IllegalArgumentException damaged) {
      throw missing(key);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  private RefusalException missing(String key) {
    return new RefusalException(
        Refusal.Code.NOT_READY,
        "reshare:continuity",
        "%s lacks its continuity key for key %s, as an old copy of its directory would: put back its newest directory, restore a backup, or run 'countersign device replace %s'"
            .formatted(self, key, self));
  }

  /** Signs an acknowledgement. The announced key is stored first. */
  Octets acknowledge(Ring ring, Run run, Octets statement) throws IOException {
    P256KeyPair next = announced.get(run.order().id());
    if (next == null) {
      return identity.apply(statement);
    }
    Octets spki = Octets.of(next.spki());
    byte[] pem = next.pkcs8Pem();
    try {
      storage.writeContinuityKey(ReshareStorage.continuityName(spki), pem);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
    return signing(
        ring,
        run.order().name(),
        signer -> ContinuityKeys.naming(statement, spki, run.continuityKeys(), signer));
  }

  /** Deletes the keys that neither the record nor a candidate names. */
  void clean(Ring ring) throws IOException {
    Set<String> needed = new HashSet<>();
    for (Ring.KeySet key : ring.keys()) {
      KeyEpochs.continuityKey(ring, key.name(), self)
          .ifPresent(spki -> needed.add(ReshareStorage.continuityName(spki)));
    }
    storage.journals().stream()
        .flatMap(journal -> journal.candidates().stream())
        .flatMap(candidate -> ContinuityKeys.namedIn(candidate.signature()).stream())
        .forEach(spki -> needed.add(ReshareStorage.continuityName(spki)));
    storage.retainContinuityKeys(needed);
  }
}
