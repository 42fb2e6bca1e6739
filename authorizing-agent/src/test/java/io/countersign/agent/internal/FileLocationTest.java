package io.countersign.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.util.Map;
import javax.crypto.KeyAgreement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileLocationTest {
  private static final char[] PIN = "caf\u00e9 au lait".toCharArray();
  private static final char[] NEXT = "another secret".toCharArray();
  private static final SealedCard.Cost CHEAP = new SealedCard.Cost(64, 1, 1);
  private static final CardKeys KEYS = CardKeys.generate();

  @TempDir Path folder;

  @Test
  void keepsBothKeysThroughAPinChange() throws GeneralSecurityException, IOException {
    FileLocation location = sealed();
    location.changePin("cafe\u0301 au lait".toCharArray(), NEXT);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(location.path())))
        .isEqualTo("rw-------");
    assertThatThrownBy(() -> location.open("", PIN)).hasMessageContaining("wrong PIN");
    assertThatThrownBy(() -> location.open("alan", NEXT)).hasMessageContaining("belongs to ada");
    try (ApproverCard card = location.open("", NEXT)) {
      assertThat(card.publicKey()).isEqualTo(KEYS.signature().getPublic());
      assertAgrees(card);
    }
  }

  static void assertAgrees(ApproverCard card) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair peer = generator.generateKeyPair();
    ApproverCard.Agreement agreement = card.agreement().orElseThrow();
    KeyAgreement ecdh = KeyAgreement.getInstance("ECDH");
    ecdh.init(peer.getPrivate());
    ecdh.doPhase(agreement.publicKey(), true);
    assertThat(agreement.sharedSecret((ECPublicKey) peer.getPublic()))
        .isEqualTo(ecdh.generateSecret());
  }

  @Test
  void refusesAnAlteredFile() throws IOException {
    FileLocation location = sealed();
    String text = Files.readString(location.path());
    Map<String, String> expected =
        Map.of(
            text.replace("\"ada\"", "\"eve\""), "was altered",
            text.replaceFirst("(memoryKib\\W+)64", "$12000000000"), "is damaged",
            text.replaceFirst("(\"v\"\\W+)1", "$12"), "upgrade Countersign",
            text.substring(0, 200), "is damaged");
    for (Map.Entry<String, String> altered : expected.entrySet()) {
      Files.writeString(location.path(), altered.getKey());
      assertThatThrownBy(() -> location.open("", PIN))
          .isInstanceOf(CardException.class)
          .hasMessageContaining(altered.getValue());
    }
  }

  @Test
  void refusesAWeakPinAndAnExistingCard() {
    FileLocation location = sealed();
    assertThatThrownBy(() -> location.create("ada", PIN)).hasMessageContaining("exists already");
    for (String weak : new String[] {"1234567", "1212121212"}) {
      assertThatThrownBy(() -> location.changePin(PIN, weak.toCharArray()))
          .hasMessageContaining("8 to 128");
    }
  }

  @Test
  void aPkcs12CardNamesItsHolderAndStaysPkcs12() {
    Path file = folder.resolve("mine");
    Card.create(file, "ada", "1234".toCharArray(), KEYS.signature());
    CardLocation.of(file).changePin("1234".toCharArray(), NEXT);
    try (ApproverCard card = CardLocation.of(file).open("", NEXT)) {
      assertThat(card).isInstanceOf(Card.class);
      assertThat(card.name()).isEqualTo("ada");
    }
  }

  private FileLocation sealed() {
    Path file = folder.resolve("ada.card");
    CardFile.writeOnce(file, SealedCard.seal("ada", KEYS, PIN, CHEAP).encoded());
    return new FileLocation(file, CHEAP);
  }
}
