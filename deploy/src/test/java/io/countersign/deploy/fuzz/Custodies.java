package io.countersign.deploy.fuzz;

import io.countersign.device.LockParts;
import io.countersign.device.internal.reshare.OrderJournal;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.SubShareKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.internal.unlock.AddressedAnswer;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.internal.unwrap.SealedPartials;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.internal.unwrap.WrappedSecret;
import io.countersign.protocol.reshare.internal.DestructionReceipt;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.reshare.internal.Run;
import io.countersign.protocol.reshare.internal.SignedDealing;
import io.countersign.protocol.reshare.internal.SignedKey;
import io.countersign.protocol.testing.TestPurposes;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.WireException;
import io.countersign.sheets.internal.documents.Reviewer;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Fuzzes the unlocking, unwrapping and resharing of keys. */
final class Custodies {
  private static final String DEVICE = "device-1";
  private static final SecureRandom RANDOM = new SecureRandom();

  private Custodies() {}

  static Map<String, Entry> parts() {
    Map<String, Entry> parts = new HashMap<>(unlocking());
    parts.putAll(unwrapping());
    parts.putAll(resharing());
    return parts;
  }

  static Map<String, Entry> unlocking() {
    Ring ring = People.RING;
    // Any additive 2-of-3 sharing will do for the cards' group, and a new one is slow to deal.
    PublicRecordEntry sharing =
        PublicRecordEntry.of(
            ring.key(TestRing.MAIN).orElseThrow().family(Family.ADD).orElseThrow());
    SealedBox box = new SealedBox(Octets.of(new byte[91]), Octets.of(new byte[32]));
    UnlockGroup group =
        new UnlockGroup(
            ring.genesis(),
            DEVICE,
            TestRing.MAIN,
            Keepers.of(ring, TestRing.MAIN, DEVICE),
            sharing,
            List.of(box, box, box));
    Capsule capsule = Capsule.draw(group.modulus(), group.label(1), RANDOM).capsule();
    AgreementKey recipient = AgreementKey.fresh();
    UnlockOffer offer =
        UnlockOffer.sign(
            group, 1, capsule, recipient, Scene.MEMORY.identity(DEVICE), Engines.best());
    UnlockAnswer answer =
        new UnlockAnswer("ada", offer.id(), Octets.of(recipient.spki()), box.sealed());
    return Map.of(
        "unlock-document",
            Part.json(
                content -> {
                  SigningRequest request = People.request(Purposes.UNLOCK, content).request();
                  UnlockDocument.read(request, Octets.of(content));
                  Reviewer.review(ring, request, Octets.of(content), true).lines();
                },
                UnlockDocument.of(ring, TestRing.MAIN, People.DEVICES, "")),
        "unlock-offer",
            Part.of(
                Form.JSON,
                payload ->
                    OffersAtCard.verified(
                        Scene.by(DEVICE, UnlockOffer.TYPE, payload), ring, DEVICE, TestRing.MAIN),
                People.payload(offer.text())),
        "unlock-answer",
            Part.json(
                json -> {
                  AddressedAnswer read =
                      AddressedAnswer.parse(
                          "unlock:" + Base64.getUrlEncoder().encodeToString(json));
                  Part.same(read, AddressedAnswer.parse(read.word()));
                  Part.refusedBy(
                      CheckFailed.class,
                      () -> offer.verify(Scene.REQUEST.id(), read.answer(), recipient));
                },
                new AddressedAnswer(DEVICE, answer)),
        "lock-file", LockParts.file(group));
  }

  private static Map<String, Entry> unwrapping() {
    Ring ring = People.RING;
    WrappedSecret secret =
        WrappedSecret.wrap(
            ring, People.UNWRAP_KEY, TestRing.REQUESTER, "root key", new byte[32], RANDOM);
    AgreementKey recipient = AgreementKey.fresh();
    UnwrapDocument document = secret.document(Octets.of(recipient.spki()), List.of(DEVICE));
    Ring.KeySet key = secret.keyIn(ring);
    SignedRequest request =
        TestPurposes.request(
            Scene.MEMORY,
            key.name(),
            Purposes.UNWRAP,
            document.title(),
            document.encode().toByteArray(),
            Scene.NOW);
    Octets some = Octets.of(new byte[64]);
    return Map.of(
        "wrapped-secret", Part.stored(WrappedSecret.class, read -> read.keyIn(ring), secret),
        "unwrap-document",
            Part.stored(
                UnwrapDocument.class, read -> read.verify(key, TestRing.REQUESTER), document),
        "sealed-partials",
            Part.stored(
                SealedPartials.class,
                read ->
                    Part.refusedBy(
                        EvidenceException.class,
                        () -> read.open(ring, request, document, recipient)),
                new SealedPartials(
                    1,
                    key.sharing(SigningMode.PARALLEL).orElseThrow().keyId().octets(),
                    0,
                    List.of(
                        new SealedPartials.Part(1, some, some, null),
                        new SealedPartials.Part(2, some, some, some)))));
  }

