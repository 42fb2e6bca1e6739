package io.countersign.agent.internal.held;

import io.countersign.agent.internal.PinHash;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.KeyStores;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Fuzz targets for the calls to a node that holds keys, and for a held card's stored forms. */
public final class HeldParts {
  private HeldParts() {}

  public static Map<String, Entry> of(Path folder, NodeLog log) {
    Ring ring = People.RING;
    HeldKeyService service =
        new HeldKeyService(
            new HeldKeyService.Parts(
                KeyStores.NODE,
                ring,
                Scene.MEMORY.agreement(KeyStores.NODE),
                new HeldFolder(folder),
                log,
                new HeldHistory(),
                Scene.CLOCK,
                2048));
    Octets some = Octets.of(new byte[32]);
    Octets userKey = Octets.of(People.CARDS.card("ada").getPublic().getEncoded());
    Octets agreement = Octets.of(People.CARDS.agreement("ada").spki());
    StoredKey key =
        new StoredKey(1, "ada", userKey, agreement, some, some, 0, some, some, List.of());
    service.folder().write(key);
    Setup setup = new Setup(agreement, some, some, some, 0);
    List<Map.Entry<String, Object>> messages =
        List.of(
            Map.entry(HeldCall.CREATE, new Setup.Creation("bo", "invitation", setup)),
            Map.entry(
                HeldCall.IMPORT, new Setup.Import("ada", new Setup.Parcel(agreement, some), setup)),
            Map.entry(HeldCall.UNLOCK, new UnlockStatement.All(List.of("a.b.c"))));
    UnlockStatement statement =
        new UnlockStatement(1, ring.genesis().hex(), KeyStores.NODE, key.serial(), 1, "ada");
    String plain =
        new TestDelegation(People.CARDS, ring).plain("ada", "bo", Scene.NOW.plusSeconds(600));
    List<Map.Entry<String, byte[]>> signable =
        List.of(
            Map.entry(UnlockStatement.TYPE, Json.write(statement)),
            Map.entry(DelegationCertificate.TYPE, People.payload(plain)),
            Map.entry(
                Approval.TYPE,
                People.payload(
                    People.CARDS
                        .approve(ring, "ada", "device-1", Scene.REQUEST, "")
                        .jws()
                        .text())));
    return Map.of(
        "held-authentic",
        authentic(service),
        "held-call",
        Part.json(
                service::call,
                HeldCall.plain(HeldCall.STATUS, key.serial(), new byte[0]),
                HeldCall.plain(HeldCall.SIGN, key.serial(), Scene.DOCUMENT)
                    .at(some, 0, 0)
                    .with(some, some))
            .refusing(),
        "held-message",
        Part.of(
                Form.TYPED,
                input ->
                    service.call(
                        Json.write(
                            HeldCall.plain(
                                Part.selected(messages, input).getKey(),
                                key.serial(),
                                Part.rest(input)))),
                Part.numbered(messages, one -> Json.write(one.getValue())))
            .refusing(),
        "held-signable",
        Part.of(
            Form.TYPED,
            input ->
                Signable.require(
                    Octets.of(
                        Jws.unsigned(
                                "RS256",
                                Part.selected(signable, input).getKey(),
                                key.serial(),
                                Part.rest(input))
                            .octets()),
                    key,
                    ring),
            Part.numbered(signable, Map.Entry::getValue)),
        "held-key",
        Part.stored(
            StoredKey.class, read -> {}, key.answering(some, HeldAnswer.of(HeldAnswer.OK, ""))),
        "held-card",
        Part.stored(
            SmallCard.class,
            SmallCard::nodes,
            new SmallCard(
                "ada",
                userKey,
                agreement,
                PinHash.fresh(),
                some,
                Octets.EMPTY,
                some,
                0,
                List.of(new SmallCard.Copy(KeyStores.NODE, some, 1)))));
  }

  /** Returns a part for the messages of calls that the card made, with the right PIN. */
  private static Part authentic(HeldKeyService service) {
    AgreementKey node = Scene.MEMORY.agreement(KeyStores.NODE);
    Octets nodeKey = Octets.of(node.spki());
    byte[] secret = new byte[32];
    Octets some = Octets.of(secret);
    StoredKey key;
    try (ClearKey clear = ClearKey.generate("ivy", 2048)) {
      key = new Intake(node).store(clear, Setup.seal(nodeKey, secret.clone(), some, some, 0));
    }
    service.audit(
        new KeyState(KeyState.CREATED, key.name(), key.serial(), 1, 0, "generated").entry());
    service.folder().write(key);
    List<Map.Entry<String, byte[]>> messages =
        List.of(
            Map.entry(HeldCall.AGREE, node.spki()),
            Map.entry(HeldCall.EXPORT, Json.write(new Setup.Export("agents-2", some))),
            Map.entry(HeldCall.SIGN, Scene.DOCUMENT));
    return Part.of(
            Form.TYPED,
            input -> {
              Octets challenge =
                  answer(service, HeldCall.plain(HeldCall.STATUS, key.serial(), new byte[0]))
                      .challenge();
              HeldCall call =
                  HeldCall.plain(
                          Part.selected(messages, input).getKey(), key.serial(), Part.rest(input))
                      .at(challenge, 0, 0);
              try (DerivedKey authKey = DerivedKey.of(secret.clone());
                  DerivedKey bound = call.boundKey(authKey, KeyStores.NODE, false)) {
                HeldAnswer answer =
                    answer(
                        service,
                        call.with(KeyWrap.seal(bound, HeldCall.KEY, secret.clone()), Octets.EMPTY));
                Part.accepted(
                    answer.is(HeldAnswer.OK)
                        || (answer.is(HeldAnswer.REFUSED)
                            && !answer.detail().contains("did not make")));
              }
            },
            Part.numbered(messages, Map.Entry::getValue))
        .refusing();
  }

  private static HeldAnswer answer(HeldKeyService service, HeldCall call) {
    return Json.read("fuzz", service.call(Json.write(call)), HeldAnswer.class);
  }
}
