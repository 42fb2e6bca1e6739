package io.countersign.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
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
class CardAnswersTest {
  private static final Ring RING = Asking.RING.freshRing();
  private static final TestPeople PEOPLE = new TestPeople(Asking.RING);
  private static final AgreementKey RECIPIENT = AgreementKey.fresh();
  private static final SignedRequest REQUEST = Asking.request(1);
  private static final String DEVICE = Asking.DEVICE;

  static {
    PEOPLE.take(RING, PEOPLE.handOver(RING, "ada", "bo", "cy"));
  }

  private static final EcdhCard ADA = EcdhCard.of("ada");
  private static final EcdhCard BO = EcdhCard.of("bo");
  private static final UnlockGroup GROUP =
      UnlockGroup.deal(
          RING,
          DEVICE,
          TestRing.MAIN,
          new Keepers(2, List.of(ADA.keeper(), BO.keeper())),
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
