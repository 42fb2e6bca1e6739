package io.countersign.device;

import static io.countersign.protocol.evidence.Custody.Storage.REQUEST;
import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.check.SessionHeaders;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.custody.AutomaticDrafts.Commit;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.DeviceProtocol.Vote;
import io.countersign.protocol.wire.LockState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A locked admin key is reshared to a device that did not sign the order, and device 5 leaves. */
class LockedReshareIT {
  private static final List<String> LEAVING = List.of(Bench.device(5));

  private final TestResharing resharing = new TestResharing(Bench.TEST_RING);
  private final LockedDevice device;
  private final Ring ring;

  LockedReshareIT(@TempDir Path folder) throws IOException {
    device = new LockedDevice(folder, SWA, REQUEST);
    ring = device.ring;
  }

  @Test
  void aNewHolderSignsTheRevocationAndNothingElseWithoutAnyAnswer() throws IOException {
    device.take(RingChange.of(ring).reshare(SWA, 2, holders(2, 5)));
    resharing.commit(ring, SWA);
    device.settle();
    assertThat(device.files()).as("the commit is not settled").contains("swa.lock");
    device.destroyOldShares();
    assertThat(device.files()).noneMatch(name -> name.startsWith(SWA));

    reshareWithoutDevice5();
    assertThat(device.files()).filteredOn(name -> name.startsWith(SWA)).containsExactly("swa.lock");
    assertThat(device.state().state()).isEqualTo(LockState.HELD);
    Jws.Unsigned other =
        TestPeople.draft(ring, RingChange.of(ring).revoke(TestRing.VISITOR), Bench.NOW);
    SignedRequest request = Bench.TEST_RING.adminRequest(other.octets(), Bench.NOW);
    assertRefused(sign(request, other, device.approvals(request, "ada", "bo")), "unlock:answers");
    Ring later = ring.snapshot();
    device.people.take(later, RingChange.of(later).refresh(SWA));
    ReshareOrder next = ReshareOrder.pending(later, SWA, Bench.NOW).orElseThrow();
    assertThatThrownBy(() -> device.locks.withShare(next, KeyShare::device))
        .hasMessageContaining("share:locked");

    assertThat(signRevocation()).isInstanceOf(PartiallySigned.class);
    resharing.take(ring, revocation());
    device.settle();
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
  }

  @Test
  void itClosesAfterAnHour() throws IOException {
    reshareWithoutDevice5();
    assertThat(device.state().state()).isEqualTo(LockState.HELD);

    device.now = device.now.plus(OrderHold.LONGEST).plusSeconds(1);
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
  }

  @Test
  void afterARestartItTakesAnUnlockRequest() throws IOException {
    reshareWithoutDevice5();
    device.restart();
    assertRefused(signRevocation(), "share:locked");

    device.ask(device.unlockRequest(SWA, "", "ada", "bo"), Unlocking.class);
    assertThat(signRevocation()).isInstanceOf(PartiallySigned.class);
  }

  @Test
  void aLostLockTakesNoNewShare() throws IOException {
    replaceTwoCards();
    device.take(RingChange.of(ring).refresh(SWA));
    Commit commit = resharing.run(ReshareOrder.pending(ring, SWA, Bench.NOW).orElseThrow());

    assertThatThrownBy(() -> device.store(SWA, commit.shared(), resharing.rows(commit.shared(), 1)))
        .hasMessageContaining("is lost");
    assertThat(device.locks.has(SWA, commit.shared())).isFalse();
    assertThat(device.state().problem()).contains("device replace " + Bench.device(1));
  }

  @Test
  void anEmptyLostLockIsMadeAgain() throws IOException {
    device.locks.required(SWA).change(file -> file.without(name -> true));

    replaceTwoCards();

    assertThat(device.state().agents()).containsExactly("ada", "dee", "eve");
    assertThat(device.state().problem()).isEmpty();
  }

  private void replaceTwoCards() throws IOException {
    device.take(device.people.add(RingChange.of(ring).revoke("cy"), "dee", LockedDevice.DEVICES));
    device.take(device.people.add(RingChange.of(ring).revoke("bo"), "eve", LockedDevice.DEVICES));
  }

  private void reshareWithoutDevice5() throws IOException {
    device.take(
        RingChange.of(ring)
            .reshare(MAIN, 2, holders(2, 4))
            .reshare(SWA, 2, holders(1, 4))
            .leave(LEAVING.get(0)));
    resharing.commit(ring, MAIN);
    Commit commit = resharing.run(ReshareOrder.pending(ring, SWA, Bench.NOW).orElseThrow());
    device.store(SWA, commit.shared(), resharing.rows(commit.shared(), 1));
    assertThat(device.locks.required(SWA).state())
        .as("a candidate cannot sign its commit")
        .isEqualTo(LockState.LOCKED);
    resharing.take(ring, resharing.draft(ring, List.of(commit), List.of(), Bench.NOW));
    device.settle();
  }

  private static List<Custody.Holder> holders(int first, int last) {
    return IntStream.rangeClosed(first, last)
        .mapToObj(index -> new Custody.Holder(Bench.device(index), 2, List.of("ada", "bo", "cy")))
        .toList();
  }

  private Jws.Unsigned revocation() {
    return resharing.draft(ring, List.of(), LEAVING, Bench.NOW);
  }

  private DeviceProtocol signRevocation() {
    Jws.Unsigned record = revocation();
    return sign(resharing.request(ring, record.octets(), Bench.NOW), record, List.of());
  }

  /** Asks for the vote and the partial signature, in the current epoch. */
  private DeviceProtocol sign(SignedRequest request, Jws.Unsigned record, List<String> approvals) {
    Ring.KeySet key = ring.key(SWA).orElseThrow();
    DeviceProtocol.Plan plan =
        Bench.plan(key.sharing(SigningMode.PARALLEL).orElseThrow(), SigningMode.PARALLEL, 1, 1, 2);
    var hash =
        new SessionHeaders(ring)
            .header(key, request.request(), request.id(), plan, OptionalInt.empty())
            .hash();
    Octets content = Octets.of(record.octets());
    DeviceProtocol reply =
        device.ask(
            new DeviceProtocol.Prepare(
                request.id(), request.jws().text(), content, plan, hash.octets(), approvals),
            DeviceProtocol.class);
    if (reply instanceof Refused) {
      return reply;
    }
    List<Vote> votes =
        plan.signers().stream()
            .map(i ->
                new Vote(
                    i, Octets.of(Bench.identity(i).sign(SignedOctets.vote(hash, i).toByteArray()))))
            .toList();
    return device.ask(
        new DeviceProtocol.SignPartially(request.id(), 1, hash.octets(), votes),
        DeviceProtocol.class);
  }

  private static void assertRefused(DeviceProtocol reply, String check) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Refused.class, refused -> assertThat(refused.refusal().check()).isEqualTo(check));
  }
}
