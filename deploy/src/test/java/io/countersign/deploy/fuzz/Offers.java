package io.countersign.deploy.fuzz;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.SessionKey;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Fuzzes the unlock offers that a card or a delegation desk answers when it approves, and the
 * answers as the device reads them.
 */
final class Offers {
  private static final String DEVICE = "device-1";
  private static final String CARD = "ada";

  private final AgreementKey recipient = AgreementKey.fresh();
  private final UnlockGroup group;
  private final Capsule capsule;

  Offers() {
    SecureRandom random = new SecureRandom();
    Keepers keepers = Keepers.of(People.RING, TestRing.MAIN, DEVICE);
    group = UnlockGroup.deal(People.RING, DEVICE, TestRing.MAIN, keepers, Engines.best(), random);
    capsule = Capsule.draw(group.modulus(), group.label(1), random).capsule();
  }

  /** Returns a valid offer of {@code device-1}. */
  String good() {
    return offer(group.shares());
  }

  Map<String, Entry> parts() {
    int index = group.keepers().names().indexOf(CARD);
    AgreementKey card = People.CARDS.agreement(CARD);
    Octets context =
        new Enc()
            .text("countersign/unlock-share")
            .octets(group.ring())
            .text(DEVICE)
            .text(TestRing.MAIN)
            .octets(group.sharing().toRecord().keyId().octets())
            .text(CARD)
            .sha256();
    return Map.of(
        "answer-content",
        answerContent(),
        "answered-offer",
        Part.of(
            Form.JSON,
            payload -> answer(Scene.by(DEVICE, UnlockOffer.TYPE, payload)),
            People.payload(good())),
        "answered-share",
        Part.of(
                Form.OCTETS,
                share -> {
                  List<SealedBox> shares = new ArrayList<>(group.shares());
                  shares.set(index, SealedBox.seal(Octets.of(card.spki()), context, share));
                  answer(offer(shares));
                },
                group.shares().get(index).open(card, context).orElseThrow())
            .upTo(64 * 1024));
  }

  /** Returns a part for an answer's rows, which a card of the group encrypts whatever they are. */
  private Part answerContent() {
    UnlockOffer offer = OffersAtCard.verified(good(), People.RING, DEVICE, TestRing.MAIN);
    Octets request = Scene.REQUEST.id();
    AgreementKey card = People.CARDS.agreement(CARD);
    UnlockAnswer good = OffersAtCard.answer(offer, request, CARD, card);
    byte[] context =
        new Enc()
            .text("countersign/unlock-answer")
            .octets(request)
            .octets(offer.id())
            .text(CARD)
            .sha256()
            .toByteArray();
    byte[] ephemeral = good.ephemeral().toByteArray();
    byte[] sample;
    try (SessionKey key =
        SessionKey.fromSender(recipient, ephemeral, card.spki(), ephemeral, context)) {
      sample = key.open(1, context, good.sealed().toByteArray()).orElseThrow();
    }
    return Part.of(
            Form.OCTETS,
            rows -> {
              try (AgreementKey fresh = card.ephemeral();
                  SessionKey key =
                      SessionKey.toRecipient(
                          fresh, card, recipient.spki(), fresh.spki(), context)) {
                Octets sealed = Octets.of(key.seal(1, context, rows));
                offer.verify(
                    request,
                    new UnlockAnswer(CARD, offer.id(), Octets.of(fresh.spki()), sealed),
                    recipient);
              }
            },
            sample)
        .refusing(CheckFailed.class)
        .upTo(UnlockAnswer.MAX_BYTES);
  }

  private String offer(List<SealedBox> shares) {
    UnlockGroup with =
        new UnlockGroup(
            group.ring(), DEVICE, TestRing.MAIN, group.keepers(), group.sharing(), shares);
    return UnlockOffer.sign(
            with, 1, capsule, recipient, Scene.MEMORY.identity(DEVICE), Engines.best())
        .text();
  }

  private static void answer(String text) {
    UnlockOffer offer = OffersAtCard.verified(text, People.RING, DEVICE, TestRing.MAIN);
    AgreementKey card = People.CARDS.agreement(CARD);
    Part.accepted(offer.asks(CARD, card));
    OffersAtCard.answer(offer, Scene.REQUEST.id(), CARD, card);
  }
}
