package io.countersign.agent;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.unlock.AddressedAnswer;
import io.countersign.protocol.internal.unlock.Keepers;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockGroup;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.Test;

/** Tests the answers of cards that give only raw ECDH secrets, against a real offer of device-1. */
class CardAnswersIT {
  private static final Ring RING = Asking.RING.freshRing();
  private static final TestPeople PEOPLE = new TestPeople(Asking.RING);
  private static final AgreementKey RECIPIENT = AgreementKey.fresh();
  private static final SignedRequest REQUEST = Asking.request(1);
  private static final String DEVICE = Asking.DEVICE;

  private static final List<String> RECORDS =
      List.of(Asking.RING.text(), PEOPLE.take(RING, PEOPLE.handOver(RING, "ada", "bo", "cy")));

  private static final EcdhCard ADA = EcdhCard.of("ada");
  private static final EcdhCard BO = EcdhCard.of("bo");
  private static final UnlockGroup GROUP =
      UnlockGroup.deal(
          RING,
          DEVICE,
          TestRing.MAIN,
          new Keepers(2, List.of(ADA.keeper(), BO.keeper(), EcdhCard.of("dee").keeper())),
          Engines.best(),
          new SecureRandom());
  private static final Capsule.Drawn DRAWN =
      Capsule.draw(GROUP.modulus(), GROUP.label(1), new SecureRandom());
  private static final UnlockOffer OFFER =
      UnlockOffer.sign(
          GROUP, 1, DRAWN.capsule(), RECIPIENT, Asking.RING.identity(DEVICE), Engines.best());

  private final List<String> notes = new ArrayList<>();

  @Test
  void aPersonAndAHostedCardOpenTheCapsule() {
    List<String> words = answers(ADA, Map.of(DEVICE, OFFER.text()));
    UnlockAnswer first = AddressedAnswer.parse(words.get(0)).answer();
    UnlockAnswer second = CardAnswers.ofMachine(RING, BO, ask("bo", REQUEST), Asking.NOW);

    assertThat(OFFER.root(REQUEST.id(), List.of(first, second), RECIPIENT)).isEqualTo(DRAWN.root());
    assertThat(notes).isEmpty();
  }

  @Test
  void aForeignOfferOrADeviceThatIsDownGetsANoteAndNoAnswer() {
    assertThat(answers(ADA, Map.of(DEVICE, OFFER.text(), "device-2", OFFER.text(), "device-3", "")))
        .hasSize(1);
    assertThat(answers(EcdhCard.of("cy"), Map.of(DEVICE, OFFER.text()))).isEmpty();

    assertThat(notes)
        .satisfiesExactly(
            note -> assertThat(note).contains("offer of device-2 is not valid"),
            note -> assertThat(note).contains("device-3 is down"),
            note -> assertThat(note).contains("newer than the lock of device-1"));
  }

  @Test
  void aHostedCardAnswersOnlyWhatItHasApproved() {
    assertThatThrownBy(() -> CardAnswers.ofMachine(RING, BO, ask("ada", REQUEST), Asking.NOW))
        .hasMessageContaining("bo has not approved");
    assertThatThrownBy(
            () -> CardAnswers.ofMachine(RING, BO, ask("bo", Asking.request(2)), Asking.NOW))
        .hasMessageContaining("approval:request");
  }

  @Test
  void theWebPagesAnswersHaveValidProofsAndOpenTheCapsule() throws IOException {
    List<UnlockAnswer> made = new ArrayList<>();
    try (PageScript page = new PageScript(RING, RECORDS)) {
      for (EcdhCard card : List.of(ADA, BO)) {
        String word = inPage(page, card, "document", DEVICE, OFFER.text()).at("/words/0").asText();
        assertThat(AddressedAnswer.parse(word).device()).isEqualTo(DEVICE);
        made.add(AddressedAnswer.parse(word).answer());
      }
    }
    UnlockAnswer hosted = CardAnswers.ofMachine(RING, BO, ask("bo", REQUEST), Asking.NOW);

    made.forEach(answer -> OFFER.verify(REQUEST.id(), answer, RECIPIENT));
    assertThat(made).extracting(UnlockAnswer::offer).containsOnly(OFFER.id());
    assertThat(OFFER.root(REQUEST.id(), made, RECIPIENT)).isEqualTo(DRAWN.root());
    assertThat(OFFER.root(REQUEST.id(), List.of(made.get(0), hosted), RECIPIENT))
        .isEqualTo(DRAWN.root());
    assertThatThrownBy(() -> OFFER.verify(Asking.request(2).id(), made.get(0), RECIPIENT))
        .hasMessageContaining("unlock:answer");
  }

