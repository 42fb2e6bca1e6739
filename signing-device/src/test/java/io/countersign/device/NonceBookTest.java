package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.thresholdrsa.FrostFixture;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that no sequence of commitment lists gets two answers from one pair of nonces. */
class NonceBookTest {
  private static final Octets REQUEST = Octets.EMPTY.sha256();
  private static final HeaderHash HEADER = new HeaderHash(REQUEST);
  private final FrostFixture key = FrostFixture.seeded(2, 3);
  private final IdentitySigner identity = IdentitySigner.fromPem(P256Keys.generate().pkcs8Pem());
  private Duration now = Duration.ZERO;
  private NonceBook book = started();
  private final Octets own = book.commit(REQUEST, HEADER, REQUEST);

  @Test
  void repeatsItsAnswerAndRefusesEveryOtherList() {
    Octets answer = sign(Map.of(1, own, 2, commitment(1)));
    assertThat(sign(new TreeMap<>(Map.of(1, own, 2, commitment(1))).descendingMap()))
        .isEqualTo(answer);
    refuses(Map.of(1, own, 2, commitment(2)));
    refuses(Map.of(1, own, 3, commitment(1)));
    refuses(Map.of(2, own, 1, commitment(1)));
  }

  @Test
  void spendsTheNoncesOnABadListToo() {
    assertThatThrownBy(() -> sign(Map.of(1, own, 2, commitment(0))))
        .hasMessageContaining("vote:commitment");
    refuses(Map.of(1, own, 2, commitment(1)));
  }

  @Test
  void forgetsThemInARestart() {
    book = started();
    refuses(Map.of(1, own, 2, commitment(1)));
  }

  /** A device with a restored log votes for the same header again. */
  @Test
  void drawsOthersForTheSameAttempt() {
    book = started();
    assertThat(book.commit(REQUEST, HEADER, REQUEST)).isNotEqualTo(own);
    assertThatThrownBy(() -> sign(Map.of(1, own, 2, commitment(1))))
        .hasMessageContaining("own commitment");
  }

  @Test
  void tiesThemToTheLoggedVotes() {
    book.bind(REQUEST, HEADER, List.of(new DeviceProtocol.Vote(2, commitment(1))));
    assertThatThrownBy(
            () -> book.bind(REQUEST, HEADER, List.of(new DeviceProtocol.Vote(2, commitment(2)))))
        .isInstanceOf(RefusalException.class);
  }

  @Test
  void expiresThem() {
    now = Duration.ofSeconds(31);
    refuses(Map.of(1, own, 2, commitment(1)));
  }

  @Test
  void isBusyWhileTooManyPairsAreOpen() {
    for (int i = 1; i < NonceBook.MAX_OPEN; i++) {
      book.commit(Octets.of(new byte[i]), HEADER, REQUEST);
    }
    assertThatThrownBy(() -> book.commit(Octets.EMPTY, HEADER, REQUEST))
        .hasMessageContaining("too many Ed25519 attempts");

    sign(Map.of(1, own, 2, commitment(1)));

    assertThat(book.commit(Octets.EMPTY, HEADER, REQUEST)).isNotEqualTo(own);
  }

  private NonceBook started() {
    return new NonceBook(Engines.best(), new SecureRandom(), identity, () -> now);
  }

  private Octets sign(Map<Integer, Octets> commitments) {
    return book.sign(REQUEST, HEADER, commitments, key.record(), key.share(1, Engines.best()));
  }

  private void refuses(Map<Integer, Octets> commitments) {
    assertThatThrownBy(() -> sign(commitments))
        .isInstanceOfSatisfying(
            RefusalException.class,
            e -> assertThat(e.refusal().check()).isEqualTo("attempt:nonce"));
  }

  private static Octets commitment(int nonce) {
    return Octets.of(
        new NonceCommitment(Point.BASE, Point.BASE.times(BigInteger.valueOf(nonce))).encode());
  }
}
