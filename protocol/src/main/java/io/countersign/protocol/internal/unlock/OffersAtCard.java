package io.countersign.protocol.internal.unlock;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CapsuleOpening;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Verifies a device's {@link UnlockOffer}, and computes a card's answer to it. Runs at the
 * approver, never at a device.
 */
public final class OffersAtCard {
  private static final String CHECK = "unlock:offer";

  private OffersAtCard() {}

  /**
   * Verifies that an offer is that of this ring's unrevoked device for this key, and verifies its
   * capsule.
   *
   * @throws EvidenceException {@code jws}, {@code unlock:offer}, {@code capsule:proof}
   */
  public static UnlockOffer verified(String text, Ring ring, String device, String key) {
    Ring.Party party =
        ring.party(device)
            .filter(found -> found.role() == Role.DEVICE && !found.revoked())
            .orElseThrow(() -> new EvidenceException(CHECK, "it is not from a device in force"));
    Jws jws = Jws.parse(text, UnlockOffer.TYPE, UnlockOffer.MAX_CHARS);
    jws.verify("ES256", party.serial(), party::verify, CHECK);
    UnlockOffer.Payload payload =
        Json.read(CHECK, jws.payload().toByteArray(), UnlockOffer.Payload.class);
    UnlockGroup group = payload.group();
    if (!group.ring().equals(ring.genesis())
        || !group.device().equals(device)
        || !group.key().equals(key)) {
      throw new EvidenceException(
          CHECK, "it is not the offer of %s for key %s of this ring".formatted(device, key));
    }
    return checked(jws.text(), jws.payloadSha256(), payload);
  }

  /**
   * Returns the offer for the lock in a backup. No device signs it, so the card's holder must
   * authenticate the recipient. Its id is never that of a device's offer, so no device takes its
   * answers.
   *
   * @param recipient SubjectPublicKeyInfo of the key that can read the answers
   * @throws EvidenceException {@code unlock:offer}, {@code capsule:proof}
   */
  public static UnlockOffer ofBackup(
      UnlockGroup group, long counter, Capsule capsule, Octets recipient) {
    var payload = new UnlockOffer.Payload(UnlockOffer.VERSION, group, counter, capsule, recipient);
    Octets id = new Enc().text("countersign/backup-proof").octets(Json.write(payload)).sha256();
    return checked("", id, payload);
  }

  private static UnlockOffer checked(String text, Octets id, UnlockOffer.Payload payload) {
    UnlockGroup group = payload.group();
    Keepers keepers = group.keepers();
    try {
      keepers.names().forEach(name -> Name.require("agent", name));
      var _ = IdentityPublicKey.fromSpki(payload.recipient().toByteArray());
      if (keepers.obstacle().isPresent()
          || group.shares().size() != keepers.cards().size()
          || !keepers.threshold().equals(new Threshold(group.sharing().t(), group.sharing().n()))) {
        throw new EvidenceException(CHECK, "its cards do not match its sharing");
      }
      return new UnlockOffer(text, id, payload, Engines.best());
    } catch (CheckFailed failed) {
      throw new EvidenceException(failed.check(), failed.detail());
    } catch (IllegalArgumentException malformed) {
      throw new EvidenceException(CHECK, String.valueOf(malformed.getMessage()));
    }
  }

  /**
   * Computes a card's answer. Call it only for a request that the card approves at this device, or
   * for a proof whose words were compared.
   *
   * @param request id of that request; for a batch, the batch's
   * @throws EvidenceException {@code unlock:card} unless the offer {@link UnlockOffer#asks} this
   *     card
   */
  public static UnlockAnswer answer(
      UnlockOffer offer, Octets request, String agent, AgreementKey card) {
    byte[] context = offer.context(request, agent);
    List<CapsuleOpening.Part> parts;
    try (DealtShare dealt = offer.payload.group().open(offer.record, agent, card);
        KeyShare share = dealt.load(offer.engine)) {
      parts = offer.opening.parts(share, Octets.of(context));
    } catch (CheckFailed failed) {
      throw new EvidenceException(CHECK, "the card's share does not match it: " + failed.check());
    }
    ByteBuffer plain = ByteBuffer.allocate(offer.answerBytes());
    parts.forEach(part -> plain.put(part.y().asBuffer()).put(part.proof().asBuffer()));
    byte[] recipient = offer.payload.recipient().toByteArray();
    try (AgreementKey fresh = card.ephemeral();
        SessionKey key = SessionKey.toRecipient(fresh, card, recipient, fresh.spki(), context)) {
      return new UnlockAnswer(
          agent,
          offer.id(),
          Octets.of(fresh.spki()),
          Octets.of(key.seal(1, context, plain.array())));
    } finally {
      Arrays.fill(plain.array(), (byte) 0);
    }
  }
}
