package io.countersign.device;

import static io.countersign.device.LockedDevice.SELF;
import static io.countersign.protocol.evidence.Custody.Storage.ARMING;
import static io.countersign.protocol.evidence.Custody.Storage.FILE;
import static io.countersign.protocol.evidence.Custody.Storage.REQUEST;
import static io.countersign.protocol.evidence.RingRecord.SWA;
import static io.countersign.protocol.testing.TestRing.MAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.device.internal.refusal.RefusalException;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.OffersAtCard;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.testing.TestDelegation;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Refused;
import io.countersign.protocol.wire.DeviceProtocol.Unlocking;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.LockState;
import io.countersign.protocol.wire.Refusal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A device whose agents lock its shares. The quorum is two of ada, bo and cy. */
class LockedSharesIT {
  private static final TestMandates MANDATES = new TestMandates(Bench.TEST_RING, Bench.NOW);

  @TempDir Path folder;

  @Test
  void theFolderWithItsPassphraseYieldsNoShareEvenAfterACrashWhileLocking() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    Path file =
        new ShareFiles(folder).path(MAIN, Bench.record(Bench.mainKey(), SigningMode.PARALLEL), 0);
    device.writeShares(); // As if the crash came before they were destroyed.
    Files.createLink(folder.resolve(".share-left"), file);
    byte[] sealed = Files.readAllBytes(file);
    device.restart();

