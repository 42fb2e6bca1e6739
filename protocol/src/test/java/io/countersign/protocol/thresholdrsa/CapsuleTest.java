package io.countersign.protocol.thresholdrsa;

import static io.countersign.protocol.thresholdrsa.TestVectors.list;
import static io.countersign.protocol.thresholdrsa.TestVectors.number;
import static io.countersign.protocol.thresholdrsa.TestVectors.octets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.internal.unlock.CapsuleKey;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Capsules and their opening, against the vectors of an independent implementation. */
class CapsuleTest {
  private static final JsonNode FILE = TestFiles.json("vectors/authorizing-agents.json");
  private static final PublicRecord RECORD = new TestVectors("authorizing-agents").record();
  private static final SecretArithmetic ENGINE = Engines.best();
  private static final List<JsonNode> STEPS = list(FILE.get("steps"));
  private static final List<Integer> AGENTS = List.of(1, 3);
  private static final int ROW = RECORD.phf().rowsSeparating(AGENTS).get(0);

  @Test
  void opensEveryStepOfTheVectors() {
    for (JsonNode step : STEPS) {
      CapsuleOpening opening = opening(step);
      Octets context = octets(step, "request_hash");
      for (int agent : AGENTS) {
        opening.verify(agent, ROW, context, part(step, agent));
        try (KeyShare share = share(agent)) {
          assertThat(opening.parts(share, context).get(ROW).y()).isEqualTo(part(step, agent).y());
        }
      }
      byte[] root = opening.root(List.of(part(step, 1), part(step, 3)));
      assertThat(BigEndian.decode(root)).isEqualTo(number(step.get("r")));
      try (CapsuleKey key =
          new CapsuleKey(
              RECORD.keyId().octets(), octets(step, "label"), root, octets(step, "k_local"))) {
        assertThat(key.open(octets(step, "blob")).map(Octets::of))
            .contains(octets(step, "plaintext"));
      }
    }
  }

  @Test
  void refusesAChangedCapsuleAndAnotherLabel() {
    for (JsonNode bad : list(FILE.get("negative")).subList(0, 2)) {
      Capsule capsule = new Capsule(element(bad.get("capsule")), capsule(STEPS.get(0)).proof());
      assertThatThrownBy(() -> new CapsuleOpening(RECORD, capsule, octets(bad, "label"), ENGINE))
          .hasMessageContaining("capsule:proof");
    }
  }

  @Test
  void aContributionCountsOnlyForItsRequestAndCapsule() {
    JsonNode first = STEPS.get(0);
    JsonNode second = STEPS.get(1);

    assertThatThrownBy(
            () -> opening(first).verify(1, ROW, octets(second, "request_hash"), part(first, 1)))
        .hasMessageContaining("proof:challenge");
    assertThatThrownBy(() -> opening(second).root(List.of(part(first, 1), part(first, 3))))
        .hasMessageContaining("capsule:root");
  }

  @Test
  void aFreshCapsuleOpensWithTwoSharesAndNotWithOne() {
    Octets label = Octets.of(new byte[] {1});
    try (Capsule.Drawn drawn = Capsule.draw(RECORD.modulus(), label, new SecureRandom());
        KeyShare one = share(1);
        KeyShare three = share(3)) {
      CapsuleOpening opening = new CapsuleOpening(RECORD, drawn.capsule(), label, ENGINE);
      CapsuleOpening.Part first = opening.parts(one, label).get(ROW);

      assertThat(opening.root(List.of(first, opening.parts(three, label).get(ROW))))
          .isEqualTo(drawn.root());
      assertThatThrownBy(() -> opening.root(List.of(first))).hasMessageContaining("capsule:root");
    }
  }

  @Test
  void refusesARootOfOneOrMinusOneDespiteItsProof() {
    BigInteger modulus = RECORD.modulus();
    drawn(modulus, BigInteger.TWO).verify(modulus, Octets.EMPTY);
    for (BigInteger root : List.of(BigInteger.ONE, modulus.subtract(BigInteger.ONE))) {
      assertRefused(modulus, drawn(modulus, root));
    }
  }

  @Test
  void refusesOtherSpellingsAndValuesThatShareAFactorWithTheModulus() {
    BigInteger prime = BigInteger.valueOf(1009);
    BigInteger modulus = prime.multiply(BigInteger.valueOf(1013));
    Capsule good = drawn(modulus, BigInteger.TWO);
    good.verify(modulus, Octets.EMPTY);
    byte[] proof = good.proof().toByteArray();
    BigInteger unreduced = new BigInteger(1, proof, proof.length - 3, 3).add(modulus);
    System.arraycopy(BigEndian.encode(unreduced, 3), 0, proof, proof.length - 3, 3);

    assertRefused(modulus, new Capsule(good.value(), Octets.of(proof)));
    assertRefused(modulus, new Capsule(Octets.ofHex("00" + good.value().hex()), good.proof()));
    assertRefused(modulus, new Capsule(good.value(), Octets.ofHex(good.proof().hex() + "00")));
    assertRefused(modulus, drawn(modulus, prime));
    assertRefused(modulus, drawn(modulus, BigInteger.TWO, BigInteger.ZERO));
  }

  @Test
  void opensOnlyWithAnAdditiveSharing() {
    assertThatThrownBy(() ->
            new CapsuleOpening(
                TestVectors.POLYZ_2_3.record(), capsule(STEPS.get(0)), Octets.EMPTY, ENGINE))
        .hasMessageContaining("capsule:key");
  }

  private static void assertRefused(BigInteger modulus, Capsule capsule) {
    Checks.assertFails("capsule:proof", () -> capsule.verify(modulus, Octets.EMPTY));
  }

  /** Draws a capsule from the given numbers: the root, then the nonces. The last one repeats. */
  private static Capsule drawn(BigInteger modulus, BigInteger... numbers) {
    SecureRandom chosen =
        new SecureRandom() {
          private static final long serialVersionUID = 1L;
          private int next;

          @Override
          public void nextBytes(byte[] bytes) {
            BigInteger number = numbers[Math.min(next++, numbers.length - 1)];
            System.arraycopy(BigEndian.encode(number, bytes.length), 0, bytes, 0, bytes.length);
          }
        };
    return Capsule.draw(modulus, Octets.EMPTY, chosen).capsule();
  }

  private static CapsuleOpening opening(JsonNode step) {
    return new CapsuleOpening(RECORD, capsule(step), octets(step, "label"), ENGINE);
  }

  private static Capsule capsule(JsonNode step) {
    StringBuilder proof = new StringBuilder(step.get("gq_challenge").asText());
    step.get("gq_responses").forEach(response -> proof.append(element(response).hex()));
    return new Capsule(element(step.get("capsule")), Octets.ofHex(proof.toString()));
  }

  private static CapsuleOpening.Part part(JsonNode step, int agent) {
    JsonNode reply = step.at("/replies/" + agent);
    return new CapsuleOpening.Part(
        element(reply.get("y")), TestVectors.proof(reply).encode(RECORD));
  }

  private static KeyShare share(int agent) {
    List<byte[]> rows =
        list(FILE.get("agents").get(agent - 1).get("shares")).stream()
            .map(share -> element(share.get("value")).toByteArray())
            .toList();
    return KeyShare.load(ENGINE, RECORD, agent, rows);
  }

  private static Octets element(JsonNode hex) {
    return RECORD.encodeElement(number(hex));
  }
}
