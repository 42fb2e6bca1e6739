package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Custody.Holder;
import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when an order is pending, and which sharings and acknowledgements it accepts. */
class ReshareOrderRulesTest extends PeopleRingFixture {
  private final TestResharing resharing = new TestResharing(MADE);
  private final Instant later = now.plus(Duration.ofDays(1));

  @Test
  void onlyAListedOrderIsExplicit() {
    take(schedule());
    assertThat(ReshareOrder.pending(ring, MAIN, later).orElseThrow().isExplicit()).isFalse();

    take(change().refresh(MAIN));
    assertThat(ReshareOrder.pending(ring, MAIN, later).orElseThrow().isExplicit()).isTrue();
  }

  @Test
  void nothingIsPendingForAnUnknownOrDeletedKey() {
    take(schedule());
    take(change().deleteKey(MAIN));

    assertThat(ReshareOrder.pending(ring, MAIN, later)).isEmpty();
    assertThat(ReshareOrder.pending(ring, "other", later)).isEmpty();
    assertThat(KeyEpochs.absent(ring, "other")).isEmpty();
  }

  @Test
  void aScheduledRefreshNeedsAThresholdOfSources() {
    take(schedule().reshare(MAIN, 3, holders()));
    resharing.commit(ring, MAIN);
    assertThat(ReshareOrder.pending(ring, MAIN, later)).isPresent();

    take(change().revoke("device-3"));
    assertThat(ReshareOrder.pending(ring, MAIN, later)).isEmpty();
  }

  @Test
  void aRevokedDeviceDoesNotCatchUp() {
    TestRing made = TestRing.shared(2, 4, 2, 2);
    Ring four = made.freshRing();
    TestPeople admin = new TestPeople(made);
    TestResharing runs = new TestResharing(made);
    admin.take(four, RingChange.of(four).refresh(MAIN).refresh(SWA));
    for (String key : List.of(MAIN, SWA)) {
      runs.commit(four, key, "device-4");
      assertThat(KeyEpochs.absent(four, key)).containsExactly("device-4");
    }
    assertThat(ReshareOrder.pending(four, later)).hasSize(2);

    admin.take(four, RingChange.of(four).revoke("device-4"));
    assertThat(ReshareOrder.pending(four, later)).isEmpty();
  }

  @Test
  void theNewSharingHasTheSamePublicKeyTheOrderedFormAndANearEpoch() {
    ReshareOrder order = order(2, holders());
    PublicRecord good = resharing.run(order).shared();
    Family family = good.family();
    BigInteger n = good.modulus();
    int e = good.publicExponent();
    int last = ReshareOrder.MAX_EPOCH_STEP;

    assertThat(order.keyRecord(altered(good, family, n, e, last)).name()).isEqualTo(MAIN);
    refusedSharing(
        "has epoch 4097, which cannot follow 0", order, altered(good, family, n, e, last + 1));
    refusedSharing("has epoch 0, which cannot follow 0", order, altered(good, family, n, e, 0));
    refusedSharing(
        "has another public key", order, altered(good, family, n.add(BigInteger.TWO), e, 1));
    refusedSharing("has another public key", order, altered(good, family, n, 65539, 1));
    refusedSharing("with the standard rows", order, altered(good, Family.MULT, n, e, 1));
    refusedSharing("with the standard rows", order(3, holders()), good);
  }

  @Test
  void onlyANewHolderAcknowledges() {
    ReshareOrder order = order(2, holders().subList(0, 2));

    assertThat(acknowledges(order, "device-2")).isTrue();
    assertThat(acknowledges(order, "device-3")).isFalse();
  }

  private boolean acknowledges(ReshareOrder order, String device) {
    KeyRecord key = order.key().record();
    byte[] signature = MADE.identity(device).sign(order.acknowledgement(key, device).toByteArray());
    return order.isAcknowledged(ring, key, device, Octets.of(signature));
  }

  private static void refusedSharing(String reason, ReshareOrder order, PublicRecord shared) {
    assertThatThrownBy(() -> order.keyRecord(shared))
        .hasMessageStartingWith("reshare:order")
        .hasMessageContaining(reason);
  }

  private static PublicRecord altered(
      PublicRecord r, Family family, BigInteger modulus, int exponent, int epoch) {
    return new PublicRecord(
        family,
        modulus,
        exponent,
        r.threshold(),
        epoch,
        r.sigma(),
        r.delta(),
        r.shareBits(),
        r.dBits(),
        r.v(),
        r.verificationValues(),
        r.phf(),
        r.pub(),
        r.dealChain());
  }

  private ReshareOrder order(int threshold, List<Holder> holders) {
    take(change().reshare(MAIN, threshold, holders));
    return ReshareOrder.pending(ring, MAIN, now).orElseThrow();
  }

  private List<Holder> holders() {
    return ReshareOrder.holders(ring.configuration(), ring.key(MAIN).orElseThrow().record());
  }

  private RingChange schedule() {
    return change().custody(custody -> custody.with(new Storage(MAIN, Storage.FILE, 3600)));
  }
}