    assertThat(device.files())
        .filteredOn(name -> !name.startsWith("swa-"))
        .containsExactly("main.lock");
    // A thief is free to use the earlier record, which locks nothing.
    try (ShareVault stolen =
        ShareVault.open(folder, Bench.RING, SELF, LockedDevice.PASSPHRASE, Bench.ENGINE)) {
      assertThat(stolen.ready()).isNotEmpty().allMatch(label -> label.startsWith("swa/"));
    }
    LockFile lock = new LockFolder(folder).read(MAIN);
    String ciphertext = HexFormat.of().formatHex(sealed, sealed.length - 64, sealed.length);
    assertThat(lock.files().values())
        .isNotEmpty()
        .noneMatch(box -> box.sealed().hex().contains(ciphertext));
    assertThat(lock.sample().hex()).endsWith("00".repeat(256));
    assertThat(device.locks.ready()).contains("main/add", "main/mult");
    assertThat(device.vault.problems()).isEmpty();
  }

  @Test
  void aQuorumOfAnswersOpensItForThatRequestOnly() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
    SignedRequest request = attempt.request();
    UnlockAnswer ada = device.answer(request, "ada");
    UnlockAnswer cy = device.answer(request, "cy");

    assertThat(device.give(request, ada, ada).counted()).containsExactly("ada");
    Refusal one = refusal(device, attempt);
    assertThat(one.check()).isEqualTo("unlock:answers");
    assertThat(one.detail()).contains("1 of 2").endsWith("bo, cy");

    assertThat(device.give(request, cy).counted()).containsExactly("ada", "cy");
    Prepare unapproved = Bench.prepare(request, attempt.plan(), device.approvals(request, "ada"));
    assertThat(device.ask(unapproved, Refused.class).refusal().check()).isEqualTo("quorum");
    assertSigns(device, attempt);
    assertThat(device.ask(attempt.prove(), DeviceProtocol.class))
        .isInstanceOf(DeviceProtocol.Proved.class);
    assertThat(new LockFolder(folder).read(MAIN).counter()).isEqualTo(2);
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);

    TestAttempt serial =
        new TestAttempt(request, Bench.plan(request, SigningMode.SERIAL, 2, 1, 2, 3));
    vote(device, serial);
    assertThat(device.ask(serial.signHop(), DeviceProtocol.class))
        .isInstanceOf(DeviceProtocol.HopSigned.class);

    TestAttempt other = TestAttempt.parallel(1, 1, 2, 3);
    Unlocking replayed = device.give(other.request(), ada, cy);
    assertThat(replayed.again()).containsExactly("ada", "cy");
    assertThat(replayed.problem()).contains("the answer of ada is wrong");
    assertThat(refusal(device, other).check()).isEqualTo("unlock:answers");

    device.ask(new DeviceProtocol.Relock(request.id()), Unlocking.class);
    assertThat(device.ask(attempt.signPartially(), Refused.class).refusal().check())
        .isEqualTo("unlock:answers");
    assertThat(device.audit).extracting(LogEntry::kind).containsExactly("node-share-unlocked");
  }

  @Test
  void openRequestsSurviveFreshCapsulesButNotARestart() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    TestAttempt slow = TestAttempt.parallel(1, 1, 2, 3);
    device.answered(slow.request(), "ada");
    for (int i = 0; i < 2; i++) {
      TestAttempt quick = TestAttempt.parallel(1, 1, 2, 3);
      device.answered(quick.request(), "bo", "cy");
      assertSigns(device, quick);
    }
    device.now = device.now.plus(AnswerBook.GRACE.multipliedBy(2));
    String earlier = device.give(slow.request()).offer();
    UnlockOffer offer = OffersAtCard.verified(earlier, device.ring, SELF, MAIN);
    UnlockAnswer bo =
        OffersAtCard.answer(offer, slow.request().id(), "bo", device.people.agreement("bo"));
    device.settle();
    assertThat(device.give(slow.request(), bo).counted()).containsExactly("ada", "bo");
    assertSigns(device, slow);

    TestAttempt next = TestAttempt.parallel(1, 1, 2, 3);
    UnlockAnswer[] before = {
      device.answer(next.request(), "ada"), device.answer(next.request(), "bo")
    };
    device.restart();
    assertThat(device.give(next.request(), before).problem()).contains("ada is void", "bo is void");
    assertThat(refusal(device, next).check()).isEqualTo("unlock:answers");
    device.answered(next.request(), "ada", "bo");
    assertSigns(device, next);
    assertThatThrownBy(() -> OffersAtCard.verified(earlier, device.ring, Bench.device(2), MAIN))
        .hasMessageContaining("unlock:offer");
    assertThatThrownBy(() -> OffersAtCard.verified(earlier, device.ring, SELF, SWA))
        .hasMessageContaining("unlock:offer");
  }

  @Test
  void aBatchIsOneRequestAndAGrantIsRefused() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    Mandate batch = MANDATES.batch("a.jar", "b.exe");
    device.answered(batch.parent(), "ada", "bo");

    assertThat(use(device, batch, "a.jar", 0)).isInstanceOf(PartiallySigned.class);
    assertThat(use(device, batch, "b.exe", 1)).isInstanceOf(PartiallySigned.class);
    Mandate grant = MANDATES.grant(3);
    device.answered(grant.parent(), "ada", "bo");
    assertThat(((Refused) use(device, grant, "c.jar", 0)).refusal().check())
        .isEqualTo("unlock:grant");
  }

  @Test
  void aRevokedDelegationUnlocksNothing() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, ARMING);
    TestDelegation acts = new TestDelegation(device.people, device.ring);
    String terms = acts.substitution("ada", 1, device.now.plusSeconds(60), "cy");
    DeviceProtocol.Unlock byBo = device.unlockRequest(MAIN, "", "bo");
    SignedRequest request = SignedRequest.verified(byBo.signedRequest(), device.ring);
    Via via = acts.via(Statement.APPROVE, "ada", terms, request, "cy");
    String forAda = acts.approve("ada", LockedDevice.SELF, request, "", via).jws().text();
    String revocation = acts.revocation(terms);
    Octets id = Octets.ofHex(Revocation.read(revocation).certificate());
    device.ask(new DeviceProtocol.Revoke(id, revocation), DeviceProtocol.Revoked.class);

    Unlocking state =
        device.ask(
            new DeviceProtocol.Unlock(
                byBo.request(),
                byBo.signedRequest(),
                byBo.content(),
                List.of(byBo.approvals().get(0), forAda),
                byBo.answers()),
            Unlocking.class);

    assertThat(state.open()).isFalse();
    assertThat(state.problem()).contains("ada revoked this delegation");
  }

  @Test
  void armingLastsUntilTheDeviceDisarms() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, ARMING);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
    assertThat(refusal(device, attempt).check()).isEqualTo("unlock:arming");
    assertThat(device.ask(device.unlockRequest(MAIN, "", "ada"), Unlocking.class).problem())
        .contains("people 1 of 2");

    Ring.KeySet key = device.ring.key(MAIN).orElseThrow();
    PublicRecord sharing = key.sharing(SigningMode.PARALLEL).orElseThrow();
    device.locks.required(MAIN).requireStored();
    assertThatThrownBy(() -> device.locks.withOpenShare(key, sharing, KeyShare::device))
        .isInstanceOf(RefusalException.class);

    DeviceProtocol.Unlock unlock = device.unlockRequest(MAIN, "", "ada", "bo");
    assertThat(device.ask(unlock, Unlocking.class).open()).isTrue();
    device.locks.required(MAIN).requireStored();
    assertThat(device.locks.withOpenShare(key, sharing, KeyShare::device)).isEqualTo(1);
    assertSigns(device, attempt);
    SignedRequest asked = SignedRequest.verified(unlock.signedRequest(), device.ring);
    Prepare signIt =
        Bench.prepare(
            asked,
            Bench.plan(asked, SigningMode.PARALLEL, 1, 1, 2, 3),
            unlock.content(),
            unlock.approvals());
    assertThat(device.ask(signIt, Refused.class).refusal().check()).isEqualTo("request:purpose");

    device.vault.disarm();
    device.settle();
    assertThat(device.ask(unlock, Unlocking.class).open()).isFalse();
    assertThat(refusal(device, TestAttempt.parallel(1, 1, 2, 3)).check())
        .isEqualTo("unlock:arming");
  }

  @Test
  void theNextUnlockFollowsNewCardsANewQuorumAndTheReturnToFile() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    AccessPolicy.Key three =
        new AccessPolicy.Key(MAIN, Map.of(SELF, 3), false, false, false, false);
    RingChange change =
        RingChange.of(device.ring).revoke("cy").policy(policy -> policy.with(three));
    device.take(device.people.add(change, "dee", LockedDevice.DEVICES));
    assertThat(device.state().problem()).contains("earlier cards");
    assertThat(device.state().agents()).containsExactly("ada", "bo");
    TestAttempt first = TestAttempt.parallel(1, 1, 2, 3);
    assertThatThrownBy(() -> device.answer(first.request(), "dee"))
        .hasMessageContaining("unlock:card");

    device.answered(first.request(), "ada", "bo");
    assertSigns(device, first);
    device.ask(new DeviceProtocol.Relock(first.request().id()), Unlocking.class);
    assertThat(device.state().agents()).containsExactly("ada", "bo", "dee");

    device.take(
        RingChange.of(device.ring).custody(c -> c.with(new Custody.Storage(MAIN, FILE, 0))));
    device.restart();
    assertThat(device.files()).contains("main.lock");
    TestAttempt second = TestAttempt.parallel(1, 1, 2, 3);
    assertThat(device.answered(second.request(), "ada", "bo", "dee").need()).isEqualTo(3);
    assertSigns(device, second);
    device.settle();
    device.settle();
    assertThat(device.files()).noneMatch(name -> name.contains("lock"));
    assertThat(device.locks.governs(MAIN)).isFalse();
    assertSigns(device, TestAttempt.parallel(1, 1, 2, 3));
  }

  @Test
  void aDeviceFollowsTheCardsOfARecordThatItDidNotSignAndThatArrivesLate() throws IOException {
    LockedDevice device = new LockedDevice(folder, SWA, REQUEST);
    RingChange change =
        device.people.add(RingChange.of(device.ring).revoke("cy"), "dee", LockedDevice.DEVICES);
    SignedRequest request =
        Bench.TEST_RING.adminRequest(
            TestPeople.draft(device.ring, change, Bench.NOW).octets(), Bench.NOW);
    device.answered(request, "ada", "bo");
    device.ask(new DeviceProtocol.Relock(request.id()), Unlocking.class);

    device.now = device.now.plus(AnswerBook.GRACE.multipliedBy(2));
    device.settle();
    device.take(change);

    assertThat(device.state().agents()).containsExactly("ada", "bo", "dee");
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
    device.now = device.now.plus(AnswerBook.GRACE.multipliedBy(2));
    device.settle();
    assertThat(device.give(request).counted()).isEmpty();
    assertThat(device.audit)
        .extracting(LogEntry::kind)
        .containsExactly("node-share-unlocked", "node-share-locked");
  }

  @Test
  void aRevokedCardsAnswerOpensNothingWheneverItWasGiven() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
    SignedRequest request = attempt.request();
    UnlockAnswer cy = device.answer(request, "cy");
    device.give(request, device.answer(request, "ada"), cy);

    device.take(
        device.people.add(RingChange.of(device.ring).revoke("cy"), "dee", LockedDevice.DEVICES));

    assertThat(new LockFolder(folder).read(MAIN).counter()).isEqualTo(1);
    assertThat(refusal(device, attempt).detail()).contains("1 of 2").endsWith(": bo");
    Unlocking again = device.give(request, cy);
    assertThat(again.counted()).containsExactly("ada");
    assertThat(again.problem()).contains("cy is from a card that was revoked or replaced");
    device.answered(request, "bo");
    assertSigns(device, attempt);
  }

  @Test
  void aRequestThatOpensItAgainWithOtherCardsIsLoggedAgain() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    TestAttempt attempt = TestAttempt.parallel(1, 1, 2, 3);
    device.answered(attempt.request(), "ada", "bo");
    assertSigns(device, attempt);
    device.ask(new DeviceProtocol.Relock(attempt.request().id()), Unlocking.class);

    device.answered(attempt.request(), "bo", "cy");
    assertSigns(
        device,
        new TestAttempt(
            attempt.request(), Bench.plan(attempt.request(), SigningMode.PARALLEL, 2, 1, 2, 3)));

    assertThat(device.audit)
        .extracting(LogEntry::kind)
        .containsExactly("node-share-unlocked", "node-share-unlocked");
  }

  @Test
  void signingAnOrderHoldsTheAdminKeyOpenUntilItsCommit() throws IOException {
    LockedDevice device = new LockedDevice(folder, SWA, REQUEST);
    Jws.Unsigned ordering =
        TestPeople.draft(device.ring, RingChange.of(device.ring).refresh(MAIN), Bench.NOW);
    SignedRequest request = Bench.TEST_RING.adminRequest(ordering.octets(), Bench.NOW);
    device.answered(request, "ada", "bo");
    assertThat(sign(device, request, ordering, device.approvals(request, "ada", "bo")))
        .isInstanceOf(PartiallySigned.class);
    TestResharing resharing = new TestResharing(Bench.TEST_RING);
    resharing.take(device.ring, ordering);
    device.settle();
    assertThat(device.state().state()).isEqualTo(LockState.HELD);

    Jws.Unsigned other =
        TestPeople.draft(
            device.ring, RingChange.of(device.ring).revoke(TestRing.VISITOR), Bench.NOW);
    SignedRequest another = Bench.TEST_RING.adminRequest(other.octets(), Bench.NOW);
    assertThat(
            ((Refused) sign(device, another, other, device.approvals(another, "ada", "bo")))
                .refusal()
                .check())
        .isEqualTo("unlock:answers");

    ReshareOrder order = ReshareOrder.pending(device.ring, Bench.NOW).get(0);
    Jws.Unsigned commit =
        resharing.draft(device.ring, List.of(resharing.run(order)), List.of(), Bench.NOW);
    SignedRequest automatic = resharing.request(device.ring, commit.octets(), Bench.NOW);
    assertThat(sign(device, automatic, commit, List.of())).isInstanceOf(PartiallySigned.class);
    resharing.take(device.ring, commit);
    device.settle();
    assertThat(device.state().state()).isEqualTo(LockState.LOCKED);
  }

  @Test
  void anUnlockRequestOpensItForOneOrderAndOneHourAndNewSharesAreLockedAtOnce() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    device.take(RingChange.of(device.ring).refresh(MAIN));
    ReshareOrder order = ReshareOrder.pending(device.ring, Bench.NOW).get(0);
    Supplier<Integer> deal =
        () ->
            device.locks.withShare(
                order,
                share -> {
                  share.checkAgainst(order.source());
                  return share.device();
                });
    assertThatThrownBy(deal::get).hasMessageContaining("share:locked");
    assertThat(
            device
                .ask(device.unlockRequest(MAIN, "0".repeat(64), "ada", "bo"), Unlocking.class)
                .problem())
        .contains("not pending");

    device.ask(device.unlockRequest(MAIN, order.id().hex(), "ada", "bo"), Unlocking.class);
    assertThat(deal.get()).isEqualTo(1);
    assertThat(refusal(device, TestAttempt.parallel(1, 1, 2, 3)).check())
        .isEqualTo("unlock:answers");
    device.now = device.now.plus(OrderHold.LONGEST).plusSeconds(1);
    assertThatThrownBy(deal::get).hasMessageContaining("share:locked");

    KeyId candidate = new KeyId(Octets.EMPTY.sha256());
    String name = "main-add-0-" + candidate.toString().substring(0, 8) + ".share";
    device.locks.store(MAIN, Map.of(name, new byte[40]));
    new TestResharing(Bench.TEST_RING).commit(device.ring, MAIN);
    device.destroyOldShares();
    assertThat(device.files()).doesNotContain(name);
    assertThat(new LockFolder(folder).read(MAIN).files()).containsOnlyKeys(name);
    device.locks.destroy(MAIN, candidate);
    assertThat(device.locks.isStored(MAIN, candidate)).isFalse();
  }

  @Test
  void aDamagedLockFileIsReportedAndKept() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    Files.writeString(folder.resolve("main.lock"), "{\"v\":1,");
    device.restart();

    assertThat(device.state().problem()).contains("lock file cannot be used");
    assertThat(refusal(device, TestAttempt.parallel(1, 1, 2, 3)).check()).isEqualTo("share");
    assertThat(folder.resolve("main.lock")).hasContent("{\"v\":1,");
  }

  @Test
  void aWrongPassphraseIsFoundWithoutAnyShareFile() throws IOException {
    LockedDevice device = new LockedDevice(folder, MAIN, REQUEST);
    for (String name : device.files()) {
      if (name.endsWith(".share")) {
        Files.delete(folder.resolve(name));
      }
    }

    try (Passphrase wrong = Passphrase.of(new byte[] {'x'})) {
      assertThatThrownBy(() -> ShareVault.open(folder, device.ring, SELF, wrong, Bench.ENGINE))
          .isInstanceOf(ShareFileException.WrongPassphrase.class);
      assertThatThrownBy(() -> ShareVault.sealingKey(folder, wrong, Bench.ENGINE))
          .isInstanceOf(ShareFileException.WrongPassphrase.class);
    }
  }

  private static Prepare prepare(LockedDevice device, TestAttempt attempt) {
    SignedRequest request = attempt.request();
    String third = device.ring.agent("dee").isPresent() ? "dee" : "cy";
    return Bench.prepare(request, attempt.plan(), device.approvals(request, "ada", "bo", third));
  }

  private static Refusal refusal(LockedDevice device, TestAttempt attempt) {
    return device.core.ask(prepare(device, attempt), Refused.class).refusal();
  }

  private static void vote(LockedDevice device, TestAttempt attempt) {
    device.core.ask(prepare(device, attempt), Voted.class);
  }

  /** Requires the same partial signature as that of a device without a lock. */
  private static void assertSigns(LockedDevice device, TestAttempt attempt) {
    vote(device, attempt);
    CoreDevice plain = new CoreDevice(1);
    attempt.votedBy(plain);
    assertThat(device.ask(attempt.signPartially(), DeviceProtocol.class))
        .isEqualTo(plain.ask(attempt.signPartially(), PartiallySigned.class));
  }

  private static DeviceProtocol use(LockedDevice device, Mandate mandate, String name, int slot) {
    SignedRequest request = MANDATES.use(mandate, name).sign();
    DeviceProtocol.Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    TestAttempt attempt =
        new TestAttempt(request, plan, Use.grantSlot(mandate.parent().request(), slot));
    Prepare prepare =
        new Prepare(
            request.id(),
            request.jws().text(),
            TestMandates.content(name),
            plan,
            attempt.hash(),
            device.approvals(mandate.parent(), "ada", "bo"));
    return finish(
        device, new DeviceProtocol.PrepareUse(prepare, TestMandates.slot(mandate, slot)), attempt);
  }

  private static DeviceProtocol sign(
      LockedDevice device, SignedRequest request, Jws.Unsigned record, List<String> approvals) {
    DeviceProtocol.Plan plan = Bench.plan(request, SigningMode.PARALLEL, 1, 1, 2, 3);
    return finish(
        device,
        Bench.prepare(request, plan, Octets.of(record.octets()), approvals),
        new TestAttempt(request, plan));
  }

  private static DeviceProtocol finish(
      LockedDevice device, DeviceProtocol prepare, TestAttempt attempt) {
    DeviceProtocol vote = device.ask(prepare, DeviceProtocol.class);
    return vote instanceof Voted ? device.ask(attempt.signPartially(), DeviceProtocol.class) : vote;
  }
}