  private static Map<String, Entry> resharing() {
    Ring ring = People.RING.snapshot();
    People.CARDS.take(ring, RingChange.of(ring).refresh(TestRing.MAIN));
    ReshareOrder order = ReshareOrder.pending(ring, TestRing.MAIN, Scene.NOW).orElseThrow();
    List<SignedKey> keys =
        People.DEVICES.stream()
            .map(device ->
                SignedKey.sign(
                    order, 1, device, SubShareKey.generate(Engines.best()).spki(), signer(device)))
            .toList();
    Run run = Run.of(ring, order, Run.header(order, 1, People.DEVICES, keys));
    ReshareMessage.Dealt dealt =
        run.deal(
            new TestResharing(Scene.MEMORY).share(TestRing.MAIN, order.source(), 1),
            Engines.best(),
            signer(DEVICE));
    Octets id = order.id();
    ReshareMessage.Trial trial = new ReshareMessage.Trial(DEVICE, id, id);
    ReshareMessage.Acknowledged acknowledged =
        new ReshareMessage.Acknowledged(id, 1, run.hash(), id, id);
    List<ReshareMessage> messages =
        List.of(
            new ReshareMessage.Invite(id, 1),
            new ReshareMessage.Joined(id, 1, ReshareMessage.Source.READY, keys),
            new ReshareMessage.Deal(run.header()),
            dealt,
            run.deliver(dealt, DEVICE),
            new ReshareMessage.Received(id, 1, run.hash(), People.DEVICES),
            new ReshareMessage.Complained(id, 1, run.hash(), DEVICE, id, id),
            new ReshareMessage.Tried(id, 1, run.hash(), trial),
            new ReshareMessage.Confirm(run.header(), List.of(trial)),
            acknowledged,
            new ReshareMessage.AskReceipt(TestRing.MAIN, 1),
            new ReshareMessage.Destroyed(new DestructionReceipt(DEVICE, TestRing.MAIN, 0, id)),
            new ReshareMessage.AskPromise(1),
            new ReshareMessage.Promised(1, id),
            new ReshareMessage.Declined(id, 1, "Deal", Refusal.busy("later", 250), 1));
    List<String> types = messages.stream().map(message -> message.wire().type()).toList();
    return Map.of(
        "reshare-message",
            Part.of(
                    Form.MESSAGE,
                    input -> {
                      ReshareMessage read =
                          ReshareMessage.of(
                              new DeviceProtocol.Reshare(
                                  Part.selected(types, input), Octets.of(Part.rest(input))));
                      Part.same(read.wire(), ReshareMessage.of(read.wire()).wire());
                      check(ring, run, read);
                    },
                    Part.numbered(messages, message -> message.wire().payload().toByteArray()))
                .refusing(WireException.class, CheckFailed.class),
        "reshare-dealing",
            Part.of(
                    Form.OCTETS,
                    body -> run.checked(new SignedDealing(DEVICE, Octets.of(body), List.of(), id)),
                    dealt.dealing().body().toByteArray())
                .refusing(CheckFailed.class),
        "reshare-journal",
            Part.stored(
                OrderJournal.class,
                journal -> {},
                new OrderJournal(
                    1, id, TestRing.MAIN, id, true, 1, List.of(dealt), List.of(acknowledged))));
  }

  private static void check(Ring ring, Run run, ReshareMessage message) {
    if (message instanceof ReshareMessage.Deliver deliver) {
      run.requireSigned(deliver.dealing(), DEVICE, deliver.ciphertext());
    } else if (message instanceof ReshareMessage.InRun step) {
      Run.of(ring, run.order(), step.header());
    } else if (message instanceof ReshareMessage.Dealt dealt) {
      run.verify(DEVICE, dealt);
    } else if (message instanceof ReshareMessage.Joined joined) {
      joined.keys().forEach(key -> key.isValid(ring, run.order(), 1));
    } else if (message instanceof ReshareMessage.Destroyed destroyed) {
      destroyed.receipt().isValid(ring);
    }
  }

  private static UnaryOperator<Octets> signer(String device) {
    return message -> Octets.of(Scene.MEMORY.identity(device).sign(message.toByteArray()));
  }
}
