package io.countersign.protocol.thresholdrsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.engine.Engines;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests precomputed proof nonces. */
class NoncePoolTest {
  private final PlainArithmetic engine = PlainArithmetic.constant();
  private final PublicRecord record = TestVectors.ADD_2_3.record();
  private final KeyShare share = TestVectors.ADD_2_3.share(1, engine);
  private final SessionHeader header =
      TestVectors.ADD_2_3.header(TestVectors.ADD_2_3.sessions().get(0));
  private final EncodedMessage em = record.encode(header);

  @Test
  void preparesAsManyAsItHoldsAndUsesEachOnce() {
    prepareAll();
    assertThat(engine.nonceRequests).hasSize(2 * NoncePool.CAPACITY);
    assertThat(share.prepareProof(record, engine)).isFalse();
    assertThat(engine.nonceRequests).hasSize(2 * NoncePool.CAPACITY);

    PartialSigner signer = new PartialSigner(record, share, engine, new SecureRandom());
    List<BigInteger> responses = new ArrayList<>();
    for (int i = 0; i < NoncePool.CAPACITY; i++) {
      responses.add(signer.prove(header, em).z());
    }

    assertThat(responses).doesNotHaveDuplicates();
    assertThat(engine.nonceRequests.subList(2 * NoncePool.CAPACITY, engine.nonceRequests.size()))
        .as("factors that nobody else can choose")
        .hasSize(NoncePool.CAPACITY)
        .allMatch(factor -> factor.bits() == 64);
    signer.prove(header, em);
    assertThat(engine.nonceRequests)
        .as("drawn when it is needed")
        .hasSize(3 * NoncePool.CAPACITY + 1)
        .last()
        .matches(nonce -> nonce.bits() == record.shareBits() + 384);
  }

  /**
   * r' has the full width needed to hide the share, and alpha m is wider than the value that it
   * hides.
   */
  @Test
  void noncesHaveTheirFullWidth() {
    share.prepareProof(record, engine);

    assertThat(engine.nonceRequests)
        .extracting(PlainArithmetic.NonceRequest::bits)
        .containsExactly(record.shareBits() + 256, record.shareBits() + 384);
  }

  /**
   * A machine restored from a memory snapshot has the same nonces twice. If one r served two
   * statements, {@code (z - z') / (c - c')} would be the share.
   */
  @Test
  void aNonceThatComesTwiceDoesNotGiveTheShareAway() {
    BigInteger m = new BigInteger(record.shareBits() + 256, new SecureRandom());
    BigInteger r = new BigInteger(record.shareBits() + 383, new SecureRandom());
    List<ProofOfCorrectness> proofs = new ArrayList<>();
    for (int copy = 0; copy < 2; copy++) {
      KeyShare resumed = TestVectors.ADD_2_3.share(1, engine);
      engine.nextNonces.addAll(List.of(m, r));
      resumed.prepareProof(record, engine);
      SessionHeader other = TestVectors.ADD_2_3.header(TestVectors.ADD_2_3.sessions().get(copy));
      proofs.add(
          new PartialSigner(record, resumed, engine, new SecureRandom())
              .prove(other, record.encode(other)));
    }

    BigInteger z = proofs.get(0).z().subtract(proofs.get(1).z());
    BigInteger c = proofs.get(0).c().subtract(proofs.get(1).c());
    BigInteger a = TestVectors.ADD_2_3.shareValues(1).get(header.row());
    assertThat(z.subtract(c.multiply(a)).abs().bitLength())
        .as("what hides the share in the difference")
        .isGreaterThan(record.shareBits() + 256);
  }

  @Test
  void closingTheShareErasesWhatIsPrepared() {
    int before = engine.open;
    prepareAll();
    assertThat(engine.open).isEqualTo(before + 2 * NoncePool.CAPACITY);

    share.close();

    assertThat(engine.open).isZero();
    assertThat(share.prepareProof(record, engine)).isFalse();
    assertThat(engine.open).isZero();
  }

  @Test
  void everyEngineProvesWithPreparedNonces() {
    for (SecretArithmetic real : Engines.available()) {
      try (KeyShare held = TestVectors.ADD_2_3.share(1, real)) {
        PartialSigner signer = new PartialSigner(record, held, real, new SecureRandom());
        for (int i = 0; i < 5; i++) {
          held.prepareProof(record, real);
          // prove() verifies the proof before returning it.
          assertThat(signer.prove(header, em)).as(real.name()).isNotNull();
        }
      }
    }
  }

  private void prepareAll() {
    for (int i = 1; i <= NoncePool.CAPACITY; i++) {
      assertThat(share.prepareProof(record, engine)).isEqualTo(i < NoncePool.CAPACITY);
    }
  }
}
