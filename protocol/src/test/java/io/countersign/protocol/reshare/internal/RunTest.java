package io.countersign.protocol.reshare.internal;

import static io.countersign.protocol.testing.TestRing.MAIN;
import static io.countersign.protocol.testing.Variants.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage.Complained;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Trial;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The checks of a run's header, of a dealing and of a complaint, each on its own. */
class RunTest {
  private static final TestRing MADE = TestRing.shared(2, 3, 2, 2);
  private static final Ring RING = MADE.freshRing();
  private static final List<String> DEVICES = List.of("device-1", "device-2", "device-3");

  static {
    new TestPeople(MADE).take(RING, RingChange.of(RING).refresh(MAIN));
  }

  private static final ReshareOrder ORDER =
      ReshareOrder.pending(RING, MAIN, Instant.ofEpochSecond(RING.record().issued())).orElseThrow();
  private static final Octets POINT = Octets.of(MADE.agreement("device-1").spki());
  private static final List<SignedKey> KEYS =
      DEVICES.stream().map(device -> key(device, POINT)).toList();
  private static final RunHeader HEADER = Run.header(ORDER, 1, DEVICES, KEYS);
  private static final Run RUN = Run.of(RING, ORDER, HEADER);
  private static final Dealt DEALT =
      RUN.deal(
          new TestResharing(MADE).share(MAIN, ORDER.source(), 1),
          Engines.best(),
          signer("device-1"));

  private static UnaryOperator<Octets> signer(String party) {
    return bytes -> Octets.of(MADE.identity(party).sign(bytes.toByteArray()));
  }

  private static SignedKey key(String device, Octets key) {
    return SignedKey.sign(ORDER, 1, device, key, signer(device));
  }

  /** Returns the dealing with other ciphertexts, properly signed by the source. */
  private static Dealt dealt(String source, List<Octets> ciphertexts) {
    SignedDealing signed =
        SignedDealing.sign(RUN.hash(), source, DEALT.dealing().body(), ciphertexts, signer(source));
    return new Dealt(ORDER.id(), 1, RUN.hash(), signed, ciphertexts);
  }

  private static void assertInvalid(String reason, String component, Object value) {
    assertThatThrownBy(() -> Run.of(RING, ORDER, with(HEADER, component, value)))
        .hasMessageContaining(reason);
  }

  private static void assertRejected(String reason, String from, Dealt dealt) {
    assertThatThrownBy(() -> RUN.verify(from, dealt)).hasMessageContaining(reason);
  }

  @Test
  void aHeaderNamesItsOrderALaterEpochAndSourcesInOrder() {
    assertInvalid("another order", "order", RUN.hash());
    assertInvalid("cannot follow", "epoch", 0);
    assertInvalid("cannot follow", "epoch", ReshareOrder.MAX_EPOCH_STEP + 1);
    Run.requireEpoch(ORDER, ReshareOrder.MAX_EPOCH_STEP);
    assertInvalid("unrevoked holders", "sources", DEVICES);
    assertInvalid("unrevoked holders", "sources", List.of("device-2", "device-1"));
    assertInvalid("does not separate", "row", 99);
  }

  @Test
  void aHeaderHasEnoughTargetsEachOnceWithASignedKey() {
    assertInvalid("need 3", "keys", KEYS.subList(0, 2));
    assertInvalid("in order", "keys", List.of(KEYS.get(0), KEYS.get(0), KEYS.get(2)));
    assertInvalid("did not sign", "epoch", 2);
    assertThat(key("device-1", RUN.hash()).isValid(RING, ORDER, 1)).isFalse();
    assertThat(key(TestRing.COORDINATOR, POINT).isValid(RING, ORDER, 1)).isFalse();
  }

  @Test
  void aDealingComesFromASourceWithTheCiphertextsThatItSigned() {
    List<Octets> sealed = DEALT.ciphertexts();
    RUN.verify("device-1", DEALT);
    assertRejected("sent what it did not sign", "device-2", DEALT);
    assertRejected(
        "sent what it did not sign",
        "device-1",
        with(DEALT, "ciphertexts", Collections.nCopies(3, sealed.get(0))));
    assertRejected("as a source", "device-3", dealt("device-3", sealed));
    assertRejected("as a source", "device-1", dealt("device-1", sealed.subList(0, 2)));
    assertRejected(
        "as a source", "device-1", with(DEALT, "dealing", with(DEALT.dealing(), "body", POINT)));
    assertRejected(
        "reshare:length",
        "device-1",
        dealt("device-1", List.of(sealed.get(0), sealed.get(1), POINT)));
  }

  @Test
  void aTargetTakesOnlyItsOwnCiphertext() {
    Octets first = DEALT.ciphertexts().get(0);
    RUN.requireSigned(DEALT.dealing(), "device-1", first);
    assertThatThrownBy(() -> RUN.requireSigned(DEALT.dealing(), "device-2", first))
        .hasMessageContaining("another ciphertext");
    assertThatThrownBy(() -> RUN.deliver(DEALT, "device-4"))
        .hasMessageContaining("not among its targets");
  }

  @Test
  void aSignedComplaintBlamesTheSourceOnlyIfItIsUpheld() {
    Octets signature =
        signer("device-2").apply(RUN.complaint("device-2", "device-1", Octets.EMPTY));
    Complained complaint =
        new Complained(ORDER.id(), 1, RUN.hash(), "device-1", Octets.EMPTY, signature);
    Dealt misaddressed = dealt("device-1", Collections.nCopies(3, DEALT.ciphertexts().get(0)));

    assertThat(RUN.judge("device-2", complaint, DEALT)).isEqualTo("device-2");
    assertThat(RUN.judge("device-2", complaint, misaddressed)).isEqualTo("device-1");
    assertThatThrownBy(() -> RUN.judge("device-3", complaint, DEALT))
        .hasMessageContaining("device-3 did not sign");
  }

  @Test
  void everyTargetSignsExactlyOneTrial() {
    List<Trial> all = DEVICES.stream().map(device -> new Trial(device, POINT, POINT)).toList();
    for (List<Trial> trials :
        List.of(
            Collections.nCopies(3, all.get(0)),
            Stream.of(all, List.copyOf(all)).flatMap(List::stream).toList())) {
      assertThatThrownBy(() -> RUN.verifyTrials(ORDER.source(), trials))
          .hasMessageContaining("one trial of each");
    }
    assertThatThrownBy(() -> RUN.verifyTrials(ORDER.source(), all))
        .hasMessageContaining("device-1 did not sign");
  }

  @Test
  void aReceiptBindsItsDeviceKeyAndEpoch() {
    DestructionReceipt receipt =
        DestructionReceipt.sign(RING, "device-1", ORDER.key(), 0, signer("device-1"));
    assertThat(receipt.isValid(RING)).isTrue();
    assertThat(
            List.of(
                with(receipt, "device", "device-2"),
                with(receipt, "device", "\u00e9"),
                with(receipt, "key", RingRecord.SWA),
                with(receipt, "epoch", 1)))
        .noneMatch(other -> other.isValid(RING));
  }
}