  @Test
  void theWebPageAnswersNoOfferThatACardRefuses() throws IOException {
    Capsule other = Capsule.draw(GROUP.modulus(), GROUP.label(2), new SecureRandom()).capsule();
    String values = GROUP.sharing().values().get(0).get(0);
    Map<String, String> reasons =
        Map.ofEntries(
            entry(altered("", "counter", 2), "capsule:proof"),
            entry(altered("", "capsule", other), "capsule:proof"),
            entry(altered("/capsule", "value", other.value()), "capsule:proof"),
            entry(altered("", "recipient", Octets.ofHex("3000")), "unlock:offer"),
            entry(altered("", "v", 2), "version 2"),
            entry(altered("/group", "ring", REQUEST.id()), "not the offer of"),
            entry(altered("/group", "key", "swa"), "not the offer of"),
            entry(altered("/group", "device", "device-2"), "not the offer of"),
            entry(altered("/group/keepers", "need", 3), "do not match"),
            entry(altered("/group/sharing", "epoch", 1), "capsule:key"),
            entry(altered("/group/sharing", "publicExponent", 3), "record"),
            entry(altered("/group/sharing", "rows", List.of("001", "001")), "phf"),
            entry(altered("/group/sharing", "v", values), "newer than the lock"),
            entry("", "is down"));

    try (PageScript page = new PageScript(RING, RECORDS)) {
      reasons.forEach((offer, reason) -> {
        assertThat(answers(ADA, Map.of(DEVICE, offer))).as(reason).isEmpty();
        assertNoAnswer(inPage(page, ADA, "document", DEVICE, offer), reason);
      });
      assertNoAnswer(inPage(page, ADA, "document", "device-2", OFFER.text()), "not signed with");
      assertNoAnswer(inPage(page, ADA, "grant", DEVICE, OFFER.text()), "unlock:request");
      assertNoAnswer(
          inPage(page, EcdhCard.of("cy"), "document", DEVICE, OFFER.text()), "newer than the lock");
    }
  }

  @Test
  void theWebPageUnlocksAnArmingKeyOnlyForAnUnlockRequest() throws IOException {
    Ring ring = Asking.RING.freshRing();
    ring.take(ring.next(RECORDS.get(1)));
    RingChange arming =
        RingChange.of(ring).policy(p -> p.custody(c -> c.withUnlock(TestRing.MAIN, "arming")));
    List<String> records = new ArrayList<>(RECORDS);
    records.add(PEOPLE.take(ring, arming));

    try (PageScript page = new PageScript(ring, records)) {
      assertNoAnswer(inPage(page, ADA, "document", DEVICE, OFFER.text()), "unlock:request");
      assertThat(inPage(page, ADA, "unlock", DEVICE, OFFER.text()).get("words")).hasSize(1);
    }
  }

  private static void assertNoAnswer(JsonNode result, String reason) {
    assertThat(result.get("words")).as(reason).isEmpty();
    assertThat(result.at("/notes/0").asText()).contains(reason);
  }

  private static JsonNode inPage(
      PageScript page, ApproverCard card, String purpose, String device, String offer) {
    Map<String, String> request = Map.of("key", TestRing.MAIN, "purpose", purpose);
    return page.run(card, "unlock", REQUEST.id().hex(), request, Map.of(device, offer));
  }

  /** Returns the offer with one field changed, signed by its device. */
  private static String altered(String object, String field, Object value) {
    byte[] payload =
        Jws.parse(OFFER.text(), UnlockOffer.TYPE, UnlockOffer.MAX_CHARS).payload().toByteArray();
    JsonNode tree = Json.read("test", payload, JsonNode.class);
    ((ObjectNode) tree.at(object)).putPOJO(field, value);
    IdentitySigner device = Asking.RING.identity(DEVICE);
    String serial = device.publicKey().serial();
    return Jws.sign("ES256", UnlockOffer.TYPE, serial, Json.write(tree), device::sign).text();
  }

  private List<String> answers(ApproverCard card, Map<String, String> offers) {
    return new OwnHand(RING, card, () -> Asking.NOW)
        .answers(
            REQUEST.id(), REQUEST.jws().text(), Octets.of(Asking.DOCUMENT), offers, notes::add);
  }

  private static AgentProtocol.AskAnswer ask(String approver, SignedRequest approved) {
    String approval = PEOPLE.approve(RING, approver, DEVICE, approved, "").jws().text();
    return new AgentProtocol.AskAnswer(
        REQUEST.id(), "bo", DEVICE, REQUEST.jws().text(), approval, OFFER.text());
  }

  private record Ecdh(KeyPair pair) implements ApproverCard.Agreement {
    @Override
    public ECPublicKey publicKey() {
      return (ECPublicKey) pair.getPublic();
    }

    @Override
    public byte[] sharedSecret(ECPublicKey peer) {
      try {
        KeyAgreement ecdh = KeyAgreement.getInstance("ECDH");
        ecdh.init(pair.getPrivate());
        ecdh.doPhase(peer, true);
        return ecdh.generateSecret();
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private record EcdhCard(String name, Ecdh key) implements ApproverCard {
    static EcdhCard of(String name) {
      try {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return new EcdhCard(name, new Ecdh(generator.generateKeyPair()));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    Keepers.Keeper keeper() {
      return new Keepers.Keeper(name, Octets.of(key.publicKey().getEncoded()));
    }

    @Override
    public RSAPublicKey publicKey() {
      return (RSAPublicKey) PEOPLE.card(name).getPublic();
    }

    @Override
    public byte[] sign(byte[] message) {
      return PEOPLE.signer(name).sign(message);
    }

    @Override
    public Optional<Agreement> agreement() {
      return Optional.of(key);
    }

    @Override
    public void close() {}
  }
}
