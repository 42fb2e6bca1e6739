package io.countersign.protocol.internal.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.ModularPower;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProofsTest {
  private static final TestRing RING = TestRing.shared(2, 3);
  private static final Octets ONE = Octets.of(new byte[] {1}).sha256();
  private static final Octets TWO = Octets.of(new byte[] {2}).sha256();

  private static ShareProof proof(String device, Octets challenge) {
    PublicRecord record = RING.dealing(TestRing.MAIN).record(Family.ADD);
    Octets id = record.keyId().octets();
    return new ShareProof(
        RING.ring(), record, new Question(device, challenge, id, Octets.EMPTY, Octets.EMPTY));
  }

  @Test
  void aShareProofHoldsOnlyForItsChallengeDeviceAndEveryRow() {
    Ring.KeySet key = RING.ring().key(TestRing.MAIN).orElseThrow();
    String first = key.device(1).name();
    String second = key.device(2).name();
    SecretArithmetic engine = Engines.best();
    ModularPower power = engine.publicPower();
    ShareProof proof = proof(first, ONE);
    try (KeyShare share = RING.dealing(TestRing.MAIN).share(Family.ADD, 1).load(engine)) {
      Answer answer = proof.answer(share, engine, RING.identity(first)::sign);
      assertThat(proof.isProvedBy(answer, 1, power)).isTrue();
      assertThat(proof(first, TWO).isProvedBy(answer, 1, power)).isFalse();

      Answer ofAnother = proof.answer(share, engine, RING.identity(second)::sign);
      assertThat(proof.isProvedBy(ofAnother, 1, power)).isFalse();

      Answer wrongShare = proof(second, ONE).answer(share, engine, RING.identity(second)::sign);
      assertThat(proof(second, ONE).isProvedBy(wrongShare, 2, power)).isFalse();

      byte[] rows = answer.proof().toByteArray();
      rows[rows.length - 1] ^= 1;
      Question question = proof.question();
      byte[] signed = question.statement(RING.ring()).octets(rows).toOctets().toByteArray();
      Answer lastRowWrong = question.proved(Octets.of(rows), RING.identity(first).sign(signed));
      assertThat(proof.isProvedBy(lastRowWrong, 1, power)).isFalse();
    }
  }

  @Test
  void aCardProofNeedsBothKeysAndTheSameSeed() {
    TestPeople people = new TestPeople(RING);
    Ring ring = RING.freshRing();
    people.take(ring, people.handOver(ring, "ada", "bo"));
    CardProof proof = new CardProof(ring, "ada", ONE);
    Question question = proof.question();

    Answer answer =
        CardProof.answer(
            ring, question, people.signer("ada"), Optional.of(people.agreement("ada")));
    assertThat(new CardProof(ring, "ada", ONE).isProvedBy(answer)).isTrue();
    assertThat(new CardProof(ring, "ada", TWO).isProvedBy(answer)).isFalse();

    Answer otherAgreement =
        CardProof.answer(ring, question, people.signer("ada"), Optional.of(people.agreement("bo")));
    assertThat(otherAgreement.state()).isEqualTo(Answer.FAILED);

    Question withoutBox =
        new Question("ada", question.challenge(), Octets.EMPTY, Octets.EMPTY, Octets.EMPTY);
    Answer signatureOnly =
        CardProof.answer(ring, withoutBox, people.signer("ada"), Optional.empty());
    assertThat(proof.isProvedBy(signatureOnly)).isFalse();
  }
}
