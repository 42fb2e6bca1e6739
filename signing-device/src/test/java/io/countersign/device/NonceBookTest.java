package io.countersign.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.FrostFixture;
import io.countersign.protocol.thresholdrsa.FrostNonces;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SliceEntries;
import io.countersign.protocol.wire.DeviceProtocol;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that no sequence of commitment lists gets two answers from one pair of nonces. */
class NonceBookTest {
  private static final Octets REQUEST = Octets.EMPTY.sha256();
  private static final HeaderHash HEADER = new HeaderHash(REQUEST);
  private final FrostFixture key = FrostFixture.seeded(2, 3);
  private final IdentitySigner identity = IdentitySigner.fromPem(P256Keys.generate().pkcs8Pem());
  private Duration now = Duration.ZERO;
  private NonceBook book = started();
  private final Octets own = book.commit(REQUEST, HEADER, List.of(REQUEST));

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
    assertThat(book.commit(REQUEST, HEADER, List.of(REQUEST))).isNotEqualTo(own);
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
      book.commit(Octets.of(new byte[i]), HEADER, List.of(REQUEST));
    }
    assertThatThrownBy(() -> book.commit(Octets.EMPTY, HEADER, List.of(REQUEST)))
        .hasMessageContaining("too many Ed25519 attempts");

    sign(Map.of(1, own, 2, commitment(1)));

    assertThat(book.commit(Octets.EMPTY, HEADER, List.of(REQUEST))).isNotEqualTo(own);
  }

  private static List<Octets> messages(int count) {
    return IntStream.range(0, count).mapToObj(i -> Octets.of(new byte[] {(byte) i})).toList();
  }

  private static HeaderHash header(int number) {
    return new HeaderHash(Octets.of(new byte[number]).sha256());
  }

  @Test
  void aSliceHasAPairForEachEntryAndGivesOneAnswer() {
    HeaderHash header = header(1);
    NonceBook second = started();
    Map<Integer, Octets> commitments =
        Map.of(
            1,
            book.commit(header.octets(), header, messages(3)),
            2,
            second.commit(header.octets(), header, messages(3)));
    assertThat(commitments.get(1).split(Point.BYTES)).hasSize(6).doesNotHaveDuplicates();
    Function<Map<Integer, Octets>, Octets> first =
        list ->
            book.sign(header.octets(), header, list, key.record(), key.share(1, Engines.best()));
    List<Octets> ones = first.apply(commitments).split(FrostNonces.ENTRY_BYTES);
    List<Octets> twos =
        second
            .sign(header.octets(), header, commitments, key.record(), key.share(2, Engines.best()))
            .split(FrostNonces.ENTRY_BYTES);

    for (int i = 0; i < 3; i++) {
      Map<Integer, Octets> own = Contributions.ofEntry(commitments, i);
      Octets message = messages(3).get(i);
      assertThat(
              SliceEntries.combine(
                  key.record(), own, Map.of(1, ones.get(i), 2, twos.get(i)), message))
          .isInstanceOf(CombineResult.Combined.class);
      // The share, R and the challenge each name the culprit if they are wrong.
      for (int at = 0; at < FrostNonces.ENTRY_BYTES; at += Point.BYTES) {
        byte[] wrong = twos.get(i).toByteArray();
        wrong[at] ^= 1;
        assertThat(
                SliceEntries.combine(
                    key.record(), own, Map.of(1, ones.get(i), 2, Octets.of(wrong)), message))
            .isEqualTo(new CombineResult.BadPartials(List.of(new Culprit(2, "partial:wrong"))));
      }
      byte[] unreduced = twos.get(i).toByteArray();
      BigInteger z = Scalars.decode(Arrays.copyOf(unreduced, Scalars.BYTES)).add(Scalars.ORDER);
      for (int at = 0; at < Scalars.BYTES; at++) {
        unreduced[at] = z.shiftRight(at * Byte.SIZE).byteValue();
      }
      assertThat(
              SliceEntries.combine(
                  key.record(), own, Map.of(1, ones.get(i), 2, Octets.of(unreduced)), message))
          .isEqualTo(new CombineResult.BadPartials(List.of(new Culprit(2, "partial:wrong"))));
    }
    assertThat(first.apply(commitments)).isEqualTo(Octets.join(ones));
    Octets others = started().commit(header.octets(), header, messages(3));
    assertThatThrownBy(() -> first.apply(Map.of(1, commitments.get(1), 2, others)))
        .hasMessageContaining("were used");
  }

  @Test
  void slicesCountByPairsAndLeaveRoomForSingleRequests() {
    book = started();
    List<Octets> commitments = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      commitments.add(book.commit(header(i).octets(), header(i), messages(Slice.MAX_ENTRIES)));
    }
    for (int i = 0; i < 64; i++) {
      book.commit(Octets.of(new byte[i]), HEADER, List.of(REQUEST));
    }
    assertThatThrownBy(() -> book.commit(REQUEST, HEADER, List.of(REQUEST)))
        .hasMessageContaining("too many Ed25519 attempts");
    assertThatThrownBy(() ->
            book.sign(
                header(1).octets(),
                header(1),
                Map.of(1, commitments.get(0), 2, commitments.get(1)),
                key.record(),
                key.share(1, Engines.best())))
        .hasMessageContaining("were used, have expired");
  }

  @Test
  void aSliceThatIsRefusedErasesNoOther() {
    book = started();
    Octets oldest = book.commit(header(1).octets(), header(1), messages(2));
    book.commit(header(2).octets(), header(2), messages(2));
    for (int i = 0; i < NonceBook.MAX_OPEN - 4; i++) {
      book.commit(Octets.of(new byte[i]), HEADER, List.of(REQUEST));
    }

    assertThatThrownBy(() -> book.commit(header(3).octets(), header(3), messages(3)))
        .hasMessageContaining("too many Ed25519 attempts");

    Octets others = started().commit(header(1).octets(), header(1), messages(2));
    assertThat(
            book.sign(
                    header(1).octets(),
                    header(1),
                    Map.of(1, oldest, 2, others),
                    key.record(),
                    key.share(1, Engines.best()))
                .split(FrostNonces.ENTRY_BYTES))
        .hasSize(2);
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
